/**
 * One member's log of one run: the set of its batches, in the order of their versions. Two histories of a member merge,
 * so a restored archive loses nothing, and a dishonest one cannot give others different logs. It has the keys and the
 * packed entries of the batches; their signed form is only in the store. Pure.
 */
import { hash } from "node:crypto";
import { lazyValidator } from "../../../../platform/lazy-validator.ts";
import { CAMPAIGN_REPORTS, countOf } from "../../../../protocol/campaign-report-messages.ts";
import {
  compareReports,
  type Keyed,
  type ReportKey,
  type SignedBatch,
} from "../../../../protocol/campaign-report-signatures.ts";
import { type LogEntry, LogEntrySchema } from "../../../../protocol/campaign-reports.ts";
import { NumberList } from "./number-list.ts";
import type { PackedEntries } from "./packed-entries.ts";

export type Batch = Keyed<SignedBatch>;

export interface PackedBatch extends ReportKey {
  readonly bytes: number;
  /** Of the entries that this release understands. */
  readonly positions: readonly number[];
}

/** `at` makes a new object each time. */
export type EntryList = Pick<readonly LogEntry[], "length" | "at">;

export const isLogEntry = lazyValidator(LogEntrySchema);

export function packBatch({ signed, version, hash: batchHash, bytes }: Batch, packed: PackedEntries): PackedBatch {
  const positions = signed.report.entries.filter(isLogEntry).map((entry) => packed.add(entry));
  return { version, hash: batchHash, bytes, positions };
}

const EMPTY = "0".repeat(CAMPAIGN_REPORTS.digestChars);
/** Offsets in the row of a batch. Its digest covers the log up to and including it. */
const ROW = { version: 0, bytes: 8, entries: 12, hash: 16, digest: 48, end: 48 + CAMPAIGN_REPORTS.digestChars / 2 };

export class BatchLog {
  readonly #packed: PackedEntries;
  #rows = Buffer.alloc(0);
  #length = 0;
  #positions = new NumberList();
  #entries: EntryList;
  #bytes = 0;

  constructor(packed: PackedEntries) {
    this.#packed = packed;
    this.#entries = listOf(this.#positions, packed);
  }

  /** It grows in place, unless an earlier batch arrives after a later one. */
  get entries(): EntryList {
    return this.#entries;
  }

  /** The number of batches. */
  get length(): number {
    return this.#length;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** Of the whole log. */
  get mark(): string {
    return this.#markAt(this.#length);
  }

  /** `undefined` outside the log. */
  versionAt(index: number): number | undefined {
    return index >= 0 && index < this.#length ? this.#keyAt(index).version : undefined;
  }

  keys(from: number, to = this.#length): readonly ReportKey[] {
    return Array.from({ length: to - from }, (_, at) => this.#keyAt(from + at));
  }

  has(key: ReportKey): boolean {
    const index = this.#countBefore(key);
    return index < this.#length && this.#keyAt(index).hash === key.hash;
  }

  startsWith(mark: string): boolean {
    return countOf(mark) <= this.#length && this.#markAt(countOf(mark)) === mark;
  }

  /** At doubling distances from the end, so that a peer finds about where its log differs. */
  marks(): readonly string[] {
    const marks: string[] = [];
    for (let back = 1; back <= this.#length; back *= 2) marks.push(this.#markAt(this.#length + 1 - back));
    return marks;
  }

  /** The batches after the last of the marks that this log has too. */
  pageAfter(marks: readonly string[]): { readonly keys: readonly ReportKey[]; readonly mark: string } {
    const from = Math.max(0, ...marks.filter((mark) => this.startsWith(mark)).map(countOf));
    const most = Math.min(this.#length, from + CAMPAIGN_REPORTS.pageBatches);
    let to = from;
    for (let bytes = 0; to < most && bytes < CAMPAIGN_REPORTS.pageBytes; to += 1) bytes += this.#countAt(to, "bytes");
    return { keys: this.keys(from, to), mark: this.#markAt(to) };
  }

  add(batches: readonly PackedBatch[]): void {
    const unknown = new Map(batches.filter((one) => !this.has(one)).map((one) => [one.hash, one]));
    const added = [...unknown.values()].sort(compareReports);
    const [first] = added;
    if (first === undefined) return;
    const later = this.#cutAt(this.#countBefore(first));
    for (const batch of [...later, ...added].sort(compareReports)) this.#push(batch);
  }

  /** @param keys - in their order */
  remove(keys: readonly ReportKey[]): void {
    const [first, gone] = [keys[0], new Set(keys.map((key) => key.hash))];
    if (first === undefined) return;
    for (const batch of this.#cutAt(this.#countBefore(first))) if (!gone.has(batch.hash)) this.#push(batch);
  }

  /** Keeps this many batches. @returns the others */
  #cutAt(length: number): readonly PackedBatch[] {
    if (length >= this.#length) return [];
    const later: PackedBatch[] = [];
    let first = this.#positions.length;
    while (this.#length > length) {
      this.#length -= 1;
      const [bytes, count] = [this.#countAt(this.#length, "bytes"), this.#countAt(this.#length, "entries")];
      first -= count;
      const positions = Array.from({ length: count }, (_, at) => this.#positions.get(first + at));
      later.push({ ...this.#keyAt(this.#length), bytes, positions });
      this.#bytes -= bytes;
    }
    this.#positions = this.#positions.head(first);
    this.#entries = listOf(this.#positions, this.#packed);
    return later.reverse();
  }

  #push({ version, hash: batchHash, bytes, positions }: PackedBatch): void {
    const row = this.#length * ROW.end;
    if (row === this.#rows.length)
      this.#rows = Buffer.concat([this.#rows], Math.ceil((this.#length + 1) * 1.25) * ROW.end);
    const digest = hash("sha256", `${this.#digestAt(this.#length)}${batchHash}`);
    this.#rows.writeDoubleLE(version, row + ROW.version);
    this.#rows.writeUInt32LE(bytes, row + ROW.bytes);
    this.#rows.writeUInt32LE(positions.length, row + ROW.entries);
    this.#rows.write(batchHash, row + ROW.hash, "hex");
    this.#rows.write(digest.slice(0, CAMPAIGN_REPORTS.digestChars), row + ROW.digest, "hex");
    for (const position of positions) this.#positions.push(position);
    this.#length += 1;
    this.#bytes += bytes;
  }

  #countBefore(key: ReportKey): number {
    let [low, high] = [0, this.#length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (compareReports(this.#keyAt(middle), key) < 0) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  #keyAt(index: number): ReportKey {
    const row = index * ROW.end;
    const version = this.#rows.readDoubleLE(row + ROW.version);
    return { version, hash: this.#rows.toString("hex", row + ROW.hash, row + ROW.digest) };
  }

  #countAt(index: number, field: "bytes" | "entries"): number {
    return this.#rows.readUInt32LE(index * ROW.end + ROW[field]);
  }

  #digestAt(count: number): string {
    return count === 0 ? EMPTY : this.#rows.toString("hex", (count - 1) * ROW.end + ROW.digest, count * ROW.end);
  }

  #markAt(count: number): string {
    return `${count}-${this.#digestAt(count)}`;
  }
}

function listOf(positions: NumberList, packed: PackedEntries): EntryList {
  return {
    get length() {
      return positions.length;
    },
    at: (index) => (index < positions.length ? packed.at(positions.get(index)) : undefined),
  };
}
