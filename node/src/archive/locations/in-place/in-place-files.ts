/** The files that stay at their sources, as locations. Nothing here can write to a source. */

import { closeSync, existsSync, openSync } from "node:fs";
import { withReserve } from "../../../platform/files/space-reserve.ts";
import { READ_ONLY } from "../../bucket/access.ts";
import { inTransaction, prepared } from "../../storage/database.ts";
import { StorageError } from "../../storage/errors.ts";
import type { FileSource } from "../../warc/index.ts";
import type { FileLocation } from "../file-location.ts";
import { relayFolderCalls } from "../folders/folder-access.ts";
import { isIgnored, isUrlInRecycleBin } from "../ignored-paths.ts";
import { folderReader } from "./folder-reader.ts";
import { type Place, partOf, type Site, type SiteFile, type SiteReader } from "./place.ts";
import { openPlaces, PATH, type PlacesDatabase } from "./schema.ts";

interface KnownPlace extends Place {
  readonly isLocal: boolean;
  /** A check of the source has established that the file is missing or has other content. */
  readonly isLost: boolean;
}

const PLACES = `SELECT files.id, sources.name AS source, ${PATH} AS path, files.size AS whole, version, sample, start,
    places.size, site ->> '$.from.folder' IS NOT NULL AS isLocal, absence IN ('missing', 'changed') AS isLost
  FROM places JOIN files ON files.id = file JOIN sources ON sources.id = files.source WHERE places.hash = unhex(?)
  ORDER BY isLost IS 1, closed IS NOT NULL, absence IS NOT NULL, isLocal DESC`;
const FILES_OF_HASH = "SELECT file FROM places WHERE hash = unhex(:hash)";

