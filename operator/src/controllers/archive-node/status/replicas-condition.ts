/** Whether the read replicas report having the primary's files. Pure. */
import { primaryPod } from "../../../model/primary-record.ts";
import type { EffectiveNode } from "../effective.ts";
import type { ObservedState } from "../observed.ts";
import { type PodResponse, podResponses, primaryResponse } from "../observed.ts";
import { type Decision, storedOrPending, verdict } from "./verdict.ts";

interface ReplicasInput {
  readonly node: EffectiveNode;
  readonly observed: ObservedState;
}

/** A replica is always a few files behind during ingest. A lag of this size is brief and is not reported. */
export const MAX_NORMAL_LAG_FILES = 100;

/** @returns undefined when there are no replicas */
export function replicasCondition({ node, observed }: ReplicasInput): Decision | undefined {
  if (node.replicas <= 1) return undefined;
  const primary = primaryPod(node);
  const replicas = podResponses(observed).filter(({ pod }) => pod !== primary);
  const older = replicas.find(({ report }) => report.status.member === undefined);
  if (older !== undefined) {
    const message = `pod ${older.pod} runs a release without read replicas, so it is a separate archive; set spec.version to the operator's release, or spec.replicas to 1`;
    return verdict("ReplicasSynced", "False", "NotSupported", message);
  }
  const ofPrimary = primaryResponse(node, observed)?.status;
  // A primary that lost its volume stays in this phase, and says why, until it has the files of the replicas.
  if (
    ofPrimary?.phase === "Starting" &&
    ofPrimary.message !== "" &&
    replicas.some(({ report }) => isServing(report.status))
  ) {
    const message = `the read replicas receive no new files, because pod ${primary} is not serving: ${ofPrimary.message}`;
    return verdict("ReplicasSynced", "False", "NotFollowing", message);
  }
  const lagging = replicas.find(({ report }) => (report.status.behind ?? 0) > MAX_NORMAL_LAG_FILES);
  if (lagging !== undefined) {
    // Exact numbers would cause constant status writes for hours while a large archive is copied.
    const rounded = Number(lagging.report.status.behind?.toPrecision(1));
    const message = `pod ${lagging.pod} has yet to copy about ${rounded} files from pod ${primary}; until then, requests that are routed to it do not find them`;
    return verdict("ReplicasSynced", "False", "CopyingFiles", message);
  }
  const disconnected = replicas.find(
    ({ report: { status } }) => status.behind === undefined && status.message !== "" && isServing(status),
  );
  if (disconnected !== undefined && isServing(ofPrimary)) {
    const message = `pod ${disconnected.pod} receives no new files from pod ${primary}: ${disconnected.report.status.message}`;
    return verdict("ReplicasSynced", "False", "NotFollowing", message);
  }
  const allReported =
    replicas.length === node.replicas - 1 && replicas.every(({ report }) => report.status.behind !== undefined);
  if (!allReported) return storedOrPending("ReplicasSynced", "waiting for the read replicas to report");
  return verdict("ReplicasSynced", "True", "Synced", `the read replicas have the files of pod ${primary}`);
}

function isServing(status: PodResponse["status"] | undefined): boolean {
  return status?.phase === "Serving" || status?.phase === "Degraded";
}
