/**
 * Converts an archive file into capture rows and a report in one pass, verifying digests and pairing requests with
 * their responses.
 *
 * Rows are those of pywb's indexer (responses, revisits, resources and metadata that are not crawl metadata) and
 * conversions: files of extracted text (WET) hold nothing else.
 */

import { fieldOf } from "../../model/captures/header-field.ts";
import { isRedirect } from "../../model/captures/is-redirect.ts";
import { WarcError } from "../warc/errors.ts";
import {
  type ArchiveEntry,
  type ArchiveRecord,
  type ByteSource,
  type CaptureRow,
  type DamagedRange,
  detectCompression,
  type InspectedRecord,
  inspectRecord,
  type RecordBlock,
  readEntryGroups,
} from "../warc/index.ts";
import {
  type ArchiveReport,
  ArchiveReportBuilder,
  type Inspected,
  printable,
  type RecordMetadata,
} from "./archive-report.ts";
import { type AttachedRecord, AttachedRecords } from "./attached-records.ts";
import { indexRowOf, isIndexRecord } from "./index-records.ts";
import { type AppendedRequest, appendRequest } from "./post-append.ts";
import { isListed } from "./record-class.ts";
import { NO_TIMESTAMP, recordTimestamp } from "./record-date.ts";
import { surt } from "./surt.ts";

export interface CaptureVisitor {
  /** Called once per capture, in stored order. A returned promise is awaited. */
  row?(row: CaptureRow, record: RecordMetadata): void | Promise<void>;
  /** Called once per record, before its row. @returns its block, which is then read to the end */
  record?(record: ArchiveRecord): RecordBlock;
  /** Called once, after the last row. */
  attached?(records: readonly AttachedRecord[]): void;
  /** Stored bytes read so far. */
  progress?(bytes: number): void;
  /** Only in an index file are index records captures. Elsewhere they would claim pages that nobody holds. */
  readonly isIndexFile?: boolean | undefined;
}

/** @throws errors of the source, or the signal's reason; damage is in the report */
export async function readCaptures(
  source: ByteSource,
  visitor: CaptureVisitor,
  signal?: AbortSignal,
): Promise<ArchiveReport> {
  const tally = new ArchiveReportBuilder();
  const pairs = new AdjacentRecordPairs(visitor);
  const attached = visitor.attached && new AttachedRecords();
  const add = (current: Inspected | undefined): void | Promise<void> => {
    if (current === undefined) return undefined;
    tally.record(current);
    attached?.add(current.record);
    return visitor.row === undefined ? undefined : pairs.add(current);
  };
  const take = (entry: ArchiveEntry): void | Promise<void> => {
    visitor.progress?.(entry.kind === "damage" ? endOf(entry.damage) : entry.record.place.offset);
    if (entry.kind === "damage") return tally.damage(entry.damage);
    const found = inspect(entry.record, visitor.record?.(entry.record));
    return found instanceof Promise ? found.then(add) : add(found);
  };
  for await (const group of readEntryGroups(source)) {
    for (const entry of group) {
      signal?.throwIfAborted();
      const waiting = take(entry);
      if (waiting !== undefined) await waiting;
    }
  }
  await pairs.end();
  if (attached !== undefined) visitor.attached?.(await attached.resolve(source, signal));
  visitor.progress?.(source.size);
  return tally.report(source, await detectCompression(source));
}

function endOf(range: DamagedRange): number {
  return range.offset + range.length;
}

/**
 * Buffers one record, because only the next one shows whether they form a request/response pair, and because the length
 * of a large member is known only when the next one is reached.
 */
class AdjacentRecordPairs {
  readonly #visitor: CaptureVisitor;
  #held: Inspected | undefined;
  /** Set when the held record and the one before it belong together. */
  #request: Inspected | undefined;

  constructor(visitor: CaptureVisitor) {
    this.#visitor = visitor;
  }

