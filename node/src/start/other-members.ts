/** Tells the part of a primary that deletes objects from the bucket which other members may still need them. */
import { isCacheReplica } from "../archive/promotion/roles.ts";
import type { ReplicaWait } from "../archive/replica/replica-wait.ts";
import { NO_MEMBERS, type OtherMembers } from "../buckets/offload/take-over-bucket.ts";
import type { Base } from "./base.ts";

export function otherMembers(node: Base, replicas?: ReplicaWait): OtherMembers {
  const { identity } = node;
  const { assigned } = node.loaded;
  if (assigned === undefined || replicas === undefined) return NO_MEMBERS;
  return {
    isUnmerged: (wasUnmerged) => {
      // A former primary asks for the journal under its name only after it has sent its changes.
      if (!assigned.isByOperator(identity)) return wasUnmerged && absentMembers(node, replicas).length > 0;
      return (assigned.current(identity).unmerged ?? []).length > 0;
    },
    successorBytes: () => {
      const successor = assigned.current(identity).fencing?.successor.name;
      return successor === undefined ? Number.POSITIVE_INFINITY : replicas.bytesOf(successor);
    },
    promotableBytes: () => replicas.leastBytes((name) => !isCacheReplica(name, assigned.self)),
  };
}

/** Reports a former primary that is not merged. Where there is an operator, its conditions do that. */
export function reportUnmerged(node: Base, isUnmerged: () => boolean, replicas?: ReplicaWait): void {
  const { loaded, identity, state } = node;
  state.check("primary-unmerged", () => {
    if (replicas === undefined || loaded.assigned?.isByOperator(identity) !== false || !isUnmerged()) return undefined;
    return `deletions in the bucket and erasures wait for a former primary, because these members have not followed since the promotion: ${absentMembers(node, replicas).join(", ")}`;
  });
}

/**
 * The configuration lists addresses, but replicas give only their names, so an unlisted one could count in place of the former
 * primary. That one is therefore awaited by its name, unless a list of the replicas leaves it out.
 */
function absentMembers({ loaded, config }: Base, replicas: ReplicaWait): readonly string[] {
  const former = loaded.assigned?.former;
  if (former === undefined || replicas.hasHeard(former.name)) return replicas.unheard;
  const isGivenUp = config.primary?.replicas?.includes(former.url) === false;
  return isGivenUp ? replicas.unheard : [...new Set([former.url, ...replicas.unheard])];
}
