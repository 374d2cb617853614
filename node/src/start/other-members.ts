/** Tells the part of a primary that deletes objects from the bucket which other members may still need them. */
import type { ReplicaWait } from "../archive/replica/replica-wait.ts";
import { NO_MEMBERS, type OtherMembers } from "../buckets/offload/take-over-bucket.ts";
import type { Base } from "./base.ts";

export function otherMembers({ loaded: { assigned }, identity }: Base, replicas?: ReplicaWait): OtherMembers {
  if (assigned === undefined || replicas === undefined) return NO_MEMBERS;
  return {
    isUnmerged: (wasUnmerged) => {
      // A former primary asks for the journal under its name only after it has sent its changes.
      if (!assigned.isByOperator(identity)) return wasUnmerged && replicas.unheard.length > 0;
      return (assigned.current(identity).unmerged ?? []).length > 0;
    },
    successorBytes: () => {
      const successor = assigned.current(identity).fencing?.successor.name;
      return successor === undefined ? Number.POSITIVE_INFINITY : replicas.bytesOf(successor);
    },
  };
}

/** Reports a former primary that is not merged. Where there is an operator, its conditions do that. */
export function reportUnmerged(
  { loaded, identity, state }: Base,
  isUnmerged: () => boolean,
  replicas?: ReplicaWait,
): void {
  state.check("primary-unmerged", () => {
    if (replicas === undefined || loaded.assigned?.isByOperator(identity) !== false || !isUnmerged()) return undefined;
    return `deletions in the bucket and erasures wait for a former primary, because these members have not followed since the promotion: ${replicas.unheard.join(", ")}`;
  });
}
