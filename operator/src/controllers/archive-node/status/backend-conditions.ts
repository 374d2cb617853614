/** Whether the pods can use their bucket, their Redis and their OpenSearch, according to their reports. Pure. */

import { hasFileStore } from "@archivestream/crds";
import { type AdminOpenSearch, OPENSEARCH_FAULTS } from "@archivestream/node/contract";
import type { EffectiveNode } from "../effective.ts";
import { type ObservedState, podResponses, primaryResponse } from "../observed.ts";
import { enabledOpenSearch } from "../resources/node-config.ts";
import { type Decision, storedOrPending, verdict } from "./verdict.ts";

interface BackendInput {
  readonly node: EffectiveNode;
  readonly observed: ObservedState;
}

/** @returns undefined when no bucket is configured */
export function objectStoreCondition({ node, observed }: BackendInput): Decision | undefined {
  if (!hasFileStore(node.spec)) return undefined;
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

interface OpenSearchState extends AdminOpenSearch {
  readonly pod: string;
}

/** Each change of the message causes a status write. */
const PERCENT_STEP = 5;
const WAITING = "waiting for the primary to report; it must run a release that supports OpenSearch";

export function openSearchConditions({ node, observed }: BackendInput): readonly Decision[] {
  if (enabledOpenSearch(node) === undefined) return [];
  const reported = podResponses(observed).flatMap(({ pod, report: { status } }) =>
    status.openSearch === undefined ? [] : { ...status.openSearch, pod, isPrimary: status.member !== "replica" },
  );
  const primary = reported.find(({ isPrimary }) => isPrimary);
  const pods = primary === undefined ? reported : [primary, ...reported.filter((pod) => pod !== primary)];
  return [healthy(pods, primary), migrated(pods, primary)];
}

/** For the condition `Accepted`; `undefined` unless the spec names a cluster without saying whether to use it. */
export function unconfirmedOpenSearch({ spec }: Pick<EffectiveNode, "spec">): string | undefined {
  const openSearch = spec.index?.openSearch;
  if (openSearch === undefined || openSearch.enabled !== undefined) return undefined;
  return "spec.index.openSearch is not used; set spec.index.openSearch.enabled to true to migrate the full text to it, or to false to keep the embedded index";
}

function healthy(pods: readonly OpenSearchState[], primary: OpenSearchState | undefined): Decision {
  const failing = pods.find(({ fault }) => fault !== undefined);
  if (failing?.fault !== undefined) {
    const { reason, message } = failing.fault;
    const known = OPENSEARCH_FAULTS.find((name) => name === reason) ?? "Rejected";
    const fallback = failing.embeddedIndex === "Current" ? "; it searches its embedded index meanwhile" : "";
    return verdict("OpenSearchHealthy", "False", known, `pod ${failing.pod}: ${message}${fallback}`);
  }
  if (primary === undefined) return storedOrPending("OpenSearchHealthy", WAITING);
  return verdict("OpenSearchHealthy", "True", "Healthy", "no pod reports a failure of OpenSearch");
}

function migrated(pods: readonly OpenSearchState[], primary: OpenSearchState | undefined): Decision {
  if (primary === undefined) return storedOrPending("IndexMigrated", WAITING);
  if (primary.phase === "Copying") {
    const percent = Math.floor((primary.percent ?? 0) / PERCENT_STEP) * PERCENT_STEP;
    return verdict("IndexMigrated", "False", "Copying", `${percent}% of the files are copied to OpenSearch`);
  }
  if (primary.phase === "Verifying") {
    return verdict("IndexMigrated", "False", "Verifying", "the copy in OpenSearch is being verified");
  }
  const rebuilding = pods.find(({ embeddedIndex }) => embeddedIndex === "Rebuilding");
  if (rebuilding !== undefined) {
    const message = `searches use OpenSearch; pod ${rebuilding.pod} is rebuilding its embedded index, so do not roll back yet`;
    return verdict("IndexMigrated", "True", "EmbeddedIndexRebuilding", message);
  }
  if (pods.some(({ embeddedIndex }) => embeddedIndex === "Deleted")) {
    const message = "searches use OpenSearch; before a rollback, set spec.index.openSearch.embeddedIndex to Keep";
    return verdict("IndexMigrated", "True", "EmbeddedIndexDeleted", message);
  }
  const message =
    "searches use OpenSearch; set spec.index.openSearch.embeddedIndex to Delete to free the volumes, or enabled to false to roll back";
  return verdict("IndexMigrated", "True", "EmbeddedIndexKept", message);
}
