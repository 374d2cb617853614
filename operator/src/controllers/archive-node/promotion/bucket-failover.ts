/** Whether the pods of an archive with a bucket or share all use it, so that the primary's role can move. Pure. */
import { hasFileStore, hasPromotableReplica, isCacheReplica } from "@archivestream/crds";
import { podName } from "../../../cluster/names.ts";
import { primaryPod } from "../../../model/primary-record.ts";
import type { EffectiveNode } from "../effective.ts";
import { type ObservedState, reportOf } from "../observed.ts";

interface Archive {
  readonly node: EffectiveNode;
  readonly observed: ObservedState;
}

/**
 * Says why the role must not move. While a bucket is being added, a pod that lacks it is in the way once the primary uses it.
 *
 * @returns `undefined` if no pod that responds is in the way
 */
export function bucketFailoverObstacle({ node, observed }: Archive): string | undefined {
  const responses = [...observed.pods, ...observed.leavingPods].flatMap((pod) => {
    const report = reportOf(observed, pod);
    return report?.state === "answered" && takesPart(node, pod.name) ? { ...report.status, pod: pod.name } : [];
  });
  const unable = responses.filter(({ role }) => role?.hasBucketFailover !== true);
  const isInUse = responses.some(({ pod, objectStore }) => pod === primaryPod(node) && objectStore !== undefined);
  return isInUse && unable[0]
    ? `pod ${unable[0].pod} does not use the bucket or share yet; wait until it is replaced`
    : undefined;
}

/** Without `failover.promotableReplica`, the role only returns to the first pod, which must then have every file. */
function takesPart({ name, spec, primary }: EffectiveNode, pod: string): boolean {
  if (hasPromotableReplica(spec)) return !isCacheReplica(name, pod);
  return hasFileStore(spec) && primary.ordinal > 0 && pod === podName(name, 0);
}
