/**
 * Keeps track of revisits that refer to another URL, inside the writer's transaction. Such a revisit waits like any
 * other. Once its original is indexed in the same collection, it is due to get a document of its own, which borrows the
 * original's text (`resolve-revisits.ts`). That document is hidden and removed together with the original.
 */
import type { DatabaseSync } from "node:sqlite";
import { timestampText } from "../../model/captures/timestamp.ts";
import type { DocumentPlace, Sightings, StoredSighting } from "./sightings.ts";
import type { SourceBlob } from "./source.ts";

/** One payload of one page. */
export interface TextKey {
  readonly collection: string;
  readonly urlkey: string;
  readonly digest: string;
}

/** The capture that holds a borrowed text. */
export interface Original {
  readonly blob: SourceBlob;
  readonly urlkey: string;
  /** 14 digits. */
  readonly timestamp: string;
}

export interface DueRevisit extends TextKey {
  readonly url: string;
  /** Key of the URL that it refers to. */
  readonly target: string;
  readonly blob: number;
}

export interface ResolvedRevisit {
  readonly blob: SourceBlob;
  /** 14 digits. */
  readonly timestamp: string;
  readonly original: Original;
}

const OF_TEXT = "collection = :collection AND urlkey = :urlkey AND digest = :digest";

const statements = (database: DatabaseSync) => ({
  any: database.prepare("SELECT 1 FROM revisit_targets LIMIT 1"),
  note: database.prepare(
    `INSERT INTO revisit_targets(collection, urlkey, digest, blob, target, url, due_ms)
     VALUES (:collection, :urlkey, :digest, :blob, :target, :url, 0)
     ON CONFLICT DO UPDATE SET url = min(url, excluded.url), due_ms = 0`,
  ),
  dueByTarget: database.prepare(
    `UPDATE revisit_targets INDEXED BY revisit_targets_by_target SET due_ms = 0
     WHERE collection = :collection AND target = :urlkey AND digest = :digest`,
  ),
  dueByText: database.prepare(`UPDATE revisit_targets SET due_ms = 0 WHERE ${OF_TEXT}`),
  // With a bare parameter as its limit, SQLite compiles a statement again for each call.
  next: database.prepare(
    "SELECT collection, urlkey, digest, blob, target, url FROM revisit_targets WHERE due_ms <= :nowMs LIMIT :limit + 0",
  ),
  nextIn: database.prepare(
    `SELECT collection, urlkey, digest, blob, target, url FROM revisit_targets INDEXED BY revisit_targets_by_blob
     WHERE blob = :blob AND due_ms <= :nowMs LIMIT :limit + 0`,
  ),
  setDue: database.prepare(
    `UPDATE revisit_targets SET due_ms = :dueMs WHERE ${OF_TEXT} AND blob = :blob AND target = :target`,
  ),
  waiting: database.prepare(
    `SELECT timestamp, hash FROM waiting JOIN blob_stats USING (blob) WHERE ${OF_TEXT} AND blob = :blob
     ORDER BY timestamp DESC LIMIT 1`,
  ),
  // The same for a revisit that has a borrowed text, with what that text was made of.
  borrowing: database.prepare(
    `SELECT s.timestamp, hash, b.timestamp AS original_time, b.urlkey AS target, d.url
     FROM pages p CROSS JOIN docs d ON d.page = p.id CROSS JOIN borrowed b ON b.doc = d.id
     CROSS JOIN sightings s INDEXED BY sightings_by_blob ON s.blob = :blob AND s.page = p.id AND s.doc = d.id
     CROSS JOIN blob_stats f ON f.blob = :blob
     WHERE p.collection = :collection AND p.urlkey = :urlkey AND d.digest = :digest ORDER BY s.timestamp DESC LIMIT 1`,
  ),
  // The earliest. One of a later day may still be under an embargo that has ended for the revisit. Within one crawl,
  // the original can be dated a moment after its revisit.
  original: database.prepare(
    `SELECT timestamp, blob, hash FROM sightings JOIN blob_stats USING (blob)
     WHERE page = :page AND doc = :doc AND digest IS :stored AND text = 1 AND timestamp <= :endOfDay
     ORDER BY timestamp LIMIT 1`,
  ),
  borrow: database.prepare(
    `INSERT OR REPLACE INTO borrowed(doc, collection, urlkey, timestamp, blob)
     SELECT d.id, :collection, :target, :timestamp, :blob FROM pages p JOIN docs d ON d.page = p.id WHERE ${OF_TEXT}`,
  ),
  redate: database.prepare(
    `UPDATE borrowed SET timestamp = :timestamp, blob = :blob
     WHERE collection = :collection AND urlkey = :urlkey AND timestamp > :timestamp
       AND (SELECT digest FROM docs WHERE id = doc) = :digest
     RETURNING doc, (SELECT page FROM docs WHERE id = doc) AS page`,
  ),
  own: database.prepare("DELETE FROM borrowed WHERE doc = ?"),
  borrowers: database.prepare("SELECT doc, page FROM borrowed b JOIN docs d ON d.id = doc WHERE b.blob = ? LIMIT ?"),
  forget: database.prepare("DELETE FROM revisit_targets WHERE blob = ?"),
});

