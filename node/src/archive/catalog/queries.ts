/** The catalog's read queries, used by the reader threads and the full-text indexer. */

import type { DatabaseSync, SQLInputValue, SQLOutputValue } from "node:sqlite";
import { fileName, type StoredForm } from "../../contract/collections/file-name.ts";
import { timestampText } from "../../model/captures/timestamp.ts";
import { historyQueries, IS_DATE_UNKNOWN } from "../history/history-table.ts";
import { storedName, TRASH_GLOB } from "../history/stored-names.ts";
import { consistently, prepared } from "../storage/database.ts";
import { attachmentReads, PAGES_COLUMN, pagesIn } from "./attachments.ts";
import { BLOB_COLUMNS, IS_UNFINISHED, LISTED_COLUMNS, textOf, toBlob } from "./blob-row.ts";
import { blockReads } from "./blocks/block-reads.ts";
import type {
  CatalogReads,
  HeldFile,
  JournalReads,
  PeriodIds,
  PeriodInput,
  ScanBatch,
  ScanInput,
  ScanPosition,
  WithdrawnFile,
} from "./calls.ts";
import { candidateReads } from "./candidate-collections.ts";
import { allTimes, captureTimes } from "./capture-times.ts";
import { conversionReads } from "./conversions.ts";
import { editOf, editsOf } from "./edits.ts";
import { catalogEpoch } from "./epoch.ts";
import { fileCopyReads, isUnrepeated } from "./file-copies.ts";
import { defineCrawlOf, filesByTime } from "./files-by-time.ts";
import { filesOnVolume } from "./files-on-volume.ts";
import { filesEverWith, filesThatMayHave, filesWithCaptures } from "./files-with-captures.ts";
import { inventoryOf } from "./inventory.ts";
import { originalFiles } from "./original-files.ts";
import { periodFiles } from "./period-files.ts";
import { policyCopyReads } from "./policy-copies.ts";
import { recordIdReads } from "./record-ids.ts";
import { revisitIds } from "./revisits.ts";
import { sameCaptureReads } from "./same-captures.ts";
import type { StoredCapture } from "./stored-capture.ts";
import { takedownReads } from "./takedown-index.ts";
import { totalQueries } from "./totals.ts";
import { storedVariants } from "./tracked-keys.ts";
import { withdrawnKeyReads } from "./withdrawn-keys.ts";

const CAPTURE_COLUMNS = `t.id, t.urlkey, t.timestamp, t.url, t.mime, t.status, t.digest, t.offset, t.length, t.skip,
  t.type, t.method, t.request_body, t.redirect, b.hash, b.filename, b.format, b.compression,
  b.origin ->> 'original' AS original, ${PAGES_COLUMN}`;

function toCapture(row: Record<string, SQLOutputValue>): StoredCapture {
  const hash = String(row["hash"]);
  const original = textOf(row["original"]);
  return {
    urlkey: String(row["urlkey"]),
    timestamp: timestampText(Number(row["timestamp"])),
    url: String(row["url"]),
    mime: String(row["mime"]),
    status: row["status"] === null ? undefined : Number(row["status"]),
    digest: String(row["digest"]),
    place: { offset: Number(row["offset"]), length: Number(row["length"]), skip: Number(row["skip"]) },
    type: String(row["type"]),
    method: textOf(row["method"]),
    requestBody: textOf(row["request_body"]),
    redirect: textOf(row["redirect"]),
    hash,
    filename: textOf(row["filename"]) ?? fileName(hash, formOf(row)),
    ...(original !== undefined && { original }),
    ...pagesIn(row),
  };
}

function formOf(row: Record<string, SQLOutputValue>): StoredForm {
  return { format: row["format"], compression: row["compression"] } as StoredForm;
}

type SqlParameters = Readonly<Record<string, SQLInputValue>>;
type Condition = readonly [text: string, parameters: SqlParameters];

/**
 * Conditions on the key, from which SQLite finds the first row of a batch in the index. There is exactly one lower and one upper
 * bound: given two lower bounds, SQLite may start at the smaller one, and every batch would read all rows of the batches before it.
 */
