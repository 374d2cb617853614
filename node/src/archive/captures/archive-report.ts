/** The report on an archive file: counts and remarks that are collected while it is read. */

import { fieldOf } from "../../model/captures/header-field.ts";
import { isSegment } from "../../model/captures/truncation.ts";
import {
  type ArchiveRecord,
  type ByteSource,
  type Compression,
  type DamagedRange,
  type InspectedRecord,
  NO_VERSION,
} from "../warc/index.ts";
import { recordTimestamp } from "./record-date.ts";

export interface ArchiveReport {
  readonly format: "warc" | "arc" | "unknown";
  readonly compression: Compression;
  readonly records: number;
  readonly types: Readonly<Record<string, number>>;
  readonly damaged: readonly DamagedRange[];
  readonly digests: { readonly verified: number; readonly mismatched: number; readonly unsupported: number };
  /** Payload digests that match only when computed over the still chunked body or over the whole block. */
  readonly oddPayloads: { readonly chunked: number; readonly block: number };
  /** Records that are segments. */
  readonly segments: number;
  /** Complete records with invalid or unreadable fields, at most `MAX_REMARKS`. */
  readonly remarks: readonly RecordWarning[];
  /** Size of the stored file. */
  readonly bytes: number;
  /** 14 digits: the date of the first complete record; absent if it cannot be parsed. */
  readonly created: string | undefined;
}

export interface RecordWarning {
  /** Position of the record, or of the member that holds it. */
  readonly offset: number;
  readonly type: string;
  readonly uri: string | undefined;
  /** A human-readable description of the problem. */
  readonly text: string;
}

const MAX_REMARKS = 10_000;
/** Maximum length of values quoted from a file. */
const MAX_SHOWN = 1_000;

/**
 * Maximum number of damaged ranges in a report. Further damage extends the last range, so that a completely damaged
 * file takes little memory.
 */
const MAX_DAMAGED = 10_000;
/** Maximum number of distinct record types; further ones are counted as `other`. */
const MAX_TYPES = 32;

/** A record without its block, which would keep its bytes in memory. */
export type RecordMetadata = Omit<ArchiveRecord, "block">;

export interface Inspected {
  readonly record: RecordMetadata;
  readonly found: InspectedRecord;
}

/**
 * A URL as recorded, without the characters that would break a line or a field of an index. They are dropped or
 * escaped, as a browser does.
 */
export function printable(url: string): string {
  if (!UNPRINTABLE.test(url)) return url;
  return url
    .replace(/^[\0-\x20]+|[\0-\x20]+$|[\t\n\r]/g, "")
    .replace(/[\0-\x20\x7f-\x9f\u00a0\u2028\u2029]/g, (character) => encodeURIComponent(character));
}
const UNPRINTABLE = /[\0-\x20\x7f-\xa0\u2028\u2029]/;

export class ArchiveReportBuilder {
  #records = 0;
  #segments = 0;
  #created: string | undefined;
  #format: ArchiveReport["format"] = "unknown";
  readonly #types = new Map<string, number>();
  readonly #damaged: DamagedRange[] = [];
  readonly #remarks: RecordWarning[] = [];
  readonly #digests = { verified: 0, mismatched: 0, unsupported: 0 };
  readonly #oddPayloads = { chunked: 0, block: 0 };

  record({ record, found }: Inspected): void {
    const date = recordTimestamp(record.date ?? "");
    if (this.#records === 0) this.#created = date;
    for (const text of found.digests.notes ?? []) this.#remark(record, text);
    for (const text of headerProblems(record, date)) this.#remark(record, text);
    if (isSegment(record.headers)) {
      this.#segments += 1;
      this.#remark(record, "is a segment; its capture is truncated, because segments are not joined");
    }
    this.#records += 1;
    this.#format = record.format;
    const known = this.#types.has(record.type) || this.#types.size < MAX_TYPES;
    const type = known ? record.type : "other";
    this.#types.set(type, (this.#types.get(type) ?? 0) + 1);
    this.#digests.verified += found.digests.verified;
    this.#digests.mismatched += found.digests.mismatched;
    this.#digests.unsupported += found.digests.unsupported;
    if (found.digests.matched === "chunked-payload") this.#oddPayloads.chunked += 1;
    if (found.digests.matched === "block") this.#oddPayloads.block += 1;
  }

  #remark({ place, type, targetUri }: RecordMetadata, text: string): void {
    if (this.#remarks.length >= MAX_REMARKS) return;
    const uri = targetUri === undefined ? undefined : printable(targetUri.slice(0, MAX_SHOWN));
    this.#remarks.push({ offset: place.offset, type, uri, text });
  }

  damage(range: DamagedRange): void {
    const last = this.#damaged.at(-1);
    if (last === undefined || this.#damaged.length < MAX_DAMAGED) {
      this.#damaged.push(range);
      return;
    }
    const length = range.offset + range.length - last.offset;
    this.#damaged[this.#damaged.length - 1] = { offset: last.offset, length, reason: "more damage than is listed" };
  }

  report(source: ByteSource, compression: Compression): ArchiveReport {
    return {
      format: this.#format,
      compression,
      records: this.#records,
      types: Object.fromEntries(this.#types),
      damaged: this.#damaged,
      digests: { ...this.#digests },
      oddPayloads: { ...this.#oddPayloads },
      segments: this.#segments,
      remarks: this.#remarks,
      bytes: source.size,
      created: this.#created,
    };
  }
}

/** Invalid or missing fields in a record's header. */
function headerProblems(record: RecordMetadata, date: string | undefined): readonly string[] {
  const problems: string[] = [];
  if (record.format === "warc" && fieldOf(record.headers, "warc-type") === undefined) {
    problems.push(`has no WARC-Type; taken for: ${record.type}`);
  }
  if (record.version === NO_VERSION) problems.push("has no version line such as WARC/1.1; read anyway");
  if (record.lengthProblem !== undefined) problems.push(`${record.lengthProblem}; kept up to its real end`);
  if (date === undefined) {
    problems.push(`date cannot be read: ${JSON.stringify((record.date ?? "").slice(0, MAX_SHOWN))}`);
  }
  return problems;
}
