/**
 * Keeps track of the documents whose text an earlier version extracted, and replaces them with what this version reads.
 * The new document replaces the old one in the writer's transaction, so it stays searchable throughout. Documents that
 * have no text, or only a part for a transient reason, can be replaced in the same way. A document whose text
 * turns out to be unchanged is kept.
 */
import type { DatabaseSync } from "node:sqlite";
import type { TextKey } from "./borrowed-texts.ts";
import type { DocumentWriter } from "./document-writer.ts";
import { isTransient } from "./omissions.ts";
import type { PackedDocument } from "./packed-document.ts";
import { PASSAGE_IDS } from "./passages.ts";
import { newestVersion, type ReaderVersions, requiredVersion } from "./reader-versions.ts";
import { type RenewalState, renewalStateIn, storeRenewalState } from "./renewal-state.ts";

/** Files that are set aside or skipped get their turn elsewhere. */
const BLOBS = `FROM blob_stats WHERE blob > :done AND blob <= :last
  AND blob NOT IN (SELECT sequence FROM failures) AND blob NOT IN (SELECT blob FROM skipped)`;

/** The last version that did not record itself in each document. */
const UNRECORDED = 7;
const NO_STATE: RenewalState = { version: 0, since: 0, done: 0, last: 0, lastDoc: 0, attempts: 0 };

const statements = (database: DatabaseSync) => ({
  count: database.prepare(`SELECT count(*) AS files ${BLOBS}`),
  next: database.prepare(`SELECT blob ${BLOBS} ORDER BY blob LIMIT 1`),
  retryFailures: database.prepare("UPDATE failures SET program = ''"),
  lastBegun: database.prepare("SELECT coalesce(max(blob), 0) AS blob FROM blob_stats"),
  lastDoc: database.prepare("SELECT coalesce(max(id), 0) AS doc FROM docs"),
  former: database.prepare(
    `SELECT length, title_words, first, last, blob, status, reason, coalesce(retries, 0) AS retries, coalesce(arrival, id) AS arrival,
       title, mime, reader, text_hash
     FROM docs LEFT JOIN omissions o ON o.doc = id LEFT JOIN arrivals a ON a.doc = id WHERE id = ?`,
  ),
  types: database.prepare(
    "SELECT DISTINCT mime, reader FROM sightings s CROSS JOIN docs d ON d.id = s.doc WHERE s.blob = ? AND text > 0",
  ),
  confirm: database.prepare("UPDATE docs SET reader = :version WHERE id = :doc"),
  borrowed: database.prepare(
    `SELECT d.id AS doc, page, p.collection, p.urlkey, digest, mime, reader, coalesce(arrival, d.id) AS arrival
     FROM borrowed b JOIN docs d ON d.id = b.doc JOIN pages p ON p.id = page LEFT JOIN arrivals a ON a.doc = d.id
     WHERE b.doc > ? AND NOT EXISTS (SELECT 1 FROM pages lender CROSS JOIN docs kept ON kept.page = lender.id
       WHERE lender.collection = b.collection AND lender.urlkey = b.urlkey AND kept.digest = d.digest AND kept.id < d.id)
     ORDER BY b.doc`,
  ),
  docOf: database.prepare(
    `SELECT d.id FROM pages p JOIN docs d ON d.page = p.id
     WHERE collection = :collection AND urlkey = :urlkey AND digest = :digest`,
  ),
  keepArrival: database.prepare("INSERT OR IGNORE INTO arrivals(doc, arrival) VALUES (?, ?)"),
  drop: database.prepare("DELETE FROM docs WHERE id = ?"),
  dropText: database.prepare("DELETE FROM passages WHERE id >= ?1 AND id < ?1 + ?2"),
  noteRemoved: database.prepare("INSERT INTO removed_docs(rev, doc) VALUES (?, ?)"),
  keepTimes: database.prepare("UPDATE docs SET first = :first, last = :last WHERE id = :doc"),
  moveSightings: database.prepare("UPDATE sightings SET doc = :newDoc WHERE page = :page AND doc = :oldDoc"),
  lengthen: database.prepare("UPDATE blob_stats SET total_len = total_len + :added WHERE blob = :blob"),
});

/** A document that was read again. */
export interface RenewedDocument {
  /** Its former id. */
  readonly doc: number;
  readonly page: number;
  readonly urlkey: string;
  readonly digest: string;
  readonly document: PackedDocument;
}

const keyOf = ({ collection, urlkey, digest }: TextKey): string => JSON.stringify([collection, urlkey, digest]);

const hasFailed = (omission: unknown): boolean =>
  typeof omission === "string" && omission !== "too-long" && omission !== "no-text";

/** A reading that failed in whole or in part never replaces a longer text. */
function isBetter({ title, bodyWords, omission }: PackedDocument, former: Readonly<Record<string, unknown>>): boolean {
  const formerWords = Number(former["length"]) - Number(former["title_words"]);
  if (bodyWords === 0) {
    // The title is all that a scan has.
    const losesTitle = hasFailed(omission) && !hasFailed(former["reason"]) && !title.includes(String(former["title"]));
    return formerWords === 0 && !losesTitle && (former["reason"] ?? undefined) !== omission;
  }
  if (isTransient(omission)) return bodyWords > formerWords;
  // All pages were read, but a reader may have taken most of them for pictures.
  if (omission === "no-text") return 2 * bodyWords > formerWords;
  return !hasFailed(omission) || bodyWords >= formerWords;
}

export class DocumentRenewal {
  readonly #database: DatabaseSync;
  readonly #sql: ReturnType<typeof statements>;
  readonly #documents: DocumentWriter;
  readonly #nextRev: () => number;
  /** Of the outdated borrowers that have no new document yet. */
  readonly #arrivals = new Map<string, number>();
  readonly #versions: ReaderVersions;
  #lastDoc = 0;
  /** Borrowers up to this id have been checked. */
  #lastBorrower = 0;

