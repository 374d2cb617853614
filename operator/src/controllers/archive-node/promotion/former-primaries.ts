/** Tracks the former primaries whose volumes may have changes that the present primary lacks. Pure. */
import { DATA_VOLUME, podName } from "../../../cluster/names.ts";
import type { PrimaryRecord } from "../../../model/primary-record.ts";
import type { EffectiveNode } from "../effective.ts";
import { memberAt } from "./promotion-candidates.ts";
import type { PromotionInput } from "./promotion-step.ts";

/**
 * Updates `unmerged`, the list of former primaries that may have changes which the present one lacks. A pod leaves the list
 * when it has handed over its changes, is the primary again, or was removed together with its volume.
 *
 * @returns the updated record, or `undefined` if no pod leaves the list
 */
export function withoutMerged({ node, observed }: PromotionInput): PrimaryRecord | undefined {
  const { unmerged = [], ...primary } = node.primary;
  if (primary.state !== "Active") return undefined;
  const remaining = unmerged.filter((ordinal) => {
    const member = memberAt(node, observed, ordinal);
    // A former primary starts to follow the new one only after it has handed over its changes, and only then reports
    // `behind`, the number of files that it lacks. So that field proves that its changes have been merged.
    const isFollowing = member?.role.term === primary.term && member.pod.ready && member.status.behind !== undefined;
    const claim = `${DATA_VOLUME}-${podName(node.name, ordinal)}`;
    const hasClaim = [...observed.claims, ...observed.leavingClaims].some(({ name }) => name === claim);
    return ordinal !== primary.ordinal && !isFollowing && (ordinal < node.replicas || hasClaim);
  });
  if (remaining.length === unmerged.length) return undefined;
  return remaining.length === 0 ? primary : { ...primary, unmerged: remaining };
}

export function unmergedPods({ name, primary: { unmerged = [] } }: EffectiveNode): string[] {
  return unmerged.map((ordinal) => podName(name, ordinal));
}

export function unmergedWarning(pods: readonly string[]): string {
  return `until the former primary ${pods.join(", ")} has returned and is merged, takedowns may be missing if their response warned of a lacking replica, so repeat those. If its machine runs, it may still serve pages, even withdrawn ones`;
}