function keyConditions({ range, after }: Omit<ScanInput, "limit">): Condition[] {
  const { keyFrom, keyTo, descending } = range;
  const beyond = descending ? "<" : ">";
  if (keyTo === undefined) {
    const key: Condition = ["t.urlkey = :keyFrom", { keyFrom }];
    if (after === undefined) return [key];
    return [key, [`(t.timestamp, t.id) ${beyond} (:timestamp, :id)`, { timestamp: after.timestamp, id: after.id }]];
  }
  const low: Condition = ["t.urlkey >= :keyFrom", { keyFrom }];
  const high: Condition = ["t.urlkey < :keyTo", { keyTo }];
  if (after === undefined) return [low, high];
  const next: Condition = [
    `(t.urlkey, t.timestamp, t.id) ${beyond} (:urlkey, :timestamp, :id)`,
    { urlkey: after.urlkey, timestamp: after.timestamp, id: after.id },
  ];
  return descending ? [low, next] : [next, high];
}

/** Conditions on the time. In a later batch the position where the last one ended replaces the bound on that side. */
function timeConditions({ range, after }: Omit<ScanInput, "limit">): Condition[] {
  const { timeFrom, timeTo, descending } = range;
  const from: Condition[] = timeFrom === undefined ? [] : [["t.timestamp >= :from", { from: Number(timeFrom) }]];
  const to: Condition[] = timeTo === undefined ? [] : [["t.timestamp <= :to", { to: Number(timeTo) }]];
  if (after === undefined) return [...from, ...to];
  return descending ? from : to;
}

function select(
  database: DatabaseSync,
  columns: string,
  conditions: readonly Condition[],
  input: Pick<ScanInput, "range">,
) {
  const direction = input.range.descending ? "DESC" : "ASC";
  const where = conditions.map(([text]) => text).join(" AND ");
  // With a bare parameter as its limit, SQLite compiles the statement again for each call.
  const order = `ORDER BY t.urlkey ${direction}, t.timestamp ${direction}, t.id ${direction} LIMIT :limit + 0`;
  const parameters: SqlParameters = Object.fromEntries(conditions.flatMap(([, values]) => Object.entries(values)));
  return { statement: prepared(database, `SELECT ${columns} WHERE ${where} ${order}`), parameters };
}

const IN_COLLECTION = "b.collection = (SELECT id FROM collections WHERE name = :collection)";
const OF_COLLECTION = "t.collection = (SELECT id FROM collections WHERE name = :collection)";
const SHOWN_OF_COLLECTION = `${OF_COLLECTION} AND ${isUnrepeated("t.blob")}`;
const FROM_INDEX = "FROM captures t INDEXED BY captures_by_key";
const WITH_FILES = `${CAPTURE_COLUMNS} ${FROM_INDEX} JOIN blobs b ON b.sequence = t.blob`;
const ONE = `SELECT ${CAPTURE_COLUMNS} FROM captures t JOIN blobs b ON b.sequence = t.blob WHERE t.id = ?`;
/** Maximum index entries read per call, at about 1 µs each. Other lookups wait for the thread in the meantime. */
const PASSED_PER_CALL = 20_000;

function positionOf(row: Record<string, SQLOutputValue>): ScanPosition {
  return { urlkey: String(row["urlkey"]), timestamp: Number(row["timestamp"]), id: Number(row["id"]) };
}

function collectionCondition({ collection, range }: Omit<ScanInput, "limit">): Condition {
  return [range.withRepeated === true ? OF_COLLECTION : SHOWN_OF_COLLECTION, { collection }];
}

function scan(database: DatabaseSync, input: ScanInput, passedPerCall: number): ScanBatch {
  const collection = collectionCondition(input);
  const { keyTo, timeFrom, timeTo } = input.range;
  if (keyTo !== undefined && (timeFrom !== undefined || timeTo !== undefined)) {
    return scanForTimes(database, input, [collection, ...keyConditions(input)], passedPerCall);
  }
  const conditions = [collection, ...keyConditions(input), ...timeConditions(input)];
  const { statement, parameters } = select(database, WITH_FILES, conditions, input);
  const rows = statement.all({ ...parameters, limit: input.limit });
  const last = rows.length < input.limit ? undefined : rows.at(-1);
  return { captures: rows.map(toCapture), next: last && positionOf(last) };
}

/**
 * Finds the captures within a time range and a key range. The index is sorted by key first, so entries of other times
 * have to be read and skipped. One call reads a limited number of them, so that it does not block other lookups on its
 * thread.
 */
