/**
 * Keeps track of the documents whose text an earlier version extracted, and replaces them with what this version reads.
 * The new document replaces the old one in the writer's transaction, so it stays searchable throughout. Documents that
 * have no text, or only a part for a transient reason, can be replaced in the same way. A document whose text
 * turns out to be unchanged is kept, unless it has only stems. Payloads move one by one, so documents can merge and split.
 */
import type { DatabaseSync } from "node:sqlite";
import type { BlobRemoval } from "./blob-removal.ts";
import type { TextKey } from "./borrowed-texts.ts";
import { checksumOf, type DocumentWriter } from "./document-writer.ts";
import { isTransient } from "./omissions.ts";
import type { PackedDocument } from "./packed-document.ts";
import { newestVersion, type ReaderVersions, requiredVersion } from "./reader-versions.ts";
import { type RenewalState, renewalStateIn, storeRenewalState } from "./renewal-state.ts";
import { lastStemOnlyDoc } from "./schema.ts";
import type { HeldPayload, Sightings } from "./sightings.ts";

/** Files that are set aside or in the backlog get their turn elsewhere. */
const BLOBS = `FROM blob_stats WHERE blob > :done AND blob <= :last
  AND blob NOT IN (SELECT sequence FROM failures) AND blob NOT IN (SELECT blob FROM backlog)`;

/** The last version that did not record itself in each document. */
const UNRECORDED = 7;
const NO_STATE: RenewalState = { version: 0, since: 0, done: 0, last: 0, lastDoc: 0, attempts: 0 };

const statements = (database: DatabaseSync) => ({
  count: database.prepare(`SELECT count(*) AS files ${BLOBS}`),
  next: database.prepare(`SELECT blob ${BLOBS} ORDER BY blob LIMIT 1`),
  retryFailures: database.prepare("UPDATE failures SET program = ''"),
  rewindBacklog: database.prepare(
    "UPDATE backlog SET ordinal = 0, renews = 1 WHERE blob IN (SELECT blob FROM blob_stats)",
  ),
  lastBegun: database.prepare("SELECT coalesce(max(blob), 0) AS blob FROM blob_stats"),
  lastDoc: database.prepare("SELECT coalesce(max(id), 0) AS doc FROM docs"),
  former: database.prepare(
    `SELECT page, urlkey, length, title_words, blob, status, reason, coalesce(retries, 0) AS retries,
       coalesce(arrival, d.id) AS arrival, title, mime, reader, text_hash
     FROM docs d JOIN pages p ON p.id = page LEFT JOIN omissions o ON o.doc = d.id LEFT JOIN arrivals a ON a.doc = d.id
     WHERE d.id = ?`,
  ),
  types: database.prepare(
    "SELECT DISTINCT mime, reader FROM sightings s CROSS JOIN docs d ON d.id = s.doc WHERE s.blob = ? AND text > 0",
  ),
  unclassify: database.prepare("UPDATE docs SET status = NULL WHERE id = ?"),
  confirm: database.prepare("UPDATE docs SET reader = :version WHERE id = :doc"),
  borrowed: database.prepare(
    `SELECT d.id AS doc, page, p.collection, p.urlkey, digest, mime, reader, coalesce(arrival, d.id) AS arrival,
       b.urlkey AS lender
     FROM borrowed b JOIN docs d ON d.id = b.doc JOIN pages p ON p.id = page LEFT JOIN arrivals a ON a.doc = d.id
     WHERE b.doc > ? ORDER BY b.doc`,
  ),
  docOf: database.prepare(
    `SELECT d.id FROM pages p JOIN docs d ON d.page = p.id
     WHERE collection = :collection AND urlkey = :urlkey AND digest = :digest`,
  ),
  keepArrival: database.prepare(
    `INSERT INTO arrivals(doc, arrival) SELECT :doc, :arrival WHERE :arrival < :doc
     ON CONFLICT DO UPDATE SET arrival = min(arrival, excluded.arrival)`,
  ),
  original: database.prepare("SELECT collection, urlkey, timestamp, blob FROM borrowed WHERE doc = ?"),
  keepOriginal: database.prepare(
    `INSERT INTO borrowed(doc, collection, urlkey, timestamp, blob) VALUES (:doc, :collection, :urlkey, :timestamp, :blob)`,
  ),
});

type Row = Readonly<Record<string, unknown>>;

interface RenewalParts {
  readonly documents: DocumentWriter;
  readonly removal: BlobRemoval;
  readonly sightings: Sightings;
  /** Gives the number of the next change. */
  readonly nextRev: () => number;
}

/** The new text of a payload. */
interface Reading {
  readonly digest: string;
  readonly document: PackedDocument;
  /** The version that extracted it, if that is not the newest. */
  readonly reader?: number;
  /** The status of the capture that was read, if that is another capture than before. */
  readonly status?: number;
}

const keyOf = ({ collection, urlkey, digest }: TextKey): string => JSON.stringify([collection, urlkey, digest]);

const hasFailed = (omission: unknown): boolean =>
  typeof omission === "string" && omission !== "too-long" && omission !== "no-text";

const bodyWordsOf = (former: Row): number => Number(former["length"]) - Number(former["title_words"]);

/** Whether a reading has as many words and the same omission. */
const isAsGood = ({ bodyWords, omission }: PackedDocument, former: Row): boolean =>
  bodyWords === bodyWordsOf(former) && (former["reason"] ?? undefined) === omission;

