/**
 * Stores to which pages the attached records (`../captures/attached-records.ts`) of each file belong. Uses SQL on an open
 * database.
 *
 * `blobs.attached` counts a file's attached records. It is `NULL` if an earlier release has indexed the file. Until that file
 * is read again, each record that may be attached counts as belonging to every page. It is -1 if such a file is assumed to have
 * none, which is enough for hiding. With either value the file is unread, and an erasure in its collection reads it.
 */

import type { DatabaseSync, SQLOutputValue } from "node:sqlite";
import { timestampText } from "../../model/captures/timestamp.ts";
import type { AttachedRecord, PageCapture } from "../captures/attached-records.ts";
import { isHostKey, mayBeAttached } from "../captures/record-address.ts";
import { collectionOf, isIndexed } from "../history/listed-names.ts";
import { storedName } from "../history/stored-names.ts";
import { prepared } from "../storage/database.ts";
import { type HiddenCaptures, type Hiding, hidingOf, rangeOf } from "../withdrawals/hidden-captures.ts";
import type { SeenCapture } from "./access.ts";
import { pagesOfOrphans } from "./orphans.ts";
import { ADD_CAPTURES, IN_DOUBT, storeOrphans } from "./record-ids.ts";
import { trackingPositions } from "./tracked-keys.ts";

const IS_UNREAD = "coalesce(attached, -1) < 0 AND reason IS NULL";

/**
 * Rows stay when their file is withdrawn, because holders and backups may still have it. `urlkey`, `timestamp` and `digest`
 * are those of the record's own capture, and `NULL` if it is none.
 */
export const ATTACHMENTS = `ALTER TABLE blobs ADD COLUMN attached INTEGER;
  CREATE INDEX blobs_unexamined ON blobs (sequence) WHERE attached IS NULL;
  CREATE TABLE attachments (blob INTEGER NOT NULL, offset INTEGER NOT NULL, skip INTEGER NOT NULL, page_key TEXT NOT NULL,
    page_time INTEGER NOT NULL, collection INTEGER NOT NULL, hash TEXT NOT NULL, urlkey TEXT, timestamp INTEGER, digest TEXT,
    PRIMARY KEY (blob, offset, skip, page_key, page_time)) WITHOUT ROWID;
  CREATE INDEX attachments_by_page ON attachments (collection, page_key);
  CREATE INDEX attachments_by_key ON attachments (urlkey, timestamp)`;

export const UNREAD_FILES = `CREATE INDEX blobs_unread ON blobs (collection, sequence) WHERE ${IS_UNREAD}`;

/** The key begins with a host, unlike those of `file:///` and `urn:`, and is not the page's. */
const IS_ELSEWHERE = "urlkey <> page_key AND instr(urlkey, ')/') = instr(urlkey, '/') - 1";
export const CONVERSIONS = `CREATE INDEX attached_conversions ON attachments (collection, page_key) WHERE ${IS_ELSEWHERE}`;
/** The rows of the conversions that have a web address of their own. */
export const CONVERTED = `attachments INDEXED BY attached_conversions WHERE ${IS_ELSEWHERE}`;
const ALL = "attachments INDEXED BY attachments_by_page WHERE true";

export interface FileAttachments {
  readonly sequence: number;
  readonly records: readonly AttachedRecord[] | "assumed-none";
}

const INSERT = `INSERT OR IGNORE INTO attachments (blob, offset, skip, page_key, page_time, collection, hash)
  SELECT sequence, :offset, :skip, :urlkey, :time, collection, hash FROM blobs WHERE sequence = :sequence`;

/** Call it in a transaction, after the file's captures are stored. */
export function storeAttachments(database: DatabaseSync, { sequence, records }: FileAttachments): void {
  if (records === "assumed-none") {
    prepared(database, "UPDATE blobs SET attached = -1 WHERE sequence = ? AND attached IS NULL").run(sequence);
    return;
  }
  const erased = records.some(({ pages }) => pages.length === 0) ? pagesOfOrphans(database, sequence) : [];
  for (const { offset, skip, pages } of records)
    for (const { urlkey, timestamp } of pages.length === 0 ? erased : pages)
      prepared(database, INSERT).run({ sequence, offset, skip, urlkey, time: Number(timestamp) });
  if (records.length > 0) prepared(database, ADD_CAPTURES).run({ sequence });
  storeOrphans(database, sequence, records);
  const counted = { sequence, count: records.length };
  prepared(database, "UPDATE blobs SET attached = :count WHERE sequence = :sequence").run(counted);
}

