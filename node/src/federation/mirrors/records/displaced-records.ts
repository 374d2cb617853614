/**
 * A restriction ends only by a record whose signer knew it. So beside its newest record a holder keeps each **displaced** one: an
 * earlier record that the newest does not know. It enforces both, and passes both on, until the owner has merged them.
 */
import { COLLECTION_RECORDS } from "../../../protocol/collection-messages.ts";
import {
  type CollectionRecord,
  RECORD_BYTES,
  type SignedCollectionRecord,
} from "../../../protocol/collection-record.ts";
import { isUnknownTo, type Mark, marksOf } from "../../../protocol/record-lineage.ts";
import type { StoredRecord } from "./interfaces.ts";

/** @param candidates - those that were kept so far come first */
export function displacedBy(
  newest: CollectionRecord,
  candidates: readonly SignedCollectionRecord[],
): readonly SignedCollectionRecord[] {
  let kept: readonly SignedCollectionRecord[] = [];
  for (const candidate of candidates) {
    const { record } = candidate;
    // An earlier release merges nothing, and a former key may have been stolen.
    if (newest.lineage === undefined || record.owner !== newest.owner || record.excerpt === true) continue;
    if (![newest, ...recordsIn(kept)].every(({ lineage }) => isUnknownTo(lineage, record))) continue;
    const all = [...kept.filter((one) => isUnknownTo(record.lineage, one.record)), candidate];
    // They must fit into one response. The first ones stay, so that a stolen key cannot push them out.
    if (all.length <= COLLECTION_RECORDS.maxDisplaced && Buffer.byteLength(JSON.stringify(all)) < RECORD_BYTES)
      kept = all;
  }
  return kept;
}

const recordsIn = (signed: readonly SignedCollectionRecord[]): CollectionRecord[] => signed.map(({ record }) => record);

/** The displaced records, and last the newest. */
export const recordsOf = ({
  record,
  displaced = [],
}: Pick<StoredRecord, "record" | "displaced">): CollectionRecord[] => [...recordsIn(displaced), record];

export const marksKept = (stored: Pick<StoredRecord, "record" | "displaced">): Mark[] => marksOf(recordsOf(stored));
