/**
 * Compares a listing with the known files of a source, and records the differences. An unchanged file costs one lookup
 * and no write. A file counts as missing or changed only if two listings lack it, and nothing else can explain that.
 */
import { SourceError } from "../../../../archive/locations/errors.ts";
import { lineageOf, PATH, type PlacesDatabase } from "../../../../archive/locations/in-place/schema.ts";
import { inTransaction, prepared } from "../../../../archive/storage/database.ts";
import type { SkippedEntry } from "../source-file.ts";
import type { Listed, ListedFile } from "./listing.ts";

export interface Differences {
  /** At most `MAX_SKIPPED`. */
  readonly skipped: readonly SkippedEntry[];
  /** A part of the location that has indexed files and cannot be read. */
  readonly unreachable: SkippedEntry | undefined;
  /** Some files were absent for the first time, or have a new name. The next listing decides about them. */
  readonly hasDoubts: boolean;
}

type Fate = "forgotten" | "gone" | "changed" | "missing";

/** Changes per transaction. The main thread may be waiting to write. */
const BATCH = 500;
const MAX_SKIPPED = 1_000;

const WAITING = "SELECT * FROM files WHERE source = :source AND state IN ('growing', 'pending') AND absence IS NULL";
const KNOWN = `SELECT id, state = 'growing', absence IS NOT NULL, identity FROM files
  WHERE source = ? AND folder = ? AND name = ? AND version = ?`;
const ADD = `INSERT INTO files (source, folder, name, size, version, identity, state)
  VALUES (:source, :folder, :name, :size, :version, :identity, :state)
  ON CONFLICT DO UPDATE SET absence = NULL, identity = excluded.identity,
    state = iif(state = 'growing', excluded.state, state) RETURNING id`;
const WITH_IDENTITY = `SELECT folder, identity FROM files
  WHERE source = :source AND absence IS NULL AND identity IN (SELECT value FROM json_each(:identities))`;
/** A file that was written under its name may have kept its identity, so a later move proves nothing about its content. */
const OVERWRITTEN = `UPDATE files INDEXED BY absent_files SET identity = NULL
  WHERE source = :source AND absence IS NOT NULL AND identity IS NOT NULL AND EXISTS (SELECT 1 FROM files AS new
    WHERE new.source = :source AND new.folder = files.folder AND new.name = files.name AND new.absence IS NULL
      AND new.identity = files.identity)`;
const MOVE = `UPDATE files SET folder = :folder, name = :name, version = :version, absence = NULL,
  state = iif(state IN ('growing', 'pending') AND hash IS NULL, :state, state) WHERE id = :old`;
const MOVED = `SELECT new.id AS new, old.id AS old, new.folder, new.name, new.version, new.state FROM (${WAITING}) AS new
  CROSS JOIN files AS old ON old.source = :source AND old.identity = new.identity AND old.absence IS NOT NULL
  WHERE old.size = new.size AND (old.folder != new.folder OR old.name != new.name) AND new.hash IS NULL`;
/** Whether something is served from an absent file, and from nowhere else. */
const HAS_OWN_CONTENT = `EXISTS (SELECT 1 FROM places AS own WHERE own.file = files.id AND NOT EXISTS (
  SELECT 1 FROM places AS other JOIN files AS holder ON holder.id = other.file JOIN sources ON sources.id = holder.source
  WHERE other.hash = own.hash AND holder.absence IS NULL AND closed IS NULL))`;
const SERVED = `SELECT 1 FROM files WHERE source = ? AND coalesce(absence, 'gone') = 'gone'
  AND EXISTS (SELECT 1 FROM places WHERE file = files.id)`;
const SAME_NAME = `SELECT 1 FROM files AS new
  WHERE new.source = :source AND new.folder = files.folder AND new.name = files.name AND new.absence IS NULL`;
const ABSENT = `SELECT id, ${PATH} AS path, absence, ${HAS_OWN_CONTENT} AS isNeeded, EXISTS (${SAME_NAME}) AS isReplaced,
    hash IS NULL AND state IN ('growing', 'pending') AS isUnread,
    EXISTS (${SAME_NAME} AND new.state IN ('growing', 'pending')) OR size IN (SELECT size FROM (${WAITING}))
      OR ${lineageOf("files")} IN (SELECT ${lineageOf("new")} FROM (${WAITING}) AS new) AS mayReturn
  FROM files INDEXED BY absent_files WHERE source = :source AND absence IS NOT NULL`;

