/**
 * Finds documents that an earlier version indexed by URL only, and adds the text that this version can read. The new
 * document replaces the old one in the writer's transaction, so it stays searchable throughout. Files with
 * waiting revisits are read again too, because earlier versions did not record which URLs those refer to.
 */
import type { DatabaseSync } from "node:sqlite";
import { documentTypeOf, isDocument } from "../documents/document-types.ts";
import type { DocumentWriter } from "./document-writer.ts";
import type { PackedDocument } from "./packed-document.ts";
import { PASSAGE_IDS } from "./passages.ts";

/** Changes when this version may find text where earlier ones found none, so that such documents are read again. */
const READER = 4;
/** Types under which servers send documents of any kind. */
const GENERIC = /octet-?stream|download|unknown|binary|zip/;
const STATE = "documents";

/** Files that may have such documents, by sequence number. */
interface RenewalRange {
  /** Files up to this one are done. */
  readonly done: number;
  /** Files after this one were indexed by this version. 0: nothing is left to do. */
  readonly last: number;
}

const statements = (database: DatabaseSync) => ({
  state: database.prepare("SELECT value FROM meta WHERE key = ?"),
  setState: database.prepare("INSERT OR REPLACE INTO meta(key, value) VALUES (:key, :value)"),
  withoutText: database.prepare(
    `SELECT blob, url, mime FROM docs WHERE blob > ? AND blob <= ? AND length = title_words AND (mime GLOB 'application/*' OR mime GLOB 'binary/*')`,
  ),
  withWaiting: database.prepare("SELECT DISTINCT blob FROM waiting WHERE blob > ? AND blob <= ?"),
  retryFailures: database.prepare("UPDATE failures SET program = ''"),
  lastBegun: database.prepare("SELECT coalesce(max(blob), 0) AS blob FROM blob_stats"),
  former: database.prepare("SELECT length, title_words, first, last, blob FROM docs WHERE id = ?"),
  drop: database.prepare("DELETE FROM docs WHERE id = ?"),
  dropText: database.prepare("DELETE FROM passages WHERE id >= ?1 AND id < ?1 + ?2"),
  noteRemoved: database.prepare("INSERT INTO removed_docs(rev, doc) VALUES (?, ?)"),
  keepTimes: database.prepare("UPDATE docs SET first = :first, last = :last WHERE id = :doc"),
  moveSightings: database.prepare("UPDATE sightings SET doc = :newDoc WHERE page = :page AND doc = :oldDoc"),
  lengthen: database.prepare("UPDATE blob_stats SET total_len = total_len + :added WHERE blob = :blob"),
});

/** A document that has a text now. */
export interface RenewedDocument {
  /** Its former id. */
  readonly doc: number;
  readonly page: number;
  readonly urlkey: string;
  readonly digest: string;
  readonly document: PackedDocument;
}

export class DocumentRenewal {
  readonly #sql: ReturnType<typeof statements>;
  readonly #documents: DocumentWriter;
  readonly #nextRev: () => number;

  constructor(database: DatabaseSync, documents: DocumentWriter, nextRev: () => number) {
    this.#sql = statements(database);
    this.#documents = documents;
    this.#nextRev = nextRev;
  }

  /**
   * Starts a renewal, unless this version already did. Files that were set aside get another attempt too.
   *
   * @param indexed - the last file in the index: later ones are indexed by this version
   */
  begin(indexed: number): void {
    if (this.#state() !== undefined) return;
    this.#sql.retryFailures.run();
    this.#note({ done: 0, last: Math.max(indexed, Number(this.#sql.lastBegun.get()?.["blob"])) });
  }

  /** Records that the documents of files up to this one are up to date. */
  noteDone(upTo: number): void {
    this.#note({ last: 0, ...this.#state(), done: upTo });
  }

  /** Records that all documents are up to date. */
  end(): void {
    this.#note({ done: 0, last: 0 });
  }

  get isDone(): boolean {
    return (this.#state()?.last ?? 0) === 0;
  }

  /** Files with documents that may have a text now, in their order. */
  blobs(): readonly number[] {
    const { done, last } = this.#state() ?? { done: 0, last: 0 };
    const blobs = new Set(this.#sql.withWaiting.all(done, last).map((row) => Number(row["blob"])));
    for (const row of this.#sql.withoutText.iterate(done, last)) {
      const mime = String(row["mime"]);
      const isRead = isDocument(mime) || GENERIC.test(mime) || documentTypeOf(String(row["url"])) !== undefined;
      if (isRead) blobs.add(Number(row["blob"]));
    }
    return [...blobs].toSorted((a, b) => a - b);
  }

  /** Whether a document is indexed by its title only. */
  lacksText(doc: number): boolean {
    const row = this.#sql.former.get(doc);
    return row !== undefined && row["length"] === row["title_words"];
  }

  replace({ doc, page, urlkey, digest, document }: RenewedDocument): void {
    const former = this.#sql.former.get(doc);
    const first = Number(former?.["first"]);
    const last = Number(former?.["last"]);
    const blob = Number(former?.["blob"]);
    this.#sql.drop.run(doc);
    this.#sql.dropText.run(doc * PASSAGE_IDS, PASSAGE_IDS);
    this.#sql.noteRemoved.run(this.#nextRev(), doc);
    const location = { page, urlkey, blob, digest, timestamp: first, rev: this.#nextRev() };
    const added = this.#documents.add(location, document);
    this.#sql.keepTimes.run({ first, last, doc: added.doc });
    this.#sql.moveSightings.run({ newDoc: added.doc, page, oldDoc: doc });
    this.#sql.lengthen.run({ added: added.length - Number(former?.["length"]), blob });
  }

  #state(): RenewalRange | undefined {
    const [reader, done, last] = String(this.#sql.state.get(STATE)?.["value"] ?? "")
      .split(" ", 3)
      .map(Number);
    return reader === READER && done !== undefined && last !== undefined ? { done, last } : undefined;
  }

  #note({ done, last }: RenewalRange): void {
    this.#sql.setState.run({ key: STATE, value: `${READER} ${done} ${last}` });
  }
}