/** The same for a file that was just added under this name. Moving a file into the trash does not read it. */
export function storeAttachmentsOfNew(database: DatabaseSync, name: string, file: FileAttachments): void {
  const query = `SELECT 1 FROM blobs WHERE ${OF_COLLECTION} AND ${IS_UNREAD}
    AND hash = (SELECT hash FROM blobs WHERE sequence = :sequence)`;
  const { sequence } = file;
  const isUnread = !isIndexed(name) && prepared(database, query).get({ collection: collectionOf(name), sequence });
  storeAttachments(database, isUnread ? { sequence, records: "assumed-none" } : file);
}

/** The column `pages` of a capture `t` in a file `b`. */
export const PAGES_COLUMN = `CASE WHEN b.attached <= 0 THEN '[]'
  WHEN EXISTS (SELECT 1 FROM orphans o WHERE o.blob = t.blob AND o.offset = t.offset AND o.skip = t.skip AND ${IN_DOUBT}) THEN 'unknown'
  WHEN b.attached > 0 THEN
  (SELECT json_group_array(json_array(page_key, page_time)) FROM attachments a
    WHERE a.blob = t.blob AND a.offset = t.offset AND a.skip = t.skip) END AS pages`;

/** @param row - with the columns `url` and `pages` */
export function pagesIn({ url, pages }: Record<string, SQLOutputValue>): Pick<SeenCapture, "pages"> | undefined {
  if (pages === "[]") return undefined;
  if (pages === "unknown") return { pages };
  if (pages === null) return mayBeAttached(String(url)) ? { pages: "unknown" } : undefined;
  const pairs = JSON.parse(String(pages)) as readonly (readonly [string, number])[];
  return { pages: pairs.map(([urlkey, time]) => ({ urlkey, timestamp: timestampText(time) })) };
}

const pageOf = (row: Record<string, SQLOutputValue>): PageCapture => ({
  urlkey: String(row["page_key"]),
  timestamp: timestampText(Number(row["page_time"])),
});

const UNEXAMINED =
  "SELECT hash, captures, reason, first_id, last_id FROM blobs WHERE sequence = ? AND attached IS NULL";
const OTHER_ADDRESSES = `SELECT url, type FROM captures NOT INDEXED
  WHERE id BETWEEN ? AND ? AND (url NOT LIKE 'http%' OR type = 'conversion')`;
const COPIES = "SELECT value ->> 'copy' AS copy FROM edits WHERE kind = 'rewritten-file'";

/**
 * Tells whether a file that an earlier release has indexed must be read before its pages can be hidden. Reading every file would take
 * days in a large archive. So records that are no captures are sought only where they would otherwise stay unnoticed: in files
 * without captures, and in the copies that erasures have made. Any other file is assumed to have none.
 */
function unknownAttachmentsIn(database: DatabaseSync): (sequence: number) => boolean {
  let copies: ReadonlySet<unknown> | undefined;
  return (sequence) => {
    const file = prepared(database, UNEXAMINED).get(sequence);
    if (file === undefined) return false;
    const { hash, captures, reason, first_id: first = 0, last_id: last = 0 } = file;
    for (const { url, type } of prepared(database, OTHER_ADDRESSES).iterate(first, last))
      if (type === "conversion" || mayBeAttached(String(url))) return true;
    // A file whose reading failed is never examined, and would count as having every page for good.
    if (reason !== null) return false;
    copies ??= new Set(Array.from(prepared(database, COPIES).iterate(), ({ copy }) => copy));
    return captures === 0 || copies.has(hash);
  };
}

export interface AttachedInput {
  readonly collection: string;
  /** Of the pages. */
  readonly ranges: readonly HiddenCaptures[];
}

export interface Attachment extends Pick<AttachedRecord, "offset" | "skip"> {
  readonly hash: string;
  readonly page: PageCapture;
  /** False if the collection no longer has the file. */
  readonly isHeld: boolean;
  /** Absent if the record is no capture. */
  readonly capture?: PageCapture;
}

const OF_COLLECTION = "collection = (SELECT id FROM collections WHERE name = :collection)";
const ofPages = (rows: string): string => `SELECT *, EXISTS (SELECT 1 FROM blobs WHERE sequence = blob) AS is_held
  FROM ${rows} AND ${OF_COLLECTION} AND page_key >= :keyFrom AND page_key < :keyTo`;

