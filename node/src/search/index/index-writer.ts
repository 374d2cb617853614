/**
 * The only writer of the full-text database. Documents, statistics and the backlog of blobs are committed
 * in one transaction, which may have the pages of many blobs. So they agree after a crash, and indexing resumes where
 * it stopped.
 */

import type { DatabaseSync } from "node:sqlite";
import { dueBlocks, storeBlocks } from "./attribute-blocks.ts";
import { Backlog } from "./backlog.ts";
import { BlobRemoval } from "./blob-removal.ts";
import { BorrowedTexts, type DueRevisit, type ResolvedRevisit, type TextKey } from "./borrowed-texts.ts";
import type { IndexDocument } from "./document.ts";
import { DocumentClasses } from "./document-classes.ts";
import { DocumentRenewal } from "./document-renewal.ts";
import { checksumOf, DocumentWriter, embeddedTexts, type TextStore } from "./document-writer.ts";
import { KnownTexts } from "./known-texts.ts";
import type { Omissions } from "./omissions.ts";
import { type PackedDocument, packDocument } from "./packed-document.ts";
import { PurgeQueue } from "./purge-queue.ts";
import { newestVersion, READER_VERSIONS } from "./reader-versions.ts";
import { type ComparedCapture, RenderedTexts } from "./rendered-texts.ts";
import { BLOCK_DOCS, lastRevOf, RENDERED_TEXT } from "./schema.ts";
import { Scrubber } from "./scrubber.ts";
import { SegmentWriter } from "./segments.ts";
import { type HeldPayload, Sightings, type StoredSighting } from "./sightings.ts";
import type { RecordLookup, SourceBlob, WithdrawnBlob } from "./source.ts";
import { StemOnlyDocuments } from "./stem-only-documents.ts";
import { Turns } from "./turns.ts";

/** A blob whose text is in the index. */
export interface IndexedBlob {
  readonly sequence: number;
  readonly hash: string;
  readonly captures: number;
}

/**
 * A capture of a batch. It has no `document` when its text is already indexed, or when it revisits a text that has not
 * been indexed yet.
 */
export interface BatchEntry {
  readonly urlkey: string;
  readonly timestamp: string;
  readonly digest: string;
  /** See `SourceCapture`. */
  readonly status?: number | undefined;
  /** True when the payload is in this blob; false for a revisit. */
  readonly bringsText: boolean;
  /** See `SourceCapture`. Does not count as a capture of the page. */
  readonly isShownText?: boolean;
  readonly document: IndexDocument | undefined;
  /** Set for a revisit that refers to another URL. */
  readonly other?: Pick<DueRevisit, "url" | "target">;
}

/** An entry whose document may be packed already. */
export interface WritableEntry extends Omit<BatchEntry, "document"> {
  readonly document: IndexDocument | PackedDocument | undefined;
}

const textKindOf = ({ isShownText, bringsText }: WritableEntry): number =>
  isShownText === true ? RENDERED_TEXT : Number(bringsText);

/** Those that run for each capture use positional parameters, which bind faster. */
const statements = (database: DatabaseSync) => ({
  // `OR FAIL` saves the statement journal: after an error, the batch is rolled back.
  addPage: database.prepare("INSERT OR FAIL INTO pages(collection, urlkey) VALUES (?, ?)"),
  addBlob: database.prepare(
    `INSERT INTO blob_stats(blob, hash, docs, total_len) VALUES (?, ?, ?, ?)
     ON CONFLICT DO UPDATE SET docs = docs + excluded.docs, total_len = total_len + excluded.total_len`,
  ),
  wait: database.prepare(
    `INSERT OR IGNORE INTO waiting(collection, urlkey, digest, timestamp, blob)
     VALUES (:collection, :urlkey, :digest, :timestamp, :blob)`,
  ),
  checksum: database.prepare("SELECT text_hash FROM docs WHERE id = ?"),
  anyWaiting: database.prepare("SELECT 1 FROM waiting LIMIT 1"),
  waiting: database.prepare(
    "SELECT timestamp, blob, 0 AS text FROM waiting WHERE collection = :collection AND urlkey = :urlkey AND digest = :digest",
  ),
  stopWaiting: database.prepare(
    "DELETE FROM waiting WHERE collection = :collection AND urlkey = :urlkey AND digest = :digest",
  ),
  withdrawn: database.prepare("SELECT withdrawn FROM cursor"),
  moveWithdrawn: database.prepare("UPDATE cursor SET withdrawn = ?"),
  fail: database.prepare(
    "INSERT OR REPLACE INTO failures(sequence, hash, reason, program) VALUES (:sequence, :hash, :reason, :program)",
  ),
  failures: database.prepare(
    "SELECT sequence, hash, reason FROM failures WHERE sequence <= :upTo ORDER BY sequence DESC LIMIT :limit",
  ),
  claim: database.prepare(
    `UPDATE failures SET program = iif(program GLOB 'bucket *', :bucketTurn, :program)
     WHERE sequence = (SELECT min(sequence) FROM failures
                       WHERE sequence > :after AND program NOT IN (:program, :bucketTurn, :dayTurn))
     RETURNING sequence`,
  ),
  recordFailure: database.prepare(
    "UPDATE failures SET reason = :reason, program = :program WHERE sequence = :sequence",
  ),
  release: database.prepare("UPDATE failures SET program = '' WHERE sequence = ?"),
  recover: database.prepare("DELETE FROM failures WHERE sequence = ?"),
});

