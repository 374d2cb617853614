/**
 * Keeps track of rendered texts, inside the indexer's transaction. A rendered text is what a browser showed during a crawl,
 * after the page's scripts ran. The page's own text, in contrast, is extracted from the server's response.
 *
 * A rendered text is indexed only if it adds something to the own text of that time, starting with the first capture at
 * which it does. Files are indexed in any order, and can be withdrawn, so the own text of that time may change afterwards.
 * The rendered text is then marked as due to be compared again (`compare-rendered.ts`).
 */
import type { DatabaseSync } from "node:sqlite";
import { crc32 } from "node:zlib";
import type { TextKey } from "./borrowed-texts.ts";
import { unpackDigest } from "./packed-digest.ts";
import { RENDERED_TEXT } from "./schema.ts";

export interface RenderedCapture {
  /** The time of the capture as the number YYYYMMDDhhmmss. */
  readonly timestamp: number;
  readonly blob: number;
  readonly url: string;
}

export interface ComparedCapture extends RenderedCapture {
  /**
   * Whether the text that the browser rendered at this capture adds words to the text of the page's response. `undefined` if
   * the two were not compared, or if the response's text has changed since.
   */
  readonly adds: boolean | undefined;
}

/** The capture whose response gives a page's text at some time. A text that a browser rendered is compared with that text. */
export interface OwnCapture {
  readonly doc: number;
  readonly timestamp: number;
  readonly digest: string;
  /**
   * The media type as which the response body was parsed for its text. If captures of a page have the same body but
   * different types, the oldest capture decides. So this value can change when an older capture is indexed later.
   */
  readonly mime: string;
}

/**
 * Later than any real timestamp. The column `own_time` has the time of the response with which a browser-rendered text was
 * compared, or this value if the page has no indexed response.
 */
const NEVER = 10 ** 14;
const OF_TEXT = "collection = :collection AND urlkey = :urlkey AND digest = :digest";
const OF_PAGE = "(collection, urlkey) = (SELECT collection, urlkey FROM pages WHERE id = :page)";
/**
 * Selects the captures of a page whose text comes from the server's response, and not from a browser's rendering. These are
 * the captures with a body (`text = 1`), and the revisits (`text = 0`) unless they repeat a rendered text.
 */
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
 * Identifies the response with whose text a browser-rendered text was compared, to notice when the comparison is outdated.
 * Only a checksum is stored, because the response may be withdrawn, and its digest must then not stay in the database.
 */
const ownHashOf = (own: OwnCapture | undefined): number => crc32(own === undefined ? "" : `${own.digest} ${own.mime}`);

export class RenderedTexts {
  readonly #sql: ReturnType<typeof statements>;
  /** False until the first browser-rendered text is recorded. Many archives have none, and skip the queries for them. */
  #hasAny: boolean;

  constructor(database: DatabaseSync) {
    this.#sql = statements(database);
    this.#hasAny = this.#sql.any.get() !== undefined;
  }

  /**
   * Finds the response that gives a page's text at this time: the last capture up to then or, if there is none, the first
   * one after it. Texts that a browser rendered do not count.
   */
  ownCapture(collection: string, urlkey: string, time: number): OwnCapture | undefined {
    const row = this.#sql.before.get(collection, urlkey, time) ?? this.#sql.after.get(collection, urlkey, time);
    if (row === undefined) return undefined;
    const [doc, timestamp] = [Number(row["doc"]), Number(row["timestamp"])];
    return { doc, timestamp, digest: unpackDigest(row["payload"]), mime: String(row["mime"]) };
  }

  /**
   * Records that a browser rendered this text at one capture. Such a text is indexed from the first capture at which it adds
   * words to the page's response. If captures are indexed out of the order of their times, that first capture may change,
   * and the text is then marked to be compared again.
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
   * Marks the browser-rendered texts of a page to be compared again with the text of its responses. Call this when a
   * response or a revisit of the page is added to the index or removed from it, but not for a rendered text.
   *
   * @param time - the time of that capture, which limits the marks to the texts that it can affect. Omit it if you do not
   *   know which captures were removed, to mark all rendered texts of the page
   */
  notePageChanged(page: number, time?: number): void {
    if (!this.#hasAny) return;
    if (time === undefined) this.#sql.dueOfPage.run({ page });
    else this.#sql.dueByCapture.run({ page, time });
  }

  /**
   * Returns a browser-rendered text that is due to be compared again with the text of its page's response, if there is one.
   *
   * @param nowMs - epoch milliseconds
   */
  nextDue(nowMs: number): TextKey | undefined {
    // The cast is safe, because the query's columns are the members of the type.
    return this.#hasAny ? (this.#sql.next.get(nowMs) as TextKey | undefined) : undefined;
  }

  /** Lists the captures at which a browser rendered this text, oldest first. */
  *capturesOf(text: TextKey): Generator<ComparedCapture, void> {
    for (const row of this.#sql.captures.all({ ...text })) {
      const capture = { timestamp: Number(row["timestamp"]), blob: Number(row["blob"]), url: String(row["url"]) };
      const isCurrent =
        row["adds"] !== null &&
        row["own_hash"] === ownHashOf(this.ownCapture(text.collection, text.urlkey, capture.timestamp));
      yield { ...capture, adds: isCurrent ? row["adds"] === 1 : undefined };
    }
  }

  /**
   * Records for each capture of a browser-rendered text whether it adds words to the page's response, and removes the mark
   * that the text must be compared again.
   */
  settle(text: TextKey, captures: readonly ComparedCapture[]): void {
    this.#sql.reset.run({ ...text });
    for (const capture of captures) if (capture.adds !== undefined) this.#store(text, capture);
    this.postpone(text, undefined);
  }

  /**
   * Changes when a browser-rendered text that waits for a new comparison with its page's response is compared.
   *
   * @param dueMs - epoch milliseconds. `undefined` if no comparison is needed any more
   */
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