export class InPlaceFiles implements AsyncDisposable {
  /** For the files in folders, and for the others. */
  readonly locations: readonly FileLocation[] = [this.#location(true), this.#location(false)];
  /** The path of the database. */
  readonly file: string;
  readonly #readers = new Map<string, { readonly site: string; readonly reader: Promise<SiteReader> }>();
  readonly #listeners = new Set<(source: string) => void>();
  #database: PlacesDatabase | undefined;

  constructor(file: string) {
    this.file = file;
    relayFolderCalls();
  }

  /** False on a node that never had such a source. */
  get exists(): boolean {
    return this.#database !== undefined || existsSync(this.file);
  }

  /** Created on first use, and readable by the node alone, because a configured URL may have a signature. */
  get database(): PlacesDatabase {
    if (!this.exists) closeSync(openSync(this.file, "a", 0o600));
    this.#database ??= openPlaces(this.file);
    return this.#database;
  }

  /** Whether a source is being read for its captures. A node that was killed stops counting after a while. */
  isLoading(nowMs: number): boolean {
    return (
      this.exists && prepared(this.database, "SELECT 1 FROM sources WHERE loading_until > ?").get(nowMs) !== undefined
    );
  }

  /** The listener gets the name of a source whenever this thread cannot read a stored file there. */
  onUnavailable(listener: (source: string) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** It and its reads throw {StorageError} `SOURCE_UNAVAILABLE`. */
  async open(place: Place): Promise<FileSource> {
    const { source, path } = place.file;
    // Earlier versions indexed such files. They stay in the database until a check of the source succeeds.
    if (/^https?:\/\//.test(path) ? isUrlInRecycleBin(path) : isIgnored(path))
      throw new StorageError("SOURCE_UNAVAILABLE", { source, reason: "it is in a recycle bin or a snapshot" });
    const reader = await this.#readerOf(source);
    return partOf(await reader.open(place.file), place);
  }

  /** The value for `SiteFile.sample`. @throws as `open` */
  async sampleOf(file: SiteFile): Promise<string | undefined> {
    return (await this.#readerOf(file.source)).sampleOf?.(file);
  }

  /** Records that the bytes of this hash are at this place. */
  add(hash: string, { file, offset, size }: Place): void {
    const sql = "INSERT OR IGNORE INTO places VALUES (unhex(:hash), :file, :offset, :size)";
    prepared(this.database, sql).run({ hash, file: file.id, offset, size });
  }

  /** Lets the next check of their sources read the files with this hash again. */
  readAgain(hash: string): void {
    if (this.exists)
      prepared(this.database, `UPDATE files SET state = 'pending' WHERE id IN (${FILES_OF_HASH})`).run({ hash });
  }

  /** Forgets the places of a file that no collection holds, or that the archive has its own copy of. */
  release(hash: string): void {
    if (this.#placesOf(hash).length === 0) return;
    const { database } = this;
    const omit = `UPDATE files SET state = 'omitted', problem = NULL WHERE id IN (${FILES_OF_HASH}) AND state = 'indexed'
      AND NOT EXISTS (SELECT 1 FROM places WHERE file = files.id AND places.hash != unhex(:hash))`;
    inTransaction(database, () => {
      prepared(database, omit).run({ hash });
      const lost = `DELETE FROM files WHERE id IN (${FILES_OF_HASH}) AND state = 'omitted' AND absence != 'gone'`;
      prepared(database, lost).run({ hash });
      prepared(database, "DELETE FROM places WHERE hash = unhex(:hash)").run({ hash });
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const { reader } of this.#readers.values()) await closeReader(reader);
    this.#readers.clear();
    this.#database?.close();
    this.#database = undefined;
  }

  #location(isLocal: boolean): FileLocation {
    /** A file with several places belongs to the location of the best one. */
    const placesOf = (hash: string): readonly KnownPlace[] => {
      const places = this.#placesOf(hash);
      return places[0]?.isLocal === isLocal ? places : [];
    };
    return {
      ...READ_ONLY,
      isLocal,
      isSampled: !isLocal,
      // The readers refuse any other version of a file, so it has only these two.
      stateOf: async (hash) => {
        const [best] = placesOf(hash);
        return best && { size: best.size, version: best.isLost ? "lost" : "in place", source: best.file.source };
      },
      open: (hash) => this.#openAny(hash, placesOf(hash)),
      release: (hash) => withReserve(this.file, async () => this.release(hash)),
      [Symbol.asyncDispose]: () => this[Symbol.asyncDispose](),
    };
  }

  async #openAny(hash: string, places: readonly KnownPlace[]): Promise<FileSource | undefined> {
    const [best] = places;
    if (best === undefined) return undefined;
    const failures: unknown[] = [];
    for (const place of places.filter(({ isLost }) => !isLost)) {
      try {
        return this.#watched(await this.open(place), place);
      } catch (error) {
        failures.push(error);
        this.#report(place);
      }
    }
    if (failures.length > 0) throw failures[0];
    throw new StorageError("SOURCE_LOST", { hash, source: best.file.source });
  }

  /** Over the network, only a read shows that a file has changed. */
  #watched(source: FileSource, place: KnownPlace): FileSource {
    if (place.isLocal) return source;
    const failed = (error: unknown): never => {
      this.#report(place);
      throw error;
    };
    return { ...source, read: (position, length) => source.read(position, length).catch(failed) };
  }

  #report({ file }: Place): void {
    for (const listener of this.#listeners) listener(file.source);
  }

  #placesOf(hash: string): readonly KnownPlace[] {
    if (!this.exists) return [];
    return prepared(this.database, PLACES)
      .all(hash)
      .map((row) => ({
        file: {
          id: Number(row["id"]),
          source: String(row["source"]),
          path: String(row["path"]),
          size: Number(row["whole"]),
          version: String(row["version"]),
          sample: row["sample"]?.toString(),
        },
        offset: Number(row["start"]),
        size: Number(row["size"]),
        isLocal: row["isLocal"] === 1,
        isLost: row["isLost"] === 1,
      }));
  }

  #readerOf(source: string): Promise<SiteReader> {
    const row = prepared(this.database, "SELECT site, closed FROM sources WHERE name = ?").get(source);
    if (row?.["closed"] !== null)
      throw new StorageError("SOURCE_UNAVAILABLE", { source, reason: "the source is not in use" });
    const site = String(row["site"]);
    const known = this.#readers.get(source);
    if (known?.site === site) return known.reader;
    if (known !== undefined) void closeReader(known.reader);
    const reader = openReader(JSON.parse(site) as Site).catch((cause: unknown) => {
      this.#readers.delete(source);
      throw new StorageError("SOURCE_UNAVAILABLE", { source, reason: "its location cannot be opened" }, { cause });
    });
    this.#readers.set(source, { site, reader });
    return reader;
  }
}

/** The web client is loaded lazily, because most threads never need it. */
async function openReader({ from, allowance }: Site): Promise<SiteReader> {
  if ("folder" in from) return folderReader(from.folder, allowance !== undefined);
  return (await import("./remote-readers.ts")).remoteReader(from, allowance);
}

function closeReader(reader: Promise<SiteReader>): Promise<void> {
  return reader.then((opened) => opened[Symbol.asyncDispose]()).catch(() => undefined);
}