/** A blob whose text is not, or not wholly, in the index. */
export interface SetAside {
  readonly sequence: number;
  readonly hash: string;
  readonly reason: string;
}

/** Blocks of attributes in one transaction, about half a second. */
const BLOCKS_PER_STEP = 32;
/** A busy writer packs blocks after this many changes. */
const REVS_PER_PACKING = 8 * BLOCK_DOCS;
/** A renewal purges after this many changes, because a withdrawal has to wait for all that is not purged. */
const REVS_PER_PURGE = 500_000;

export class IndexWriter {
  readonly texts: KnownTexts;
  readonly backlog: Backlog;
  readonly turns: Turns;
  readonly purges = new PurgeQueue();
  readonly scrubber: Scrubber;
  readonly stemOnly: StemOnlyDocuments;
  readonly #database: DatabaseSync;
  readonly #sql: ReturnType<typeof statements>;
  readonly #documents: DocumentWriter;
  readonly #sightings: Sightings;
  readonly #store: TextStore;
  readonly #segments: SegmentWriter;
  readonly #removal: BlobRemoval;
  readonly #renewal: DocumentRenewal;
  readonly #borrowed: BorrowedTexts;
  readonly #rendered: RenderedTexts;
  readonly #classes: DocumentClasses;
  /** False for a ledger. */
  readonly #isSearched: boolean;
  #rev: number;
  /** The last revisions at which nothing was left to pack, and to purge. */
  #packedRev = 0;
  #purgedRev = 0;
  /** False until a revisit waits for its text. Most archives have none, and need not look for them. */
  #mayWait: boolean;
  /** Blobs that were finished since the last commit. */
  #finished: IndexedBlob[] = [];

  /** @param store - for words and texts; by default they stay in the database */
  constructor(database: DatabaseSync, store?: TextStore, readers = READER_VERSIONS) {
    this.backlog = new Backlog(database);
    this.turns = new Turns(this.backlog);
    this.scrubber = new Scrubber(database);
    this.stemOnly = new StemOnlyDocuments(database);
    this.#database = database;
    this.#sql = statements(database);
    this.#segments = new SegmentWriter(database);
    this.#store = store ?? embeddedTexts(database, this.#segments);
    const rendered = new RenderedTexts(database);
    this.#rendered = rendered;
    const sightings = new Sightings(database, rendered);
    this.#sightings = sightings;
    this.#documents = new DocumentWriter(database, this.#store, sightings, newestVersion(readers));
    const nextRev = (): number => {
      this.#rev += 1;
      return this.#rev;
    };
    this.#borrowed = new BorrowedTexts(database, sightings);
    this.#removal = new BlobRemoval(database, { borrowed: this.#borrowed, sightings, nextRev });
    this.#classes = new DocumentClasses(database, this.#removal, nextRev);
    this.#renewal = new DocumentRenewal(
      database,
      { documents: this.#documents, removal: this.#removal, sightings, nextRev },
      readers,
    );
    this.#renewal.begin();
    const isRenewable = (doc: number): boolean => this.#renewal.isRenewable(doc);
    this.texts = new KnownTexts(database, { sightings, rendered, isRenewable, keepsBodies: store === undefined });
    this.#mayWait = this.#sql.anyWaiting.get() !== undefined;
    this.#rev = lastRevOf(database);
    this.#isSearched = store === undefined;
  }

