/** What the pods of a node reported about themselves; pods that have not responded yet are left out. Pure. */

import type { PodReport } from "../../model/facts.ts";
import { primaryPod } from "../../model/primary-record.ts";
import type { EffectiveNode } from "./effective.ts";
import type { ObservedPod, ObservedState } from "./observed.ts";

export type PodResponse = Extract<PodReport, { state: "answered" }>;

/** The report of this exact pod, not of an earlier one with the same name. */
export function reportOf(observed: ObservedState, pod: ObservedPod): PodReport | undefined {
  const report = observed.facts.pods.get(pod.name);
  return report?.podUid === pod.uid ? report : undefined;
}

export function podResponses(observed: ObservedState): { readonly pod: string; readonly report: PodResponse }[] {
  return observed.pods.flatMap((pod) => {
    const report = reportOf(observed, pod);
    return report?.state === "answered" ? [{ pod: pod.name, report }] : [];
  });
}

/** The primary's report. Only the primary knows about backups and the bucket. */
export function primaryResponse(node: EffectiveNode, observed: ObservedState): PodResponse | undefined {
  return podResponses(observed).find(({ pod }) => pod === primaryPod(node))?.report;
}