function scanForTimes(
  database: DatabaseSync,
  input: ScanInput,
  conditions: readonly Condition[],
  passedPerCall: number,
): ScanBatch {
  const { timeFrom, timeTo } = input.range;
  const first = Number(timeFrom ?? 0);
  const last = Number(timeTo ?? Number.POSITIVE_INFINITY);
  const { statement, parameters } = select(database, `t.id, t.urlkey, t.timestamp ${FROM_INDEX}`, conditions, input);
  const captures: StoredCapture[] = [];
  let passed = 0;
  let at: ScanPosition | undefined;
  for (const row of statement.iterate({ ...parameters, limit: passedPerCall })) {
    passed += 1;
    at = positionOf(row);
    if (at.timestamp < first || at.timestamp > last) continue;
    const found = prepared(database, ONE).get(at.id);
    if (found !== undefined) captures.push(toCapture(found));
    if (captures.length >= input.limit) return { captures, next: at };
  }
  return { captures, next: passed < passedPerCall ? undefined : at };
}

const IN_FILES = `t.id FROM json_each(:files) asked CROSS JOIN blobs b ON b.sequence = asked.value
  CROSS JOIN captures t NOT INDEXED ON t.id BETWEEN b.first_id AND b.last_id AND t.blob = b.sequence`;
/** The captures are sorted in memory, and other lookups wait for the thread in the meantime. */
const MOST_PERIOD_CALLS = 8;

function periodIds(database: DatabaseSync, input: PeriodInput, passedPerCall: number): PeriodIds | undefined {
  if (input.calls > MOST_PERIOD_CALLS) return undefined;
  const files = periodFiles(database, input.collection, input.range, input.calls * passedPerCall);
  if (files === undefined) return undefined;
  const times = timeConditions({ ...input, after: undefined });
  const conditions = [collectionCondition(input), ...keyConditions(input), ...times];
  const { statement, parameters } = select(database, IN_FILES, conditions, input);
  const rows = statement.iterate({ ...parameters, files: JSON.stringify(files), limit: -1 });
  return { ids: Float64Array.from(rows, ({ id }) => Number(id)), lastFile: lastAssigned(database) };
}

/** The ids of a withdrawn file are used again, perhaps by another collection. */
const OF_IDS = `SELECT ${CAPTURE_COLUMNS} FROM json_each(:ids) asked CROSS JOIN captures t ON t.id = asked.value
  CROSS JOIN blobs b ON b.sequence = t.blob WHERE ${IN_COLLECTION} AND ${isUnrepeated("t.blob")}
    AND t.blob <= :lastFile`;

function capturesOf(
  database: DatabaseSync,
  collection: string,
  ids: readonly number[],
  lastFile = Number.MAX_SAFE_INTEGER,
): readonly StoredCapture[] {
  return prepared(database, OF_IDS)
    .all({ ids: JSON.stringify(ids), collection, lastFile })
    .map(toCapture);
}

function revisits(database: DatabaseSync, passedPerCall: number): CatalogReads["revisits"] {
  return (input) => {
    const { ids, next } = revisitIds(database, input, passedPerCall);
    return { captures: capturesOf(database, input.collection, ids), next };
  };
}

function lastSequence(database: DatabaseSync): number {
  return Number(database.prepare("SELECT max(sequence) AS last FROM blobs").get()?.["last"] ?? 0);
}

function lastAssigned(database: DatabaseSync): number {
  return Number(prepared(database, "SELECT seq FROM sqlite_sequence WHERE name = 'blobs'").get()?.["seq"] ?? 0);
}

/** Withdrawn files, without those that were uploaded again afterwards. */
const IS_GONE = "NOT EXISTS (SELECT 1 FROM blobs b WHERE b.collection = w.collection AND b.hash = w.hash)";
const WITHDRAWN = `SELECT w.sequence, c.name AS collection_name, w.hash, w.withdrawn_at,
  ${IS_DATE_UNKNOWN} AS is_date_unknown FROM withdrawn w
  JOIN collections c ON c.id = w.collection WHERE ${IS_GONE}`;

/**
 * Which of some files a collection holds, and which were withdrawn from it. `CROSS JOIN` forces SQLite to start from
 * the requested hashes: otherwise it compares each of them with each file of the collection.
 */
