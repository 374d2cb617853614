/**
 * Lists the files that stay in place, and passes their places from one member of an archive to another. All members read
 * a source themselves, so that none needs a copy.
 */
import { isDeepStrictEqual } from "node:util";
import { inTransaction, prepared } from "../../storage/database.ts";
import type { InPlaceFiles } from "./in-place-files.ts";

type Files = Pick<InPlaceFiles, "exists" | "database">;

/** A place with its file and its source, without the ids of one database. */
export type SharedPlace = Readonly<Record<string, string | number | null>>;

const SHARED = `SELECT sources.name AS source, collection, site, closed, folder, files.name, files.size AS whole, version,
    identity, state, absence, nullif(lower(hex(files.hash)), '') AS content, hashed, sample, problem, start, places.size
  FROM places JOIN files ON files.id = file JOIN sources ON sources.id = files.source WHERE places.hash = unhex(?)
  ORDER BY 1, folder, files.name, version`;
const ADOPT_SOURCE = `INSERT INTO sources (name, collection, site, closed) VALUES (:source, :collection, :site, :closed)
  ON CONFLICT DO UPDATE SET collection = excluded.collection, site = excluded.site, closed = excluded.closed`;
/** Not an upsert, whose conflict clause would also apply to the statements of the triggers. */
const ADOPT_FILE = `INSERT INTO files (source, folder, name, size, version, state)
  SELECT id, :folder, :name, :whole, :version, 'pending' FROM sources WHERE sources.name = :source AND NOT EXISTS (
    SELECT 1 FROM files WHERE source = sources.id AND folder = :folder AND files.name = :name AND version = :version)`;
const UPDATE_FILE = `UPDATE files SET identity = :identity, state = :state, absence = :absence, hash = unhex(:content),
    hashed = :hashed, sample = :sample, problem = :problem
  WHERE source = (SELECT id FROM sources WHERE name = :source) AND folder = :folder AND name = :name AND version = :version
  RETURNING id`;
const ADOPT_PLACE = "INSERT OR IGNORE INTO places VALUES (unhex(:hash), :id, :start, :size)";
const UNUSED = "DELETE FROM files WHERE id = :file AND NOT EXISTS (SELECT 1 FROM places WHERE file = :file)";

/** @returns nothing if the file does not stay in place */
export function placesToShare(files: Files, hash: string): readonly SharedPlace[] {
  if (!files.exists) return [];
  return prepared(files.database, SHARED)
    .all(hash)
    .map((row) => ({ ...row }) as SharedPlace);
}

/** Replaces the places of a file by those that another member knows. */
export function adoptPlaces(files: Files, hash: string, places: readonly SharedPlace[]): void {
  if (isDeepStrictEqual(placesToShare(files, hash), places)) return;
  const { database } = files;
  const run = (sql: string, values: SharedPlace) => {
    const statement = prepared(database, sql);
    statement.setAllowUnknownNamedParameters(true);
    return statement.all(values);
  };
  inTransaction(database, () => {
    const former = run("DELETE FROM places WHERE hash = unhex(:hash) RETURNING file", { hash });
    for (const place of places) {
      run(ADOPT_SOURCE, place);
      run(ADOPT_FILE, place);
      const [file] = run(UPDATE_FILE, place);
      run(ADOPT_PLACE, { ...place, hash, id: Number(file?.["id"]) });
    }
    for (const { file } of former) run(UNUSED, { file: Number(file) });
  });
}

/**
 * For a file that is not in this member's catalog yet. If the member is promoted before its places are refreshed, it
 * reads the file at the source again instead of taking it for indexed.
 */
export const asUnread = (places: readonly SharedPlace[]): readonly SharedPlace[] =>
  places.map((place) => ({ ...place, state: "pending" }));

/** The hashes of files with a place, in their order. @param after - empty for the first page */
export function placedHashes(files: Files, after: string, limit: number): readonly string[] {
  if (!files.exists) return [];
  const sql = "SELECT DISTINCT hash FROM places WHERE hash > unhex(:after) ORDER BY hash LIMIT :limit";
  return prepared(files.database, sql)
    .all({ after, limit })
    .map(({ hash }) => Buffer.from(hash as Uint8Array).toString("hex"));
}

/** Some of the files that have lost a place, for example because they were copied. */
export function releasedHashes(files: Files, limit: number): readonly string[] {
  if (!files.exists) return [];
  return prepared(files.database, "SELECT lower(hex(hash)) AS hash FROM released LIMIT ?")
    .all(limit)
    .map(({ hash }) => String(hash));
}

export function forgetReleased(files: Files, hash: string): void {
  prepared(files.database, "DELETE FROM released WHERE hash = unhex(?)").run(hash);
}
