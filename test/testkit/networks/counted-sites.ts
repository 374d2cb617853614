/** Many small websites on one machine of a private network, each with an address of its own. Requests are recorded. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { type Network, networkNamespace } from "./network-namespace.ts";

const PROGRAM = join(import.meta.dirname, "counted-sites.worker.ts");
/** Every page links to all of them. */
export const SITE_PATHS = ["/", "/about", "/news"];

export interface SiteRequest {
  readonly site: string;
  readonly path: string;
  readonly agent: string;
}

export interface CountedSites extends AsyncDisposable {
  readonly requests: readonly SiteRequest[];
  /** Delays all further responses. */
  readonly setDelayMs: (delayMs: number) => void;
}

export async function countedSites(network: Network, addresses: readonly string[]): Promise<CountedSites> {
  await using stack = new AsyncDisposableStack();
  const machine = stack.use(await networkNamespace());
  const [first = "", ...others] = addresses;
  const wire = await network.attach(machine, first);
  await machine.run(["ip", "-batch", "-"], others.map((one) => `address add ${one}/24 dev ${wire}`).join("\n"));
  const server = spawn("env", [...machine.launcher, process.execPath, PROGRAM, ...SITE_PATHS], {
    stdio: ["pipe", "pipe", "inherit"],
  });
  const ended = once(server, "exit");
  stack.defer(async () => {
    server.stdin.end();
    await ended;
  });
  const requests: SiteRequest[] = [];
  const lines = createInterface({ input: server.stdout });
  lines.on("line", (line) => line !== "" && requests.push(JSON.parse(line) as SiteRequest));
  await Promise.race([once(lines, "line"), ended]);
  if (server.exitCode !== null) throw new Error("the web server has ended");
  const running = stack.move();
  return {
    requests,
    setDelayMs: (delayMs) => void server.stdin.write(`${delayMs}\n`),
    [Symbol.asyncDispose]: () => running.disposeAsync(),
  };
}
