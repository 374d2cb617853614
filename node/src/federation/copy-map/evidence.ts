/**
 * Judges the copies of other archives for placement and for freeing, from what the map has stored. Weak evidence, such
 * as the word of another holder, makes a copy unreliable. It never makes one count.
 */
import { COPY_LISTS } from "../../protocol/copy-lists.ts";
import type { FileEvidence } from "../sync/replication/copy-evidence.ts";
import { MARKS, markAt } from "./counting.ts";
import type { HolderWithState, MappedCollection } from "./mapped-collection.ts";

/** @param nowMs - monotonic */
export async function evidenceOf(
  collection: MappedCollection,
  hashes: readonly string[],
  nowMs: number,
): Promise<ReadonlyMap<string, FileEvidence>> {
  await collection.readFailures();
  const found = await collection.call("find", { collection: collection.name, hashes });
  const patterns = new Map(found.map(({ hash, pattern }) => [hash, pattern]));
  const files = new Map(hashes.map((hash) => [hash, { verified: new Set<string>(), unreliable: new Set<string>() }]));
  for (const one of collection.states()) {
    const { peer } = one.holder;
    const disputed = new Set(collection.disputedAt(peer));
    for (const [hash, evidence] of files) {
      const verdict = verdictOf(one, disputed, { hash, pattern: patterns.get(hash) ?? "" }, nowMs);
      if (verdict !== undefined) evidence[verdict].add(peer);
    }
  }
  return files;
}

function verdictOf(
  { holder, state }: HolderWithState,
  disputed: ReadonlySet<string>,
  { hash, pattern }: { readonly hash: string; readonly pattern: string },
  nowMs: number,
): keyof FileEvidence | undefined {
  const mark = markAt(pattern, holder.slot ?? -1);
  if (holder.isUnproven || mark === MARKS.disproved) return "unreliable";
  if (disputed.size >= COPY_LISTS.unprovenFiles || disputed.has(hash)) return "unreliable";
  if (mark === MARKS.held && holder.hasStoppedVerifying(nowMs)) return "unreliable";
  return mark === MARKS.verified && state === "current" ? "verified" : undefined;
}

/** Changes with the reasons for which copies are unreliable, and is empty without any. */
export function unreliabilityOf(collection: MappedCollection, nowMs: number): string {
  const reasons = [...collection.holders.values()].flatMap((holder) => {
    const { peer, failed, report } = holder;
    const hasStopped = holder.hasStoppedVerifying(nowMs);
    if (failed.length === 0 && report?.disputes === undefined && !hasStopped) return [];
    return JSON.stringify([peer, failed, report?.disputes, hasStopped]);
  });
  return reasons.join();
}
