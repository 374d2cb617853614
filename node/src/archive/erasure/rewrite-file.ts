/**
 * Finds the records of given pages in a WARC or ARC file, writes a copy of the file without them, and verifies that the other
 * records are unchanged. Runs in one of the worker threads that parse files.
 */

import { createHash, type Hash } from "node:crypto";
import { open } from "node:fs/promises";
import type { AddressInTime } from "../../model/takedowns/address-in-time.ts";
import type { AttachedRecord, PageCapture } from "../captures/attached-records.ts";
import { readCaptures } from "../captures/read-captures.ts";
import { NO_TIMESTAMP, recordTimestamp } from "../captures/record-date.ts";
import { placeKey } from "../captures/record-place.ts";
import { surt } from "../captures/surt.ts";
import { type AccessScope, isVisible } from "../catalog/access.ts";
import {
  type ArchiveRecord,
  type ByteSource,
  hasDictionary,
  type MarkedRecord,
  openFileSource,
  readArchive,
  withoutRecords,
} from "../warc/index.ts";
import { ALL_TIMES, type HiddenCaptures } from "../withdrawals/hidden-captures.ts";
import { ErasureError } from "./errors.ts";
import { erasedCaptures, scopeHiding, scopeWithout } from "./page-scope.ts";

export interface Rewritten {
  /** The number of records that were left out of the copy. */
  readonly records: number;
  /** The new file without the erased pages. Absent if the original had no other record, so that nothing was written. */
  readonly copy?: { readonly hash: string; readonly size: number };
}

/** The WARC headers that link the records of one HTTP exchange, such as a request and its response, by their record ids. */
const LINKS = /^warc-(?:record-id|concurrent-to|segment-origin-id)$/i;

const failure = (reason: string) => new ErasureError("REWRITE_FAILED", { reason });

/** For each page, whether the file has a capture or an attached record of it. */
export async function findPages(source: ByteSource, pages: readonly AddressInTime[]): Promise<readonly boolean[]> {
  const [ofAll, scopes] = [scopeWithout(pages), pages.map((page) => scopeWithout([page]))];
  let found = pages.map(() => false);
  const row = (one: PageCapture): void => {
    if (!isVisible(ofAll, one)) found = scopes.map((scope, at) => found[at] === true || !isVisible(scope, one));
  };
  const attached = (records: readonly AttachedRecord[]): void => {
    for (const record of records) for (const page of record.pages) row(page);
  };
  await readCaptures(source, { row, attached });
  return found;
}

/**
 * Writes a copy of the file without the pages. The same file and pages always give the same bytes.
 *
 * @param path - where to write the copy. It is flushed when the call returns; after a failure, the caller removes it
 * @param hasVersions - true if the file may have grown from shorter versions. If its last record is left out, the copy then
 *   ends with padding that readers skip. Without padding, the copy could equal a shorter version byte for byte, and the
 *   takedown of the original, which erases all its versions, would erase the copy too
 * @param known - records of the pages according to the catalog, which also knows the page of orphans
 * @throws {ErasureError} `REWRITE_FAILED`
 */
export async function rewriteFile(
  source: ByteSource,
  pages: readonly AddressInTime[],
  path: string,
  hasVersions = false,
  known: readonly Omit<AttachedRecord, "pages">[] = [],
): Promise<Rewritten> {
  if (await hasDictionary(source)) throw failure("it has a zstd dictionary");
  const omitted = new Set([...(await recordsOfPages(source, pages)), ...known.map(placeKey)]);
  if (omitted.size === 0) throw failure("it lacks the captures that the index lists");
  return writeWithout(source, omitted, path, hasVersions);
}

/** Writes and verifies a copy without the records of these `placeKey`s. See `rewriteFile`. */
export async function writeWithout(
  source: ByteSource,
  omitted: ReadonlySet<string>,
  path: string,
  hasVersions = false,
): Promise<Rewritten> {
  const before = await survey(source, omitted);
  if (before.records.length === omitted.size) return { records: omitted.size };

  const hash = createHash("sha256");
  await using file = await open(path, "wx");
  const isPadded = hasVersions && before.records.at(-1)?.isOmitted === true;
  for await (const chunk of withoutRecords(source, before.records, isPadded)) {
    hash.update(chunk);
    await file.writeFile(chunk);
  }
  await file.sync();

  await using copy = await openFileSource(path);
  if ((await survey(copy, new Set())).digest !== before.digest) throw failure("the copy differs in other records");
  return { records: omitted.size, copy: { hash: hash.digest("hex"), size: copy.size } };
}

