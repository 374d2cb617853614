import fastify from "fastify";
import { expect, test } from "vitest";
import { ANONYMOUS } from "../../archive/caller.ts";
import { FairShare } from "./fair-share.ts";
import { limitUntrusted } from "./limit-untrusted.ts";
import { RequestCounts } from "./request-counts.ts";

test.each([5_000, 600_000])(
  "a route's own rate limit resets after its own time window of %i ms",
  async (timeWindow) => {
    let nowMs = 0;
    await using app = fastify();
    app.setErrorHandler((_error, _request, reply) => reply.code(429).send());
    await limitUntrusted(app, () => ANONYMOUS, {
      share: new FairShare({ total: 1, perGroup: 1, waiting: 1 }),
      costly: new RequestCounts(() => nowMs),
    });
    app.get("/", { config: { isCostly: () => true, rateLimit: { max: 1, timeWindow } } }, () => "served");

    const statuses: number[] = [];
    for (nowMs of [0, timeWindow - 1, timeWindow]) statuses.push((await app.inject("/")).statusCode);
    expect(statuses).toEqual([200, 429, 200]);
  },
);
