/**
 * Finds the records of given pages in a WARC or ARC file, writes a copy of the file without them, and verifies that the other
 * records are unchanged. Runs in one of the worker threads that parse files.
 */

import { createHash } from "node:crypto";
import { open } from "node:fs/promises";
import type { AddressInTime } from "../../model/takedowns/address-in-time.ts";
import type { AttachedRecord, IdentifiedRecord, PageCapture } from "../captures/attached-records.ts";
import { readCaptures } from "../captures/read-captures.ts";
import { placeKey } from "../captures/record-place.ts";
import { isVisible } from "../catalog/access.ts";
import {
  type ArchiveRecord,
  type ByteSource,
  hasDictionary,
  openFileSource,
  readArchive,
  withoutRecords,
} from "../warc/index.ts";
import { rewriteFailure } from "./errors.ts";
import { erasedCaptures, scopeWithout } from "./page-scope.ts";
import { damageAt, digestOf, type SurveyedRecord, survey } from "./survey.ts";

export interface Rewritten {
  /** The number of records that were left out of the copy. */
  readonly records: number;
  /** The new file without the erased pages. Absent if the original had no other record, so that nothing was written. */
  readonly copy?: { readonly hash: string; readonly size: number };
}

export interface RewrittenFile extends Rewritten {
  /** Those of the records left out that have an id. */
  readonly erased: readonly IdentifiedRecord[];
}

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
): Promise<RewrittenFile> {
  if (await hasDictionary(source)) throw rewriteFailure("it has a zstd dictionary");
  const { records, ofPages } = await survey(source, pages.flatMap(erasedCaptures));
  const omitted = new Set([...ofPages.keys(), ...known.map(placeKey)]);
  if (omitted.size === 0) throw rewriteFailure("it lacks the captures that the index lists");
  const erased = records.flatMap(({ offset, skip, id }) => {
    const key = placeKey({ offset, skip });
    return id !== undefined && omitted.has(key) ? { offset, skip, id, pages: [ofPages.get(key) ?? []].flat() } : [];
  });
  if (records.length === omitted.size) return { records: omitted.size, erased };
  return { records: omitted.size, erased, copy: await writeWithout(source, records, omitted, path, hasVersions) };
}

/** Writes a copy without the records of these `placeKey`s, and reads it again to prove that the others are unchanged. */
export async function writeWithout(
  source: ByteSource,
  records: readonly SurveyedRecord[],
  omitted: ReadonlySet<string>,
  path: string,
  hasVersions = false,
): Promise<NonNullable<Rewritten["copy"]>> {
  const marked = records.map(({ offset, skip }) => ({
    offset,
    skip,
    isOmitted: omitted.has(placeKey({ offset, skip })),
  }));
  const hash = createHash("sha256");
  await using file = await open(path, "wx");
  for await (const chunk of withoutRecords(source, marked, hasVersions && marked.at(-1)?.isOmitted === true)) {
    hash.update(chunk);
    await file.writeFile(chunk);
  }
  await file.sync();

  await using copy = await openFileSource(path);
  const kept = records.values().filter((record) => !omitted.has(placeKey(record)));
  let isSame = true;
  for await (const record of recordsOf(copy)) isSame &&= (await digestOf(record)) === kept.next().value?.digest;
  if (!isSame || kept.next().done !== true) throw rewriteFailure("the copy differs in other records");
  return { hash: hash.digest("hex"), size: copy.size };
}

export async function* recordsOf(source: ByteSource): AsyncIterable<ArchiveRecord> {
  for await (const entry of readArchive(source)) {
    if (entry.kind === "damage") throw damageAt(entry.damage);
    yield entry.record;
  }
}
