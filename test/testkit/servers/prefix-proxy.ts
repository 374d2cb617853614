/** A reverse proxy on this machine that gives an archive only the paths below a prefix, and all paths of its sites' hosts. */
import { once } from "node:events";
import { createServer, type IncomingHttpHeaders, request } from "node:http";
import type { AddressInfo } from "node:net";

export interface PrefixProxy extends AsyncDisposable {
  /** `http://localhost:<port>` */
  readonly origin: string;
  /** The URL of the archive's `web` listener. */
  upstream: string;
  /** Whether the prefix is removed from requests. */
  strips: boolean;
  /** Requested paths outside the prefix. */
  readonly escaped: readonly string[];
  /** Of all responses from the archive's own host. */
  readonly headers: readonly IncomingHttpHeaders[];
}

/** @param prefix - such as `/wayback` */
export async function prefixProxy(prefix: string): Promise<PrefixProxy> {
  const escaped: string[] = [];
  const headers: IncomingHttpHeaders[] = [];
  const server = createServer((incoming, outgoing) => {
    const { url = "/", method } = incoming;
    const isSite = incoming.headers.host?.includes(".localhost") === true;
    if (!isSite && !url.startsWith(`${prefix}/`)) {
      // Browsers request it for documents that name no icon.
      if (url !== "/favicon.ico") escaped.push(url);
      outgoing.writeHead(404).end();
      return;
    }
    const path = proxy.strips && !isSite ? url.slice(prefix.length) : url;
    const sent = request(proxy.upstream, { path, method, headers: incoming.headers }, (response) => {
      if (!isSite) headers.push(response.headers);
      response.pipe(outgoing.writeHead(response.statusCode ?? 502, response.headers));
    });
    incoming.pipe(sent.on("error", () => outgoing.destroy()));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const proxy: PrefixProxy = {
    origin: `http://localhost:${(server.address() as AddressInfo).port}`,
    upstream: "",
    strips: false,
    escaped,
    headers,
    [Symbol.asyncDispose]: async () => {
      server.closeAllConnections();
      await server[Symbol.asyncDispose]();
    },
  };
  return proxy;
}
