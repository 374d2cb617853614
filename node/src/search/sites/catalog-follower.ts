/**
 * Applies the files and withdrawals of the catalog to the stored pages. The generators yield after each short step, and only
 * one of them runs at a time. An interrupted one starts again without harm.
 *
 * The catalog forgets the captures of a withdrawn file, so `file_keys` has the keys, and `file_sites` the hosts, to which a
 * file may have added. `followed` has the first capture of each collection that has not been applied.
 */

import type { DatabaseSync } from "node:sqlite";
import { onlyKey } from "../../archive/catalog/key-ranges.ts";
import { inTransaction, prepared } from "../../archive/storage/database.ts";
import type { CatalogReads } from "./catalog-reads.ts";
import { packed, unpacked } from "./packed.ts";
import { needsRow, type PageStore } from "./page-store.ts";
import type { KeptCapture } from "./page-tally.ts";
import { hasRecord, hostPart, type KeyedSite, keysOf, siteOf, sitesOn } from "./site-layout.ts";
import { markHost, markInFile, type SiteId } from "./site-rows.ts";
import { removeUsage, UsageTally } from "./site-usage.ts";
import type { SiteView, SiteViews } from "./site-view.ts";
import type { Task } from "./tasks.ts";

/** Captures that are read, and pages that are updated, without a break. */
const STEP = { captures: 1_000, pages: 250 };
/** Captures that are applied together in the order of their keys, so that a page of the database is written once for all. */
const BATCH = 100_000;
/** The length of the longest host with a port. */
const MAX_SITE_CHARS = 261;

type Steps = Generator<void, void>;
/** A capture, by the sequence of its file and its id. Types, not interfaces: they are parameters of statements. */
type Cursor = { readonly file: number; readonly capture: number };
type Position = { epoch: string; file: number; hash: string; withdrawal: number; copy: number };

interface Batch {
  /** By key. */
  readonly added: ReadonlyMap<string, readonly KeptCapture[]>;
  readonly usage: UsageTally;
  /** The capture after it, and the highest id in it. */
  readonly cursor: Cursor;
  readonly lastId: number;
}

const positionIn = (database: DatabaseSync): Position => prepared(database, "SELECT * FROM position").get() as Position;
const isBefore = ({ file, id }: KeptCapture, cursor: Cursor): boolean =>
  file < cursor.file || (file === cursor.file && id < cursor.capture);
const isOnHost = ({ urlkey }: KeptCapture): boolean => urlkey.slice(0, MAX_SITE_CHARS).includes(")");

/** False after a rebuild, and after the catalog was replaced by an older one or by that of another member. */
export function followsCatalog(database: DatabaseSync, catalog: CatalogReads): boolean {
  const { epoch, file, hash, withdrawal } = positionIn(database);
  if (epoch === "") return withdrawal === 0;
  return epoch === catalog.epoch && catalog.hasPosition({ file, hash, withdrawal });
}

/** Call it before a sequence is stored, so that `followsCatalog` notices a catalog in which it means another file. */
export function notePosition(database: DatabaseSync, catalog: CatalogReads, file: number): void {
  const hash = file > positionIn(database).file ? catalog.hashOf(file) : undefined;
  if (hash === undefined) return;
  prepared(database, "UPDATE position SET epoch = ?, file = ?, hash = ?").run(catalog.epoch, file, hash);
}

export interface FollowerParts {
  readonly database: DatabaseSync;
  readonly catalog: CatalogReads;
  readonly pages: PageStore;
  readonly views: SiteViews;
}

export class CatalogFollower {
  readonly #parts: FollowerParts;

  constructor(parts: FollowerParts) {
    this.#parts = parts;
  }