/**
 * Finds the records to leave out of the copy, and returns their `placeKey`s. A capture is left out if it matches the address
 * and the period of one of the pages. A request or metadata record is left out exactly if the capture to which it is linked is.
 * Its own date is ignored, because that can differ slightly from the capture's and so fall on the other side of the period's
 * limit. A record that is linked to no capture is judged by its own address and date. An attached record goes with its page.
 */
export function recordsOfPages(source: ByteSource, pages: readonly AddressInTime[]): Promise<ReadonlySet<string>> {
  return recordsIn(source, pages.flatMap(erasedCaptures));
}

/** The same for ranges of captures. */
export async function recordsIn(source: ByteSource, ranges: readonly HiddenCaptures[]): Promise<ReadonlySet<string>> {
  const [scope, atAnyTime] = [scopeHiding(ranges), scopeHiding(ranges.map((range) => ({ ...range, ...ALL_TIMES })))];
  const isCaptureHidden = new Map<string, boolean>();
  const attached: string[] = [];
  await readCaptures(source, {
    row: (row) => void isCaptureHidden.set(placeKey(row.place), !isVisible(scope, row)),
    attached: (records) => {
      for (const one of records) if (one.pages.some((page) => !isVisible(scope, page))) attached.push(placeKey(one));
    },
  });
  const omitted = new Set([...isCaptureHidden].filter(([, isHidden]) => isHidden).map(([key]) => key));

  const byLink = new Map<string, boolean>();
  const others: { readonly key: string; readonly links: readonly string[]; readonly isHidden: boolean }[] = [];
  for await (const record of recordsOf(source)) {
    const key = placeKey(record.place);
    if (!omitted.has(key) && !hides(atAnyTime, record)) continue;
    const links = record.headers.filter(([name]) => LINKS.test(name)).map(([, id]) => `${record.targetUri} ${id}`);
    if (isCaptureHidden.has(key)) for (const link of links) byLink.set(link, omitted.has(key));
    else others.push({ key, links, isHidden: hides(scope, record) });
  }
  const going = others.filter(
    ({ links, isHidden }) => links.map((link) => byLink.get(link)).find((goes) => goes !== undefined) ?? isHidden,
  );
  return new Set([...omitted, ...attached, ...going.map(({ key }) => key)]);
}

function hides(scope: AccessScope, { type, targetUri: url, date = "" }: ArchiveRecord): boolean {
  if (url === undefined || type === "warcinfo" || type === "arc_header") return false;
  return !isVisible(scope, { url, urlkey: surt(url), timestamp: recordTimestamp(date) ?? NO_TIMESTAMP });
}

/**
 * Lists all records of a file, and computes one hash over the headers and contents of those that are not in `omitted`.
 * Comparing this hash for an original and its copy proves that the remaining records are unchanged.
 */
async function survey(source: ByteSource, omitted: ReadonlySet<string>) {
  const records: MarkedRecord[] = [];
  const digest = createHash("sha256");
  for await (const record of recordsOf(source)) {
    const isOmitted = omitted.has(placeKey(record.place));
    records.push({ offset: record.place.offset, skip: record.place.skip, isOmitted });
    if (!isOmitted) await addRecord(digest, record);
  }
  return { records, digest: digest.digest("hex") };
}

export async function addRecord(digest: Hash, { targetUri, date, headers, block }: ArchiveRecord): Promise<void> {
  digest.update(JSON.stringify([targetUri, date, headers, block.length]));
  for await (const chunk of block.chunks()) digest.update(chunk);
}

export async function* recordsOf(source: ByteSource): AsyncIterable<ArchiveRecord> {
  for await (const entry of readArchive(source)) {
    if (entry.kind === "damage") throw failure(`it is damaged at byte ${entry.damage.offset}: ${entry.damage.reason}`);
    yield entry.record;
  }
}
