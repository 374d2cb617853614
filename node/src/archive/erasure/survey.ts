/**
 * Reads a file once, and finds all that its copy without some pages needs: which records are those of the pages, their ids, and a
 * digest of each record. Runs in one of the worker threads that parse files.
 */

import { createHash } from "node:crypto";
import type { RecordMetadata } from "../captures/archive-report.ts";
import { type AttachedRecord, type IdentifiedRecord, identified } from "../captures/attached-records.ts";
import { type CaptureVisitor, readCaptures } from "../captures/read-captures.ts";
import { NO_TIMESTAMP, recordTimestamp } from "../captures/record-date.ts";
import { placeKey } from "../captures/record-place.ts";
import { surt } from "../captures/surt.ts";
import { type AccessScope, isVisible } from "../catalog/access.ts";
import type { ArchiveRecord, ByteSource, CaptureRow, DamagedRange, RecordBlock, RecordPlace } from "../warc/index.ts";
import { ALL_TIMES, type HiddenCaptures } from "../withdrawals/hidden-captures.ts";
import { ErasureError } from "./errors.ts";
import { scopeHiding } from "./page-scope.ts";

export interface SurveyedRecord extends Pick<RecordPlace, "offset" | "skip"> {
  readonly isInfo: boolean;
  /** Of its headers and its content. */
  readonly digest: string;
}

export interface Survey {
  /** In stored order. */
  readonly records: readonly SurveyedRecord[];
  /** The `placeKey`s of the records of the pages. */
  readonly ofPages: ReadonlySet<string>;
  /** Without the pages of `attached`. */
  readonly identified: readonly IdentifiedRecord[];
  readonly attached: readonly AttachedRecord[];
}

/** The WARC headers that link the records of one HTTP exchange, such as a request and its response, by their record ids. */
const LINKS = /^warc-(?:record-id|concurrent-to|segment-origin-id)$/i;

export const failure = (reason: string): ErasureError => new ErasureError("REWRITE_FAILED", { reason });
export const damageAt = ({ offset, reason }: DamagedRange): ErasureError =>
  failure(`it is damaged at byte ${offset}: ${reason}`);

/** @throws {ErasureError} `REWRITE_FAILED` if the file is damaged */
export async function survey(source: ByteSource, ranges: readonly HiddenCaptures[]): Promise<Survey> {
  const [records, ids]: [SurveyedRecord[], IdentifiedRecord[]] = [[], []];
  const pages = new PageRecords(ranges);
  let attached: readonly AttachedRecord[] = [];
  const visitor: CaptureVisitor = {
    record: (record) => {
      const { offset, skip } = record.place;
      const withId = identified(record);
      if (withId) ids.push(withId);
      pages.add(record);
      return digested(record, (digest) => records.push({ offset, skip, isInfo: record.type === "warcinfo", digest }));
    },
    row: (row, record) => pages.addCapture(row, record),
    attached: (found) => {
      attached = found;
    },
  };
  const [damage] = (await readCaptures(source, visitor)).damaged;
  if (damage !== undefined) throw damageAt(damage);
  return { records, ofPages: pages.keys(attached), identified: ids, attached };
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
  readonly #captures: string[] = [];
  /** Whether the capture with a link is hidden. */
  readonly #byLink = new Map<string, boolean>();
  /** The records at the addresses of the pages that are no captures. */
  readonly #others = new Map<string, { readonly links: readonly string[]; readonly isHidden: boolean }>();

  constructor(ranges: readonly HiddenCaptures[]) {
    this.#scope = scopeHiding(ranges);
    this.#atAnyTime = scopeHiding(ranges.map((range) => ({ ...range, ...ALL_TIMES })));
  }

  add(record: ArchiveRecord): void {
    if (hides(this.#atAnyTime, record))
      this.#others.set(placeKey(record.place), { links: linksOf(record), isHidden: hides(this.#scope, record) });
  }

  addCapture(row: CaptureRow, record: RecordMetadata): void {
    const [key, isHidden] = [placeKey(row.place), !isVisible(this.#scope, row)];
    if (isHidden) this.#captures.push(key);
    if (this.#others.delete(key) || isHidden) for (const link of linksOf(record)) this.#byLink.set(link, isHidden);
  }

  keys(attached: readonly AttachedRecord[]): ReadonlySet<string> {
    const keys = new Set(this.#captures);
    for (const one of attached) if (one.pages.some((page) => !isVisible(this.#scope, page))) keys.add(placeKey(one));
    for (const [key, { links, isHidden }] of this.#others)
      if (links.map((link) => this.#byLink.get(link)).find((goes) => goes !== undefined) ?? isHidden) keys.add(key);
    return keys;
  }
}

function hides(scope: AccessScope, { type, targetUri: url, date = "" }: ArchiveRecord): boolean {
  if (url === undefined || type === "warcinfo" || type === "arc_header") return false;
  return !isVisible(scope, { url, urlkey: surt(url), timestamp: recordTimestamp(date) ?? NO_TIMESTAMP });
}
