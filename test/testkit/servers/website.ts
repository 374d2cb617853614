/** A website on this machine, for crawls. */
import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";

export type SiteHandler = (request: IncomingMessage, response: ServerResponse) => void;

export interface Website extends AsyncDisposable {
  readonly url: string;
  /** Requested paths, in order. */
  readonly asked: string[];
}

/** @param address - each address is a site of its own: 127.0.0.1, 127.0.0.2 and so on */
export async function startWebsite(
  pages: Readonly<Record<string, string | SiteHandler>> | ((path: string) => string | SiteHandler | undefined),
  address = "127.0.0.1",
): Promise<Website> {
  const asked: string[] = [];
  const pageAt = typeof pages === "function" ? pages : (path: string) => pages[path];
  const server = createServer((request, response) => {
    const path = request.url ?? "";
    asked.push(path);
    const page = pageAt(path);
    if (typeof page === "function") return page(request, response);
    const type = path.endsWith(".css") ? "text/css" : path.endsWith(".txt") ? "text/plain" : "text/html";
    response.writeHead(page === undefined ? 404 : 200, { "content-type": type });
    return response.end(page ?? "<p>nothing here</p>");
  });
  server.listen(0, address);
  await once(server, "listening");
  return {
    url: `http://${address}:${(server.address() as AddressInfo).port}`,
    asked,
    [Symbol.asyncDispose]: async () => {
      server.closeAllConnections();
      server.close();
      await once(server, "close");
    },
  };
}