  /** The last withdrawal whose captures have left the pages. */
  get withdrawal(): number {
    return positionIn(this.#parts.database).withdrawal;
  }

  /** Whether a file was withdrawn, or has begun or ceased to be a copy. */
  get hasChangedFiles(): boolean {
    const { database, catalog } = this.#parts;
    const { withdrawal, copy } = positionIn(database);
    if (catalog.withdrawalAfter(withdrawal) !== undefined || catalog.copiesAfter(copy).length > 0) return true;
    return this.#unappliedRepeats().length > 0;
  }

  hasFiles(collection: string, upTo = Number.POSITIVE_INFINITY): boolean {
    const next = this.#parts.catalog.fileFrom(collection, this.#cursorOf(collection).file);
    return next !== undefined && next.file <= upTo;
  }

  #cursorOf(collection: string): Cursor {
    const sql = "SELECT file, capture FROM followed WHERE collection = ?";
    return (prepared(this.#parts.database, sql).get(collection) as Cursor | undefined) ?? { file: 0, capture: 0 };
  }

  /** Applies one batch of the collection's files up to this sequence. */
  *addFiles(view: SiteView, upTo: number): Steps {
    const { database, catalog, pages } = this.#parts;
    const { collection } = view;
    const { added, usage, cursor, lastId } = yield* this.#readBatch(view, upTo);
    const withAdded = (stored: readonly KeptCapture[], urlkey: string): readonly KeptCapture[] => {
      const own = added.get(urlkey) ?? [];
      const files = new Map(own.map(({ id, file }) => [id, file]));
      if (stored.length > 0 || !own.some(needsRow))
        return [...stored.filter(({ id, file }) => files.get(id) !== file), ...own];
      // Earlier revisits of this key were left out while it had no row.
      const earlier = [...catalog.entriesIn(collection, onlyKey(urlkey))]
        .filter(({ id }) => id <= lastId && !files.has(id))
        .flatMap((entry) => catalog.captureOf(entry) ?? []);
      return [...earlier.filter((one) => one.kind === "revisit" && isBefore(one, cursor)), ...own];
    };
    for (const keys of inSteps([...added.keys()].sort())) {
      pages.update(view, keys, withAdded);
      yield;
    }
    inTransaction(database, () => {
      usage.store(database, catalog, collection, view.layout);
      const sql = "INSERT OR REPLACE INTO followed VALUES (:collection, :file, :capture)";
      prepared(database, sql).run({ collection, ...cursor });
    });
  }

  *#readBatch(view: SiteView, upTo: number): Generator<void, Batch> {
    const { catalog } = this.#parts;
    const { collection } = view;
    const [kept, usage] = [[] as KeptCapture[], new UsageTally()];
    let [cursor, lastId] = [this.#cursorOf(collection), 0];
    for (let read = 0; read < BATCH;) {
      const file = catalog.fileFrom(collection, cursor.file);
      if (file === undefined || file.file > upTo) break;
      const first = Math.max(file.firstId, file.file === cursor.file ? cursor.capture : 0);
      const last = Math.min(file.lastId, first + STEP.captures - 1);
      const captures = catalog.capturesIn(file.file, first, last).filter(isOnHost);
      for (const capture of captures) usage.add(view.layout, capture);
      const wanted = captures.filter((capture) => capture.kind !== null || needsRow(capture));
      this.#noteKeys(collection, file.file, first, wanted);
      kept.push(...wanted);
      cursor = last < file.lastId ? { file: file.file, capture: last + 1 } : { file: file.file + 1, capture: 0 };
      [read, lastId] = [read + captures.length + 1, Math.max(lastId, last)];
      yield;
    }
    return { added: Map.groupBy(kept, ({ urlkey }) => urlkey), usage, cursor, lastId };
  }

  #noteKeys(collection: string, file: number, first: number, captures: readonly KeptCapture[]): void {
    const { database, catalog } = this.#parts;
    const keys = [...new Set(captures.map(({ urlkey }) => urlkey))].sort();
    inTransaction(database, () => {
      notePosition(database, catalog, file);
      if (keys.length === 0) return;
      prepared(database, "INSERT OR IGNORE INTO file_keys VALUES (?, ?, ?, ?)").run(
        file,
        first,
        collection,
        packed(keys),
      );
      for (const site of new Set(keys.map(hostPart))) markInFile(database, { collection, site }, file);
    });
  }

  /** Removes the files of the withdrawals up to this sequence. */
  *removeFiles(upTo: number): Steps {
    const { database, catalog } = this.#parts;
    for (;;) {
      const next = catalog.withdrawalAfter(this.withdrawal);
      if (next === undefined || next.sequence > upTo) return;
      yield* this.#updatePagesOf(next.file, (stored) => stored.filter(({ file }) => file !== next.file));
      inTransaction(database, () => {
        this.#markUsageOf(next.file);
        removeUsage(database, next.file);
        for (const table of ["file_keys", "file_sites"])
          prepared(database, `DELETE FROM ${table} WHERE file = ?`).run(next.file);
        prepared(database, "UPDATE position SET withdrawal = ?, epoch = ?").run(next.sequence, catalog.epoch);
      });
      yield;
    }
  }

  /** A holder learns only after a file has arrived that it is a copy, and a copy counts once its original is withdrawn. */
  *followCopies(): Steps {
    const { database, catalog, pages } = this.#parts;
    const repeated = catalog.repeatedFiles();
    const begin = (file: number) => prepared(database, "INSERT OR REPLACE INTO repeats VALUES (?, 0)").run(file);
    inTransaction(database, () => {
      for (const { id, file } of catalog.copiesAfter(positionIn(database).copy)) {
        if (file !== null) begin(file);
        prepared(database, "UPDATE position SET copy = ?").run(id);
      }
    });
    const files = this.#unappliedRepeats(repeated);
    inTransaction(database, () => files.map(begin));
    pages.repeated = repeated;
    for (const file of files) {
      yield* this.#updatePagesOf(file);
      inTransaction(database, () => {
        prepared(database, "UPDATE file_usage SET day = ? WHERE file = ?").run(catalog.factsOf(file).day, file);
        this.#markUsageOf(file);
        const end = repeated.has(file) ? "UPDATE repeats SET is_applied = 1" : "DELETE FROM repeats";
        prepared(database, `${end} WHERE file = ?`).run(file);
      });
      yield;
    }
  }

  #unappliedRepeats(repeated = this.#parts.catalog.repeatedFiles()): readonly number[] {
    const unapplied = new Set(repeated);
    for (const row of prepared(this.#parts.database, "SELECT * FROM repeats").all()) {
      const file = Number(row["file"]);
      if (row["is_applied"] === 1 && repeated.has(file)) unapplied.delete(file);
      else unapplied.add(file);
    }
    return [...unapplied];
  }

  *#updatePagesOf(file: number, change?: (stored: readonly KeptCapture[]) => readonly KeptCapture[]): Steps {
    const { database, pages, views } = this.#parts;
    const next = prepared(database, "SELECT * FROM file_keys WHERE file = ? AND capture > ? ORDER BY capture LIMIT 1");
    for (let row = next.get(file, -1); row !== undefined; row = next.get(file, Number(row["capture"]))) {
      for (const keys of inSteps(unpacked(row["keys"]) as readonly string[])) {
        pages.update(views.of(String(row["collection"])), keys, change);
        yield;
      }
    }
  }

