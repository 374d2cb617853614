/**
 * Follows the files and withdrawals of the catalog, and marks the hosts that they change. Summaries count only files up to
 * the stored position, so `file_sites` names every host that a withdrawal can affect.
 */

import type { DatabaseSync } from "node:sqlite";
import { type ClassifiedFields, isContent } from "../../archive/captures/record-class.ts";
import { HELD_SINCE, isUnrepeated } from "../../archive/catalog/file-copies.ts";
import { sitePageFormat } from "../../archive/catalog/sites/site-keys.ts";
import type { Days, StoredAmount } from "../../archive/services/site-list.ts";
import { inTransaction, prepared } from "../../archive/storage/database.ts";
import type { FileFacts, HostCapture } from "./host-tally.ts";
import type { StoredPage } from "./page-starts.ts";
import { ON_HOST } from "./site-layout.ts";
import { markHost, markInFile, type SiteId, summaryOf } from "./site-rows.ts";
import type { TalliedCapture } from "./site-tally.ts";
import { CLEAR, OUTDATE } from "./site-view.ts";

/** Captures that are read without a break. */
const STEP = 1_000;
/** The length of the longest host with a port. */
const MAX_SITE_CHARS = 261;

const KIND = `CASE WHEN method IS NOT NULL OR timestamp = 0 OR url NOT LIKE 'http%' OR length(url) > 2048 THEN NULL
  ELSE tallied_kind(type, url, mime, coalesce(status, 200)) END`;
const IS_REDIRECT = "redirect IS NOT NULL AND status <> 304 AND method IS NULL AND length(redirect) <= 2048";
const HOSTS_OF_CAPTURES = `SELECT substr(urlkey, 1, instr(urlkey, ')')) AS site, count(${KIND}) AS pages,
  json_group_array(urlkey) FILTER (WHERE ${IS_REDIRECT}) AS redirects FROM captures
  WHERE id BETWEEN :first AND :last GROUP BY 1`;
const CAPTURES_OF_HOST = `SELECT id, urlkey, url, timestamp AS time, digest, ${KIND} AS kind, blob AS file,
  iif(skip = 0, length, 0) AS bytes, iif(${IS_REDIRECT}, redirect, NULL) AS redirect
  FROM captures INDEXED BY captures_by_key WHERE collection = (SELECT id FROM collections WHERE name = :collection)
  AND (urlkey, timestamp, id) > (:urlkey, :time, :id) AND urlkey < :keyTo AND ${isUnrepeated("blob")}
  ORDER BY urlkey, timestamp, id LIMIT ${STEP}`;
const NEXT_FILE = `SELECT sequence, hash, first_id, last_id, c.name FROM blobs b JOIN collections c ON c.id = b.collection
  WHERE sequence > ? ORDER BY sequence LIMIT 1`;
const EPOCH = "SELECT value FROM meta WHERE name = 'epoch'";
const FILES = "blobs b JOIN collections c ON c.id = b.collection";
const DAY = `replace(substr(${HELD_SINCE}, 1, 10), '-', '')`;
const NEW_COPIES = `SELECT f.id, b.sequence FROM file_copies f LEFT JOIN collections c ON c.name = f.collection
  LEFT JOIN blobs b ON b.collection = c.id AND b.hash = f.copy WHERE f.id > ? ORDER BY f.id`;
const OF_FILE = `(collection, site) IN (SELECT s.collection, s.site FROM file_sites f CROSS JOIN sites s
  ON s.collection = f.collection AND s.site >= f.site AND s.site < f.site || '!' WHERE file = ?)`;
const HAS_RECORD = `SELECT 1 FROM usage WHERE ${ON_HOST}`;

function kindOf(record: ClassifiedFields): HostCapture["kind"] {
  if (record.type === "revisit") return isContent(record) ? "revisit" : null;
  return sitePageFormat(record) ?? null;
}

/** False after a rebuild, and after the catalog was replaced by an older one or by that of another member. */
export function followsCatalog(database: DatabaseSync, catalog: DatabaseSync): boolean {
  const { epoch, file = 0, hash = "", withdrawal = 0 } = database.prepare("SELECT * FROM position").get() ?? {};
  if (epoch === "") return withdrawal === 0;
  const hasPosition = `SELECT 1 WHERE (:withdrawal = 0 OR EXISTS (SELECT 1 FROM withdrawn WHERE sequence = :withdrawal))
    AND (EXISTS (SELECT 1 FROM blobs WHERE sequence = :file AND hash = :hash)
    OR EXISTS (SELECT 1 FROM withdrawn WHERE blob = :file AND hash = :hash))`;
  const isSame = epoch === catalog.prepare(EPOCH).get()?.["value"];
  return isSame && catalog.prepare(hasPosition).get({ file, hash, withdrawal }) !== undefined;
}

export class CatalogFollower {
  /** Changes with each withdrawal. */
  withdrawal: number;
  #file: number;
  /** The last row of `file_copies` that was seen. */
  #copy: number;
  readonly #database: DatabaseSync;
  readonly #catalog: DatabaseSync;

  constructor(database: DatabaseSync, catalog: DatabaseSync) {
    this.#database = database;
    this.#catalog = catalog;
    catalog.function("tallied_kind", { deterministic: true }, (type, url, mime, status) =>
      kindOf({ type: String(type), url: String(url), mime: String(mime), status: Number(status) }),
    );
    const position = database.prepare("SELECT * FROM position").get();
    this.#file = Number(position?.["file"]);
    this.withdrawal = Number(position?.["withdrawal"]);
    this.#copy = Number(catalog.prepare("SELECT max(id) AS last FROM file_copies").get()?.["last"] ?? 0);
  }

