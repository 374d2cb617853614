/** The read replicas that could become the primary, and what promoting each could lose. Pure. */
import type { ArchiveNodeStatus } from "@archivestream/crds";
import type { AdminStatus, RoleReport } from "@archivestream/node/contract";
import { podName } from "../../../cluster/names.ts";
import type { EffectiveNode } from "../effective.ts";
import type { ObservedPod, ObservedState } from "../observed.ts";
import { reportOf } from "../observed.ts";

/** A pod that responds, and whose version supports promotions. */
export interface Member {
  readonly ordinal: number;
  readonly pod: ObservedPod;
  readonly status: AdminStatus;
  readonly role: RoleReport;
}

export function podAt({ name }: EffectiveNode, { pods }: ObservedState, ordinal: number): ObservedPod | undefined {
  return pods.find((pod) => pod.name === podName(name, ordinal));
}

export function memberAt(node: EffectiveNode, observed: ObservedState, ordinal: number): Member | undefined {
  const pod = podAt(node, observed, ordinal);
  const report = pod && reportOf(observed, pod);
  if (pod === undefined || report?.state !== "answered" || report.status.role === undefined) return undefined;
  return { ordinal, pod, status: report.status, role: report.status.role };
}

/** Ready replicas, the most complete first. */
export function candidatesOf(node: EffectiveNode, observed: ObservedState): readonly Member[] {
  const bytes = ({ role }: Member) => role.journalBytes ?? 0;
  const behind = ({ status }: Member) => status.behind ?? Number.MAX_SAFE_INTEGER;
  return Array.from({ length: node.replicas }, (_none, ordinal) => memberAt(node, observed, ordinal) ?? [])
    .flat()
    .filter(({ ordinal, pod }) => ordinal !== node.primary.ordinal && pod.ready)
    .toSorted((one, other) => bytes(other) - bytes(one) || behind(one) - behind(other));
}

/** RFC 3339. A time that was stored in an earlier term says nothing about the present primary. */
export function unreadySinceOf(node: EffectiveNode, stored: ArchiveNodeStatus["primary"]): string | undefined {
  return stored?.term === node.primary.term ? stored.unreadySince : undefined;
}

/** For a promotion without the help of the primary. */
export function riskOf({ status: { behind }, role: { completeUntil } }: Member): string {
  const since =
    completeUntil === undefined ? "since the replica's last contact with the primary" : `from ${completeUntil} on`;
  const known =
    behind === undefined
      ? "it has had no contact with the primary since it started, so the number is unknown"
      : `at the last contact it lacked ${behind} files`;
  return `changes acknowledged ${since} may be missing; ${known}`;
}
