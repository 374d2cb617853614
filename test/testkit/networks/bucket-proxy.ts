/** An HTTP proxy in front of a local S3 service. It counts the bytes of responses, and can delay or fail downloads. */
import { once } from "node:events";
import { createServer, request as forward } from "node:http";
import type { AddressInfo } from "node:net";
import { pipeline } from "node:stream";

export interface BucketProxy extends Disposable {
  readonly endpoint: string;
  /** Of the responses since `reset` whose path contains this. */
  readonly bytes: (part?: string) => number;
  readonly reset: () => void;
  /** Delays the downloads whose path contains this, until the result is called. */
  readonly hold: (part: string) => () => void;
  /** Responds with 503 to the requests whose path contains this. `undefined` ends that. */
  readonly fail: (part: string | undefined) => void;
}

export async function bucketProxy(target: string): Promise<BucketProxy> {
  const counts = new Map<string, number>();
  let held = { part: "", released: Promise.resolve() };
  let failing: string | undefined;
  const server = createServer((request, response) => {
    const { method, url: path = "", headers } = request;
    const [key = ""] = path.split("?");
    const pass = (): void => {
      const sent = forward(target, { method, path, headers, agent: false }, (answer) => {
        if (response.destroyed) return void answer.destroy();
        response.writeHead(answer.statusCode ?? 502, answer.headers);
        answer.on("data", ({ length }: Buffer) => counts.set(key, (counts.get(key) ?? 0) + length));
        pipeline(answer, response, () => {});
      });
      pipeline(
        request,
        sent.on("error", () => response.destroy()),
        () => {},
      );
    };
    if (failing !== undefined && key.includes(failing)) response.writeHead(503).end();
    else if (method === "GET" && key.includes(held.part)) void held.released.then(pass);
    else pass();
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  return {
    endpoint: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    bytes: (part = "") => [...counts].reduce((sum, [key, bytes]) => sum + (key.includes(part) ? bytes : 0), 0),
    reset: () => counts.clear(),
    fail: (part) => {
      failing = part;
    },
    hold: (part) => {
      const { promise, resolve } = Promise.withResolvers<void>();
      held = { part, released: promise };
      return resolve;
    },
    [Symbol.dispose]: () => server.close().closeAllConnections(),
  };
}
