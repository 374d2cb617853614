/** Looks up which texts of a page are already indexed, so that they need not be read again. */
import type { DatabaseSync } from "node:sqlite";
import { timestampText } from "../../model/captures/timestamp.ts";
import type { OwnText } from "../text/rendered-text.ts";
import type { Original } from "./borrowed-texts.ts";
import { statusInKey } from "./document-writer.ts";
import { unpackDigest } from "./packed-digest.ts";
import { PASSAGE_IDS, PASSAGES_OF_DOCUMENT, type PackedPassage, unpackPassages } from "./passages.ts";
import type { RenderedTexts } from "./rendered-texts.ts";
import type { Sightings } from "./sightings.ts";
import type { SourceCapture } from "./source.ts";

const PAGE_ID = "(SELECT id FROM pages WHERE collection = ?1 AND urlkey = ?2)";

/** These use positional parameters, which bind faster: they run once per capture. */
const statements = (database: DatabaseSync) => ({
  row: database.prepare(
    "SELECT title, shown_title, coalesce(main_words, length - title_words) AS main FROM docs WHERE id = ?",
  ),
  labels: database.prepare("SELECT url, mime, digest FROM docs WHERE id = ?"),
  passages: database.prepare(PASSAGES_OF_DOCUMENT),
  holder: database.prepare(
    `SELECT timestamp, s.blob, hash, coalesce(s.digest, d.digest) AS digest
     FROM sightings s JOIN blob_stats b ON b.blob = s.blob JOIN docs d ON d.id = ?3
     WHERE s.page = ${PAGE_ID} AND doc = ?3 AND text = 1 LIMIT 1`,
  ),
});

export interface KnownText extends OwnText {
  /** Where to read the body, if the database does not keep it. */
  readonly holder: (Original & { readonly digest: string }) | undefined;
}

type LabelledCapture = Pick<SourceCapture, "urlkey" | "digest" | "timestamp" | "url" | "mime" | "status">;

interface KnownTextsOptions {
  readonly sightings: Sightings;
  readonly rendered: Pick<RenderedTexts, "ownCapture">;
  readonly isRenewable: (doc: number) => boolean;
  readonly keepsBodies: boolean;
}

export class KnownTexts {
  readonly #sql: ReturnType<typeof statements>;
  readonly #options: KnownTextsOptions;

  constructor(database: DatabaseSync, options: KnownTextsOptions) {
    this.#sql = statements(database);
    this.#options = options;
  }

  /**
   * Whether a text is indexed.
   *
   * @param isRenewed - if true, a text does not count if reading it again may give a better one
   */
  holds(collection: string, urlkey: string, digest: string, isRenewed = false): boolean {
    const { sightings, isRenewable } = this.#options;
    const held = sightings.find(sightings.pageOf(collection, urlkey), digest);
    return held !== undefined && !(isRenewed && isRenewable(held.doc));
  }

  /**
   * Whether a capture has to be read although its payload is indexed. A payload can be captured under several spellings
   * of a URL, or with several types or statuses. Its document is made of the earliest capture, whichever was indexed first.
   */
  supersedes(collection: string, { urlkey, digest, timestamp, url, mime, status = 200 }: LabelledCapture): boolean {
    const { sightings } = this.#options;
    const held = sightings.find(sightings.pageOf(collection, urlkey), digest);
    const indexed = held && this.#sql.labels.get(held.doc);
    if (held === undefined || indexed === undefined) return false;
    const labels = [url, status, mime].join(" ");
    const indexedLabels = [indexed["url"], statusInKey(indexed["digest"]), indexed["mime"]].join(" ");
    if (labels === indexedLabels) return false;
    const first = sightings.firstHeldAt(held);
    return Number(timestamp) < first || (Number(timestamp) === first && labels < indexedLabels);
  }

  /** The text of the last capture of a page up to this time, or else of its first one. */
  at(collection: string, urlkey: string, timestamp: string): KnownText | undefined {
    const sighting = this.#options.rendered.ownCapture(collection, urlkey, Number(timestamp));
    const doc = sighting?.doc ?? 0;
    const row = sighting && this.#sql.row.get(doc);
    if (row === undefined) return undefined;
    // The columns are those of the type.
    const passages = this.#sql.passages.all(doc * PASSAGE_IDS) as unknown as PackedPassage[];
    const held = this.#options.keepsBodies ? undefined : this.#sql.holder.get(collection, urlkey, doc);
    return {
      title: String(row["title"]),
      ...(row["shown_title"] !== null && { shownTitle: String(row["shown_title"]) }),
      body: unpackPassages(passages).join(""),
      mainWords: Number(row["main"]),
      holder: held && {
        blob: { sequence: Number(held["blob"]), hash: String(held["hash"]), collection },
        urlkey,
        digest: unpackDigest(held["digest"]),
        timestamp: timestampText(Number(held["timestamp"])),
      },
    };
  }
}
