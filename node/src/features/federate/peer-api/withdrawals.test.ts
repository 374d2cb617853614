import { generateKeyPairSync } from "node:crypto";
import { expect, test } from "vitest";
import { createLogger } from "../../../platform/observability/logging.ts";
import { createRegistry } from "../../../platform/observability/registry.ts";
import { signWithdrawalRequest } from "../../../protocol/withdrawal-request.ts";
import { createApp } from "../../../web/app.ts";
import { createHttpMetrics } from "../../../web/metrics.ts";
import { withdrawalRequestRoutes } from "./withdrawals.ts";

const PEER = "a".repeat(64);

test("a peer with too many undecided requests is told when to retry", async () => {
  const metrics = createHttpMetrics(createRegistry());
  const app = createApp({ logger: createLogger("error", "test"), metrics, listener: "test" });
  await app.register(withdrawalRequestRoutes, {
    callerOf: () => ({ kind: "peer", nodeId: PEER, isTrusted: true }),
    receive: async () => "too-many",
    monotonicMs: () => 0,
  });
  const request = {
    id: "0".repeat(32),
    from: PEER,
    to: "b".repeat(64),
    at: 1,
    reason: "privacy",
    file: "f".repeat(64),
  };
  const payload = signWithdrawalRequest(request, generateKeyPairSync("ed25519").privateKey);
  const response = await app.inject({ method: "POST", url: "/api/v1/federation/withdrawals", payload });
  await app.close();
  expect([response.statusCode, response.headers["retry-after"]]).toEqual([429, "600"]);
});
