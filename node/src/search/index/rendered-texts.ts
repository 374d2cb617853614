/**
 * Keeps track of rendered texts, which a browser saw during a crawl, inside the writer's transaction. Such a text is
 * indexed only if it adds something to the page's own text of that time, and from the first capture at which it does. Files
 * are indexed in any order, and can be withdrawn, so the own text may change afterwards. The rendered text is then due to
 * be compared again (`compare-rendered.ts`).
 */
import type { DatabaseSync } from "node:sqlite";
import { crc32 } from "node:zlib";
import type { TextKey } from "./borrowed-texts.ts";
import { unpackDigest } from "./packed-digest.ts";
import { RENDERED_TEXT } from "./schema.ts";

export interface RenderedCapture {
  /** 14 digits as a number. */
  readonly timestamp: number;
  readonly blob: number;
  readonly url: string;
}

export interface ComparedCapture extends RenderedCapture {
  /** Whether it adds to the page's own text; `undefined` unless it was compared with the current one. */
  readonly adds: boolean | undefined;
}

/** The capture that supplies a page's own text, as opposed to a rendered one, at some time. */
export interface OwnCapture {
  readonly doc: number;
  readonly timestamp: number;
  readonly digest: string;
  /** The type as which the payload was read. An earlier capture can change it. */
  readonly mime: string;
}

/** The value of `ownTime` for a page that has no capture with its own text. */
const NEVER = 10 ** 14;
const OF_TEXT = "collection = :collection AND urlkey = :urlkey AND digest = :digest";
const OF_PAGE = "(collection, urlkey) = (SELECT collection, urlkey FROM pages WHERE id = :page)";
/** Selects the captures with a page's own text. Revisits count too, except those of a rendered text. */
const OWN = `SELECT doc, timestamp, coalesce(digest, (SELECT digest FROM docs WHERE id = doc)) AS payload,
    (SELECT mime FROM docs WHERE id = doc) AS mime FROM sightings s
  WHERE page = (SELECT id FROM pages WHERE collection = ?1 AND urlkey = ?2) AND (text = 1 OR text = 0 AND NOT EXISTS (
    SELECT 1 FROM sightings o WHERE o.page = s.page AND o.doc = s.doc AND o.digest IS s.digest AND o.text = ${RENDERED_TEXT}))`;

const statements = (database: DatabaseSync) => ({
  any: database.prepare("SELECT 1 FROM rendered_texts LIMIT 1"),
  before: database.prepare(`${OWN} AND timestamp <= ?3 ORDER BY timestamp DESC, payload LIMIT 1`),
  after: database.prepare(`${OWN} AND timestamp > ?3 ORDER BY timestamp, payload LIMIT 1`),
  note: database.prepare(
    `INSERT INTO rendered_texts(collection, urlkey, digest, timestamp, blob, url, adds, own_time, own_hash)
     VALUES (:collection, :urlkey, :digest, :timestamp, :blob, :url, :adds, :ownTime, :ownHash)
     ON CONFLICT DO UPDATE SET adds = :adds, own_time = :ownTime, own_hash = :ownHash WHERE :adds IS NOT NULL`,
  ),
  hasLater: database.prepare(`SELECT 1 FROM rendered_texts WHERE ${OF_TEXT} AND timestamp > :timestamp LIMIT 1`),
  isAdded: database.prepare(
    `SELECT 1 FROM rendered_texts WHERE ${OF_TEXT} AND timestamp <= :timestamp AND adds LIMIT 1`,
  ),
  dueOne: database.prepare(
    `UPDATE rendered_texts SET due_ms = 0 WHERE ${OF_TEXT} AND timestamp = :timestamp AND blob = :blob`,
  ),
  dueOfPage: database.prepare(`UPDATE rendered_texts SET due_ms = 0 WHERE ${OF_PAGE}`),
  dueByCapture: database.prepare(
    `UPDATE rendered_texts SET due_ms = 0 WHERE ${OF_PAGE} AND adds IS NOT NULL
     AND iif(own_time <= timestamp, :time BETWEEN own_time AND timestamp, :time <= own_time)`,
  ),
  next: database.prepare("SELECT collection, urlkey, digest FROM rendered_texts WHERE due_ms <= ? LIMIT 1"),
  captures: database.prepare(
    `SELECT timestamp, blob, url, adds, own_hash FROM rendered_texts WHERE ${OF_TEXT} ORDER BY timestamp, blob`,
  ),
  postpone: database.prepare(`UPDATE rendered_texts SET due_ms = :dueMs WHERE ${OF_TEXT} AND due_ms IS NOT NULL`),
  reset: database.prepare(`UPDATE rendered_texts SET adds = NULL WHERE ${OF_TEXT} AND adds IS NOT NULL`),
  dueByBlob: database.prepare(
    `UPDATE rendered_texts SET due_ms = 0
     WHERE (collection, urlkey, digest) IN (SELECT collection, urlkey, digest FROM rendered_texts WHERE blob = ?)`,
  ),
  forget: database.prepare("DELETE FROM rendered_texts WHERE blob = ?"),
});

