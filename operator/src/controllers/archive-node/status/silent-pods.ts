/**
 * What it means for the status that a pod has not reported. Pure.
 *
 * A stored verdict stands in for a report only while the pod is awaited, which ends with its first answer or its third
 * failed poll. So a restarted operator writes nothing, and a pod that stays silent freezes no condition.
 */
import type { ArchiveNodeConditionType, ArchiveNodeReason } from "@archivestream/crds";
import { primaryPod } from "../../../model/primary-record.ts";
import type { EffectiveNode } from "../effective.ts";
import { type ObservedState, reportOf } from "../observed.ts";
import type { Decision } from "./verdict.ts";

/** Whether the operator polls a pod that may answer, and has no result yet. */
export function isAnyPodAwaited(observed: ObservedState): boolean {
  return observed.pods.some(
    (pod) => reportOf(observed, pod) === undefined && (pod.ready || !(pod.lacksAddress || pod.isMachineDown)),
  );
}

/**
 * Describes a pod that may still serve, although the operator cannot tell with which documents. Any other silent pod gets no
 * requests, and starts with the stored documents.
 */
export function podInDoubt(observed: ObservedState): string | undefined {
  const down = [...observed.pods, ...observed.leavingPods].find(({ isMachineDown }) => isMachineDown);
  if (down !== undefined)
    return `pod ${down.name} cannot confirm the document, because its machine is down or cut off; see the Available condition`;
  for (const pod of observed.pods.filter(({ ready }) => ready)) {
    const report = reportOf(observed, pod);
    if (report?.state === "unreachable") return `the admin port of pod ${pod.name} ${report.message}`;
  }
  return undefined;
}

/** Reasons that describe the primary's connections at this moment. Past events and known faults outlast its silence. */
const PRESENT_TENSE: { readonly [T in ArchiveNodeConditionType]?: readonly ArchiveNodeReason<T>[] } = {
  PeersReachable: ["AllReachable", "SomeUnreachable", "NoneReachable"],
  ObjectStoreHealthy: ["Storing"],
  RedisHealthy: ["Connected"],
  OpenSearchHealthy: ["Healthy"],
  SourcesAvailable: ["Available"],
};

/** Ends the stored verdicts that only a running primary can vouch for. An ordinary restart of its pod ends none. */
export function withoutLapsed(
  { node, observed }: { readonly node: EffectiveNode; readonly observed: ObservedState },
  decisions: readonly Decision[],
): Decision[] {
  const name = primaryPod(node);
  const pod = observed.pods.find((one) => one.name === name);
  const isDown = [...observed.pods, ...observed.leavingPods].some((one) => one.name === name && one.isMachineDown);
  const isFailing =
    pod !== undefined && (pod.ready ? reportOf(observed, pod)?.state === "unreachable" : pod.problem !== "");
  if (!isDown && !isFailing && node.replicas > 0) return [...decisions];
  return decisions.map((one) =>
    "keep" in one ? { ...one, ruledOut: [...(one.ruledOut ?? []), ...(PRESENT_TENSE[one.type] ?? [])] } : one,
  );
}
