import { request } from "node:http";
import type { AddressInfo } from "node:net";
import { setImmediate } from "node:timers/promises";
import { expect, test } from "vitest";
import type { RawCapture } from "../../archive/services/raw-capture-service.ts";
import { WarcError } from "../../archive/warc/errors.ts";
import { createLogger } from "../../platform/observability/logging.ts";
import { createRegistry } from "../../platform/observability/registry.ts";
import { createApp } from "../app.ts";
import { createHttpMetrics } from "../metrics.ts";
import { sendCaptureBody } from "./send-capture.ts";

test.each([{ method: "HEAD" }, { method: "GET", headers: { range: "bytes=0-1" } }])(
  "measuring a body stops when its client has disconnected: %o",
  async (asked) => {
    const begun = Promise.withResolvers<void>();
    const ended = Promise.withResolvers<string>();
    const endless = async function* () {
      try {
        for (;;) {
          yield Buffer.from("x");
          begun.resolve();
          await setImmediate();
        }
      } finally {
        ended.resolve("ended");
      }
    };
    const capture: RawCapture = {
      url: "http://example.org/",
      timestamp: "20200101000000",
      status: 200,
      headers: [],
      length: undefined,
      body: endless(),
      [Symbol.asyncDispose]: async () => {},
    };
    const metrics = createHttpMetrics(createRegistry());
    await using app = createApp({ logger: createLogger("error", "test"), metrics, listener: "test" });
    app.get("/", (received, reply) => sendCaptureBody(received, reply, capture, async () => capture));
    await app.listen({ host: "127.0.0.1", port: 0 });
    const { port } = app.server.address() as AddressInfo;
    const client = request({ host: "127.0.0.1", port, ...asked });
    client.on("error", () => {});
    client.end();
    await begun.promise;
    client.destroy();
    expect(await ended.promise).toBe("ended");
  },
);

test.each([
  { method: "HEAD" as const, body: "" },
  { method: "GET" as const, headers: { range: "bytes=0-1" }, body: "whole" },
])("an endless body is not measured to its end: $method", async ({ body, ...asked }) => {
  const chunk = Buffer.alloc(16 * 1024 ** 2);
  const opened = { isClosed: false };
  const endless = async function* () {
    try {
      for (;;) yield chunk;
    } finally {
      opened.isClosed = true;
    }
  };
  const whole = async function* () {
    yield Buffer.from("whole");
  };
  const captureWith = (bytes: AsyncIterable<Uint8Array>): RawCapture => ({
    url: "http://example.org/",
    timestamp: "20200101000000",
    status: 200,
    headers: [],
    length: undefined,
    body: bytes,
    [Symbol.asyncDispose]: async () => {},
  });
  const metrics = createHttpMetrics(createRegistry());
  await using app = createApp({ logger: createLogger("error", "test"), metrics, listener: "test" });
  app.get("/", (received, reply) =>
    sendCaptureBody(received, reply, captureWith(endless()), async () => captureWith(whole())),
  );
  const answer = await app.inject({ url: "/", ...asked });
  expect([answer.statusCode, answer.body, opened.isClosed]).toEqual([200, body, true]);
  expect([answer.headers["content-length"], answer.headers["content-range"]]).toEqual([undefined, undefined]);
});

test("a damaged body is reported as a problem that every client can read", async () => {
  const metrics = createHttpMetrics(createRegistry());
  await using app = createApp({ logger: createLogger("error", "test"), metrics, listener: "test" });
  const broken = async function* (): AsyncGenerator<Uint8Array, void> {
    yield* [];
    throw new WarcError("UNSUPPORTED_CODING", { coding: "x" });
  };
  app.get("/", (received, reply) => {
    reply.header("Content-Encoding", "gzip").header("Refresh", "0;url=/next");
    const capture: RawCapture = {
      url: "http://example.org/",
      timestamp: "20200101000000",
      status: 200,
      headers: [],
      length: undefined,
      body: broken(),
      [Symbol.asyncDispose]: async () => {},
    };
    return sendCaptureBody(received, reply, capture, async () => capture);
  });
  const { headers, body } = await app.inject("/");
  expect([headers["content-encoding"], headers["refresh"]]).toEqual([undefined, undefined]);
  expect(JSON.parse(body)).toHaveProperty("code");
});