export class BorrowedTexts {
  readonly #sql: ReturnType<typeof statements>;
  readonly #sightings: Sightings;
  /** False until a revisit refers to another URL. Many archives have none, and need not look for them. */
  #hasAny: boolean;

  constructor(database: DatabaseSync, sightings: Sightings) {
    this.#sightings = sightings;
    this.#sql = statements(database);
    this.#hasAny = this.#sql.any.get() !== undefined;
  }

  noteRevisit(revisit: DueRevisit): void {
    this.#hasAny = true;
    this.#sql.note.run({ ...revisit });
  }

  /** Records a capture that holds the payload itself. Its document borrows nothing from now on, and can lend its text. */
  notePayload(text: TextKey, doc: number): void {
    if (!this.#hasAny) return;
    this.#sql.own.run(doc);
    this.#sql.dueByTarget.run({ ...text });
  }

  /**
   * Makes a capture the original of the texts that were borrowed from later captures of its payload. The original
   * decides who may see such a text, so it must not depend on the order of indexing.
   *
   * @returns their documents
   */
  preferOriginal(text: TextKey, { timestamp, blob }: StoredSighting): readonly DocumentPlace[] {
    // The columns are those of the type.
    return this.#hasAny ? (this.#sql.redate.all({ ...text, timestamp, blob }) as unknown as DocumentPlace[]) : [];
  }

  /** Records that the document of a revisit, which was just added, has the text of this original. */
  noteBorrowed(text: TextKey, { blob, urlkey: target, timestamp }: Original): void {
    const { collection, urlkey, digest } = text;
    this.#sql.borrow.run({ collection, urlkey, digest, target, timestamp: Number(timestamp), blob: blob.sequence });
  }

  /** Call it when a document is removed. */
  noteRemoved(doc: number): void {
    if (this.#hasAny) this.#sql.own.run(doc);
  }

  /** Call it when the revisits of a payload wait again. They may get the text from elsewhere. */
  noteWaiting(text: TextKey): void {
    if (this.#hasAny) this.#sql.dueByText.run({ ...text });
  }

  /** @param nowMs - since 1970 */
  nextDue(nowMs: number): DueRevisit | undefined {
    return this.due(nowMs, 1)[0];
  }

  /** @param blob - leaves out the revisits of other blobs */
  due(nowMs: number, limit: number, blob?: number): readonly DueRevisit[] {
    if (!this.#hasAny) return [];
    const rows =
      blob === undefined ? this.#sql.next.all({ nowMs, limit }) : this.#sql.nextIn.all({ blob, nowMs, limit });
    // The columns are those of the type.
    return rows as unknown as DueRevisit[];
  }

  /** @param dueMs - since 1970; `undefined`: not before the original or the revisit's document changes */
  postpone({ collection, urlkey, digest, blob, target }: DueRevisit, dueMs: number | undefined): void {
    this.#sql.setDue.run({ collection, urlkey, digest, blob, target, dueMs: dueMs ?? null });
  }

  /**
   * The revisits of a payload share one document, but can differ in their original and in the spelling of their URL. The
   * earliest original wins, and then the alphabetical order.
   *
   * @returns `undefined` if the revisit's original is not indexed, or the revisit has a text that stays
   */
  resolve({ collection, urlkey, digest, target, blob, url }: DueRevisit): ResolvedRevisit | undefined {
    const waiting = this.#sql.waiting.get({ collection, urlkey, digest, blob });
    const revisit = waiting ?? this.#sql.borrowing.get({ collection, urlkey, digest, blob });
    if (revisit === undefined) return undefined;
    const timestamp = digitsOf(revisit["timestamp"]);
    const endOfDay = Number(`${timestamp.slice(0, 8)}235959`);
    const held = this.#sightings.find(this.#sightings.pageOf(collection, target), digest);
    const found = held && this.#sql.original.get({ ...held, endOfDay });
    if (found === undefined) return undefined;
    const rank = rankOf(found["timestamp"], target, url);
    if (waiting === undefined && rank >= rankOf(revisit["original_time"], revisit["target"], revisit["url"]))
      return undefined;
    const holder = { sequence: Number(found["blob"]), hash: String(found["hash"]), collection };
    return {
      blob: { sequence: blob, hash: String(revisit["hash"]), collection },
      timestamp,
      original: { blob: holder, urlkey: target, timestamp: digitsOf(found["timestamp"]) },
    };
  }

  /** The documents that have their text from this blob. */
  borrowersOf(blob: number, limit: number): readonly { readonly doc: number; readonly page: number }[] {
    return this.#sql.borrowers.all(blob, limit).map((row) => ({ doc: Number(row["doc"]), page: Number(row["page"]) }));
  }

  forgetRevisitsOf(blob: number): void {
    this.#sql.forget.run(blob);
  }
}

const digitsOf = (time: unknown): string => timestampText(Number(time));
const rankOf = (time: unknown, target: unknown, url: unknown): string => [digitsOf(time), target, url].join(" ");