/**
 * Identifies the own text with which a rendered one was compared. Only a checksum is stored, because no trace of the digest
 * may stay after a withdrawal.
 */
const ownHashOf = (own: OwnCapture | undefined): number => crc32(own === undefined ? "" : `${own.digest} ${own.mime}`);

export class RenderedTexts {
  readonly #sql: ReturnType<typeof statements>;
  /** False until the first rendered text. Many archives have none, and need not look for them. */
  #hasAny: boolean;

  constructor(database: DatabaseSync) {
    this.#sql = statements(database);
    this.#hasAny = this.#sql.any.get() !== undefined;
  }

  /** The last capture of a page up to this time, or else its first one. */
  ownCapture(collection: string, urlkey: string, time: number): OwnCapture | undefined {
    const row = this.#sql.before.get(collection, urlkey, time) ?? this.#sql.after.get(collection, urlkey, time);
    if (row === undefined) return undefined;
    const [doc, timestamp] = [Number(row["doc"]), Number(row["timestamp"])];
    return { doc, timestamp, digest: unpackDigest(row["payload"]), mime: String(row["mime"]) };
  }

  /**
   * Records a capture of a rendered text that the indexer has just met. If it arrives out of the order of time, the text
   * becomes due to be compared again.
   */
  noteCapture(text: TextKey, capture: ComparedCapture): void {
    const { timestamp, blob, adds } = capture;
    this.#hasAny = true;
    this.#store(text, capture);
    const isInOrder =
      adds === undefined
        ? this.#sql.isAdded.get({ ...text, timestamp }) !== undefined
        : !adds || this.#sql.hasLater.get({ ...text, timestamp }) === undefined;
    if (!isInOrder) this.#sql.dueOne.run({ ...text, timestamp, blob });
  }

  /**
   * Call this when a page gets or loses a capture with its own text.
   *
   * @param time - the time of that capture. Absent if any of the page's captures may be gone
   */
  notePageChanged(page: number, time?: number): void {
    if (!this.#hasAny) return;
    if (time === undefined) this.#sql.dueOfPage.run({ page });
    else this.#sql.dueByCapture.run({ page, time });
  }

  /** @param nowMs - epoch milliseconds */
  nextDue(nowMs: number): TextKey | undefined {
    // The cast is safe, because the query's columns are the members of the type.
    return this.#hasAny ? (this.#sql.next.get(nowMs) as TextKey | undefined) : undefined;
  }

  /** In the order of their times. */
  *capturesOf(text: TextKey): Generator<ComparedCapture, void> {
    for (const row of this.#sql.captures.all({ ...text })) {
      const capture = { timestamp: Number(row["timestamp"]), blob: Number(row["blob"]), url: String(row["url"]) };
      const isCurrent =
        row["adds"] !== null &&
        row["own_hash"] === ownHashOf(this.ownCapture(text.collection, text.urlkey, capture.timestamp));
      yield { ...capture, adds: isCurrent ? row["adds"] === 1 : undefined };
    }
  }

  /** Records the result of a new comparison, after which the text is no longer due. */
  settle(text: TextKey, captures: readonly ComparedCapture[]): void {
    this.#sql.reset.run({ ...text });
    for (const capture of captures) if (capture.adds !== undefined) this.#store(text, capture);
    this.postpone(text, undefined);
  }

  /** @param dueMs - epoch milliseconds. `undefined` if the text is no longer due */
  postpone(text: TextKey, dueMs: number | undefined): void {
    this.#sql.postpone.run({ ...text, dueMs: dueMs ?? null });
  }

  forgetCapturesOf(blob: number): void {
    this.#sql.dueByBlob.run(blob);
    this.#sql.forget.run(blob);
  }

  #store(text: TextKey, { timestamp, blob, url, adds }: ComparedCapture): void {
    const own = this.ownCapture(text.collection, text.urlkey, timestamp);
    const compared = {
      adds: adds === undefined ? null : Number(adds),
      ownTime: own?.timestamp ?? NEVER,
      ownHash: ownHashOf(own),
    };
    this.#sql.note.run({ ...text, timestamp, blob, url, ...compared });
  }
}
