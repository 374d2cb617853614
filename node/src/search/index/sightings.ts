/**
 * The table `sightings`, which lists the captures of each document (one indexed text of a page), with their payload digests.
 * The digests have no SQL index, because that would nearly double the space that crawling unchanged pages again takes. So a
 * digest is found by scanning the captures of its page. A page with many captures also has hints: rows in `digest_times`
 * that lead from a checksum of the digest to the times of its captures, without a scan.
 */
import type { DatabaseSync } from "node:sqlite";
import { crc32 } from "node:zlib";
import { type PackedDigest, packDigest, unpackDigest } from "./packed-digest.ts";
import { RENDERED_TEXT } from "./schema.ts";

/** Says under which page and document (row of `docs`) the text of a response body is indexed. */
export interface HeldPayload {
  readonly page: number;
  readonly doc: number;
  /**
   * The digest of the response body, as the table `sightings` stores it for each capture. `null` if the document stands for
   * only this one body, and has the digest in its own row of `docs`.
   */
  readonly stored: PackedDigest | null;
}

type NamedPayload = HeldPayload & { readonly digest: string };

export interface StoredSighting {
  /** The time of the capture as the number YYYYMMDDhhmmss. */
  readonly timestamp: number;
  readonly blob: number;
  /**
   * 0 for a revisit, 1 if the blob contains the response body itself, 2 (`RENDERED_TEXT`) for a text that a browser
   * rendered.
   */
  readonly text: number;
}

/** The first and last capture time of an indexed text, and a file that still contains it, after some captures were removed. */
interface Remainder {
  readonly first: number;
  readonly last: number;
  /** The sequence number of a blob from which the text can still be read; `undefined` when only revisits are left. */
  readonly holder: number | undefined;
}

/**
 * Up to this many captures of a page are simply scanned to find a digest, which takes about 50 µs. A page with more gets
 * rows in the lookup table `digest_times`.
 */
const MAX_SCANNED = 256;

/**
 * Selects the captures of one document. Its first and last time limit the scan, because a page may have thousands of other
 * texts.
 */
const OF_DOC = `page = :page AND doc = :doc
  AND timestamp BETWEEN (SELECT first FROM docs WHERE id = :doc) AND (SELECT last FROM docs WHERE id = :doc)`;

