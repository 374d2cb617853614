/**
 * The takedown index spares takedowns and erasures a pass over all captures. It consists of `content-keys.ts` and
 * `page-keys.ts`, and follows the files in the order of their sequences. Whoever uses it reads its position first, and then
 * passes the captures after that position as well, so results are complete however far it has come. Uses SQL on an open database.
 */
import type { DatabaseSync } from "node:sqlite";
import { TRASH_GLOB } from "../history/stored-names.ts";
import { inTransaction, prepared } from "../storage/database.ts";
import type { HiddenCaptures } from "../withdrawals/hidden-captures.ts";
import { attachmentsOf } from "./attachments.ts";
import { BLOB_COLUMNS, type CatalogBlob, toBlob } from "./blob-row.ts";
import { candidateReads } from "./candidate-collections.ts";
import { addContentKeys, CONTENT_KEYS, type ContentInput, contentIds } from "./content-keys.ts";
import { type FilePosition, nextPieces } from "./file-pieces.ts";
import { keysBeginning } from "./key-ranges.ts";
import { addPageKeys, filesWithPageKeys, PAGE_KEYS } from "./page-keys.ts";
import { trackingPositions } from "./tracked-keys.ts";

/** An entry of `additions.ts`. The tables begin empty. */
export const TAKEDOWN_INDEX = `CREATE TABLE takedown_index (file INTEGER NOT NULL, id INTEGER NOT NULL);
  INSERT INTO takedown_index VALUES (1, 0); ${CONTENT_KEYS}; ${PAGE_KEYS}`;

/** New files wait for the writer during a step, which takes about a tenth of a second. */
const CAPTURES_PER_STEP = 8_192;
const FILES = "SELECT sequence, first_id, last_id FROM blobs WHERE sequence >= ? ORDER BY sequence";

export function positionOf(database: DatabaseSync): FilePosition {
  const row = prepared(database, "SELECT file, id FROM takedown_index").get();
  return { file: Number(row?.["file"]), id: Number(row?.["id"]) };
}

/**
 * Indexes the next captures. Files wait until they fill half a step, because a step rewrites the first level whatever its size.
 *
 * @returns false if there was nothing to do
 */
export function extendTakedownIndex(database: DatabaseSync, perStep = CAPTURES_PER_STEP): boolean {
  const after = positionOf(database);
  const { pieces, cost, end } = nextPieces(prepared(database, FILES).iterate(after.file), after, perStep);
  if (end === undefined || (after.id === 0 && cost < perStep / 2)) return false;
  inTransaction(database, () => {
    addContentKeys(database, pieces, perStep);
    addPageKeys(database, pieces);
    prepared(database, "UPDATE takedown_index SET file = :file, id = :id").run(end);
  });
  return true;
}

interface PageTraces {
  /** The collections and shelves that may have captures of the page under its own keys. */
  readonly collections: readonly string[];
  /** The sequences of the indexed files that may have other records of it. Some may be of other collections, or gone. */
  readonly files: readonly number[];
}

export type TakedownReads = {
  readonly takedownPosition: () => FilePosition;
  readonly contentIds: (input: ContentInput) => ReturnType<typeof contentIds>;
  /** @param input - without `only`, of all collections and shelves */
  readonly pageTraces: (input: {
    readonly ranges: readonly HiddenCaptures[];
    readonly only: string | undefined;
  }) => PageTraces;
  /** The sequences of the files that no index leads to: those in the trash, and those whose attached records are unknown. */
  readonly untracedFiles: (input: { readonly before: number; readonly only: string | undefined }) => readonly number[];
  /** Those of the files that are still there, with all their damaged ranges. */
  readonly blobsOf: (sequences: readonly number[]) => readonly CatalogBlob[];
};

const NAMES = "SELECT name FROM collections WHERE :only IS NULL OR name = :only";
const SEQUENCE =
  "SELECT sequence FROM blobs WHERE collection = (SELECT id FROM collections WHERE name = ?) AND hash = ?";
const UNTRACED = `SELECT sequence FROM blobs INDEXED BY blobs_unexamined WHERE attached IS NULL AND sequence < :before
    AND (:only IS NULL OR collection = (SELECT id FROM collections WHERE name = :only))
  UNION ALL SELECT sequence FROM collections c CROSS JOIN blobs b INDEXED BY blobs_by_collection ON b.collection = c.id
    WHERE :only IS NULL AND c.name GLOB '${TRASH_GLOB}' AND sequence < :before`;
const OF_SEQUENCES = `SELECT ${BLOB_COLUMNS} FROM json_each(?) asked CROSS JOIN blobs b ON b.sequence = asked.value
  CROSS JOIN collections c ON c.id = b.collection`;

function pageTraces(database: DatabaseSync, ranges: readonly HiddenCaptures[], only: string | null): PageTraces {
  const names = Array.from(prepared(database, NAMES).iterate({ only }), ({ name }) => String(name));
  const attached = names.flatMap((collection) =>
    [...new Set(attachmentsOf(database, { collection, ranges }).map(({ hash }) => hash))]
      .flatMap((hash) => prepared(database, SEQUENCE).all(collection, hash))
      .map(({ sequence }) => Number(sequence)),
  );
  const withTracking = [...ranges, ...[...trackingPositions(ranges)].map(keysBeginning)];
  return {
    collections: candidateReads(database).mayHaveKeys({ collections: names, ranges: withTracking }),
    files: [...attached, ...filesWithPageKeys(database, ranges)],
  };
}

export function takedownReads(database: DatabaseSync): TakedownReads {
  return {
    takedownPosition: () => positionOf(database),
    contentIds: (input) => contentIds(database, input),
    pageTraces: ({ ranges, only = null }) => pageTraces(database, ranges, only),
    untracedFiles: ({ before, only = null }) =>
      Array.from(prepared(database, UNTRACED).iterate({ before, only }), ({ sequence }) => Number(sequence)),
    blobsOf: (sequences) => prepared(database, OF_SEQUENCES).all(JSON.stringify(sequences)).map(toBlob),
  };
}
