/**
 * Reads a file once, and finds all that its copy without some pages needs: which records are those of the pages, their ids, and a
 * digest of each record. Runs in one of the worker threads that parse files.
 */

import { createHash } from "node:crypto";
import type { RecordMetadata } from "../captures/archive-report.ts";
import { type AttachedRecord, type PageCapture, shortIdOf } from "../captures/attached-records.ts";
import { type CaptureVisitor, readCaptures } from "../captures/read-captures.ts";
import { NO_TIMESTAMP, recordTimestamp } from "../captures/record-date.ts";
import { placeKey } from "../captures/record-place.ts";
import { surt } from "../captures/surt.ts";
import { type AccessScope, isVisible } from "../catalog/access.ts";
import type { ArchiveRecord, ByteSource, CaptureRow, DamagedRange, RecordBlock, RecordPlace } from "../warc/index.ts";
import { ALL_TIMES, type HiddenCaptures } from "../withdrawals/hidden-captures.ts";
import { type ErasureError, rewriteFailure } from "./errors.ts";
import { scopeHiding } from "./page-scope.ts";

export interface SurveyedRecord extends Pick<RecordPlace, "offset" | "skip"> {
  readonly isInfo: boolean;
  /** A `shortId`. */
  readonly id: string | undefined;
  /** Of its headers and its content. */
  readonly digest: string;
}

export interface Survey {
  /** In stored order. */
  readonly records: readonly SurveyedRecord[];
  /** The records of the pages by their `placeKey`s, each with its page. */
  readonly ofPages: ReadonlyMap<string, PageCapture>;
}

/** The WARC headers that link the records of one HTTP exchange, such as a request and its response, by their record ids. */
const LINKS = /^warc-(?:record-id|concurrent-to|segment-origin-id)$/i;

export const damageAt = ({ offset, reason }: DamagedRange): ErasureError =>
  rewriteFailure(`it is damaged at byte ${offset}: ${reason}`);

/** @throws {ErasureError} `REWRITE_FAILED` if the file is damaged */
export async function survey(source: ByteSource, ranges: readonly HiddenCaptures[]): Promise<Survey> {
  const records: SurveyedRecord[] = [];
  const pages = new PageRecords(ranges);
  let attached: readonly AttachedRecord[] = [];
  const visitor: CaptureVisitor = {
    record: (record) => {
      const { offset, skip } = record.place;
      const [id, isInfo] = [shortIdOf(record), record.type === "warcinfo"];
      pages.add(record);
      return digested(record, (digest) => records.push({ offset, skip, id, isInfo, digest }));
    },
    row: (row, record) => pages.addCapture(row, record),
    attached: (found) => {
      attached = found;
    },
  };
  const [damage] = (await readCaptures(source, visitor)).damaged;
  if (damage !== undefined) throw damageAt(damage);
  return { records, ofPages: pages.result(attached) };
}

/** @param done - called when the block has been read */
function digested({ targetUri, date, headers, block }: ArchiveRecord, done: (digest: string) => void): RecordBlock {
  const hash = createHash("sha256").update(JSON.stringify([targetUri, date, headers, block.length]));
  if (block.bytes !== undefined) {
    done(hash.update(block.bytes).digest("base64"));
    return block;
  }
  async function* chunks(): AsyncIterable<Uint8Array> {
    for await (const chunk of block.chunks()) {
      hash.update(chunk);
      yield chunk;
    }
    done(hash.digest("base64"));
  }
  return { length: block.length, bytes: undefined, chunks };
}

/** The same as `SurveyedRecord.digest`. */
export async function digestOf(record: ArchiveRecord): Promise<string> {
  const { promise, resolve } = Promise.withResolvers<string>();
  for await (const _chunk of digested(record, resolve).chunks());
  return promise;
}

const linksOf = ({ headers, targetUri }: RecordMetadata): readonly string[] =>
  headers.filter(([name]) => LINKS.test(name)).map(([, id]) => `${targetUri} ${id}`);

/**
 * A capture belongs to the pages if it lies in one of their ranges. A request or metadata record does exactly if the capture to
 * which it is linked does. Its own date is ignored, because that can differ slightly from the capture's and so fall on the other
 * side of the period's limit. A record that is linked to no capture is judged by its own address and date. An attached record
 * goes with its page.
 */
class PageRecords {
  readonly #scope: AccessScope;
  readonly #atAnyTime: AccessScope;
  readonly #captures = new Map<string, PageCapture>();
  /** The capture with a link, or false if it is not hidden. */
  readonly #byLink = new Map<string, PageCapture | false>();
  /** The records at the addresses of the pages that are no captures. */
  readonly #others = new Map<string, { readonly links: readonly string[]; readonly own: PageCapture | false }>();

  constructor(ranges: readonly HiddenCaptures[]) {
    this.#scope = scopeHiding(ranges);
    this.#atAnyTime = scopeHiding(ranges.map((range) => ({ ...range, ...ALL_TIMES })));
  }

  add(record: ArchiveRecord): void {
    const { type, targetUri: url, date = "", place } = record;
    if (url === undefined || type === "warcinfo" || type === "arc_header") return;
    const seen = { url, urlkey: surt(url), timestamp: recordTimestamp(date) ?? NO_TIMESTAMP };
    if (isVisible(this.#atAnyTime, seen)) return;
    this.#others.set(placeKey(place), { links: linksOf(record), own: !isVisible(this.#scope, seen) && seen });
  }

  addCapture(row: CaptureRow, record: RecordMetadata): void {
    const [key, page] = [placeKey(row.place), !isVisible(this.#scope, row) && pageOf(row)];
    if (page) this.#captures.set(key, page);
    if (this.#others.delete(key) || page) for (const link of linksOf(record)) this.#byLink.set(link, page);
  }

  result(attached: readonly AttachedRecord[]): ReadonlyMap<string, PageCapture> {
    const found = new Map(this.#captures);
    for (const [key, { links, own }] of this.#others) {
      const page = links.map((link) => this.#byLink.get(link)).find((one) => one !== undefined) ?? own;
      if (page) found.set(key, page);
    }
    for (const one of attached) {
      const page = one.pages.find((each) => !isVisible(this.#scope, each));
      if (page) found.set(placeKey(one), page);
    }
    return found;
  }
}

/** Not the key of the row, which for a posted form also has the request's body. */
const pageOf = ({ url, timestamp }: CaptureRow): PageCapture => ({ urlkey: surt(url), timestamp });