/** Statements that run for each capture use positional parameters, which bind faster. */
const statements = (database: DatabaseSync) => ({
  page: database.prepare("SELECT id FROM pages WHERE collection = ? AND urlkey = ?"),
  unshared: database.prepare("SELECT id FROM docs WHERE page = ? AND digest = ?"),
  shared: database.prepare("SELECT doc FROM sightings WHERE page = ? AND digest = ? ORDER BY timestamp DESC LIMIT 1"),
  add: database.prepare(
    `INSERT INTO sightings(page, timestamp, doc, blob, text, digest) VALUES (?, ?, ?, ?, ?, ?)
     ON CONFLICT DO UPDATE SET text = excluded.text, digest = excluded.digest WHERE excluded.text > text`,
  ),
  hasHints: database.prepare("SELECT 1 FROM digest_times WHERE page = ? LIMIT 1"),
  hinted: database.prepare(
    `SELECT doc FROM digest_times h CROSS JOIN sightings s USING (page, timestamp)
     WHERE h.page = ? AND hint = ? AND digest = ? ORDER BY h.timestamp DESC LIMIT 1`,
  ),
  addHint: database.prepare("INSERT OR IGNORE INTO digest_times(page, hint, timestamp) VALUES (?, ?, ?)"),
  dropHints: database.prepare("DELETE FROM digest_times WHERE page = ?"),
  isCrowded: database.prepare(`SELECT 1 FROM sightings WHERE page = ? LIMIT 1 OFFSET ${MAX_SCANNED}`),
  digests: database.prepare("SELECT digest, timestamp FROM sightings WHERE page = ? AND digest IS NOT NULL"),
  dropOfBlob: database.prepare("DELETE FROM sightings WHERE blob = ? AND page = ?"),
  dropRendered: database.prepare(
    `DELETE FROM sightings WHERE page = ? AND timestamp = ? AND doc = ? AND blob = ? AND text = ${RENDERED_TEXT}`,
  ),
  has: database.prepare("SELECT 1 FROM sightings WHERE page = ? AND timestamp = ? AND doc = ? AND blob = ?"),
  payloads: database.prepare(
    `SELECT digest AS stored, coalesce(digest, (SELECT digest FROM docs WHERE id = :doc)) AS payload
     FROM sightings WHERE ${OF_DOC} GROUP BY digest HAVING max(text) <= :text`,
  ),
  firstHeld: database.prepare(
    `SELECT timestamp FROM sightings WHERE ${OF_DOC} AND digest IS :stored AND text = 1 ORDER BY timestamp LIMIT 1`,
  ),
  other: database.prepare(`SELECT 1 FROM sightings WHERE ${OF_DOC} AND digest IS NOT :stored LIMIT 1`),
  take: database.prepare(`DELETE FROM sightings WHERE ${OF_DOC} AND digest IS :stored RETURNING timestamp, blob, text`),
  takeHinted: database.prepare(
    `DELETE FROM sightings WHERE page = :page AND doc = :doc AND digest = :stored
       AND timestamp IN (SELECT timestamp FROM digest_times WHERE page = :page AND hint = :hint)
     RETURNING timestamp, blob, text`,
  ),
  // Each subquery stops at its first row. This must be fast, because replacing an outdated text runs it once for each of the
  // response bodies that have that text.
  remainder: database.prepare(
    `SELECT (SELECT min(timestamp) FROM sightings WHERE ${OF_DOC}) AS first,
       (SELECT max(timestamp) FROM sightings WHERE ${OF_DOC}) AS last,
       coalesce(
         (SELECT blob FROM sightings INDEXED BY sightings_by_blob WHERE blob = :owner AND ${OF_DOC} AND text > 0 LIMIT 1),
         (SELECT blob FROM sightings WHERE ${OF_DOC} AND text > 0 ORDER BY timestamp DESC LIMIT 1)) AS holder`,
  ),
});

export type DocumentPlace = Pick<HeldPayload, "page" | "doc">;

/**
 * Is told when a capture of a page is added or removed. Texts that a browser rendered are indexed only if they add words to
 * the page's responses, so they must then be compared with those again.
 */
interface PageObserver {
  notePageChanged(page: number, timestamp?: number): void;
}

export class Sightings {
  readonly #sql: ReturnType<typeof statements>;

  readonly #rendered: PageObserver;

  constructor(database: DatabaseSync, rendered: PageObserver) {
    this.#rendered = rendered;
    this.#sql = statements(database);
  }

  pageOf(collection: string, urlkey: string): number | undefined {
    return this.#sql.page.get(collection, urlkey)?.["id"] as number | undefined;
  }

  /** Finds the indexed text of the response body with this digest. `undefined` if that text is not indexed for this page. */
  find(page: number | undefined, digest: string): HeldPayload | undefined {
    if (page === undefined) return undefined;
    const unshared = this.#sql.unshared.get(page, digest);
    if (unshared !== undefined) return { page, doc: Number(unshared["id"]), stored: null };
    const stored = packDigest(digest);
    const shared = this.#sql.hasHints.get(page)
      ? this.#sql.hinted.get(page, crc32(stored), stored)
      : this.#sql.shared.get(page, stored);
    return shared && { page, doc: Number(shared["doc"]), stored };
  }