  /** Sequence number of the last withdrawal that is complete. */
  get withdrawn(): number {
    return Number(this.#sql.withdrawn.get()?.["withdrawn"]);
  }

  /** Sequence number of the last withdrawal whose pages are removed. */
  get removedUpTo(): number {
    return this.purges.last?.sequence ?? this.withdrawn;
  }

  /**
   * Removes some pages of a withdrawn blob. After the last one, the withdrawal waits for {@link purgeWithdrawn}.
   *
   * @returns whether no page is left
   */
  remove({ sequence, blob }: WithdrawnBlob): boolean {
    let isDone = false;
    this.#transaction(() => {
      isDone = this.#removal.step(blob);
      this.backlog.remove(blob);
      this.#rendered.forgetCapturesOf(blob);
    });
    if (isDone) this.purges.add({ sequence, blob, rev: this.#rev });
    this.#mayWait = this.#sql.anyWaiting.get() !== undefined;
    return isDone;
  }

  /**
   * Removes the words of the oldest incomplete withdrawal from one segment.
   *
   * @returns the withdrawal, if it is complete now
   */
  purgeWithdrawn(): WithdrawnBlob | undefined {
    if (this.purges.next === undefined) return undefined;
    const { rev, ...withdrawal } = this.purges.next;
    this.#transaction(() => {
      if (this.#segments.purge(rev)) this.#sql.moveWithdrawn.run(withdrawal.sequence);
    });
    if (this.withdrawn !== withdrawal.sequence) return undefined;
    this.purges.finishNext();
    return withdrawal;
  }

  /** Documents whose text an earlier version extracted. */
  get renewal(): Pick<
    DocumentRenewal,
    "isDone" | "filesLeft" | "next" | "isFileOutdated" | "countAttempt" | "noteDone" | "end"
  > {
    return this.#renewal;
  }

  /** See {@link DocumentRenewal.replace}. The next {@link flush} commits that. */
  replace(doc: number, document: IndexDocument | PackedDocument): void {
    this.#inBatch(() => this.#renewal.replace(doc, this.#packed(document)));
  }

  /**
   * Removes some such documents that have the text of another URL, so that their revisits are due again.
   *
   * @returns whether there were any
   */
  dropOutdatedBorrowers(limit: number): boolean {
    const borrowers = this.#renewal.outdatedBorrowers(limit);
    this.#mayWait ||= borrowers.length > 0;
    for (const borrower of borrowers) this.#inBatch(() => this.#removal.dropBorrower(borrower));
    return borrowers.length > 0;
  }

  /**
   * Classifies some documents whose status is unknown. The next {@link flush} commits that.
   *
   * @returns whether there were any
   */
  classify(recordsAt: RecordLookup): boolean {
    const { isDue } = this.#classes;
    if (isDue) this.#inBatch(() => this.#classes.step(recordsAt));
    return isDue;
  }

  get omissions(): Pick<Omissions, "isWaiting" | "claim"> {
    return this.#documents.omissions;
  }

