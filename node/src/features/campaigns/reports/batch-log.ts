/**
 * One member's log of one run: the set of its batches, in the order of their versions. Two histories of a member merge,
 * so a restored archive loses nothing, and a dishonest one cannot give others different logs. Pure.
 */
import { hash } from "node:crypto";
import { lazyValidator } from "../../../platform/lazy-validator.ts";
import { CAMPAIGN_REPORTS, countOf, type LogPage } from "../../../protocol/campaign-report-messages.ts";
import { compareReports, type Keyed, type SignedBatch } from "../../../protocol/campaign-report-signatures.ts";
import { type LogEntry, LogEntrySchema } from "../../../protocol/campaign-reports.ts";

export type Batch = Keyed<SignedBatch>;

export const isLogEntry = lazyValidator(LogEntrySchema);

const EMPTY = "0".repeat(CAMPAIGN_REPORTS.digestChars);

export class BatchLog {
  readonly #batches: Batch[] = [];
  readonly #hashes = new Set<string>();
  /** By the number of batches that they cover. */
  readonly #digests = [EMPTY];
  #entries: LogEntry[] = [];
  #bytes = 0;

  /** It grows in place, unless an earlier batch arrives after a later one. */
  get entries(): readonly LogEntry[] {
    return this.#entries;
  }

  get batches(): readonly Batch[] {
    return this.#batches;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** Of the whole log. */
  get mark(): string {
    return this.#markAt(this.#batches.length);
  }

  has(batchHash: string): boolean {
    return this.#hashes.has(batchHash);
  }

  startsWith(mark: string): boolean {
    return this.#markAt(countOf(mark)) === mark;
  }

  /** At doubling distances from the end, so that a peer finds about where its log differs. */
  marks(): readonly string[] {
    const marks: string[] = [];
    const { length } = this.#batches;
    for (let back = 1; back <= length; back *= 2) marks.push(this.#markAt(length + 1 - back));
    return marks;
  }

  /** The batches after the last of the marks that this log has too. */
  pageAfter(marks: readonly string[]): LogPage {
    const from = Math.max(0, ...marks.filter((mark) => this.startsWith(mark)).map(countOf));
    const batches: SignedBatch[] = [];
    let bytes = 0;
    for (const batch of this.#batches.slice(from, from + CAMPAIGN_REPORTS.pageBatches)) {
      if (bytes >= CAMPAIGN_REPORTS.pageBytes) break;
      batches.push(batch.signed);
      bytes += batch.bytes;
    }
    return { batches, mark: this.#markAt(from + batches.length) };
  }

  add(batches: readonly Batch[]): void {
    const unknown = new Map(batches.filter((one) => !this.has(one.hash)).map((one) => [one.hash, one]));
    const added = [...unknown.values()].sort(compareReports);
    const [first] = added;
    if (first === undefined) return;
    const from = this.#batches.findLastIndex((one) => compareReports(one, first) < 0) + 1;
    const later = this.#batches.splice(from);
    if (later.length > 0) {
      const dropped = later.reduce((sum, batch) => sum + entriesOf(batch).length, 0);
      this.#entries = this.#entries.slice(0, this.#entries.length - dropped);
      this.#digests.length = from + 1;
    }
    for (const batch of [...later, ...added].sort(compareReports)) this.#push(batch);
    for (const batch of added) this.#bytes += batch.bytes;
  }

  #push(batch: Batch): void {
    this.#batches.push(batch);
    this.#hashes.add(batch.hash);
    this.#digests.push(hash("sha256", `${this.#digests.at(-1)}${batch.hash}`).slice(0, CAMPAIGN_REPORTS.digestChars));
    for (const entry of entriesOf(batch)) this.#entries.push(entry);
  }

  #markAt(count: number): string {
    return `${count}-${this.#digests[count] ?? ""}`;
  }
}

const entriesOf = ({ signed }: Batch): readonly LogEntry[] => signed.report.entries.filter(isLogEntry);
