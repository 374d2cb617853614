/**
 * Decides whether this node should copy a file, based on its existing copies and the other candidate nodes. Each node
 * decides independently; nodes with the same information together create as many copies as the policy requires. Pure.
 */
import { orderOf, type Site } from "./rendezvous.ts";

/** How many nodes should hold each file: `minCopies` <= `targetCopies` <= `maxCopies`. */
export interface CopyCounts {
  readonly minCopies: number;
  readonly targetCopies: number;
  readonly maxCopies: number;
}

/** `away`: unreachable, but may return soon. `gone`: unreachable for too long to count. */
export type Presence = "here" | "away" | "gone";

export interface OtherSite extends Site {
  readonly presence: Presence;
  /**
   * Whether the peer is explicitly trusted. Untrusted peers may all have one owner and disappear together, whatever
   * their audit results, so they count only towards copies beyond `minCopies`.
   */
  readonly isTrusted: boolean;
  /** Its copies count, but it copies no file that is assigned to it: the owner of a mirror, or a limited holder. */
  readonly takesNoShare?: boolean;
}

export interface FileSites {
  readonly hash: string;
  /** This node, which does not have the file. */
  readonly self: Site;
  /** Other nodes that keep files of the collection and whose copies count. */
  readonly others: readonly OtherSite[];
  /** Node ids of those that have it. */
  readonly holders: ReadonlySet<string>;
  /** Their copies do not count, and they are not expected to make one. */
  readonly unreliable?: ReadonlySet<string> | undefined;
  /** This node has already waited for others to copy the file. */
  readonly hasStoodBy: boolean;
  /** This node had a copy and freed it. */
  readonly isFreed?: boolean;
}

export type Placement =
  /**
   * `copies`: how many nodes can serve the file now. `isSpare`: the count will exceed `maxCopies` when offline nodes
   * return, or unreliable copies are repaired.
   */
  | { readonly kind: "copy"; readonly copies: number; readonly isSpare: boolean }
  /** Other nodes rank higher. This node copies the file if they have not done so after `waitMs`. */
  | { readonly kind: "stand-by"; readonly waitMs: number }
  | { readonly kind: "elsewhere" }
  /** A mirror does not want the file, whatever its copies. That is final unless there is a `waitMs`. */
  | { readonly kind: "left-out"; readonly reason: "not-selected" | "unsigned"; readonly waitMs?: number };

/** For a file that is copied whatever its other copies. */
export const COPY: Placement = { kind: "copy", copies: 0, isSpare: false };

/** How long an offline node still counts as a holder, and how long a node may take to make its assigned copy. */
export const GRACE_MS = 6 * 3_600_000;
/**
 * Healthy nodes make their copies within minutes. A copy is overdue when only this much time is left until another node
 * takes over.
 */
export const LATE_MS = GRACE_MS / 2;

export function placementOf(
  { hash, self, others: all, holders, unreliable, hasStoodBy, isFreed = false }: FileSites,
  counts: CopyCounts,
): Placement {
  const others = all.filter(({ nodeId }) => unreliable?.has(nodeId) !== true);
  const held = others.filter(({ nodeId, presence }) => holders.has(nodeId) && presence !== "gone");
  const safe = held.filter(({ isTrusted }) => isTrusted);
  // The copy was freed to make space. The peers that promised to keep the file get time to come back.
  if (isFreed && safe.length >= counts.minCopies) return { kind: "elsewhere" };
  const isHere = ({ presence }: OtherSite) => presence === "here";
  const live = safe.filter(isHere);
  const isShort = live.length < counts.minCopies;
  const missing = isShort ? repairs(live.length, held.length, counts) : counts.targetCopies - held.length;
  if (missing <= 0) return { kind: "elsewhere" };
  const able = others
    .filter(({ nodeId, takesNoShare }) => takesNoShare !== true && !holders.has(nodeId))
    .filter((other) => isHere(other) && (other.isTrusted || !isShort));
  const counted = isShort ? live : held;
  const spread = Math.max(0, counts.minCopies - counted.length);
  const order = orderOf<Site>(hash, [self, ...able], { taken: counted, spread });
  const late = order.indexOf(self) - missing + 1;
  if (late <= 0 || (isShort && hasStoodBy)) {
    const repairable = all.filter(({ nodeId }) => holders.has(nodeId) && unreliable?.has(nodeId)).length;
    const isSpare = held.length + repairable + missing > counts.maxCopies;
    return { kind: "copy", copies: held.filter(isHere).length, isSpare };
  }
  return isShort ? { kind: "stand-by", waitMs: late * GRACE_MS } : { kind: "elsewhere" };
}

/**
 * Offline nodes may return with their copies. Beyond what `minCopies` requires now, no copies are made that would then
 * exceed `maxCopies`.
 */
function repairs(live: number, held: number, { minCopies, targetCopies, maxCopies }: CopyCounts): number {
  return Math.max(minCopies - live, Math.min(targetCopies - live, maxCopies - held));
}
