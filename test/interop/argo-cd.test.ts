/**
 * The health check that the manual gives for Argo CD, for each combination of conditions.
 *
 * @module-tag system
 */
import { expect, test } from "vitest";
import { startArgoHealth } from "../testkit/api-server/argo-health.ts";
import { NEW_NODE_FACTS, statusOf } from "../testkit/operator/archive-node-status.ts";

const condition = (type: string, status: string) => ({ type, status, reason: "Any", message: `${type} is ${status}` });
/** For generation 2. */
const seen = (...conditions: readonly object[]) => ({ observedGeneration: 2, conditions });

test("Argo CD derives the health of objects from their conditions", async () => {
  await using argo = await startArgoHealth();
  const health = (status: object, generation = 2) => argo.health({ metadata: { generation }, status });

  expect(await health({ observedGeneration: -1 }), "no operator has seen it").toBe("Progressing");
  expect(await health(seen(condition("Ready", "True")), 3), "it was changed").toBe("Progressing");
  expect(await health(seen(condition("Ready", "Unknown")))).toBe("Progressing");
  expect(await health(seen(condition("Ready", "True")))).toBe("Healthy");
  expect(await health(seen(condition("Ready", "False"), condition("Stalled", "True")))).toBe("Degraded");
  expect(await health(seen(condition("Ready", "False"), condition("Suspended", "True")))).toBe("Suspended");

  const { observedGeneration = 0, ...running } = statusOf();
  expect(await health({ ...running, observedGeneration }, observedGeneration)).toBe("Healthy");
  const starting = statusOf({ observed: NEW_NODE_FACTS });
  expect(await health(starting, observedGeneration)).toBe("Progressing");
});
