/**
 * An HTTPS proxy in front of OpenSearch that lets each user reach only the indexes `USER.*`. It stands in for the security plugin,
 * which Maven Central does not have, and checks that the node needs no other access.
 */
import { once } from "node:events";
import { request as forward, type IncomingMessage, type ServerResponse } from "node:http";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { testAuthority } from "./certificate-authority.ts";

export interface OpenSearchGate extends AsyncDisposable {
  readonly url: string;
  readonly caPem: string;
  /** `USER METHOD PATH` of each request that was forwarded. */
  readonly passed: readonly string[];
  /** The most searches that were running at once. */
  maxSearches: number;
  /** While it returns true, a request reaches OpenSearch, but its response is withheld. */
  withhold: (path: string) => boolean;
  /** While true, connections are closed without a response. */
  isCut: boolean;
}

/** @param passwords - by user */
export async function openSearchGate(
  target: string,
  passwords: Readonly<Record<string, string>>,
): Promise<OpenSearchGate> {
  const authority = await testAuthority();
  const pair = await authority.issue({ commonName: "localhost", usage: "serverAuth" });
  const passed: string[] = [];
  let searches = 0;
  const handle = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
    if (gate.isCut) return void response.destroy();
    const { method, url: path = "", headers } = request;
    const body = await text(request).catch(() => "");
    const [user = "", password] = atob(headers.authorization?.replace("Basic ", "") ?? "").split(":");
    if (password === undefined || passwords[user] !== password) return void response.writeHead(401).end("Unauthorized");
    const named =
      path === "/_aliases"
        ? Array.from(body.matchAll(/"(?:index|alias)":"([^"]*)"/g), ([, name = ""]) => name)
        : [path.slice(1)];
    if (!named.every((name) => name.startsWith(`${user}.`))) return void response.writeHead(403).end("Forbidden");
    const isSearch = /\.search\/_m?search/.test(path);
    if (isSearch) searches += 1;
    gate.maxSearches = Math.max(gate.maxSearches, searches);
    const sent = forward(`${target}${path}`, { method, headers }, (upstream) => {
      if (isSearch) searches -= 1;
      passed.push(`${user} ${method} ${path}`);
      if (gate.withhold(path)) upstream.resume();
      else upstream.pipe(response.writeHead(upstream.statusCode ?? 502, upstream.headers));
    });
    sent.on("error", () => response.destroy()).end(body);
  };
  const server = createServer(pair, (request, response) => void handle(request, response)).listen(0, "127.0.0.1");
  await once(server, "listening");
  const gate: OpenSearchGate = {
    url: `https://localhost:${(server.address() as AddressInfo).port}`,
    caPem: authority.ca,
    passed,
    maxSearches: 0,
    withhold: () => false,
    isCut: false,
    [Symbol.asyncDispose]: async () => {
      server.closeAllConnections();
      await once(server.close(), "close");
    },
  };
  return gate;
}
