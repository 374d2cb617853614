import type { ServerResponse } from "node:http";
import { PassThrough } from "node:stream";
import fastify from "fastify";
import { expect, onTestFinished, test, vi } from "vitest";
import { ANONYMOUS } from "../../archive/caller.ts";
import { trackClient } from "../requests/request-signal.ts";
import { COSTLY, limitUntrusted } from "./limit-untrusted.ts";
import { RequestCounts } from "./request-counts.ts";
import { createUntrustedLimits } from "./untrusted-slots.ts";

const SOON = { timeout: 10_000 };

/** Anonymous requests for `/held` run until `finish`. Its event loop seems late, so it never has spare capacity. */
async function busyApp() {
  const app = fastify();
  onTestFinished(() => app.close());
  const { promise, resolve } = Promise.withResolvers<string>();
  const seen = { arrived: 0, started: 0, refused: 0 };
  const held: ServerResponse[] = [];
  let nowMs = 0;
  app.addHook("onRequest", async (request, reply) => {
    seen.arrived += 1;
    trackClient(request, reply);
  });
  app.setErrorHandler((_error, _request, reply) => {
    seen.refused += 1;
    return reply.code(503).send();
  });
  const limits = createUntrustedLimits(() => (nowMs += 1_000));
  await limitUntrusted(app, ({ headers }) => (headers.authorization ? { kind: "token" } : ANONYMOUS), limits);
  app.get("/held", { config: COSTLY }, (_request, { raw }) => {
    seen.started += 1;
    held.push(raw);
    return promise;
  });
  app.get("/endless", { config: COSTLY }, () => new PassThrough());
  app.all("/costly", { config: COSTLY }, () => "served");
  app.all("/cheap", () => "served");
  return { app, seen, held, limits, finish: () => resolve("served") };
}

test("a swarm fills one queue, which staff and cheap requests pass", async () => {
  const { app, seen, finish } = await busyApp();
  const swarm = Promise.all(
    Array.from({ length: 200 }, (_, at) => app.inject({ url: "/held", remoteAddress: `10.${at}.0.1` })),
  );
  await expect.poll(() => seen, SOON).toMatchObject({ started: 4, refused: 68 });
  expect((await app.inject({ url: "/costly", headers: { authorization: "staff" } })).body).toBe("served");
  expect((await app.inject("/cheap")).body).toBe("served");
  finish();
  await swarm;
  expect(seen).toMatchObject({ started: 132, refused: 68 });
});

test("clients that hang up do not free their places at once", async () => {
  const { app, seen, held, limits, finish } = await busyApp();
  for (let sent = 0; sent < 4; sent += 1) app.inject("/held", () => {});
  await expect.poll(() => seen.started, SOON).toBe(4);
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  for (const response of held) response.emit("close");
  finish();
  const start = vi.fn();
  void limits.queues.costly.take("10.1.0.1", new AbortController().signal).then(start);
  await vi.advanceTimersByTimeAsync(900);
  expect(start).not.toHaveBeenCalled();
  await vi.advanceTimersByTimeAsync(100);
  expect(start).toHaveBeenCalledWith(expect.any(Function));
});

test("clients that send or read slowly keep no reader waiting", async () => {
  const { app, seen } = await busyApp();
  const headers = { "content-type": "text/plain" };
  for (let sent = 0; sent < 50; sent += 1) {
    app.inject("/endless", () => {});
    for (const url of ["/costly", "/cheap"])
      app.inject({ method: "POST", url, headers, body: new PassThrough() }, () => {});
  }
  await expect.poll(() => seen.arrived, SOON).toBe(150);
  for (const url of ["/costly", "/cheap"]) expect((await app.inject(url)).body).toBe("served");
});

test.each([
  { what: "searches that wait for a slow peer", queue: "costly", count: 30, takesMs: 5_000, served: 30 },
  { what: "images of 30 readers", queue: "reads", count: 3_000, takesMs: 100, served: 3_000 },
  { what: "requests that hang", queue: "costly", count: 30, takesMs: 30_000, served: 24 },
] as const)("one address gets $served of $count $what", async ({ queue, count, takesMs, served }) => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const share = createUntrustedLimits(() => Date.now()).queues[queue];
  const asked = Array.from({ length: count }, async () => {
    const end = await share.take("10.1.0.1", new AbortController().signal);
    return end && setTimeout(end, takesMs);
  });
  await vi.runAllTimersAsync();
  expect((await Promise.all(asked)).filter(Boolean)).toHaveLength(served);
});

test.each([5_000, 600_000])(
  "a route's own rate limit resets after its own time window of %i ms",
  async (timeWindow) => {
    let nowMs = 0;
    await using app = fastify();
    app.addHook("onRequest", async (request, reply) => trackClient(request, reply));
    app.setErrorHandler((_error, _request, reply) => reply.code(429).send());
    await limitUntrusted(app, () => ANONYMOUS, {
      ...createUntrustedLimits(() => nowMs),
      counts: new RequestCounts(() => nowMs),
    });
    app.get("/", { config: { isCostly: () => true, rateLimit: { max: 1, timeWindow } } }, () => "served");

    const statuses: number[] = [];
    for (nowMs of [0, timeWindow - 1, timeWindow]) statuses.push((await app.inject("/")).statusCode);
    expect(statuses).toEqual([200, 429, 200]);
  },
);