  /**
   * Removes the words of replaced documents from one segment.
   *
   * @returns whether none is left
   */
  purge(): boolean {
    let isDone = false;
    this.#transaction(() => {
      isDone = this.#segments.purge();
    });
    if (isDone) this.#purgedRev = this.#rev;
    return isDone;
  }

  get isPurgeDue(): boolean {
    return this.#rev - this.#purgedRev >= REVS_PER_PURGE;
  }

  /**
   * Stores some missing or outdated blocks of attributes. No batch may be open.
   *
   * @returns whether none is left
   */
  packAttributes(): boolean {
    if (!this.#isSearched || this.#packedRev === this.#rev) return true;
    const blocks = dueBlocks(this.#database, BLOCKS_PER_STEP);
    if (blocks.length > 0) this.#transaction(() => storeBlocks(this.#database, blocks));
    if (blocks.length < BLOCKS_PER_STEP) this.#packedRev = this.#rev;
    return blocks.length < BLOCKS_PER_STEP;
  }

  /** Adds the next blobs of the catalog to the backlog. */
  list(blobs: readonly SourceBlob[]): void {
    this.#besideBatch(() => {
      for (const blob of blobs) this.backlog.add(blob);
      this.backlog.noteListed(blobs.at(-1)?.sequence ?? 0);
    });
    for (const blob of blobs) this.turns.noteArrival(blob);
  }

  /** See {@link Backlog.unmeasured}. */
  measure(blobs: readonly SourceBlob[]): void {
    this.#besideBatch(() => {
      for (const blob of blobs) this.backlog.measure(blob);
    });
  }

  /** Lets a blob wait that has had its turn. */
  putBack(blob: SourceBlob): void {
    this.#besideBatch(() => this.backlog.add(blob));
  }

  /** Takes a blob that the catalog no longer has from the backlog. */
  forget(sequence: number): void {
    this.#besideBatch(() => this.backlog.remove(sequence));
  }

  /** Whether something was added that is not committed. */
  get hasBatch(): boolean {
    return this.#database.isTransaction;
  }

  /** Adds captures of a blob. They can be found from the next {@link flush} on. */
  add(blob: SourceBlob, entries: readonly WritableEntry[]): void {
    this.#inBatch(() => {
      const lengths = entries.flatMap((entry) => this.#addEntry(blob, entry) ?? []);
      const totalLength = lengths.reduce((sum, length) => sum + length, 0);
      this.#sql.addBlob.run(blob.sequence, blob.origin?.original ?? blob.hash, lengths.length, totalLength);
    });
  }

  /** Revisits that refer to another URL. */
  get revisits(): Pick<BorrowedTexts, "nextDue" | "due" | "resolve"> {
    return this.#borrowed;
  }

  /** Adds or replaces the document of such a revisit, which was made of the original's payload. */
  addBorrowed({ blob, original }: ResolvedRevisit, entry: WritableEntry): void {
    const { urlkey, digest, document } = entry;
    if (document === undefined) return;
    const text = { collection: blob.collection, urlkey, digest };
    const held = this.#sightings.find(this.#sightings.pageOf(blob.collection, urlkey), digest);
    this.#inBatch(() => {
      if (held === undefined) this.#addEntry(blob, { ...entry, bringsText: false });
      else if (!this.#renewal.supersede(held, { digest, document: this.#packed(document) })) return;
      this.#borrowed.noteBorrowed(text, original);
      this.#renewal.noteBorrowed(text);
    });
  }

  /** See {@link BorrowedTexts.postpone}. */
  postponeRevisit(revisit: DueRevisit, dueMs: number | undefined): void {
    this.#inBatch(() => this.#borrowed.postpone(revisit, dueMs));
  }

  get rendered(): Pick<RenderedTexts, "nextDue" | "capturesOf"> {
    return this.#rendered;
  }

  /** See {@link RenderedTexts.noteCapture}. */
  noteRendered(text: TextKey, capture: ComparedCapture): void {
    this.#inBatch(() => this.#rendered.noteCapture(text, capture));
  }

  /** See {@link RenderedTexts.postpone}. */
  postponeRendered(text: TextKey, dueMs: number): void {
    this.#inBatch(() => this.#rendered.postpone(text, dueMs));
  }

  /**
   * Gives a rendered text the captures from the first one on that adds to its page.
   *
   * @param document - as it is indexed at that capture; `undefined` if that has not changed, or there is no such capture
   */
  settleRendered(text: TextKey, captures: readonly ComparedCapture[], document: WritableEntry["document"]): void {
    const first = captures.findIndex(({ adds }) => adds === true);
    const [before, shown] = first < 0 ? [captures, []] : [captures.slice(0, first), captures.slice(first)];
    const packed = document && this.#packed(document);
    const held = this.#sightings.find(this.#sightings.pageOf(text.collection, text.urlkey), text.digest);
    const stored = held && this.#sql.checksum.get(held.doc)?.["text_hash"];
    const drop = (dropped: readonly ComparedCapture[]): void => {
      if (held !== undefined) this.#removal.dropRendered(held, dropped);
      this.#mayWait = this.#sql.anyWaiting.get() !== undefined;
    };
    this.#inBatch(() => {
      if (packed !== undefined && stored !== checksumOf(packed)) {
        drop(captures);
        this.#addShown(text, shown, packed);
      } else if (held !== undefined) {
        // Added first, so that a document that stays always has a capture.
        this.#addShown(text, shown);
        drop(before);
      }
      this.#rendered.settle(text, captures);
    });
  }

  /** Bytes of memory that hold the words of what was added since the last {@link flush}. */
  get pendingBytes(): number {
    return this.#store.pendingBytes;
  }

  /** Records that all captures of a blob were added. */
  finish(blob: SourceBlob, captures: number): void {
    this.add(blob, []);
    this.#inBatch(() => this.backlog.remove(blob.sequence));
    this.#finished.push({ sequence: blob.sequence, hash: blob.hash, captures });
  }

  /**
   * Commits what was added.
   *
   * @returns the blobs that were finished
   */
  flush(): readonly IndexedBlob[] {
    if (!this.#database.isTransaction) return [];
    const finished = this.#finished;
    this.#orRollBack(() => {
      this.backlog.storePositions();
      this.#store.flush();
      this.#database.exec("COMMIT");
    });
    this.#finished = [];
    // Committed pages can already be found. After a crash here, the next commit does the merging.
    while (this.#segments.isMergeDue) this.#transaction(() => this.#segments.merge());
    if (this.#rev - this.#packedRev >= REVS_PER_PACKING) this.packAttributes();
    return finished;
  }

  /** Adds captures of a blob that is not in the backlog, and commits them. */
  commit(blob: SourceBlob, entries: readonly BatchEntry[]): void {
    this.add(blob, entries);
    this.backlog.noteListed(blob.sequence);
    this.flush();
  }

  /** Discounts the last attempt at a waiting or renewed blob, because it ended for a reason unrelated to the blob. */
  discountAttempt(): void {
    this.backlog.discountAttempt();
    this.#renewal.countAttempt(-1);
  }

  /**
   * Sets a blob aside, and takes it from the backlog.
   *
   * @param program - version of the program that gave up, or the retry period in which the bucket read failed: `bucket`
   * and a number
   */
  fail({ sequence, hash }: SourceBlob, reason: string, program: string): void {
    this.#transaction(() => {
      this.#sql.fail.run({ sequence, hash, reason, program });
      this.backlog.remove(sequence);
    });
  }

  /** The blobs that are set aside, newest first. */
  setAside(limit: number, upTo = Number.MAX_SAFE_INTEGER): readonly SetAside[] {
    return this.#sql.failures.all({ limit, upTo }).map((row) => ({
      sequence: Number(row["sequence"]),
      hash: String(row["hash"]),
      reason: String(row["reason"]),
    }));
  }

  /** Claims a blob that was set aside by another version or in another retry period. Each claims a blob only once. */
  claimFailed(program: string, bucketTurn: string, dayTurn: string, after: number): number | undefined {
    const sequence = this.#sql.claim.get({ program, bucketTurn, dayTurn, after })?.["sequence"];
    return sequence === undefined ? undefined : Number(sequence);
  }

  /** Lets a blob be claimed again, because its retry was interrupted. */
  releaseFailed(sequence: number): void {
    this.#sql.release.run(sequence);
  }

  /** Records why a blob that is set aside failed again, and in which version. */
  recordFailure(sequence: number, reason: string, program: string): void {
    this.#sql.recordFailure.run({ reason, program, sequence });
  }

  recovered(sequence: number): void {
    this.#sql.recover.run(sequence);
  }

  #transaction(work: () => void): void {
    this.#database.exec("BEGIN IMMEDIATE");
    this.#orRollBack(() => {
      work();
      this.#database.exec("COMMIT");
    });
  }

  /** Works in the transaction that the next {@link flush} commits. */
  #inBatch(work: () => void): void {
    if (!this.#database.isTransaction) this.#database.exec("BEGIN IMMEDIATE");
    this.#orRollBack(work);
  }

  /** Opens no batch. A crash would undo the count of the next attempt together with it. */
  #besideBatch(work: () => void): void {
    if (this.hasBatch) this.#orRollBack(work);
    else this.#transaction(work);
  }

  /** Runs part of a transaction. On failure, the whole transaction is rolled back. */
  #orRollBack(work: () => void): void {
    try {
      work();
    } catch (error) {
      this.#store.forget();
      this.#finished = [];
      // A full disk has ended the transaction already.
      if (this.#database.isTransaction) this.#database.exec("ROLLBACK");
      this.backlog.reload();
      throw error;
    }
  }

  /** @returns the length of a new document, terms */
  #addEntry(blob: Pick<SourceBlob, "sequence" | "collection">, entry: WritableEntry): number | undefined {
    const { urlkey, digest, document, bringsText } = entry;
    const timestamp = Number(entry.timestamp);
    const known = this.#sightings.pageOf(blob.collection, urlkey);
    const held = this.#sightings.find(known, digest);
    const key = { collection: blob.collection, urlkey, digest };
    this.#rev += 1;
    if (entry.other !== undefined) this.#borrowed.noteRevisit({ ...key, ...entry.other, blob: blob.sequence });
    const capture = { timestamp, blob: blob.sequence, text: textKindOf(entry) };
    if (held !== undefined) {
      this.#addToDocument(key, held, entry, capture);
      return undefined;
    }
    if (document === undefined) {
      this.#mayWait = true;
      this.#sql.wait.run({ ...key, timestamp, blob: blob.sequence });
      return undefined;
    }
    const page = Number(known ?? this.#sql.addPage.run(blob.collection, urlkey).lastInsertRowid);
    // Rendered and borrowed texts come from another record than the response.
    const status = bringsText && entry.isShownText !== true ? (entry.status ?? 200) : undefined;
    const isNewPage = known === undefined;
    const captures = [capture];
    const payload = { page, isNewPage, urlkey, blob: blob.sequence, digest, status, captures, rev: this.#rev };
    const written = this.#documents.add(payload, this.#packed(document));
    if (bringsText) this.#borrowed.notePayload(key, written.doc);
    if (this.#mayWait) this.#addWaiting(key, written);
    return written.length;
  }

  #addShown({ collection, ...key }: TextKey, captures: readonly ComparedCapture[], document?: PackedDocument): void {
    for (const [at, { timestamp, blob }] of captures.entries()) {
      const entry = { ...key, timestamp: String(timestamp), bringsText: true, isShownText: true };
      const length = this.#addEntry(
        { sequence: blob, collection },
        { ...entry, document: at === 0 ? document : undefined },
      );
      if (length !== undefined) this.#removal.countIn(blob, length);
    }
  }

  #addToDocument(key: TextKey, held: HeldPayload, entry: WritableEntry, capture: StoredSighting): void {
    const document = entry.document && this.#packed(entry.document);
    const isOriginal = entry.bringsText && entry.isShownText !== true;
    const isEarliest =
      isOriginal && document !== undefined && this.texts.supersedes(key.collection, { ...entry, ...document });
    if (entry.bringsText) this.#borrowed.notePayload(key, held.doc);
    this.#documents.addCaptures(held, { captures: [capture], rev: this.#rev, status: entry.status });
    const isSuperseded =
      isEarliest && this.#renewal.supersede(held, { digest: key.digest, document, status: entry.status ?? 200 });
    if (document !== undefined && !isSuperseded) this.#renewal.offer(held, key.digest, document);
    if (isOriginal) this.#preferOriginal(key, capture, isSuperseded);
  }

  /** @param isSuperseded - whether the payload got another document, so that its borrowers need another text too */
  #preferOriginal(key: TextKey, capture: StoredSighting, isSuperseded: boolean): void {
    for (const borrower of this.#borrowed.preferOriginal(key, capture)) {
      if (isSuperseded) this.#removal.dropBorrower(borrower);
      else this.#removal.settle(borrower);
      this.#mayWait ||= isSuperseded;
    }
  }

  #packed(document: IndexDocument | PackedDocument): PackedDocument {
    return "content" in document ? document : packDocument(document, this.#store.encode);
  }

  /** Attaches the revisits that were waiting for this payload. */
  #addWaiting(key: TextKey, held: HeldPayload): void {
    // The columns are those of the type.
    const captures = this.#sql.waiting.all({ ...key }) as unknown as StoredSighting[];
    if (captures.length === 0) return;
    this.#documents.addCaptures(held, { captures, rev: this.#rev, status: 200 });
    this.#sql.stopWaiting.run({ ...key });
  }
}
