/**
 * Removes a withdrawn blob from the full-text database, inside the writer's transaction. A text that another blob also
 * holds stays, with the remaining captures. The revisits of a payload that no blob holds wait again, in case the
 * payload comes back. The same goes for texts that revisits of other URLs have borrowed from the blob.
 */
import type { DatabaseSync } from "node:sqlite";
import type { BorrowedTexts } from "./borrowed-texts.ts";
import { PASSAGE_IDS } from "./passages.ts";
import type { DocumentPlace, Sightings, StoredSighting } from "./sightings.ts";

/** Pages per transaction. */
const PAGES_PER_STEP = 5_000;

const statements = (database: DatabaseSync) => ({
  pages: database.prepare("SELECT DISTINCT page FROM sightings WHERE blob = :blob LIMIT :limit"),
  docsOf: database.prepare("SELECT DISTINCT doc FROM sightings WHERE blob = ? AND page = ?"),
  doc: database.prepare("SELECT blob, length FROM docs WHERE id = ?"),
  keepDoc: database.prepare(
    "UPDATE docs SET first = :first, last = :last, blob = :blob, rev = :rev, status = NULL WHERE id = :doc",
  ),
  addToBlob: database.prepare(
    "UPDATE blob_stats SET docs = docs + 1, total_len = total_len + :length WHERE blob = :blob",
  ),
  takeFromBlob: database.prepare(
    "UPDATE blob_stats SET docs = docs - 1, total_len = total_len - d.length FROM docs d WHERE d.id = ? AND blob_stats.blob = d.blob",
  ),
  key: database.prepare("SELECT collection, urlkey FROM pages WHERE id = ?"),
  wait: database.prepare(
    `INSERT OR IGNORE INTO waiting(collection, urlkey, digest, timestamp, blob)
     VALUES (:collection, :urlkey, :digest, :timestamp, :blob)`,
  ),
  dropCaptures: database.prepare("DELETE FROM sightings WHERE page = ? AND doc = ?"),
  dropDoc: database.prepare("DELETE FROM docs WHERE id = ?"),
  dropText: database.prepare("DELETE FROM passages WHERE id >= ?1 AND id < ?1 + ?2"),
  noteRemoved: database.prepare("INSERT INTO removed_docs(rev, doc) VALUES (?, ?)"),
  dropEmptyPage: database.prepare(
    "DELETE FROM pages WHERE id = ?1 AND NOT EXISTS (SELECT 1 FROM docs WHERE page = ?1)",
  ),
  dropWaiting: database.prepare("DELETE FROM waiting WHERE blob = ?"),
  dropFailure: database.prepare("DELETE FROM failures WHERE sequence = ?"),
  dropStats: database.prepare("DELETE FROM blob_stats WHERE blob = ?"),
});

interface RemovalParts {
  readonly borrowed: BorrowedTexts;
  readonly sightings: Sightings;
  /** Gives the number of the next change; readers use it to find what changed. */
  readonly nextRev: () => number;
}

export class BlobRemoval {
  readonly #sql: ReturnType<typeof statements>;
  readonly #nextRev: () => number;
  readonly #borrowed: BorrowedTexts;
  readonly #sightings: Sightings;

  constructor(database: DatabaseSync, { borrowed, sightings, nextRev }: RemovalParts) {
    this.#sightings = sightings;
    this.#borrowed = borrowed;
    this.#sql = statements(database);
    this.#nextRev = nextRev;
  }

  /**
   * Removes some of the blob's pages. Their words stay in the segments until those are purged.
   *
   * @returns whether no page is left
   */
  step(blob: number): boolean {
    const pages = this.#sql.pages.all({ blob, limit: PAGES_PER_STEP }).map((row) => Number(row["page"]));
    for (const page of pages) this.#removeFromPage(blob, page);
    if (pages.length === PAGES_PER_STEP) return false;
    const borrowers = this.#borrowed.borrowersOf(blob, PAGES_PER_STEP);
    for (const borrower of borrowers) this.dropBorrower(borrower);
    if (borrowers.length === PAGES_PER_STEP) return false;
    this.#borrowed.forgetRevisitsOf(blob);
    this.#sql.dropWaiting.run(blob);
    this.#sql.dropFailure.run(blob);
    this.#sql.dropStats.run(blob);
    return true;
  }

  /** Removes a document with a borrowed text. Its revisits wait again. */
  dropBorrower(place: DocumentPlace): void {
    this.#letRevisitsWait(place);
    this.settle(place);
    this.#sql.dropEmptyPage.run(place.page);
  }

  /** Removes captures of a rendered text, and its document if nothing else holds that. */
  dropRendered(place: DocumentPlace, captures: readonly Omit<StoredSighting, "text">[]): void {
    if (captures.filter((capture) => this.#sightings.dropRendered(place, capture)).length === 0) return;
    this.dropBorrower(place);
  }

  /** Removes a crawler's note that an earlier program indexed. */
  dropNote({ page, doc }: DocumentPlace): void {
    this.#sql.dropCaptures.run(page, doc);
    this.settle({ page, doc });
    this.#sql.dropEmptyPage.run(page);
  }

  /**
   * Updates a document that has lost captures, or removes it if none is left.
   *
   * @returns whether it stays
   */
  settle(place: DocumentPlace): boolean {
    const { doc } = place;
    const row = this.#sql.doc.get(doc);
    const owner = Number(row?.["blob"]);
    const left = this.#sightings.remainderOf(place, owner);
    const blob = left?.holder ?? owner;
    if (left === undefined || blob !== owner) this.#sql.takeFromBlob.run(doc);
    if (left === undefined) {
      this.#borrowed.noteRemoved(doc);
      this.#sql.dropDoc.run(doc);
      this.#sql.dropText.run(doc * PASSAGE_IDS, PASSAGE_IDS);
      this.#sql.noteRemoved.run(this.#nextRev(), doc);
      return false;
    }
    if (blob !== owner) this.countIn(blob, Number(row?.["length"]));
    this.#sql.keepDoc.run({ first: left.first, last: left.last, blob, rev: this.#nextRev(), doc });
    return true;
  }

  /** Adds a document to the statistics of a blob. */
  countIn(blob: number, length: number): void {
    this.#sql.addToBlob.run({ length, blob });
  }

  #removeFromPage(blob: number, page: number): void {
    const docs = this.#sql.docsOf.all(blob, page).map((row) => Number(row["doc"]));
    this.#sightings.dropOfBlob(page, blob);
    for (const doc of docs) {
      this.#letRevisitsWait({ page, doc });
      this.settle({ page, doc });
    }
    this.#sql.dropEmptyPage.run(page);
  }

  /** Takes away the revisits whose payload no capture of the document holds. */
  #letRevisitsWait(place: DocumentPlace): void {
    for (const { digest, ...held } of this.#sightings.unheldPayloadsOf(place)) {
      const { collection, urlkey } = this.#sql.key.get(place.page) ?? {};
      const text = { collection: String(collection), urlkey: String(urlkey), digest };
      for (const { timestamp, blob } of this.#sightings.take(held)) this.#sql.wait.run({ ...text, timestamp, blob });
      this.#borrowed.noteWaiting(text);
    }
  }
}
