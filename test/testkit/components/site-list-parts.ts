/** The list of sites without a node: a catalog in memory, to which a test adds files, and `sites.db` in a folder. */
import { createHash } from "node:crypto";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { setImmediate as nextTurn } from "node:timers/promises";
import { surt } from "../../../node/src/archive/captures/surt.ts";
import { FILE_COPIES } from "../../../node/src/archive/catalog/file-copies.ts";
import { MIGRATIONS } from "../../../node/src/archive/catalog/schema.ts";
import { deleteBlob, recordWithdrawal } from "../../../node/src/archive/catalog/withdrawal.ts";
import type { SiteQuery } from "../../../node/src/archive/services/site-list.ts";
import { type FileSource, memorySource } from "../../../node/src/archive/warc/index.ts";
import type { HiddenCaptures } from "../../../node/src/archive/withdrawals/hidden-captures.ts";
import { type CollectionConfig, DEFAULT_COLLECTION } from "../../../node/src/contract/settings/collections.ts";
import { CatalogReads } from "../../../node/src/search/sites/catalog-reads.ts";
import { openForCatalog } from "../../../node/src/search/sites/other-catalog.ts";
import { MIGRATIONS as SITE_MIGRATIONS } from "../../../node/src/search/sites/schema.ts";
import { siteCalls } from "../../../node/src/search/sites/site-calls.ts";
import type { RecordedSite } from "../../../node/src/search/sites/site-layout.ts";
import type { SiteListCalls } from "../../../node/src/search/sites/site-list.ts";
import type { ViewInput } from "../../../node/src/search/sites/site-view.ts";
import { httpResponse, warcRecord } from "../samples/warc-builder.ts";

export interface SampleCapture {
  readonly url: string;
  readonly time: number;
  readonly kind: "html" | "pdf" | "image" | "revisit" | "redirect";
  /** The title of a page, that of the page which a revisit repeats, or the target of a redirect. */
  readonly text: string;
}

const MIME = { html: "text/html", pdf: "application/pdf", image: "image/png", revisit: "warc/revisit", redirect: "-" };
const sha256 = (text: string): string => createHash("sha256").update(text).digest("hex");

/** With the one collection `default`. */
export class SampleCatalog {
  readonly database = new DatabaseSync(":memory:");
  readonly reads = new CatalogReads(this.database);
  /** Those that it has, by sequence. */
  readonly files = new Map<number, readonly SampleCapture[]>();
  readonly bytes = new Map<string, Uint8Array>();
  rules: Partial<CollectionConfig> = {};
  withdrawnPages: readonly HiddenCaptures[] = [];
  records: readonly RecordedSite[] = [];

  constructor() {
    for (const step of [...MIGRATIONS, FILE_COPIES]) this.database.exec(step);
    this.database.exec("INSERT INTO collections VALUES (1, 'default')");
  }

  get view(): ViewInput {
    return {
      collection: "default",
      config: JSON.stringify({ ...DEFAULT_COLLECTION, ...this.rules }),
      withdrawn: JSON.stringify(this.withdrawnPages),
      notes: "[]",
      layout: JSON.stringify(this.records),
    };
  }

  /** @returns the sequence of the file */
  add(captures: readonly SampleCapture[]): number {
    const { database } = this;
    const hash = sha256(String(this.bytes.size));
    const records = captures.map(({ url, text }) =>
      warcRecord({ uri: url, block: httpResponse({ body: `<title>${text}</title><p>News` }), digest: false }),
    );
    this.bytes.set(hash, Buffer.concat(records));
    const first = Number(database.prepare("SELECT coalesce(max(id), 0) + 1 AS id FROM captures").get()?.["id"]);
    const file = database
      .prepare(`INSERT INTO blobs (collection, hash, size, format, compression, records, captures, damaged, received_at,
        first_id, last_id) VALUES (1, ?1, 1, 'warc', 'none', ?2, ?2, '[]', '2026-01-01T00:00:00Z', ?3, ?3 + ?2 - 1)`)
      .run(hash, captures.length, first).lastInsertRowid;
    const insert = database.prepare(
      "INSERT INTO captures VALUES (NULL, ?, 1, ?, ?, ?, ?, ?, ?, ?, ?, 0, ?, NULL, NULL, ?)",
    );
    let offset = 0;
    for (const [at, { url, time, kind, text }] of captures.entries()) {
      const [status, redirect] = kind === "redirect" ? [302, text] : [200, null];
      const [length, type] = [records[at]?.length ?? 0, kind === "revisit" ? kind : "response"];
      insert.run(file, surt(url), time, url, MIME[kind], status, sha256(text), offset, length, type, redirect);
      offset += length;
    }
    this.files.set(Number(file), captures);
    return Number(file);
  }