  /** The sequence of the catalog's last file. */
  get lastFile(): number {
    return Number(prepared(this.#catalog, "SELECT max(sequence) AS last FROM blobs").get()?.["last"] ?? 0);
  }

  hasFilesOf(collection: string): boolean {
    const sql = "SELECT 1 FROM blobs WHERE collection = (SELECT id FROM collections WHERE name = ?) AND sequence > ?";
    return prepared(this.#catalog, sql).get(collection, this.#file) !== undefined;
  }

  applyWithdrawals(): void {
    this.#markCopies();
    const sql = "SELECT sequence, blob FROM withdrawn WHERE sequence > ? ORDER BY sequence";
    const withdrawn = prepared(this.#catalog, sql).all(this.withdrawal);
    if (withdrawn.length === 0) return;
    const last = Number(withdrawn.at(-1)?.["sequence"]);
    inTransaction(this.#database, () => {
      for (const { blob = 0 } of withdrawn) {
        prepared(this.#database, `UPDATE sites ${CLEAR} WHERE ${OF_FILE}`).run(blob);
        prepared(this.#database, "DELETE FROM file_sites WHERE file = ?").run(blob);
      }
      prepared(this.#database, "UPDATE position SET withdrawal = ?").run(last);
    });
    this.withdrawal = last;
  }

  /** A holder learns only after a file has arrived that it is a copy, so its sites may have been counted with it. */
  #markCopies(): void {
    for (const { id, sequence = null } of prepared(this.#catalog, NEW_COPIES).all(this.#copy)) {
      prepared(this.#database, `UPDATE sites ${OUTDATE} WHERE ${OF_FILE}`).run(sequence);
      this.#copy = Number(id);
    }
  }

  /** Marks the sites of the files up to this sequence. It yields after each step. */
  *readFiles(upTo: number): Generator<void, void> {
    const database = this.#database;
    const epoch = String(prepared(this.#catalog, EPOCH).get()?.["value"]);
    while (this.#file < upTo) {
      const row = prepared(this.#catalog, NEXT_FILE).get(this.#file);
      if (row === undefined) return;
      const [file, end] = [Number(row["sequence"]), Number(row["last_id"])];
      for (let first = Number(row["first_id"]); first <= end; first += STEP) {
        const sites = prepared(this.#catalog, HOSTS_OF_CAPTURES).all({ first, last: Math.min(end, first + STEP - 1) });
        inTransaction(database, () => {
          for (const { site, pages, redirects } of sites) {
            const id = { collection: String(row["name"]), site: String(site) };
            this.#mark(file, id, pages !== 0 || this.#leadsToHome(id, String(redirects)));
          }
        });
        yield;
      }
      const position = { epoch, file, hash: String(row["hash"]) };
      prepared(database, "UPDATE position SET epoch = :epoch, file = :file, hash = :hash").run(position);
      this.#file = file;
      yield;
    }
  }

  /** Whether one of the redirects lies on the way from the host's root to its home page. @param redirects - keys, as JSON */
  #leadsToHome(id: SiteId, redirects: string): boolean {
    const keys = redirects === "[]" ? undefined : summaryOf(this.#database, id)?.way?.keys;
    return keys !== undefined && (JSON.parse(redirects) as string[]).some((key) => keys.includes(key));
  }

  #mark(file: number, id: SiteId, changesCard: boolean): void {
    if (id.site === "" || id.site.length > MAX_SITE_CHARS) return;
    // Other captures change only the stored bytes, which are counted for sites with a record.
    if (!changesCard && prepared(this.#database, HAS_RECORD).get(id) === undefined) return;
    markInFile(this.#database, id, file);
    markHost(this.#database, id);
  }

  factsOf(file: number): FileFacts {
    const sql = `SELECT ${DAY} AS day, size / max(captures, 1) AS bytes FROM ${FILES} WHERE sequence = ?`;
    const { day = "", bytes = 0 } = prepared(this.#catalog, sql).get(file) ?? {};
    return { day: String(day), bytesPerCapture: Number(bytes) };
  }

  /** Sums up the files of a collection that arrived on these days. */
  arrivedIn(collection: string, days: Days): StoredAmount {
    const sql = `SELECT total(captures) AS captures, total(size) AS bytes FROM ${FILES}
      WHERE c.name = :collection AND ${isUnrepeated("sequence")} AND ${DAY} BETWEEN :from AND :to`;
    const { captures, bytes } = prepared(this.#catalog, sql).get({ collection, ...days }) ?? {};
    return { captures: Number(captures), bytes: Number(bytes) };
  }

  /** The captures of a host, or of one key on it. */
  *capturesOf({ collection, site }: SiteId, key?: string): Generator<readonly HostCapture[], void> {
    const range = { collection, keyTo: key === undefined ? `${site}\x7f` : `${key} ` };
    for (let after = { urlkey: key ?? site, time: 0, id: 0 }; ; ) {
      const rows = prepared(this.#catalog, CAPTURES_OF_HOST).all({ ...range, ...after }) as unknown as HostCapture[];
      yield rows.filter(({ file }) => file <= this.#file);
      const last = rows[STEP - 1];
      if (last === undefined) return;
      after = { urlkey: last.urlkey, time: last.time, id: last.id };
    }
  }

  /** @returns `undefined` if the file has been withdrawn */
  placeOf({ id }: Pick<TalliedCapture, "id">): StoredPage | undefined {
    const sql = "SELECT hash, offset, length, skip FROM captures t JOIN blobs b ON b.sequence = t.blob WHERE id = ?";
    const row = prepared(this.#catalog, sql).get(id);
    if (row === undefined) return undefined;
    const place = { offset: Number(row["offset"]), length: Number(row["length"]), skip: Number(row["skip"]) };
    return { hash: String(row["hash"]), place };
  }
}
