/** Forwards every request of a browser to the archive, with the host name that the browser used. */
import { request } from "node:http";
import { pipeline } from "node:stream/promises";
import type { ProxyHandler } from "../../../collect/browser/recording-proxy.ts";
import type { ReplaySource } from "./compare-calls.ts";

export function replayProxy(source: ReplaySource): ProxyHandler {
  return async ({ method, url, headers, body }, response) => {
    const { host, pathname, search } = new URL(url);
    const upstream = request({
      host: "127.0.0.1",
      port: source.port,
      method,
      path: `${pathname}${search}`,
      headers: { ...headers, host, ...source.headers },
    });
    const finished = Promise.withResolvers<void>();
    upstream.on("error", finished.reject);
    upstream.on("response", (found) => {
      response.writeHead(found.statusCode ?? 502, found.headers);
      pipeline(found, response).then(finished.resolve, finished.reject);
    });
    upstream.end(body);
    await finished.promise;
  };
}