const AMONG = {
  held: `SELECT b.hash FROM json_each(?) asked CROSS JOIN blobs b ON b.hash = asked.value
    AND b.collection = (SELECT id FROM collections WHERE name = ?)`,
  withdrawn: `SELECT DISTINCT w.hash FROM json_each(?) asked CROSS JOIN withdrawn w INDEXED BY withdrawn_by_hash
    ON w.hash = asked.value WHERE w.collection = (SELECT id FROM collections WHERE name = ?) AND ${IS_GONE}`,
} as const;

/**
 * Input: captures as [key, time, file, digest]. Finds those whose key and time were in a withdrawn file, or whose file was
 * withdrawn. Without time and file, the key is enough. A file also leaves the trash when it is restored, so only its
 * collection counts.
 */
const WITHDRAWN_CAPTURES = `
  SELECT asked.key AS place, n.name AS collection_name, w.hash FROM json_each(?1) asked CROSS JOIN withdrawn_captures c
    ON c.urlkey = asked.value ->> 0 AND c.timestamp = asked.value ->> 1
    JOIN withdrawn w ON w.sequence = c.withdrawal JOIN collections n ON n.id = w.collection WHERE ${IS_GONE}
  UNION
  SELECT asked.key, n.name, w.hash FROM json_each(?1) asked CROSS JOIN withdrawn_captures c ON c.urlkey = asked.value ->> 0
    JOIN withdrawn w ON w.sequence = c.withdrawal JOIN collections n ON n.id = w.collection
    WHERE asked.value ->> 1 = 0 AND asked.value ->> 2 IS NULL AND ${IS_GONE}
  UNION
  SELECT asked.key, n.name, w.hash FROM json_each(?1) asked CROSS JOIN withdrawn w INDEXED BY withdrawn_by_hash
    ON w.hash = asked.value ->> 2 JOIN collections n ON n.id = w.collection
    WHERE ${IS_GONE} AND n.name NOT GLOB '${TRASH_GLOB}'`;

/** The same input. Finds those whose file is held. Without a file, key and time count; without a time, key and digest. */
const HELD_CAPTURES = `
  SELECT asked.key AS place, n.name AS collection_name, b.hash FROM json_each(?1) asked
    CROSS JOIN blobs b INDEXED BY blobs_by_hash ON b.hash = asked.value ->> 2 JOIN collections n ON n.id = b.collection
  UNION
  SELECT asked.key, n.name, b.hash FROM json_each(?1) asked CROSS JOIN collections n
    CROSS JOIN captures c ON c.collection = n.id AND c.urlkey = asked.value ->> 0 AND c.timestamp = asked.value ->> 1
    JOIN blobs b ON b.sequence = c.blob WHERE asked.value ->> 2 IS NULL
  UNION
  SELECT asked.key, n.name, b.hash FROM json_each(?1) asked CROSS JOIN collections n CROSS JOIN blobs b
    ON b.sequence = (SELECT blob FROM captures WHERE collection = n.id AND urlkey = asked.value ->> 0
      AND digest = asked.value ->> 3 LIMIT 1)
    WHERE asked.value ->> 1 = 0 AND asked.value ->> 2 IS NULL`;

function localCaptures(database: DatabaseSync, sql: string): CatalogReads["heldAmong"] {
  return (captures) =>
    prepared(database, sql)
      .all(JSON.stringify(captures.map((one) => [one.urlkey, Number(one.timestamp ?? 0), one.file, one.digest])))
      .map(({ place, collection_name: collection, hash }) => ({
        place: Number(place),
        collection: String(collection),
        hash: String(hash),
      }));
}

/** Given the hash and the collection as plain conditions, SQLite reads all withdrawals of the collection. */
const WITH_HASH = `w.sequence = (SELECT max(sequence) FROM withdrawn INDEXED BY withdrawn_by_hash
  WHERE hash = :hash AND collection = (SELECT id FROM collections WHERE name = :collection))`;