/** The attached records of some pages, in the present and former files of a collection. */
export function attachmentsOf(
  database: DatabaseSync,
  { collection, ranges }: AttachedInput,
  rows = ALL,
): readonly Attachment[] {
  const any = prepared(database, `SELECT 1 FROM attachments WHERE ${OF_COLLECTION} LIMIT 1`).get({ collection });
  if (any === undefined) return [];
  const hiding = hidingOf(ranges);
  const withTracking = Array.from(trackingPositions(ranges), (start) => ({ keyFrom: start, keyTo: `${start}\x7f` }));
  const found = new Map<string, Attachment>();
  for (const { keyFrom, keyTo } of [...ranges, ...withTracking]) {
    for (const row of prepared(database, ofPages(rows)).iterate({ collection, keyFrom, keyTo })) {
      const page = pageOf(row);
      if (!hiding.hides(page.urlkey, page.timestamp)) continue;
      const { blob, hash, offset, skip, urlkey, timestamp, is_held: isHeld } = row;
      found.set([blob, offset, skip].join(), {
        hash: String(hash),
        offset: Number(offset),
        skip: Number(skip),
        page,
        isHeld: isHeld === 1,
        ...(urlkey !== null && { capture: { urlkey: String(urlkey), timestamp: timestampText(Number(timestamp)) } }),
      });
    }
  }
  return [...found.values()];
}

export interface AttachedFilesInput {
  readonly collection: string;
  readonly hashes: readonly string[];
  readonly captures: readonly HiddenCaptures[];
  /** Also counts orphans that are in doubt. Set it only to decide who gets a file now, because the doubt may end. */
  readonly withDoubt?: boolean;
}

const FILE = `SELECT sequence FROM blobs WHERE ${OF_COLLECTION} AND hash = :hash`;
const OF_FILE = "SELECT page_key, page_time FROM attachments WHERE blob = ?";
const DOUBT_IN_FILE = `SELECT 1 FROM orphans o WHERE o.blob = ? AND ${IN_DOUBT} LIMIT 1`;

/** Those of the collection's files that have attached records of these captures, or may have. */
export function filesWithAttached(
  database: DatabaseSync,
  { collection, hashes, captures, withDoubt }: AttachedFilesInput,
): readonly string[] {
  if (captures.length === 0) return [];
  const isUnknown = unknownAttachmentsIn(database);
  // Most files have no such records, and there may be very many ranges.
  let hiding: Hiding | undefined;
  return hashes.filter((hash) => {
    const sequence = Number(prepared(database, FILE).get({ collection, hash })?.["sequence"] ?? 0);
    for (const row of prepared(database, OF_FILE).iterate(sequence)) {
      const { urlkey, timestamp } = pageOf(row);
      hiding ??= hidingOf(captures);
      if (hiding.hides(urlkey, timestamp)) return true;
    }
    return (withDoubt && prepared(database, DOUBT_IN_FILE).get(sequence) !== undefined) || isUnknown(sequence);
  });
}

const AT_SECOND = `SELECT ${PAGES_COLUMN}, t.url FROM captures t INDEXED BY captures_by_key CROSS JOIN blobs b ON b.sequence = t.blob
  WHERE t.${OF_COLLECTION} AND t.urlkey = :urlkey AND t.timestamp = :time`;

/**
 * The attached records of hidden pages as ranges of one key and one second, which holders of earlier releases can hide. Leaves
 * out what the given ranges cover, and a range such as `file:///` that would also hide the record of another page.
 */
function attachedRanges(database: DatabaseSync, input: AttachedInput): readonly HiddenCaptures[] {
  const captures = attachmentsOf(database, input).flatMap(({ capture }) => capture ?? []);
  if (captures.length === 0) return [];
  const hiding = hidingOf(input.ranges);
  const isHidden = (row: Record<string, SQLOutputValue>): boolean => {
    const pages = pagesIn(row)?.pages ?? [];
    return pages !== "unknown" && pages.some(({ urlkey, timestamp }) => hiding.hides(urlkey, timestamp));
  };
  return captures.flatMap(({ urlkey, timestamp }) => {
    if (hiding.hides(urlkey, timestamp)) return [];
    if (isHostKey(urlkey)) return rangeOf({ urlkey, timestamp });
    const rows = prepared(database, AT_SECOND).all({ collection: input.collection, urlkey, time: Number(timestamp) });
    return rows.every(isHidden) ? rangeOf({ urlkey, timestamp }) : [];
  });
}

const ANY_UNEXAMINED = `SELECT 1 FROM blobs INDEXED BY blobs_unexamined
  WHERE attached IS NULL AND reason IS NULL AND ${OF_COLLECTION} LIMIT 1`;

