/** The main thread's view of the files of one source. Each call reads or writes a few rows. */

import type { InPlaceRequest } from "../../../../archive/ingest/ingest-in-place.ts";
import type { Content } from "../../../../archive/ingest/outgrown.ts";
import type { InPlaceFiles } from "../../../../archive/locations/in-place/in-place-files.ts";
import type { Site, SiteFile } from "../../../../archive/locations/in-place/place.ts";
import { lineageOf, PATH, type Totals } from "../../../../archive/locations/in-place/schema.ts";
import { prepared } from "../../../../archive/storage/database.ts";
import { HAS_TIMED_OUT } from "../stored-problems.ts";

export interface PendingFile extends SiteFile, Pick<InPlaceRequest, "formers"> {}

export interface ReadFile {
  /** The archive file that it is, or begins with. */
  readonly content?: Content;
  readonly sample?: string | undefined;
  /** Why it was not indexed completely, for people. */
  readonly problem?: string | undefined;
}

export interface Examples {
  readonly names: readonly string[];
  readonly count: number;
}

const NONE = { files: 0, bytes: 0 };
const EXAMPLES = 5;

const REGISTER = `INSERT INTO sources (name, collection, site) VALUES (:name, :collection, :site)
  ON CONFLICT DO UPDATE SET site = excluded.site, closed = NULL WHERE site != excluded.site OR closed IS NOT NULL`;
const WAITING = "files INDEXED BY waiting_files WHERE source = :source AND state IN ('growing', 'pending')";
const NEXT = `SELECT id, ${PATH} AS path, folder, name, size, version FROM ${WAITING}
  AND state = 'pending' AND absence IS NULL AND id > :after ORDER BY id LIMIT 1`;
const FORMER = `SELECT lower(hex(hash)) AS hash, hashed FROM files
  WHERE source = :source AND folder = :folder AND name = :name AND hash IS NOT NULL ORDER BY id DESC LIMIT 1`;
/** The range lets the index find the inode number. */
const RENAMED = `SELECT lower(hex(old.hash)) AS hash, old.hashed FROM files AS new
  CROSS JOIN files AS old INDEXED BY absent_files ON old.source = new.source AND old.absence IS NOT NULL
    AND old.identity > substr(new.identity, 1, instr(new.identity, ' '))
    AND old.identity < substr(new.identity, 1, instr(new.identity, ' ')) || '~'
  WHERE new.id = :id AND instr(new.identity, ' ') AND old.hash IS NOT NULL AND ${lineageOf("old")} = ${lineageOf("new")}
  ORDER BY old.id DESC LIMIT 1`;
const READ = `UPDATE files SET state = iif(EXISTS (SELECT 1 FROM places WHERE file = :id), 'indexed', 'omitted'),
  hash = unhex(:hash), hashed = :size, sample = :sample, problem = :problem WHERE id = :id`;
const ABSENT = "files INDEXED BY absent_files WHERE source = :source AND absence IS NOT NULL";
const FLAWED = "files INDEXED BY flawed_files WHERE source = :source AND problem IS NOT NULL AND absence IS NULL";
/** Earlier versions gave up after a fixed time. */
const RETRY_TIMED_OUT = `UPDATE files SET state = 'pending', problem = NULL
  WHERE id IN (SELECT id FROM ${FLAWED} AND ${HAS_TIMED_OUT})`;
const LOST = `SELECT DISTINCT lower(hex(hash)) AS hash FROM places WHERE file IN (SELECT id FROM ${ABSENT} AND absence != 'gone')`;

export class KnownFiles {
  readonly #files: Pick<InPlaceFiles, "database">;
  readonly #name: string;

  constructor(files: Pick<InPlaceFiles, "database">, name: string) {
    this.#files = files;
    this.#name = name;
  }

  /** 0 until the source is registered. */
  get id(): number {
    return Number(this.#statement("SELECT id FROM sources WHERE name = ?").get(this.#name)?.["id"] ?? 0);
  }

  get totals(): Totals {
    const rows = this.#statement("SELECT kind, files, bytes FROM totals WHERE source = ?").all(this.id);
    const counted = rows.map(
      ({ kind, files, bytes }) => [String(kind), { files: Number(files), bytes: Number(bytes) }] as const,
    );
    const none = {
      growing: NONE,
      pending: NONE,
      indexed: NONE,
      omitted: NONE,
      gone: NONE,
      missing: NONE,
      changed: NONE,
    };
    return { ...none, ...Object.fromEntries(counted) };
  }

  /** From now on, all threads read its files at this site. */
  register(site: Site, collection: string): void {
    this.#statement(REGISTER).run({ name: this.#name, collection, site: JSON.stringify(site) });
    this.#statement(RETRY_TIMED_OUT).run({ source: this.id });
  }

  /** @param after - an id */
  nextPending(after: number): PendingFile | undefined {
    const source = this.id;
    const row = this.#statement(NEXT).get({ source, after });
    if (row === undefined) return undefined;
    const { id, path, folder = "", name = "", size, version } = row;
    const formers = [
      ...this.#statement(FORMER).all({ source, folder, name }),
      ...this.#statement(RENAMED).all({ id: Number(id) }),
    ];
    return {
      id: Number(id),
      source: this.#name,
      path: String(path),
      size: Number(size),
      version: String(version),
      formers: formers.map(({ hash, hashed }) => ({ hash: String(hash), size: Number(hashed) })),
    };
  }

  setRead({ id }: SiteFile, { content, sample, problem }: ReadFile): void {
    const { hash = null, size = null } = content ?? {};
    this.#statement(READ).run({ id, hash, size, sample: sample ?? null, problem: problem ?? null });
  }

  /** See `InPlaceFiles.isLoading`. @param untilMs - epoch milliseconds */
  setLoading(untilMs: number): void {
    this.#statement("UPDATE sources SET loading_until = :untilMs WHERE id = :id").run({ untilMs, id: this.id });
  }

  /** The archive files in missing and changed files. */
  lostHashes(): readonly string[] {
    return this.#statement(LOST)
      .all({ source: this.id })
      .map(({ hash }) => String(hash));
  }

  examples(kind: "missing" | "changed" | "growing"): Examples {
    const from =
      kind === "growing" ? `${WAITING} AND absence IS NULL AND state = :kind` : `${ABSENT} AND absence = :kind`;
    const rows = this.#statement(`SELECT ${PATH} AS path FROM ${from} LIMIT ${EXAMPLES}`).all({
      source: this.id,
      kind,
    });
    return { names: rows.map(({ path }) => String(path)), count: this.totals[kind].files };
  }

  /** Files that were refused, or indexed with warnings. */
  flawed(): Examples {
    const source = this.id;
    const rows = this.#statement(`SELECT ${PATH} AS path, problem FROM ${FLAWED} LIMIT ${EXAMPLES}`).all({ source });
    const count = Number(this.#statement(`SELECT count(*) AS files FROM ${FLAWED}`).get({ source })?.["files"]);
    return { names: rows.map(({ path, problem }) => `${String(path)} (${String(problem)})`), count };
  }

  #statement(sql: string): ReturnType<typeof prepared> {
    return prepared(this.#files.database, sql);
  }
}