/** A capture is not gone if another file of the collection has it, such as the copy that an erasure has made. */
const WITH_KEY = `w.sequence IN (SELECT f.withdrawal FROM withdrawn_captures f CROSS JOIN withdrawn o ON o.sequence = f.withdrawal
    WHERE f.urlkey = :urlkey AND NOT EXISTS (SELECT 1 FROM captures t INDEXED BY captures_by_key
      CROSS JOIN blobs b ON b.sequence = t.blob
      WHERE t.collection = o.collection AND t.urlkey = f.urlkey AND t.timestamp = f.timestamp))
  AND c.name IN (SELECT value FROM json_each(:collections)) ORDER BY w.sequence DESC LIMIT 1`;

const IN_RANGE = `c.name = :collection AND w.sequence IN (SELECT withdrawal FROM withdrawn_captures
  WHERE urlkey >= :keyFrom AND urlkey < :keyTo AND timestamp BETWEEN :timeFrom + 0 AND :timeTo + 0) LIMIT 1`;

/** A rebuilt or restored catalog has the withdrawal of a file, but not its captures. A successor has those of a replaced one. */
const NEVER_INDEXED = `c.name = :collection AND w.blob = 0 AND NOT EXISTS (SELECT 1 FROM withdrawn other INDEXED BY withdrawn_by_hash
    WHERE other.hash = w.hash AND other.collection = w.collection AND other.blob > 0)
  AND NOT EXISTS (SELECT 1 FROM former_files WHERE hash = w.hash AND collection = :collection AND successor IS NOT NULL) LIMIT 1`;

function among(database: DatabaseSync, which: keyof typeof AMONG): CatalogReads["heldOf"] {
  return ({ collection, hashes }) =>
    prepared(database, AMONG[which])
      .all(JSON.stringify(hashes), collection)
      .map(({ hash }) => String(hash));
}

const LAST_WITHDRAWN = `SELECT w.sequence, c.name AS collection_name, w.hash, w.withdrawn_at,
  ${IS_DATE_UNKNOWN} AS is_date_unknown FROM withdrawn w
  JOIN collections c ON c.id = w.collection WHERE c.name = :collection ORDER BY w.sequence DESC LIMIT 1`;

function toWithdrawn(row: Record<string, SQLOutputValue>): WithdrawnFile {
  return {
    sequence: Number(row["sequence"]),
    collection: String(row["collection_name"]),
    hash: String(row["hash"]),
    withdrawnAt: String(row["withdrawn_at"]),
    ...(row["is_date_unknown"] === 1 && { isDateUnknown: true }),
  };
}

function withdrawals(database: DatabaseSync): Pick<
  CatalogReads,
  | "withdrawn"
  | "withdrawnOf"
  | "withdrawnAmong"
  | "heldAmong"
  | "keyWithdrawn"
  | "hadCapture"
  | "lastWithdrawn"
  | "wasWithdrawn"
  | "withdrawnAfter"
> & {
  readonly withdrawnSince: (collection: string, after: number, limit: number) => readonly WithdrawnFile[];
} {
  const found = (where: string, parameters: SqlParameters) =>
    prepared(database, `${WITHDRAWN} AND ${where}`).all(parameters).map(toWithdrawn);
  return {
    withdrawn: ({ collection, hash }) => found(WITH_HASH, { collection, hash })[0],
    withdrawnOf: among(database, "withdrawn"),
    withdrawnAmong: localCaptures(database, WITHDRAWN_CAPTURES),
    heldAmong: localCaptures(database, HELD_CAPTURES),
    keyWithdrawn: ({ collections, urlkey }) => found(WITH_KEY, { collections: JSON.stringify(collections), urlkey })[0],
    hadCapture: (range) =>
      found(IN_RANGE, range).length > 0 || found(NEVER_INDEXED, { collection: range.collection }).length > 0,
    lastWithdrawn: (collection) => prepared(database, LAST_WITHDRAWN).all({ collection }).map(toWithdrawn)[0],
    wasWithdrawn: (hash) => found("w.hash = :hash LIMIT 1", { hash }).length > 0,
    withdrawnAfter: ({ sequence, limit }) =>
      prepared(
        database,
        "SELECT sequence, blob, hash FROM withdrawn WHERE sequence > :sequence ORDER BY sequence LIMIT :limit + 0",
      )
        .all({ sequence, limit })
        .map((row) => ({ sequence: Number(row["sequence"]), blob: Number(row["blob"]), hash: String(row["hash"]) })),
    withdrawnSince: (collection, after, limit) =>
      found("c.name = :collection AND w.sequence > :after ORDER BY w.sequence LIMIT :limit + 0", {
        collection,
        after,
        limit,
      }),
  };
}