  constructor(database: DatabaseSync, documents: DocumentWriter, nextRev: () => number, versions: ReaderVersions) {
    this.#versions = versions;
    this.#database = database;
    this.#sql = statements(database);
    this.#documents = documents;
    this.#nextRev = nextRev;
  }

  /** Starts a renewal, unless this version already did. Files that were set aside get another attempt too. */
  begin(): void {
    const former = this.#state;
    const version = newestVersion(this.#versions);
    if (former.version !== version) {
      this.#sql.retryFailures.run();
      const last = Number(this.#sql.lastBegun.get()?.["blob"]);
      const lastDoc = former.version < UNRECORDED ? Number(this.#sql.lastDoc.get()?.["doc"]) : former.lastDoc;
      this.#note({ ...NO_STATE, version, last, lastDoc, since: former.last === 0 ? former.version : former.since });
    }
    this.#lastDoc = this.#state.lastDoc;
  }

  /** Counts an attempt at the next file, or discounts one. @returns the number of its attempts */
  countAttempt(step: 1 | -1): number {
    const before = this.#state.attempts;
    const attempts = Math.max(0, before + step);
    if (attempts !== before) this.#note({ attempts });
    return attempts;
  }

  /** Records that the documents of files up to this one are up to date. */
  noteDone(upTo: number): void {
    this.#note({ done: upTo, attempts: 0 });
  }

  /** Records that all documents are up to date. */
  end(): void {
    this.#note({ done: 0, last: 0 });
  }

  get isDone(): boolean {
    return this.#state.last === 0;
  }

  get filesLeft(): number {
    const { done, last } = this.#state;
    return Number(this.#sql.count.get({ done, last })?.["files"]);
  }

  /** The sequence number of the next file to check. */
  next(): number | undefined {
    const { done, last } = this.#state;
    const row = this.#sql.next.get({ done, last });
    return row && Number(row["blob"]);
  }

  /** Whether a file has to be read again. */
  isFileOutdated(blob: number): boolean {
    const { since } = this.#state;
    if (since < this.#versions.all) return true;
    return this.#sql.types
      .all(blob)
      .some(({ mime, reader }) => Math.max(since, Number(reader)) < requiredVersion(this.#versions, String(mime)));
  }

  /** Documents of an earlier version whose original at another URL was replaced. The caller removes them. */
  outdatedBorrowers(limit: number): readonly { readonly doc: number; readonly page: number }[] {
    const rows = [];
    for (const row of this.#sql.borrowed.iterate(this.#lastBorrower)) {
      this.#lastBorrower = Number(row["doc"]);
      if (this.#isOutdated(this.#lastBorrower, row) && rows.push(row) >= limit) break;
    }
    // The columns include those of the type.
    for (const row of rows) this.#arrivals.set(keyOf(row as unknown as TextKey), Number(row["arrival"]));
    return rows.map((row) => ({ doc: Number(row["doc"]), page: Number(row["page"]) }));
  }

  /** Call it when a document with a borrowed text was added. It may take the place of an outdated one. */
  noteBorrowed({ collection, urlkey, digest }: TextKey): void {
    const text = { collection, urlkey, digest };
    const arrival = this.#arrivals.get(keyOf(text));
    if (arrival === undefined) return;
    this.#arrivals.delete(keyOf(text));
    const doc = this.#sql.docOf.get(text)?.["id"];
    if (doc !== undefined) this.#sql.keepArrival.run(doc, arrival);
  }

  /** Whether reading a document again may give a better text. */
  isRenewable(doc: number): boolean {
    const former = this.#sql.former.get(doc);
    if (former === undefined || this.#isOutdated(doc, former)) return true;
    return former["length"] === former["title_words"] || isTransient(former["reason"]);
  }

  /** Replaces a document, if the new one is better. */
  offer({ doc, page, urlkey, digest, document }: RenewedDocument): void {
    const former = this.#sql.former.get(doc);
    if (former === undefined || !this.isRenewable(doc)) return;
    if (!isBetter(document, former) || former["text_hash"] === document.textHash) {
      if (!isTransient(document.omission)) this.#sql.confirm.run({ doc, version: newestVersion(this.#versions) });
      return;
    }
    const first = Number(former["first"]);
    const last = Number(former["last"]);
    const blob = Number(former["blob"]);
    this.#sql.drop.run(doc);
    this.#sql.dropText.run(doc * PASSAGE_IDS, PASSAGE_IDS);
    this.#sql.noteRemoved.run(this.#nextRev(), doc);
    const status = former["status"] === null ? undefined : Number(former["status"]);
    const location = { page, urlkey, blob, digest, status, timestamp: first, rev: this.#nextRev() };
    const added = this.#documents.add(location, document, Number(former["retries"]));
    this.#sql.keepArrival.run(added.doc, Number(former["arrival"]));
    this.#sql.keepTimes.run({ first, last, doc: added.doc });
    this.#sql.moveSightings.run({ newDoc: added.doc, page, oldDoc: doc });
    this.#sql.lengthen.run({ added: added.length - Number(former["length"]), blob });
  }

  #isOutdated(doc: number, { mime, reader }: Readonly<Record<string, unknown>>): boolean {
    return Number(reader ?? (doc <= this.#lastDoc ? 0 : UNRECORDED)) < requiredVersion(this.#versions, String(mime));
  }

  get #state(): RenewalState {
    return renewalStateIn(this.#database) ?? NO_STATE;
  }

  #note(change: Partial<RenewalState>): void {
    storeRenewalState(this.#database, { ...this.#state, ...change });
  }
}