  /** @returns a promise only if the visitor must be awaited */
  add(current: Inspected): void | Promise<void> {
    const held = this.#held;
    const former = this.#request;
    this.#held = current;
    if (held === undefined) return undefined;
    this.#request = former === undefined ? requestOf(held, current) : undefined;
    return emitRow(this.#visitor, held, former ?? this.#request);
  }

  async end(): Promise<void> {
    if (this.#held !== undefined) await emitRow(this.#visitor, this.#held, this.#request);
    this.#held = undefined;
  }
}

/** @returns `undefined` when the block is damaged: the reader reports its range */
function inspect(record: ArchiveRecord, block?: RecordBlock): Inspected | Promise<Inspected | undefined> {
  const found = inspectRecord(block === undefined ? record : { ...metadataOf(record), block });
  if (!(found instanceof Promise)) return { record: metadataOf(record), found };
  return found.then(
    (inspected) => ({ record: metadataOf(record), found: inspected }),
    (error: unknown) => {
      if (error instanceof WarcError && error.code === "BLOCK_DAMAGED") return undefined;
      throw error;
    },
  );
}

function metadataOf(record: ArchiveRecord): RecordMetadata {
  const { format, version, type, headers, targetUri, date, contentType, place, lengthProblem } = record;
  return { format, version, type, headers, targetUri, date, contentType, place, lengthProblem };
}

function emitRow(visitor: CaptureVisitor, item: Inspected, request: Inspected | undefined): void | Promise<void> {
  if (isIndexRecord(item.record) && visitor.isIndexFile !== true) return undefined;
  const row = captureRow(item, request);
  return row === undefined ? undefined : visitor.row?.(row, item.record);
}

const PAIRS: ReadonlySet<string> = new Set([
  "request response",
  "response request",
  "request revisit",
  "revisit request",
]);

/** The request, if the two adjacent records form a pair. */
function requestOf(first: Inspected, second: Inspected): Inspected | undefined {
  const pair = `${first.record.type} ${second.record.type}`;
  if (!PAIRS.has(pair)) return undefined;
  if (first.record.targetUri !== second.record.targetUri) return undefined;
  const id = fieldOf(first.record.headers, "warc-record-id");
  if (fieldOf(second.record.headers, "warc-concurrent-to") !== id) return undefined;
  return first.record.type === "request" ? first : second;
}

function captureRow(item: Inspected, request: Inspected | undefined): CaptureRow | undefined {
  const { record, found } = item;
  if (isIndexRecord(record)) return indexRowOf(record);
  const { targetUri, type } = record;
  if (targetUri === undefined || targetUri === "" || !isListed(record)) return undefined;
  const appended = request === undefined ? undefined : appendedTo(targetUri, request);
  const status = statusOf(item);
  return {
    urlkey: surt(appended?.url ?? targetUri),
    timestamp: recordTimestamp(record.date ?? "") ?? NO_TIMESTAMP,
    url: printable(targetUri),
    mime: mimeOf(record, found),
    status,
    digest: fieldOf(record.headers, "warc-payload-digest") ?? found.payloadDigest ?? "-",
    place: record.place,
    type,
    method: appended?.method,
    requestBody: appended?.query,
    // CDX lists the location for every status from 300 to 399.
    redirect: isRedirect({ status }) || status === 304 ? fieldOf(found.http?.headers ?? [], "location") : undefined,
  };
}

function appendedTo(url: string, { found }: Inspected): AppendedRequest | undefined {
  return found.http === undefined ? undefined : appendRequest(url, found.http, found.body);
}

function statusOf({ record, found }: Inspected): number | undefined {
  if (record.type !== "response" && record.type !== "revisit") return undefined;
  return (found.http?.status ?? 0) > 0 ? found.http?.status : undefined;
}

function mimeOf(record: RecordMetadata, found: InspectedRecord): string {
  if (record.type === "revisit") return "warc/revisit";
  // Some servers send the type twice, or in quotes.
  const mime = (mediaTypeOf(record, found) ?? "").replace(/^[\s,"']+/, "").split(/[;,\s"']/, 1)[0] ?? "";
  return mime === "" ? "-" : mime;
}

/** The type of an ARC record without an HTTP head is the one in its header line. */
function mediaTypeOf(record: RecordMetadata, { http }: InspectedRecord): string | undefined {
  if (record.type !== "response") return record.contentType;
  // Non-HTTP records, such as DNS lookups, have no media type, as in the indexes of other tools.
  if (http === undefined && record.format === "arc") return isWeb(record.targetUri) ? record.contentType : undefined;
  return fieldOf(http?.headers ?? [], "content-type");
}

function isWeb(uri: string | undefined): boolean {
  return /^https?:/i.test(uri ?? "");
}