/** A withdrawal recorded without its file, which can happen on a read replica, has `blob` 0. */
const SEQUENCE_OF = `SELECT coalesce(
    (SELECT sequence FROM blobs WHERE collection = c.id AND hash = :hash),
    (SELECT max(blob) FROM withdrawn INDEXED BY withdrawn_by_hash
      WHERE collection = c.id AND hash = :hash AND blob > 0)) AS sequence
  FROM collections c WHERE c.name = :collection`;

const NAMED = "c.name = :collection AND b.filename = :filename ORDER BY b.sequence DESC LIMIT 100";

const UNFINISHED_AFTER = `b.sequence IN (SELECT sequence FROM blobs b WHERE sequence > :sequence AND ${IS_UNFINISHED}
  UNION SELECT sequence FROM blobs WHERE sequence > :sequence AND outdated IS NOT 0) ORDER BY b.sequence LIMIT :limit + 0`;

const WITH_FILES_AFTER = `SELECT name FROM collections c WHERE name IN (SELECT value FROM json_each(:names))
  AND EXISTS (SELECT 1 FROM blobs WHERE collection = c.id AND sequence > :sequence AND sequence <= :last) ORDER BY name`;
const OF_SEQUENCES = `SELECT name FROM collections
  WHERE id IN (SELECT collection FROM blobs WHERE sequence IN (SELECT value FROM json_each(?)))`;

/** Which collections hold which of these files. */
function filesOf(database: DatabaseSync, hashes: readonly string[]): readonly HeldFile[] {
  const rows = prepared(
    database,
    `SELECT c.name AS collection_name, b.hash, b.size, b.filename FROM json_each(?) wanted
     JOIN blobs b ON b.hash = wanted.value JOIN collections c ON c.id = b.collection`,
  );
  return rows.all(JSON.stringify(hashes)).map((row) => ({
    collection: String(row["collection_name"]),
    hash: String(row["hash"]),
    size: Number(row["size"]),
    filename: textOf(row["filename"]),
  }));
}

/**
 * All queries on one connection.
 *
 * @param passedPerCall - maximum index entries that one call reads when filtering by time
 */
