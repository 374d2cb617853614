/** Whether the pods of a node can use their Redis, by what they report. Pure. */
import type { EffectiveNode } from "../effective.ts";
import type { ObservedState } from "../observed.ts";
import { podResponses } from "../pod-reports.ts";
import { type Decision, storedOrPending, verdict } from "./verdict.ts";

interface RedisInput {
  readonly node: EffectiveNode;
  readonly observed: ObservedState;
}

/** @returns no conditions if Redis is not configured */
export function redisConditions({ node, observed }: RedisInput): readonly Decision[] {
  if (node.spec.coordination?.redis === undefined) return [];
  const reports = podResponses(observed).flatMap(({ pod, report: { status } }) =>
    status.redis ? { pod, ...status.redis } : [],
  );
  for (const reason of ["Unavailable", "DataLost"] as const) {
    const found = reports.find(({ state }) => state === reason);
    if (found !== undefined) return [verdict("RedisHealthy", "False", reason, `pod ${found.pod}: ${found.message}`)];
  }
  if (reports.length === 0) return [storedOrPending("RedisHealthy", "waiting for the pods to report")];
  return [verdict("RedisHealthy", "True", "Connected", "the pods are connected to Redis")];
}
