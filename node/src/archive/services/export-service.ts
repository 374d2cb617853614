/** The interface to exports of captures, texts and links as rows. Types only. `docs/reference/exports.md` describes them. */
import type { SelectedSite } from "../../contract/collections/site-address.ts";
import type { KeyRange } from "../catalog/key-ranges.ts";
import type { NamedCapture, OriginalSources } from "./raw-capture-service.ts";
import type { SearchHit, SearchRequest } from "./search-services.ts";

export type ExportContent = "captures" | "texts" | "links";

interface StoredRecord extends NamedCapture {
  readonly file: string;
  readonly offset: number;
  /** Of records that share a compressed member, at most the first has one. */
  readonly length: number | null;
}

interface CaptureRow extends StoredRecord {
  readonly kind: "capture";
  readonly urlkey: string;
  readonly record: string;
  readonly method: string;
  readonly status: number | null;
  readonly mime: string | null;
  readonly digest: string | null;
  readonly redirect: string | null;
  /** Only of a revisit: the record with its content; `null` if the caller can read none. */
  readonly original?: (StoredRecord & { readonly digest: string | null }) | null;
  readonly host: string | null;
}

interface ContentRow extends NamedCapture {
  /** Only of a revisit: the digest of the record that supplied the content. */
  readonly originalDigest?: string | null;
}

interface TextRow extends ContentRow {
  readonly kind: "text";
  readonly status: number;
  readonly mime: string;
  readonly rendered: boolean;
  readonly language: string | null;
  readonly title: string;
  readonly text: string;
  readonly hiddenText: string;
}

interface LinkRow extends ContentRow {
  readonly kind: "link";
  readonly relation: "page" | "resource" | "redirect";
  readonly target: string;
  readonly text: string | null;
}

export type GapReason = "truncated" | "too-large" | "original-missing" | "index-only" | "damaged" | "unreadable";

/** A capture whose text or links are missing from the export, wholly or in part. */
interface GapRow extends NamedCapture {
  readonly kind: "gap";
  readonly reason: GapReason;
}

/** Only the rows of a collection have a cursor. */
export type ExportRow = (CaptureRow | TextRow | LinkRow | GapRow) & { readonly cursor?: string };

/** The position of a row in the export of a collection. */
export interface ExportCursor {
  readonly urlkey: string;
  readonly timestamp: string;
  /** Tells apart the captures of one key and second. */
  readonly record: string;
  /** Among the rows of its capture, from 1. */
  readonly row: number;
}

/** A part of a collection. What is absent sets no bound. */
export interface ExportSelection {
  /** At most one of `site` and `keys` is set. */
  readonly site?: SelectedSite | undefined;
  readonly keys?: readonly KeyRange[] | undefined;
  /** Inclusive, 14 digits. */
  readonly timeFrom?: string | undefined;
  readonly timeTo?: string | undefined;
  readonly after?: ExportCursor | undefined;
}

export type ExportedSearch = Pick<SearchRequest, "q" | "collections" | "from" | "to" | "sort">;

export interface ExportBatch {
  readonly rows: readonly ExportRow[];
  /** The collections whose originals the rows use, each with the `confirm` of `ReadableCollections`. */
  readonly originalsIn?: ReadonlyMap<string, () => void>;
  /** The search did not find all of its matches. */
  readonly lacksMatches?: boolean;
  /** Set if quoted words or prefixes were matched by their stems in some pages. */
  readonly isInexact?: boolean;
}

export interface HitBatch {
  readonly hits: readonly SearchHit[];
  /** The search did not find all of its matches. */
  readonly lacksMatches: boolean;
}

/** Only visible captures are exported. Nothing is read before the next batch is requested. */
export interface ExportService {
  /** In the order of the index. */
  ofCollection(
    collection: string,
    selection: ExportSelection,
    content: ExportContent,
    sources: OriginalSources,
    signal: AbortSignal,
  ): AsyncIterable<ExportBatch>;
  /** The newest matching capture of each version of a page, in this archive. Throws `SearchError`. */
  ofSearch(
    search: ExportedSearch,
    content: ExportContent,
    sources: OriginalSources,
    signal: AbortSignal,
  ): AsyncIterable<ExportBatch>;
  /** One hit for each matching page in this archive, unordered unless by date. Throws `SearchError`. */
  hitsOf(search: ExportedSearch, needsAllWords: boolean, signal: AbortSignal): AsyncIterable<HitBatch>;
}