/** Whether the pages may have attached records that a holder still shows after it has applied `attachedRanges`. */
function hasUntoldAttachments(database: DatabaseSync, input: AttachedInput): boolean {
  if (prepared(database, ANY_UNEXAMINED).get({ collection: input.collection }) !== undefined) return true;
  const told = hidingOf([...input.ranges, ...attachedRanges(database, input)]);
  return attachmentsOf(database, input).some(
    ({ capture }) => !capture || !told.hides(capture.urlkey, capture.timestamp),
  );
}

const OF_CAPTURE = `SELECT DISTINCT page_key, page_time, digest FROM attachments INDEXED BY attachments_by_key
  WHERE urlkey = :urlkey AND timestamp = :time`;

interface Copy {
  readonly urlkey: string;
  readonly timestamp?: string | undefined;
  readonly digest?: string | undefined;
}

/** The pages to which a peer's capture belongs, if this archive has or had the same record. */
function pagesOfCopy(database: DatabaseSync, { urlkey, timestamp, digest }: Copy): readonly PageCapture[] {
  const rows = prepared(database, OF_CAPTURE).all({ urlkey, time: Number(timestamp ?? 0) });
  return rows.filter((row) => digest === undefined || row["digest"] === digest).map(pageOf);
}

export interface UnexaminedFile {
  readonly sequence: number;
  readonly hash: string;
  readonly size: number;
  /** False if it can be assumed to have no attached records. */
  readonly mustRead: boolean;
}

export interface UnreadFile extends Omit<UnexaminedFile, "mustRead"> {
  readonly filename?: string;
}

export interface AttachmentReads {
  readonly attachmentsOf: (input: AttachedInput) => readonly Attachment[];
  readonly attachmentsWithTrash: (input: AttachedInput) => readonly Attachment[];
  readonly attachedRanges: (input: AttachedInput) => readonly HiddenCaptures[];
  readonly hasUntoldAttachments: (input: AttachedInput) => boolean;
  readonly filesWithAttached: (input: AttachedFilesInput) => readonly string[];
  readonly pagesOfCopies: (captures: readonly Copy[]) => readonly (readonly PageCapture[])[];
  /** The first files in a range of sequences whose attached records are not stored. */
  readonly unexamined: (range: { readonly after: number; readonly last: number }) => readonly UnexaminedFile[];
  /** The first unread files of a collection and its trash after a sequence. */
  readonly unread: (range: { readonly collection: string; readonly after: number }) => readonly UnreadFile[];
  readonly countUnread: (collection: string) => number;
}

const UNREAD = `FROM blobs INDEXED BY blobs_unread
  WHERE ${IS_UNREAD} AND collection IN (SELECT id FROM collections WHERE name IN (:collection, :trash))`;
const NEXT_UNREAD = `SELECT sequence, hash, size, filename ${UNREAD} AND sequence > :after ORDER BY sequence LIMIT 50`;
const withTrash = (collection: string) => ({ collection, trash: storedName(collection, "trash") });

/** Few, because all captures of these files are passed. A file whose reading ended early would end early again. */
const NEXT_UNEXAMINED = `SELECT sequence, hash, size FROM blobs INDEXED BY blobs_unexamined
  WHERE attached IS NULL AND sequence > :after AND sequence <= :last AND reason IS NULL ORDER BY sequence LIMIT 50`;

export function attachmentReads(database: DatabaseSync): AttachmentReads {
  return {
    attachmentsOf: (input) => attachmentsOf(database, input),
    attachmentsWithTrash: ({ collection, ranges }) =>
      Object.values(withTrash(collection)).flatMap((name) => attachmentsOf(database, { collection: name, ranges })),
    attachedRanges: (input) => attachedRanges(database, input),
    hasUntoldAttachments: (input) => hasUntoldAttachments(database, input),
    filesWithAttached: (input) => filesWithAttached(database, input),
    pagesOfCopies: (captures) => captures.map((capture) => pagesOfCopy(database, capture)),
    unread: ({ collection, after }) =>
      prepared(database, NEXT_UNREAD)
        .all({ ...withTrash(collection), after })
        .map(({ sequence, hash, size, filename }) => ({
          sequence: Number(sequence),
          hash: String(hash),
          size: Number(size),
          ...(filename !== null && { filename: String(filename) }),
        })),
    countUnread: (collection) =>
      Number(prepared(database, `SELECT count(*) AS files ${UNREAD}`).get(withTrash(collection))?.["files"]),
    unexamined: (range) => {
      const isUnknown = unknownAttachmentsIn(database);
      return prepared(database, NEXT_UNEXAMINED)
        .all(range)
        .map(({ sequence, hash, size }) => ({
          sequence: Number(sequence),
          hash: String(hash),
          size: Number(size),
          mustRead: isUnknown(Number(sequence)),
        }));
    },
  };
}
