/** The decision about one condition of an ArchiveNode: its status, reason and message. Pure. */
import type { ArchiveNodeConditionType, ArchiveNodeReason, ConditionStatus } from "@archivestream/crds";
import type { Kept, Verdict } from "../../../model/kstatus.ts";

/** A verdict, or the verdict to give only if none is stored: the facts behind it are not known yet. */
export type Decision<T extends ArchiveNodeConditionType = ArchiveNodeConditionType> = Verdict<T> | Kept<T>;

export function verdict<T extends ArchiveNodeConditionType>(
  type: T,
  status: ConditionStatus,
  reason: ArchiveNodeReason<T> & string,
  message: string,
): Verdict<T> {
  return { type, status, reason, message };
}

export function storedOrPending<T extends ArchiveNodeConditionType>(
  type: T,
  message: string,
  ruledOut: readonly { [One in T]: ArchiveNodeReason<One> & string }[T][] = [],
): Decision<T> {
  return { type, keep: { type, status: "Unknown", reason: "Pending", message }, ruledOut };
}
