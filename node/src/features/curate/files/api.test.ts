import { Registry } from "prom-client";
import { expect, test } from "vitest";
import { waitUntil } from "../../../../../test/testkit/wait-until.ts";
import { AccessPolicy } from "../../../archive/access.ts";
import { createLogger } from "../../../platform/observability/logging.ts";
import { createApp } from "../../../web/app.ts";
import { createUntrustedLimits } from "../../../web/limits/untrusted-slots.ts";
import { createHttpMetrics } from "../../../web/metrics.ts";
import { createAuthentication } from "../../../web/requests/authenticate.ts";
import type { Services } from "../../services.ts";
import { warcRoutes } from "./api.ts";

test("an anonymous client gets two exports at a time, because each takes memory; a token holder has no such limit", async () => {
  const app = createApp({
    logger: createLogger("error", "test"),
    metrics: createHttpMetrics(new Registry()),
    listener: "web",
  });
  const sent = Promise.withResolvers<void>();
  async function* wacz() {
    yield Buffer.from("PK");
    await sent.promise;
  }
  await app.register(warcRoutes, {
    packages: { wacz },
    withdrawals: { countsIn: () => ({ files: 0, pages: 0 }) },
    withdrawnPages: { of: () => [] },
    access: new AccessPolicy([{ name: "default", access: "Public", embargoSeconds: 0, exclude: [] }]),
    callerOf: createAuthentication({ holderOf: () => ({ kind: "token" }), peerOf: () => undefined }),
    untrusted: createUntrustedLimits(() => performance.now()),
  } as unknown as Services);
  const url = await app.listen({ port: 0, host: "127.0.0.1" });
  const ask = (headers = {}) => fetch(`${url}/api/v1/collections/default/wacz`, { headers });
  const answers = [await ask(), await ask(), await ask(), await ask({ authorization: "Bearer token" })];
  expect(answers.map(({ status }) => status)).toEqual([200, 200, 503, 200]);
  sent.resolve();
  await Promise.all(answers.map((answer) => answer.arrayBuffer()));
  const again = async () => (await ask()).status === 200;
  await waitUntil("the first packages to be over", again, { deadlineMs: 20_000 });
  await app.close();
});