export class Comparison {
  /** After `finish`: folders with names of the same file, which the next listing must not skip. */
  readonly linkedFolders = new Set<string>();
  readonly #database: PlacesDatabase;
  readonly #source: number;
  readonly #known: ReturnType<typeof prepared>;
  /** Ids of the files that are there. */
  readonly #seen = new Set<number>();
  readonly #unchanged = new Set<string>();
  /** Reasons by path. */
  readonly #unreadable = new Map<string, string>();
  readonly #skipped: SkippedEntry[] = [];
  /** Unknown names of files that have others. */
  readonly #links: ListedFile[] = [];
  #new: ListedFile[] = [];
  #hasFiles = false;

  constructor(database: PlacesDatabase, source: number) {
    this.#database = database;
    this.#source = source;
    this.#known = database.prepare(KNOWN);
    this.#known.setReturnArrays(true);
  }

  add(listed: Listed): void {
    if ("name" in listed) this.#addFile(listed);
    else if ("vacant" in listed) this.#unreadable.set(listed.vacant, listed.reason);
    else if ("unchanged" in listed) {
      this.#unchanged.add(listed.unchanged);
      this.#hasFiles ||= listed.hasFiles;
    } else {
      if (listed.isGone !== true) this.#unreadable.set(listed.skipped, listed.reason);
      if (this.#skipped.length < MAX_SKIPPED) this.#skipped.push(listed);
    }
  }

  /** Call after a complete listing. @throws {SourceError} `UNREACHABLE` if none of the indexed files can be there */
  finish(location: string): Differences {
    this.#addLinks();
    this.#flush();
    if (!this.#hasFiles && prepared(this.#database, SERVED).get(this.#source) !== undefined)
      throw new SourceError("UNREACHABLE", { location, reason: this.#skipped[0]?.reason ?? "it has no archive files" });
    const gone = this.#unseen();
    this.#inBatches(gone, (id) => this.#run("UPDATE files SET absence = 'gone' WHERE id = :id", { id }));
    const absent = "SELECT 1 FROM files INDEXED BY absent_files WHERE source = ? AND absence IS NOT NULL";
    const hasAbsent = prepared(this.#database, absent).get(this.#source) !== undefined;
    if (hasAbsent) this.#followMoves();
    const decided = hasAbsent ? this.#decide(new Set(gone)) : { unreachable: undefined, hasDoubts: false };
    return { skipped: this.#skipped, ...decided, hasDoubts: decided.hasDoubts || this.linkedFolders.size > 0 };
  }

  #addFile(file: ListedFile): void {
    this.#hasFiles = true;
    const row = this.#known.get(this.#source, file.folder, file.name, file.version);
    const [id, wasGrowing, wasAbsent, identity] = (row ?? []) as readonly unknown[];
    // Some file systems assign new inode numbers at each mount, and earlier versions rounded large ones.
    const isSame = wasAbsent === 0 && identity === file.identity;
    if (isSame && (wasGrowing === 0 || file.isGrowing)) this.#seen.add(Number(id));
    else if (id === undefined && file.link !== undefined && this.#unchanged.size > 0) this.#links.push(file);
    else if (this.#new.push(file) === BATCH) this.#flush();
  }

  /** A new link does not change the folder of the file. If that was skipped, the link waits for the next listing. */
  #addLinks(): void {
    if (this.#links.length === 0) return;
    const identities = JSON.stringify(this.#links.map(({ identity }) => identity));
    const rows = prepared(this.#database, WITH_IDENTITY).all({ source: this.#source, identities });
    const skipped = rows.filter(({ folder }) => this.#unchanged.has(String(folder)));
    const known = new Set(skipped.map(({ identity }) => identity));
    for (const { folder } of skipped) this.linkedFolders.add(String(folder));
    for (const file of this.#links) {
      if (known.has(file.identity)) this.linkedFolders.add(file.folder);
      else this.#new.push(file);
    }
  }

  #flush(): void {
    this.#inBatches(this.#new, ({ isGrowing, link: _link, ...file }) => {
      const state = isGrowing ? "growing" : "pending";
      this.#seen.add(Number(prepared(this.#database, ADD).get({ ...file, source: this.#source, state })?.["id"]));
    });
    this.#new = [];
  }

  #unseen(): readonly number[] {
    const source = this.#source;
    const present = `SELECT sum(files) AS files FROM totals WHERE source = ? AND kind NOT IN ('gone', 'missing', 'changed')`;
    if (prepared(this.#database, present).get(source)?.["files"] === this.#seen.size) return [];
    const next = prepared(this.#database, "SELECT min(folder) AS folder FROM files WHERE source = ? AND folder > ?");
    const inFolder = prepared(
      this.#database,
      "SELECT id FROM files WHERE source = ? AND folder = ? AND absence IS NULL",
    );
    const unseen: number[] = [];
    for (
      let folder: string | undefined = "";
      folder !== undefined;
      folder = next.get(source, folder)?.["folder"]?.toString()
    ) {
      if (this.#unchanged.has(folder)) continue;
      for (const { id } of inFolder.iterate(source, folder)) if (!this.#seen.has(Number(id))) unseen.push(Number(id));
    }
    return unseen;
  }

  /** A renamed file keeps its row, and is not read again. */
  #followMoves(): void {
    this.#run(OVERWRITTEN, { source: this.#source });
    const moves = prepared(this.#database, MOVED).all({ source: this.#source });
    const taken = new Set<unknown>();
    this.#inBatches(moves, ({ old = null, new: id = null, ...moved }) => {
      if (taken.has(old) || taken.has(id)) return;
      taken.add(old).add(id);
      this.#run("DELETE FROM files WHERE id = :id", { id });
      this.#run(MOVE, { ...moved, old });
    });
  }

  /** @param fresh - files that only this listing lacks */
  #decide(fresh: ReadonlySet<number>): Omit<Differences, "skipped"> {
    let unreachable: SkippedEntry | undefined;
    let hasDoubts = false;
    const changes: { readonly id: number; readonly fate: Fate }[] = [];
    for (const row of prepared(this.#database, ABSENT).iterate({ source: this.#source })) {
      const id = Number(row["id"]);
      const cover = row["absence"] === "gone" ? this.#unreadableAbove(String(row["path"])) : undefined;
      if (row["isNeeded"] === 1) unreachable ??= cover;
      const fate = fateOf(row, cover !== undefined);
      if (fate === "gone" || fate === row["absence"]) continue;
      if (fate !== "forgotten" && fresh.has(id)) hasDoubts = true;
      else changes.push({ id, fate });
    }
    this.#inBatches(changes, ({ id, fate }) =>
      fate === "forgotten"
        ? this.#run("DELETE FROM files WHERE id = :id", { id })
        : this.#run("UPDATE files SET absence = :fate WHERE id = :id", { id, fate }),
    );
    return { unreachable, hasDoubts };
  }

  #unreadableAbove(path: string): SkippedEntry | undefined {
    for (let skipped = path; skipped !== ""; skipped = skipped.slice(0, Math.max(0, skipped.lastIndexOf("/")))) {
      const reason = this.#unreadable.get(skipped);
      if (reason !== undefined) return { skipped, reason };
    }
    const reason = this.#unreadable.get("");
    return reason === undefined ? undefined : { skipped: "the folder", reason };
  }

  #inBatches<T>(items: readonly T[], write: (item: T) => void): void {
    for (let at = 0; at < items.length; at += BATCH) {
      inTransaction(this.#database, () => {
        for (const item of items.slice(at, at + BATCH)) write(item);
      });
    }
  }

  #run(sql: string, values: NonNullable<ReturnType<ReturnType<typeof prepared>["get"]>>): void {
    prepared(this.#database, sql).run(values);
  }
}

/** @param row - of `ABSENT` */
function fateOf(row: Readonly<Record<string, unknown>>, isCovered: boolean): Fate {
  const isNeeded = row["isNeeded"] === 1;
  if (!isNeeded && row["isUnread"] === 1) return "forgotten";
  if (isCovered || row["mayReturn"] === 1) return "gone";
  if (!isNeeded) return "forgotten";
  return row["isReplaced"] === 1 ? "changed" : "missing";
}
