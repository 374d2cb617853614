/**
 * Starts a real web application behind a proxy that records the requests. Run directly with a name, it prints the address and the
 * list of pages as JSON, and serves for an hour.
 */
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { createServer, request, type Server } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { type ServerProcess, startServer, untilReady } from "../api-server/server-process.ts";
import { freePort } from "../free-port.ts";
import type { Application, Contents } from "./application.ts";
import { dokuWiki } from "./dokuwiki.ts";
import { forum } from "./forum.ts";
import { mediaWiki } from "./mediawiki.ts";
import { roundup } from "./roundup.ts";
import { trac } from "./trac.ts";
import { listsWordPress, noindexWordPress, wordPress } from "./wordpress.ts";

const APPLICATIONS = {
  mediawiki: mediaWiki,
  wordpress: wordPress,
  "wordpress-noindex": noindexWordPress,
  "wordpress-lists": listsWordPress,
  dokuwiki: dokuWiki,
  forum,
  trac,
  roundup,
};
export type ApplicationName = keyof typeof APPLICATIONS;

export interface AnsweredRequest {
  readonly path: string;
  readonly status: number;
  readonly type: string;
  readonly referer: string;
}

export interface RunningApplication extends Contents, AsyncDisposable {
  readonly origin: string;
  readonly requests: readonly AnsweredRequest[];
}

function recordingProxy(port: number, record: (answered: AnsweredRequest) => void): Server {
  return createServer((asked, response) => {
    const { method, url: path = "/", headers } = asked;
    const forwarded = request({ host: "127.0.0.1", port, method, path, headers, agent: false }, (answer) => {
      const status = answer.statusCode ?? 502;
      record({ path, status, type: answer.headers["content-type"] ?? "", referer: headers.referer ?? "" });
      answer.on("error", () => response.destroy()).pipe(response.writeHead(status, answer.rawHeaders));
    });
    asked.pipe(forwarded.on("error", () => response.destroy()));
  });
}

async function started(application: Application, onRequest?: (answered: AnsweredRequest) => void) {
  await using stack = new AsyncDisposableStack();
  const folder = await mkdtemp(join(tmpdir(), "application-"));
  stack.defer(() => rm(folder, { recursive: true, force: true }));
  const [port, publicPort] = [await freePort(), await freePort()];
  const origin = `http://127.0.0.1:${publicPort}`;
  const requests: AnsweredRequest[] = [];
  const proxy = recordingProxy(port, (answered) => {
    requests.push(answered);
    onRequest?.(answered);
  });
  await once(proxy.listen(publicPort, "127.0.0.1"), "listening");
  stack.defer(() => proxy.close().closeAllConnections());
  const servers: ServerProcess[] = [];
  const serve = async (name: string, [program = "", ...args]: readonly string[]) => {
    const server = await startServer({ name, program, args, logPath: join(folder, `${name}.log`) });
    stack.defer(() => server.stop(0));
    servers.unshift(server);
    return server;
  };
  const contents = await application({ folder, origin, port, serve });
  const [web, ...others] = servers;
  if (web === undefined) throw new Error("The application has started no server.");
  await untilReady([web, ...others], async () => (await fetch(origin)).ok, { deadlineMs: 60_000 });
  requests.length = 0;
  const owned = stack.move();
  return { ...contents, origin, requests, [Symbol.asyncDispose]: () => owned.disposeAsync() };
}

export const startApplication = (name: ApplicationName): Promise<RunningApplication> => started(APPLICATIONS[name]);

if (import.meta.main) {
  const application = Object.entries(APPLICATIONS).find(([name]) => name === process.argv[2])?.[1];
  if (application === undefined) throw new Error(`Name one of: ${Object.keys(APPLICATIONS).join(", ")}.`);
  await using running = await started(application, ({ status, type, path }) => console.error(status, path, type));
  console.log(JSON.stringify({ origin: running.origin, pages: running.pages, feeds: running.feeds }));
  await Promise.race([delay(3_600_000, undefined, { ref: false }), once(process, "SIGTERM"), once(process, "SIGINT")]);
}
