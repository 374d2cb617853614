/**
 * Removes a withdrawn blob from the full-text database, inside the writer's transaction. A text that another blob also
 * holds stays, with the remaining captures. A text that no blob holds is removed, and its revisits wait again,
 * in case the text comes back. The same goes for texts that revisits of other URLs have borrowed from the blob.
 */
import type { DatabaseSync } from "node:sqlite";
import type { BorrowedTexts } from "./borrowed-texts.ts";
import { PASSAGE_IDS } from "./passages.ts";
import type { SegmentWriter } from "./segments.ts";

/** Pages per transaction. */
const PAGES_PER_STEP = 5_000;

/** What is left of a document once the blob's captures are gone. */
interface Remainder {
  readonly first: number;
  readonly last: number;
  /** A blob that holds its payload; `undefined` when only revisits are left. */
  readonly holder: number | undefined;
}

const statements = (database: DatabaseSync) => ({
  pages: database.prepare("SELECT DISTINCT page FROM sightings WHERE blob = :blob LIMIT :limit"),
  docsOf: database.prepare("SELECT DISTINCT doc FROM sightings WHERE blob = ? AND page = ?"),
  dropSightings: database.prepare("DELETE FROM sightings WHERE blob = ? AND page = ?"),
  remainders: database.prepare(
    `SELECT doc, min(timestamp) AS first, max(timestamp) AS last, max(iif(text, blob, NULL)) AS holder
     FROM sightings WHERE page = ? GROUP BY doc`,
  ),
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
  revisitsWait: database.prepare(
    `INSERT OR IGNORE INTO waiting(collection, urlkey, digest, timestamp, blob)
     SELECT p.collection, p.urlkey, d.digest, s.timestamp, s.blob FROM sightings s JOIN docs d ON d.id = s.doc
     JOIN pages p ON p.id = s.page WHERE s.page = ? AND s.doc = ?`,
  ),
  dropRevisits: database.prepare("DELETE FROM sightings WHERE page = ? AND doc = ?"),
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
  readonly segments: SegmentWriter;
  readonly borrowed: BorrowedTexts;
  /** Gives the number of the next change; readers use it to find what changed. */
  readonly nextRev: () => number;
}

export class BlobRemoval {
  readonly #sql: ReturnType<typeof statements>;
  readonly #segments: SegmentWriter;
  readonly #nextRev: () => number;
  readonly #borrowed: BorrowedTexts;

  constructor(database: DatabaseSync, { segments, borrowed, nextRev }: RemovalParts) {
    this.#borrowed = borrowed;
    this.#sql = statements(database);
    this.#segments = segments;
    this.#nextRev = nextRev;
  }

  /**
   * Removes some of the blob's pages; when they are done, the words of removed documents, one segment at a time.
   *
   * @returns whether nothing of the blob is left
   */
  step(blob: number): boolean {
    const pages = this.#sql.pages.all({ blob, limit: PAGES_PER_STEP }).map((row) => Number(row["page"]));
    for (const page of pages) this.#removeFromPage(blob, page);
    if (pages.length === PAGES_PER_STEP) return false;
    const borrowers = this.#borrowed.borrowersOf(blob, PAGES_PER_STEP);
    for (const borrower of borrowers) this.dropBorrower(borrower);
    if (borrowers.length === PAGES_PER_STEP || !this.#segments.purge()) return false;
    this.#borrowed.forgetRevisitsOf(blob);
    this.#sql.dropWaiting.run(blob);
    this.#sql.dropFailure.run(blob);
    this.#sql.dropStats.run(blob);
    return true;
  }

  /** Removes a document with a borrowed text. Its revisits wait again. */
  dropBorrower({ page, doc }: { readonly page: number; readonly doc: number }): void {
    this.#drop(page, doc);
    this.#sql.dropEmptyPage.run(page);
  }

  /** Removes a crawler's note that an earlier program indexed. */
  dropNote({ page, doc }: { readonly page: number; readonly doc: number }): void {
    this.#sql.takeFromBlob.run(doc);
    this.#sql.dropRevisits.run(page, doc);
    this.#drop(page, doc);
    this.#sql.dropEmptyPage.run(page);
  }

  #removeFromPage(blob: number, page: number): void {
    const docs = this.#sql.docsOf.all(blob, page).map((row) => Number(row["doc"]));
    this.#sql.dropSightings.run(blob, page);
    const remainders = this.#remainders(page);
    for (const doc of docs) {
      const left = remainders.get(doc);
      if (left?.holder === undefined) this.#drop(page, doc);
      else this.#keep(doc, blob, left.holder, left);
    }
    this.#sql.dropEmptyPage.run(page);
  }

  #remainders(page: number): ReadonlyMap<number, Remainder> {
    return new Map(
      this.#sql.remainders.all(page).map((row) => [
        Number(row["doc"]),
        {
          first: Number(row["first"]),
          last: Number(row["last"]),
          holder: row["holder"] === null ? undefined : Number(row["holder"]),
        },
      ]),
    );
  }

  #keep(doc: number, blob: number, holder: number, { first, last }: Remainder): void {
    const row = this.#sql.doc.get(doc);
    const isOwner = Number(row?.["blob"]) === blob;
    if (isOwner) this.#sql.addToBlob.run({ length: Number(row?.["length"]), blob: holder });
    this.#sql.keepDoc.run({ first, last, blob: isOwner ? holder : Number(row?.["blob"]), rev: this.#nextRev(), doc });
  }

  #drop(page: number, doc: number): void {
    this.#borrowed.noteRemoved(doc);
    this.#sql.revisitsWait.run(page, doc);
    this.#sql.dropRevisits.run(page, doc);
    this.#sql.dropDoc.run(doc);
    this.#sql.dropText.run(doc * PASSAGE_IDS, PASSAGE_IDS);
    this.#sql.noteRemoved.run(this.#nextRev(), doc);
  }
}