export function catalogQueries(
  database: DatabaseSync,
  passedPerCall = PASSED_PER_CALL,
): Omit<CatalogReads, keyof JournalReads> {
  defineCrawlOf(database);
  const blobs = (columns: string, where: string, parameters: SqlParameters) =>
    prepared(database, `SELECT ${columns} FROM blobs b JOIN collections c ON c.id = b.collection WHERE ${where}`)
      .all(parameters)
      .map(toBlob);
  const same = sameCaptureReads(database);
  const { withdrawnSince, ...withdrawn } = withdrawals(database);
  return {
    ...withdrawn,
    ...historyQueries(database),
    ...blockReads(database),
    scan: (input) => scan(database, input, passedPerCall),
    revisits: revisits(database, passedPerCall),
    capturesOf: ({ collection, ids, lastFile }) => capturesOf(database, collection, ids, lastFile),
    periodIds: (input) => consistently(database, () => periodIds(database, input, passedPerCall)),
    ...takedownReads(database),
    ...withdrawnKeyReads(database, passedPerCall),
    allTimes: (input) => allTimes(database, input),
    captureTimes: (input) => captureTimes(database, input),
    blob: ({ collection, hash, onShelf }) =>
      blobs(BLOB_COLUMNS, "c.name = :collection AND b.hash = :hash", {
        collection: storedName(collection, onShelf),
        hash,
      })[0],
    blobs: ({ collection, before, limit }) =>
      blobs(LISTED_COLUMNS, "c.name = :collection AND b.sequence < :before ORDER BY b.sequence DESC LIMIT :limit + 0", {
        collection,
        before: before ?? Number.MAX_SAFE_INTEGER,
        limit,
      }),
    sequenceOf: ({ collection, hash }) => {
      const row = prepared(database, SEQUENCE_OF).get({ collection, hash });
      return row?.["sequence"] == null ? undefined : Number(row["sequence"]);
    },
    blobsAfter: ({ sequence, limit }) =>
      blobs(LISTED_COLUMNS, "b.sequence > :sequence ORDER BY b.sequence LIMIT :limit + 0", { sequence, limit }),
    sizesAfter: (page) =>
      prepared(
        database,
        "SELECT sequence, hash, size FROM blobs WHERE sequence > :sequence ORDER BY sequence LIMIT :limit + 0",
      )
        .all(page)
        .map((row) => ({ sequence: Number(row["sequence"]), hash: String(row["hash"]), size: Number(row["size"]) })),
    sizesByHash: (range) =>
      prepared(
        database,
        `SELECT hash, size FROM blobs INDEXED BY blobs_by_hash WHERE hash > :after AND hash <= :last
         GROUP BY hash ORDER BY hash LIMIT :limit + 0`,
      )
        .all(range)
        .map((row) => ({ hash: String(row["hash"]), size: Number(row["size"]) })),
    blobsNamed: (name) => blobs(LISTED_COLUMNS, NAMED, name),
    unfinishedAfter: (page) => blobs(LISTED_COLUMNS, UNFINISHED_AFTER, page),
    blobCaptures: ({ sequence, skip, limit }) =>
      prepared(
        database,
        `SELECT ${CAPTURE_COLUMNS} FROM blobs b JOIN captures t ON t.id BETWEEN b.first_id + :skip AND b.last_id
         WHERE b.sequence = :sequence ORDER BY t.id LIMIT :limit + 0`,
      )
        .all({ skip, sequence, limit })
        .map(toCapture),
    holds: (hash) => prepared(database, "SELECT 1 FROM blobs WHERE hash = ? LIMIT 1").get(hash) !== undefined,
    holders: (hash) => blobs(LISTED_COLUMNS, "b.hash = :hash ORDER BY b.sequence", { hash }),
    filesOf: (hashes) => filesOf(database, hashes),
    filesOnVolume: (input) => filesOnVolume(database, input),
    filesOfTime: (input) => filesByTime(database, input),
    originalFiles: (input) => originalFiles(database, input),
    ...same,
    similarFiles: ({ hash: except, filename, captures, ...among }) => {
      const collection = storedName(among.collection, among.onShelf);
      const { found } = same.sameCaptures({ collection, except, captures });
      const named = filename === undefined ? [] : blobs(LISTED_COLUMNS, NAMED, { collection, filename });
      return [...new Set([...found.toReversed(), ...named].map(({ hash }) => hash))].filter((hash) => hash !== except);
    },
    ...fileCopyReads(database),
    ...policyCopyReads(database),
    ...attachmentReads(database),
    ...conversionReads(database),
    ...recordIdReads(database),
    filesEverWith: (input) => filesEverWith(database, input),
    storedVariants: (input) => storedVariants(database, input),
    filesThatMayHave: (input) => filesThatMayHave(database, input),
    filesWithCaptures: (input) => filesWithCaptures(database, input),
    sample: ({ collection, from }) =>
      blobs(LISTED_COLUMNS, `${IN_COLLECTION} AND b.hash >= :from ORDER BY b.hash LIMIT 1`, { collection, from })[0],
    heldOf: among(database, "held"),
    changes: ({ collection, after, limit }) => ({
      epoch: catalogEpoch(database),
      lastSequence: lastAssigned(database),
      withdrawn: withdrawnSince(collection, after, limit),
      items: blobs(LISTED_COLUMNS, `${IN_COLLECTION} AND b.sequence > :after ORDER BY b.sequence LIMIT :limit + 0`, {
        collection,
        after,
        limit,
      }),
    }),
    inventory: (input) => inventoryOf(database, input, lastAssigned(database)),
    withFiles: ({ sequences }) =>
      prepared(database, OF_SEQUENCES)
        .all(JSON.stringify(sequences))
        .map(({ name }) => String(name)),
    withFilesAfter: ({ collections, sequence, last = Number.MAX_SAFE_INTEGER }) =>
      prepared(database, WITH_FILES_AFTER)
        .all({ names: JSON.stringify(collections), sequence, last })
        .map(({ name }) => String(name)),
    lastSequence: () => lastSequence(database),
    ...totalQueries(database),
    ...candidateReads(database),
    edit: (input) => editOf(database, input),
    edits: (input) => editsOf(database, input),
  };
}
