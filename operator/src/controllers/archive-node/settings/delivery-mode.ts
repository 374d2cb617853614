/** Decides whether the pods of an archive get their entries in the settings document, and which options they know. Pure. */

import type { CaptureOption } from "@archivestream/node/contract";
import { unknownOptions } from "../../../model/unknown-options.ts";
import type { EffectiveNode } from "../effective.ts";
import { type ObservedState, podResponses } from "../observed.ts";

/**
 * An image's name does not prove its release, so `node.entriesIn` applies only until pods have reported what they
 * support. While there are no such reports, as after a restart of the operator, the pod template stays as it is.
 */
export function entriesIn(node: EffectiveNode, observed: ObservedState): EffectiveNode["entriesIn"] {
  const { statefulSet: set } = observed;
  if (set !== undefined && set.image !== node.image) return node.entriesIn;
  // Without a StatefulSet, pods are those that it left behind while it is replaced.
  const pods = observed.pods.filter(({ revision }) => !set || (set.upToDate && revision === set.updateRevision));
  const responses = podResponses({ ...observed, pods });
  if (responses.length > 0) return responses.every(({ report }) => report.status.settings) ? "document" : "file";
  if (set === undefined) return node.entriesIn;
  return set.mountsSettings === true ? "document" : "file";
}

/**
 * Until pods of the wanted image have reported, it counts as the first release, unless it is the operator's own. So
 * does an image that is being replaced, while none of its pods has reported.
 */
export function unknownOptionsOf(node: EffectiveNode, observed: ObservedState): readonly CaptureOption[] {
  const { statefulSet: set } = observed;
  const reports = podResponses(observed).map(({ report }) => report.status.settings);
  const isSameImage = set === undefined || set.image === node.image;
  const isOwnRelease = node.entriesIn === "document";
  const isKnown = reports.length > 0 ? isSameImage || isOwnRelease : isSameImage && isOwnRelease;
  return unknownOptions(isKnown ? reports : [...reports, undefined]);
}