/** A reading that failed in whole or in part never replaces a longer text. */
function isBetter({ title, bodyWords, omission }: PackedDocument, former: Row): boolean {
  const formerWords = bodyWordsOf(former);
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
  readonly #parts: RenewalParts;
  readonly #lastStemOnlyDoc: number;
  /** Of the outdated borrowers that have no new document yet. */
  readonly #arrivals = new Map<string, number>();
  readonly #versions: ReaderVersions;
  #lastDoc = 0;
  /** Borrowers up to this id have been checked. */
  #lastBorrower = 0;

  constructor(database: DatabaseSync, parts: RenewalParts, versions: ReaderVersions) {
    this.#versions = versions;
    this.#database = database;
    this.#sql = statements(database);
    this.#parts = parts;
    this.#lastStemOnlyDoc = lastStemOnlyDoc(database);
  }

  /** Starts a renewal, unless this version already did. Files that were set aside get another attempt too. */
  begin(): void {
    const former = this.#state;
    const version = newestVersion(this.#versions);
    if (former.version !== version) {
      this.#sql.retryFailures.run();
      this.#sql.rewindBacklog.run();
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
      if (this.#isOutdated(this.#lastBorrower, row) && !this.#hasSameLender(row) && rows.push(row) >= limit) break;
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
    if (doc !== undefined) this.#sql.keepArrival.run({ doc, arrival });
  }

  /** Whether reading a document again may give a better text. */
  isRenewable(doc: number): boolean {
    const former = this.#sql.former.get(doc);
    if (former === undefined || this.#isOutdated(doc, former)) return true;
    return former["length"] === former["title_words"] || isTransient(former["reason"]);
  }

  /** Gives a payload the text that was read again, if that is better. */
  offer(held: HeldPayload, digest: string, document: PackedDocument): void {
    const { doc } = held;
    const former = this.#sql.former.get(doc);
    if (former === undefined || !this.isRenewable(doc)) return;
    const isWanted =
      doc <= this.#lastStemOnlyDoc
        ? isBetter(document, former) || isAsGood(document, former)
        : isBetter(document, former) && former["text_hash"] !== checksumOf(document);
    if (isWanted) this.#move(held, { digest, document });
    // The other payloads of a document may still get another text.
    else if (!isTransient(document.omission) && this.#parts.sightings.isOnlyPayload(held)) {
      this.#sql.confirm.run({ doc, version: newestVersion(this.#versions) });
    }
  }

  /** Gives a payload the document of an earlier capture, unless reading that has failed. @returns whether it did */
  supersede(held: HeldPayload, reading: Reading): boolean {
    const { document } = reading;
    if (hasFailed(document.omission) && !isBetter(document, this.#sql.former.get(held.doc) ?? {})) return false;
    // The other captures of the payload may have a lower status.
    this.#sql.unclassify.run(this.#move(held, reading));
    return true;
  }

  /** Replaces a document with one that was made of its stored text. A newer reader still has to read it again. */
  replace(doc: number, document: PackedDocument): void {
    const former = this.#sql.former.get(doc);
    if (former === undefined || (doc > this.#lastStemOnlyDoc && former["text_hash"] === checksumOf(document))) return;
    const reader = this.#readerOf(doc, former);
    for (const { digest, ...held } of this.#parts.sightings.payloadsOf({ page: Number(former["page"]), doc })) {
      this.#move(held, { digest, document, reader });
    }
  }

  /**
   * The last payload to leave a document takes its arrival along, because no two documents may have the same.
   *
   * @returns the document that has the payload now
   */
  #move(held: HeldPayload, { digest, document, reader, status: readStatus }: Reading): number {
    const { documents, removal, sightings, nextRev } = this.#parts;
    const former = this.#sql.former.get(held.doc) ?? {};
    const original = this.#sql.original.get(held.doc);
    const captures = sightings.take(held);
    const stays = removal.settle(held);
    const holders = captures.filter(({ text }) => text > 0).map(({ blob }) => blob);
    const owner = Number(former["blob"]);
    const blob = holders.includes(owner) ? owner : (holders[0] ?? owner);
    const status = readStatus ?? (former["status"] === null ? undefined : Number(former["status"]));
    const payload = { page: held.page, urlkey: String(former["urlkey"]), blob, digest, captures, status, reader };
    const { doc, length } = documents.add({ ...payload, retries: Number(former["retries"]), rev: nextRev() }, document);
    if (length !== undefined) removal.countIn(blob, length);
    if (!stays) this.#sql.keepArrival.run({ doc, arrival: Number(former["arrival"]) });
    if (original !== undefined) this.#sql.keepOriginal.run({ ...original, doc });
    return doc;
  }

  /** Whether the original of a borrowed text still has the text that was borrowed. */
  #hasSameLender({ doc, collection, lender, digest }: Row): boolean {
    const { sightings } = this.#parts;
    const held = sightings.find(sightings.pageOf(String(collection), String(lender)), String(digest));
    if (held === undefined) return false;
    // An original that could not be read again was replaced with its stored text.
    return held.doc < Number(doc) || this.#isOutdated(held.doc, this.#sql.former.get(held.doc) ?? {});
  }

  #readerOf(doc: number, { reader }: Row): number {
    return Number(reader ?? (doc <= this.#lastDoc ? 0 : UNRECORDED));
  }

  #isOutdated(doc: number, row: Row): boolean {
    return (
      doc <= this.#lastStemOnlyDoc || this.#readerOf(doc, row) < requiredVersion(this.#versions, String(row["mime"]))
    );
  }

  get #state(): RenewalState {
    return renewalStateIn(this.#database) ?? NO_STATE;
  }

  #note(change: Partial<RenewalState>): void {
    storeRenewalState(this.#database, { ...this.#state, ...change });
  }
}
