/**
 * A record that another holder passes on can lack restrictions of the one that it replaces. Either the owner has lifted them, or it
 * has signed the new record after losing the other. Only the owner can tell, so the holder keeps the displaced record for it.
 */
import { isDeepStrictEqual } from "node:util";
import { areAsStrict } from "../../../contract/collection-rules.ts";
import { COLLECTION_RECORDS } from "../../../protocol/collection-messages.ts";
import {
  type CollectionRecord,
  RECORD_BYTES,
  recordRules,
  type SignedCollectionRecord,
} from "../../../protocol/collection-record.ts";
import type { HeldRecord } from "./record-edits.ts";
import type { RecordStore } from "./record-store.ts";

/** The records to keep beside one that the peer has sent. Its blocks must be stored. */
export async function displacedBy(
  { record: next, peer }: { readonly record: CollectionRecord; readonly peer: string },
  held: HeldRecord | undefined,
  store: Pick<RecordStore, "block">,
  signal: AbortSignal,
): Promise<readonly SignedCollectionRecord[]> {
  // A former key may have been stolen, and an excerpt restores nothing.
  if (held?.record.owner !== next.owner || held.record.excerpt === true) return [];
  if (peer === next.owner) return held.displaced;
  if (keepsRules(next, held.record) && (await continuesFeed(next, held, store, signal))) return held.displaced;
  const all = [...held.displaced, held.signed];
  // They must fit into one response. The first ones stay, so that a stolen key cannot push them out.
  const fits = all.length <= COLLECTION_RECORDS.maxDisplaced && Buffer.byteLength(JSON.stringify(all)) < RECORD_BYTES;
  return fits ? all : held.displaced;
}

function keepsRules(next: CollectionRecord, former: CollectionRecord): boolean {
  if (!next.custodians.every((id) => former.custodians.includes(id))) return false;
  if (isDeepStrictEqual(next.rules, former.rules)) return true;
  const [rules, formerRules] = [recordRules(next), recordRules(former)];
  return rules !== undefined && formerRules !== undefined && areAsStrict(rules, formerRules);
}

async function continuesFeed(
  { feed }: CollectionRecord,
  { ref, record }: HeldRecord,
  store: Pick<RecordStore, "block">,
  signal: AbortSignal,
): Promise<boolean> {
  if (record.feed === undefined) return true;
  let hash = feed?.head;
  for (let left = (feed?.blocks ?? 0) - record.feed.blocks; left > 0 && hash !== undefined; left--)
    hash = (await store.block(ref, hash, signal))?.previous;
  return hash === record.feed.head;
}

export const versionsOf = (records: readonly SignedCollectionRecord[]): number[] =>
  records.map(({ record }) => record.version);