  #markUsageOf(file: number): void {
    const { database } = this.#parts;
    for (const id of prepared(database, "SELECT collection, site FROM file_usage WHERE file = ?").all(file))
      markHost(database, id as SiteId);
  }

  /** Sums up the usage of a site anew. Only for a site at a path does this read captures. */
  *measure(view: SiteView, task: Task): Steps {
    const { database, catalog } = this.#parts;
    const { collection, layout } = view;
    const [id, usage, cursor] = [{ collection, site: task.keyFrom }, new UsageTally(), this.#cursorOf(collection)];
    const site = sitesOn(layout, hostPart(id.site)).find((one) => one.key === id.site && hasRecord(one));
    if (site?.key === hostPart(id.site)) yield* usage.addHost(database, id, cursor.file);
    else if (site !== undefined && cursor.file > 0) yield* this.#addPath(usage, view, site, cursor);
    inTransaction(database, () => {
      usage.replace(database, catalog, id);
      view.tasks.advance(task, undefined);
    });
  }

  *#addPath(usage: UsageTally, { collection, layout }: SiteView, site: KeyedSite, cursor: Cursor): Steps {
    const { catalog } = this.#parts;
    for (const keys of keysOf(site)) {
      for (const entry of catalog.entriesIn(collection, keys)) {
        const capture = catalog.captureOf(entry);
        if (capture && isBefore(capture, cursor) && siteOf(layout, capture).key === site.key)
          usage.addTo(site.key, capture);
        yield;
      }
    }
  }
}

function* inSteps(keys: readonly string[]): Generator<readonly string[], void> {
  for (let at = 0; at < keys.length; at += STEP.pages) yield keys.slice(at, at + STEP.pages);
}
