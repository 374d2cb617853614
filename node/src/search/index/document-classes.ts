/**
 * Classifies the documents whose status the index does not know, from the catalog and without reading a file: those of
 * earlier programs, rendered texts, and those whose captures have changed. Works inside the writer's transaction.
 */
import type { DatabaseSync } from "node:sqlite";
import { contentStatus, isNote } from "../../archive/captures/record-class.ts";
import { digestKey } from "../../archive/warc/digest.ts";
import { isRedirect } from "../../model/captures/is-redirect.ts";
import { timestampText } from "../../model/captures/timestamp.ts";
import type { BlobRemoval } from "./blob-removal.ts";
import type { TextKey } from "./borrowed-texts.ts";
import { unpackDigest } from "./packed-digest.ts";
import { RENDERED_TEXT } from "./schema.ts";
import type { RecordLookup } from "./source.ts";
import { type ClassifiedText, type TextClass, textClassOf } from "./text-class.ts";

const DOCUMENTS_PER_STEP = 500;
/** The newest captures of a text that are examined. The first one usually decides. */
const MAX_SIGHTINGS = 50;
/** A browser records the text of a page within this time of its response. */
const RENDERING_SECONDS = 600;

interface Unclassified extends ClassifiedText {
  readonly doc: number;
  readonly page: number;
  readonly collection: string;
  readonly urlkey: string;
  readonly class: TextClass;
}

const statements = (database: DatabaseSync) => ({
  any: database.prepare("SELECT 1 FROM docs INDEXED BY docs_unclassified WHERE status IS NULL LIMIT 1"),
  next: database.prepare(
    `SELECT d.id AS doc, page, collection, urlkey, url, mime, coalesce(shown_title, title) AS title,
       length - title_words AS bodyWords, class
     FROM docs d INDEXED BY docs_unclassified CROSS JOIN pages p ON p.id = page WHERE status IS NULL LIMIT ${DOCUMENTS_PER_STEP}`,
  ),
  sightings: database.prepare(
    `SELECT timestamp, text, coalesce(s.digest, d.digest) AS digest
     FROM docs d CROSS JOIN sightings s ON s.page = d.page AND timestamp BETWEEN first AND last
     WHERE d.id = ? AND doc = d.id ORDER BY timestamp DESC LIMIT ${MAX_SIGHTINGS}`,
  ),
  setStatus: database.prepare("UPDATE docs SET status = ? WHERE id = ?"),
  setClass: database.prepare("UPDATE docs SET class = ?, rev = ? WHERE id = ?"),
});

export class DocumentClasses {
  readonly #sql: ReturnType<typeof statements>;
  readonly #removal: BlobRemoval;
  readonly #nextRev: () => number;

  constructor(database: DatabaseSync, removal: BlobRemoval, nextRev: () => number) {
    this.#sql = statements(database);
    this.#removal = removal;
    this.#nextRev = nextRev;
  }

  get isDue(): boolean {
    return this.#sql.any.get() !== undefined;
  }

  /** Classifies some documents, and removes those that are notes. */
  step(recordsAt: RecordLookup): void {
    // The columns are those of the type.
    for (const document of this.#sql.next.all() as unknown as Unclassified[]) {
      const status = this.#statusOf(document, recordsAt);
      if (status === undefined) {
        this.#removal.dropNote(document);
        continue;
      }
      this.#sql.setStatus.run(status, document.doc);
      const found = textClassOf(document, status);
      if (found !== document.class) this.#sql.setClass.run(found, this.#nextRev(), document.doc);
    }
  }

  /** The lowest status with which a text was captured; `undefined` if only notes have it. */
  #statusOf(document: Unclassified, recordsAt: RecordLookup): number | undefined {
    const statuses: number[] = [];
    const sightings = this.#sql.sightings.all(document.doc);
    for (const { timestamp, text, digest } of sightings) {
      const statusesAt = text === RENDERED_TEXT ? renderedStatuses : ownStatuses;
      statuses.push(
        ...statusesAt({ ...document, digest: unpackDigest(digest) }, timestampText(Number(timestamp)), recordsAt),
      );
      if (statuses.includes(200)) return 200;
    }
    if (statuses.length > 0) return Math.min(...statuses);
    return sightings.length === 0 ? 200 : undefined;
  }
}

function ownStatuses(
  { collection, urlkey, digest }: TextKey,
  timestamp: string,
  recordsAt: RecordLookup,
): readonly number[] {
  const records = recordsAt(collection, { urlkey, timestamp }, 0).filter((one) => digestKey(one.digest) === digest);
  // Its file was just withdrawn.
  if (records.length === 0) return [200];
  return records.filter((one) => !isNote(one)).map(contentStatus);
}

/** Those of the responses that the browser may have shown. It loads a page again after it has passed a check. */
function renderedStatuses(
  { collection, urlkey }: TextKey,
  timestamp: string,
  recordsAt: RecordLookup,
): readonly number[] {
  const statuses = recordsAt(collection, { urlkey, timestamp }, RENDERING_SECONDS)
    .filter((one) => !isNote(one) && !isRedirect(one) && contentStatus(one) !== 304)
    .map(contentStatus);
  return statuses.length === 0 ? [200] : statuses;
}