  withdraw(file: number): void {
    const withdrawal = { collection: "default", hash: this.reads.hashOf(file) ?? "", withdrawnAt: "" };
    deleteBlob(this.database, file, recordWithdrawal(this.database, 1, withdrawal, file));
    this.files.delete(file);
  }

  /** States that a file only repeats another. */
  noteCopy(original: number, copy: number): void {
    this.database.prepare("INSERT INTO repeated_files VALUES (?2, ?1, ?2)").run(original, copy);
  }

  /** Numbers the files anew, as a rebuild does. */
  rebuild(): void {
    const files = [...this.files.values()];
    this.database.exec(`DELETE FROM captures; DELETE FROM blobs; DELETE FROM withdrawn; DELETE FROM withdrawn_captures;
      DELETE FROM sqlite_sequence; UPDATE meta SET value = value || '+' WHERE name = 'epoch'`);
    this.files.clear();
    for (const captures of files.reverse()) this.add(captures);
  }
}

export class SampleList implements Disposable {
  readonly database: DatabaseSync;
  readonly calls: SiteListCalls;
  /** Rows that were written. */
  writes = 0;
  /** Every write from this one on fails. */
  failsAt = Number.POSITIVE_INFINITY;
  /** Called when a stored file is opened. */
  onOpen: (() => unknown) | undefined;
  #gate: PromiseWithResolvers<void> | undefined;
  readonly #catalog: SampleCatalog;

  /** @param folder - absent: the database is in memory */
  constructor(catalog: SampleCatalog, folder?: string) {
    this.#catalog = catalog;
    this.database = openForCatalog(folder === undefined ? ":memory:" : join(folder, "sites.db"), catalog.reads);
    this.database.exec("PRAGMA synchronous = OFF");
    this.database.function("written", () => {
      this.writes += 1;
      if (this.writes >= this.failsAt) throw new Error("the node was stopped");
      return null;
    });
    for (const table of ["pages", "page_order", "summaries", "tasks", "followed", "position", "file_keys", "repeats"])
      for (const change of ["INSERT", "UPDATE", "DELETE"])
        this.database.exec(
          `CREATE TEMP TRIGGER ${table}_${change} AFTER ${change} ON ${table} BEGIN SELECT written(); END`,
        );
    const open = async (hash: string): Promise<FileSource> => {
      await this.#gate?.promise;
      this.onOpen?.();
      const source = memorySource(catalog.bytes.get(hash) ?? new Uint8Array());
      return Object.assign(source, { path: hash, [Symbol.asyncDispose]: () => Promise.resolve() });
    };
    this.calls = siteCalls(this.database, catalog.reads, { open });
  }

  /** Until `settle`, stored files do not answer. That holds up the counting at the next front page. */
  holdFiles(): void {
    this.#gate ??= Promise.withResolvers();
  }

  list(query: Partial<SiteQuery> = {}) {
    return this.calls.list({ view: this.#catalog.view, query: { limit: 10_000, ...query } });
  }

  async settle(): Promise<void> {
    this.#gate?.resolve();
    this.#gate = undefined;
    this.calls.update([this.#catalog.view]);
    while (this.calls.isRunning(undefined)) await nextTurn();
  }

  [Symbol.dispose](): void {
    this.database.close();
  }
}

/** Writes a `sites.db` of an earlier format, whose one site has the card of this page. */
export function writeEarlierSites(
  file: string,
  format: number,
  card: { readonly collection: string; readonly url: string; readonly timestamp: string; readonly title: string },
  position: { readonly epoch: string; readonly file: number; readonly hash: string },
): void {
  const { collection, url, timestamp, title } = card;
  const site = surt(url).replace(/\).*/, ")");
  const front = { url, timestamp };
  const summary = {
    listed: { host: new URL(url).host, front, first: timestamp, last: timestamp, pages: 1, captures: 1 },
    details: { years: [{ year: Number(timestamp.slice(0, 4)), captures: 1 }], versions: [front] },
    mainPages: [{ ...front, id: 1, captures: 1 }],
    frontPage: { at: 0, title, isSite: true, basis: JSON.stringify([false, sha256(title)]) },
  };
  using database = new DatabaseSync(file);
  database.exec(`${SITE_MIGRATIONS.slice(0, format).join(";")}; PRAGMA user_version = ${format}`);
  database.prepare("UPDATE position SET epoch = :epoch, file = :file, hash = :hash").run({ ...position });
  database.prepare("INSERT INTO file_sites VALUES (?, ?, ?)").run(position.file, collection, site);
  database.prepare("INSERT INTO summaries VALUES (?, ?, ?)").run(collection, site, JSON.stringify(summary));
  database
    .prepare(`INSERT INTO sites (collection, site, due, listed, featured, name, words, years, captures, first, last)
      VALUES (?1, ?2, 0, 1, 0, lower(?3), lower(?3), substr(?4, 1, 4), 1, ?4, ?4)`)
    .run(collection, site, title, timestamp);
}