  /** Adds a capture to an indexed text. The caller must update that text's first and last capture time in the table `docs`. */
  add({ page, doc, stored }: HeldPayload, { timestamp, blob, text }: StoredSighting, isNewPage = false): void {
    this.#sql.add.run(page, timestamp, doc, blob, text, stored);
    if (text !== RENDERED_TEXT) this.#rendered.notePageChanged(page, timestamp);
    if (stored === null || isNewPage) return;
    if (this.#sql.hasHints.get(page)) this.#sql.addHint.run(page, crc32(stored), timestamp);
    else if (this.#sql.isCrowded.get(page)) {
      for (const row of this.#sql.digests.all(page)) {
        this.#sql.addHint.run(page, crc32(row["digest"] as PackedDigest), Number(row["timestamp"]));
      }
    }
  }

  /**
   * Removes the captures that a page has in a blob. The page's rows in the lookup table `digest_times` go too, because they
   * have checksums of the removed digests; `add` builds them again.
   */
  dropOfBlob(page: number, blob: number): void {
    this.#sql.dropOfBlob.run(blob, page);
    this.#sql.dropHints.run(page);
    this.#rendered.notePageChanged(page);
  }

  /**
   * Removes the row which says that a browser rendered this text at this time, in this blob.
   *
   * @returns whether there was such a row
   */
  dropRendered({ page, doc }: DocumentPlace, { timestamp, blob }: Omit<StoredSighting, "text">): boolean {
    return this.#sql.dropRendered.run(page, timestamp, doc, blob).changes > 0;
  }

  /** Whether this indexed text already has a capture with the same second and blob. The table's primary key allows only one. */
  isTaken({ page, doc }: DocumentPlace, { timestamp, blob }: StoredSighting): boolean {
    return this.#sql.has.get(page, timestamp, doc, blob) !== undefined;
  }

  payloadsOf(place: DocumentPlace): readonly NamedPayload[] {
    return this.#payloads(place, RENDERED_TEXT);
  }

  /**
   * Lists the response bodies with this indexed text for which the page has only revisits, and no capture that contains the
   * body.
   */
  unheldPayloadsOf(place: DocumentPlace): readonly NamedPayload[] {
    return this.#payloads(place, 0);
  }

  /** The time of the earliest capture that contains this response body and is not a revisit; infinity if there is none. */
  firstHeldAt({ page, doc, stored }: HeldPayload): number {
    return Number(this.#sql.firstHeld.get({ page, doc, stored })?.["timestamp"] ?? Number.POSITIVE_INFINITY);
  }

  isOnlyPayload({ page, doc, stored }: HeldPayload): boolean {
    return stored === null || this.#sql.other.get({ page, doc, stored }) === undefined;
  }

  /** Removes the page's captures of one response body, including its revisits, and returns them. */
  take({ page, doc, stored }: HeldPayload): readonly StoredSighting[] {
    const rows =
      stored !== null && this.#sql.hasHints.get(page)
        ? this.#sql.takeHinted.all({ page, doc, stored, hint: crc32(stored) })
        : this.#sql.take.all({ page, doc, stored });
    // The cast is safe, because the query's columns are the members of the type.
    const captures = rows as unknown as StoredSighting[];
    for (const { timestamp, text } of captures)
      if (text !== RENDERED_TEXT) this.#rendered.notePageChanged(page, timestamp);
    return captures;
  }

  /**
   * Finds the first and last capture time of an indexed text, and a blob that contains the text (`holder`).
   *
   * @param owner - the blob to return as `holder` if it still contains the text
   * @returns `undefined` if the text has no captures left
   */
  remainderOf({ page, doc }: DocumentPlace, owner: number): Remainder | undefined {
    const { first, last, holder } = this.#sql.remainder.get({ page, doc, owner }) ?? {};
    if (typeof first !== "number") return undefined;
    return { first, last: Number(last), holder: (holder ?? undefined) as number | undefined };
  }

  /**
   * Lists the distinct response bodies among the captures of an indexed text.
   *
   * @param text - a body is listed only if none of its captures has a higher value in the column `text`. So 0 lists the
   *   bodies that have only revisits, and `RENDERED_TEXT` lists all
   */
  #payloads({ page, doc }: DocumentPlace, text: number): readonly NamedPayload[] {
    return this.#sql.payloads.all({ page, doc, text }).map((row) => ({
      page,
      doc,
      stored: row["stored"] as HeldPayload["stored"],
      digest: unpackDigest(row["payload"]),
    }));
  }
}
