/** Whether the pods can use their bucket and their Redis, according to their reports. Pure. */
import type { EffectiveNode } from "../effective.ts";
import type { ObservedState } from "../observed.ts";
import { podResponses, primaryResponse } from "../pod-reports.ts";
import { type Decision, storedOrPending, verdict } from "./verdict.ts";

interface BackendInput {
  readonly node: EffectiveNode;
  readonly observed: ObservedState;
}

/** @returns undefined when no bucket is configured */
export function objectStoreCondition({ node, observed }: BackendInput): Decision | undefined {
  if (node.spec.storage?.objectStore === undefined) return undefined;
  const problem = otherProblem(observed);
  if (problem !== undefined) return problem;
  const report = primaryResponse(node, observed)?.status.objectStore;
  if (report?.isWell === undefined) return storedOrPending("ObjectStoreHealthy", "waiting for the pod to report");
  if (report.isWell) return verdict("ObjectStoreHealthy", "True", "Storing", "new files are stored in the bucket");
  const message = `${report.message}; until the bucket can be used, new files stay on the volume, and files that are only in the bucket cannot be read`;
  return verdict("ObjectStoreHealthy", "False", "Failed", message);
}

/** Problems other than failed requests of the primary: slowness, snapshots, and failures that only replicas see. */
function otherProblem(observed: ObservedState): Decision | undefined {
  const failing = podResponses(observed).filter(({ report }) => report.status.objectStore?.isWell === false);
  const first = failing.find(({ report }) => report.status.member !== "replica") ?? failing[0];
  if (first === undefined) return undefined;
  const { member, objectStore } = first.report.status;
  const message = `pod ${first.pod}: ${objectStore?.message}`;
  const reason = objectStore?.reason;
  if (reason === "Slow" || reason === "SnapshotFailed") return verdict("ObjectStoreHealthy", "False", reason, message);
  return member === "replica" ? verdict("ObjectStoreHealthy", "False", "Failed", message) : undefined;
}

/** @returns no conditions if Redis is not configured */
export function redisConditions({ node, observed }: BackendInput): readonly Decision[] {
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
