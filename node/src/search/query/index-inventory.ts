/**
 * Lists the parts of a collection: for each file, a checksum of the captures that a search sees in it. Two indexes with
 * the same part find the same in that file. Hidden captures leave no trace.
 */
import type { DatabaseSync } from "node:sqlite";
import { type CollectionInventory, fileKeyOf, INVENTORY, partOf, wholePartOf } from "../../protocol/inventory.ts";
import { ANALYZER } from "../text/analyzer.ts";
import type { DocColumns } from "./doc-columns.ts";
import { addDoc, grownSet, sizeOf } from "./doc-sets.ts";
import type { CollectionScope } from "./index-query.ts";
import { CAPTURE, type CaptureSource, DAY_UNIT, KeptCaptures } from "./kept-captures.ts";
import type { ExcludedPages } from "./visibility.ts";
import { wholeDay } from "./visible-statistics.ts";

export interface InventoryResult {
  /** Changes whenever the inventory may. */
  readonly epoch: string;
  /** Absent if the caller's inventory is still current. */
  readonly inventory: CollectionInventory | undefined;
}

/** After the deadline, the inventory has no parts. */
interface InventorySource extends CaptureSource {
  readonly excluded: ExcludedPages;
}

/** Sums, so that the order of indexing does not matter. */
type Checksum = [low: number, high: number];

const HASH = "SELECT hash FROM blob_stats WHERE blob = ?";
/** The time would run out for a larger collection, so it is not begun. */
const MAX_DOCUMENTS = 1_000_000;
/** Captures between two looks at the clock. */
const CAPTURES_PER_CHECK = 4_096;

/** Lasts as long as the columns, which belong to one database. */
const keptCaptures = new WeakMap<DocColumns, KeptCaptures>();

export function inventoryOf(source: InventorySource, scope: CollectionScope): CollectionInventory {
  const { database, columns, isLate } = source;
  const id = columns.collections.find(scope.name);
  const size = columns.kinds.reduce((sum, { collection, count }) => sum + (collection === id ? count : 0), 0);
  if (size > MAX_DOCUMENTS) return { name: scope.name, documents: 0 };
  const captures = capturesOf(source, scope.name);
  if (captures === undefined) return { name: scope.name, documents: 0 };
  const visibility = source.excluded.visibility([scope], columns);
  // As in the statistics of a search.
  const countedUntil = wholeDay(scope.cutoff) ?? Number.POSITIVE_INFINITY;
  const counted = grownSet(new Int32Array(), columns.maxDoc);
  const checksums = new Map<number, Checksum>();
  const number = (at: number): number => captures[at] ?? 0;
  for (let at = 0; at < captures.length; at += CAPTURE.length) {
    if ((at / CAPTURE.length + 1) % CAPTURES_PER_CHECK === 0 && isLate()) return { name: scope.name, documents: 0 };
    const doc = number(at + CAPTURE.doc);
    const timestamp = number(at + CAPTURE.day) * DAY_UNIT + number(at + CAPTURE.time);
    if (!visibility.sees(doc, timestamp)) continue;
    if (timestamp <= countedUntil) addDoc(counted, doc);
    const blob = number(at + CAPTURE.blob);
    checksums.set(blob, added(checksums.get(blob), number(at + CAPTURE.hit), timestamp));
  }
  const documents = sizeOf(counted);
  const { name, indexOf } = scope;
  return { name, documents, parts: partsOf(database, checksums), ...(indexOf && { index_of: indexOf }) };
}

function capturesOf(source: CaptureSource, collection: string): Uint32Array | undefined {
  const kept = keptCaptures.get(source.columns) ?? new KeptCaptures();
  keptCaptures.set(source.columns, kept);
  return kept.of(source, collection);
}

function added([low, high]: Checksum = [0, 0], hit: number, timestamp: number): Checksum {
  const day = Math.floor(timestamp / DAY_UNIT);
  const time = timestamp % DAY_UNIT;
  return [(low + mix(mix(hit ^ day) ^ time)) >>> 0, (high + mix(mix(~hit ^ time) ^ day)) >>> 0];
}

/** The finaliser of MurmurHash3. */
function mix(value: number): number {
  const first = Math.imul(value ^ (value >>> 16), 0x85ebca6b);
  const second = Math.imul(first ^ (first >>> 13), 0xc2b2ae35);
  return (second ^ (second >>> 16)) >>> 0;
}

function partsOf(database: DatabaseSync, checksums: ReadonlyMap<number, Checksum>): string[] {
  const statement = database.prepare(HASH);
  const parts = Array.from(checksums, ([blob, checksum]) => {
    const file = String(statement.get(blob)?.["hash"]);
    return partOf(fileKeyOf(file), `${ANALYZER} ${file} ${checksum.join(" ")}`);
  }).sort();
  return parts.length > INVENTORY.files ? [wholePartOf(parts)] : [...new Set(parts)];
}
