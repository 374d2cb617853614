/**
 * Messages and limits of `POST /search`, by which a node asks a peer to search its own index. The first two fields of a
 * request and the basic fields of a result are those of the original protocol. All others are optional, so that peers
 * that support only the original can take part. Unknown fields are ignored.
 */
import Type, { type Static } from "typebox";
import { MAX_PAGED_HITS, type SORT_ORDERS } from "../model/search/search-results.ts";
import { DOCUMENT_SAMPLE } from "./document-samples.ts";
import { base64Chars } from "./name-filter.ts";
import { PAGE_HASHES } from "./page-hashes.ts";

/** The values from the protocol's table of limits. */
export const SEARCH_LIMITS = {
  requestBytes: 4 * 1024,
  responseBytes: 1024 * 1024,
  queryBytes: 1024,
  /** 32 parts, and the operators between them. */
  conditionItems: 63,
  /** Results displayed to a user. */
  size: 100,
  /** Results and further hits with their features together. */
  hits: 400,
  /** Hits that can be paged to, and the largest `depth`. */
  depth: MAX_PAGED_HITS,
  /** Words per query. Scripts written without spaces yield many. */
  units: 512,
  /** Index terms that count as one word; a prefix expands to the most. */
  termsPerUnit: 100,
  languages: 64,
  /** Capture times of a result. */
  captureTimes: 32,
  /** Values of a facet. */
  facetValues: 50,
  /** Characters of a facet value, and of a media type. */
  valueChars: 255,
  /** Upper bound for the documents of one archive. */
  documents: 100_000_000_000,
  minTimeoutMs: 50,
  maxTimeoutMs: 10_000,
  defaultTimeoutMs: 2_000,
  /** For untrusted callers, per address or node id. */
  perSecond: 10,
  burst: 20,
  /** Per trusted peer, which queries on behalf of all its users. */
  trusted: { perSecond: 50, burst: 100 },
  concurrent: 64,
} as const;

/** Below the base path: the original captures of hits, so that the caller can verify the results. */
export const CAPTURES_PATH = "/captures";

/** Response header with the node's load as a percentage of its concurrency limit. */
export const LOAD_HEADER = "asfp-load";

export type SortOrder = (typeof SORT_ORDERS)[number];
export type DateOrder = Exclude<SortOrder, "relevance">;

/** `undefined` for relevance, and for orders that this version does not know. */
export function dateOrderOf(sort: string | undefined): DateOrder | undefined {
  return sort === "newest" || sort === "oldest" ? sort : undefined;
}

const Sort = Type.String({ maxLength: 32 });
const Time = Type.String({ pattern: "^[0-9]{4,14}$" });
const Value = Type.String({ minLength: 1, maxLength: 255 });
const Values = Type.Array(Value, { maxItems: 16 });
const Flag = Type.Optional(Type.Boolean());
export const Languages = Type.Array(Type.String({ maxLength: 35 }), { maxItems: SEARCH_LIMITS.languages });

export const SearchFiltersSchema = Type.Object({
  /** Inclusive capture times, 4 to 14 digits. */
  from: Type.Optional(Time),
  to: Type.Optional(Time),
  /** A host and its subdomains; a leading `*.` is ignored. */
  host: Type.Optional(Value),
  mime: Type.Optional(Values),
  lang: Type.Optional(Values),
  /** Names of collections; absent: all that the caller may read. */
  collections: Type.Optional(Type.Array(Value, { maxItems: 64 })),
});
export type SearchFilters = Static<typeof SearchFiltersSchema>;

export const SearchRequestSchema = Type.Object({
  query: Type.String({ minLength: 1, maxLength: SEARCH_LIMITS.queryBytes }),
  /** Pages must also meet this: parts of a query, `AND` and `OR`, in postfix notation. */
  condition: Type.Optional(
    Type.Array(Type.String({ maxLength: SEARCH_LIMITS.queryBytes }), { maxItems: SEARCH_LIMITS.conditionItems }),
  ),
  /** The caller has the feature `word-forms`; see `word-forms.ts`. */
  word_forms: Flag,
  /** The caller's remaining time when the request arrives. */
  timeout_ms: Type.Optional(Type.Number({ minimum: 0 })),
  query_id: Type.Optional(Type.String({ maxLength: 64 })),
  size: Type.Optional(Type.Integer({ minimum: 1, maximum: SEARCH_LIMITS.size })),
  /** Requests the features of each hit, and of further hits beyond `size`. */
  features: Flag,
  stats: Flag,
  /** With `features`: requests `page_hashes`. */
  page_hashes: Flag,
  /** The page languages of all queried archives. Query words are analysed by the rules of each. */
  languages: Type.Optional(Languages),
  /** How often the query was forwarded. A node serves only queries that come directly from their origin. */
  hops: Type.Optional(Type.Integer({ minimum: 0 })),
  filters: Type.Optional(SearchFiltersSchema),
  /** `newest` or `oldest`. Absent or unknown: `relevance`. */
  sort: Type.Optional(Sort),
  /** Number of pages to list in `results` and `others` together, for deep pages of results. */
  depth: Type.Optional(Type.Integer({ minimum: 1, maximum: SEARCH_LIMITS.depth })),
  /** Numbers (`hitNumberOf`) of the hits that are wanted among `results`, whatever their rank. */
  show: Type.Optional(Type.Array(Type.Integer({ minimum: 0, maximum: 0xffff_ffff }), { maxItems: SEARCH_LIMITS.size })),
  /**
   * On whose behalf the caller queries. `member`: a user who may see the caller's Federation collections. Absent or
   * unknown: `public`.
   */
  audience: Type.Optional(Type.String({ maxLength: 32 })),
  /** Asks for `origins`. */
  origins: Flag,
});
export type SearchRequestMessage = Static<typeof SearchRequestSchema>;

const Timestamp = Type.String({ pattern: "^[0-9]{14}$" });
export const Count = Type.Integer({ minimum: 0, maximum: SEARCH_LIMITS.documents });
const Key = Type.String({ minLength: 1, maxLength: 10_000 });
const Digest = Type.String({ maxLength: 200 });
const FacetValue = Type.String({ maxLength: SEARCH_LIMITS.valueChars });
const CollectionName = Type.String({ pattern: "^[a-z0-9]([-_a-z0-9]*[a-z0-9])?$", maxLength: 63 });
/** The years in which a matching text of the page was captured. Sent only if the response has all matches. */
const Years = Type.Array(Type.Integer({ minimum: 0, maximum: 9_999 }), { maxItems: SEARCH_LIMITS.facetValues });
const Host = Type.String({ maxLength: 255 });
/** SHA-256 of the archive file that holds a capture, so that an archive which withdrew the same file does not show it. */
export const FileHash = Type.String({ maxLength: 64 });

/** The inputs for ranking a hit; see `search/query/ranking.ts`. */
export const FeaturesSchema = Type.Object({
  /** 0: the whole query matches. 1: all plain words but one. 2: any. */
  level: Type.Union([Type.Literal(0), Type.Literal(1), Type.Literal(2)]),
  impacts: Type.Array(Type.Integer({ minimum: 0, maximum: 255 }), { maxItems: SEARCH_LIMITS.units }),
  /** `resource` or `error`. Absent or unknown: a page or document. */
  class: Type.Optional(Type.String({ maxLength: 32 })),
  depth: Type.Integer({ minimum: 0, maximum: 255 }),
  simhash: Type.String({ pattern: "^[0-9a-f]{16}$" }),
  /** Absent together with `title` for hits far from the best. */
  proximity: Type.Optional(Type.Number({ minimum: 0, maximum: 1 })),
  title: Type.Optional(
    Type.Object({
      units: Type.Array(Type.Integer({ minimum: 0, maximum: SEARCH_LIMITS.units - 1 }), { maxItems: 100 }),
      length: Type.Integer({ minimum: 0, maximum: 100 }),
    }),
  ),
});
export type FeaturesMessage = Static<typeof FeaturesSchema>;

export const MAX_SPELLING = 2 ** 20 - 1;
/** Set for a second page with the same key, whose URL differs in case. It is the same for that URL in every archive. */
const Spelling = Type.Integer({ minimum: 1, maximum: MAX_SPELLING });

export const SearchResultSchema = Type.Object({
  url: Type.String({ minLength: 1, maxLength: 8192 }),
  urlkey: Key,
  spelling: Type.Optional(Spelling),
  /** Newest capture that matches; the oldest if the hits are sorted by `oldest`. */
  timestamp: Timestamp,
  digest: Digest,
  title: Type.String({ maxLength: 4096 }),
  /** Shown in place of `title`. It has no part in the score. */
  shown_title: Type.Optional(Type.String({ maxLength: 4096 })),
  /** HTML: escaped text with `<mark>` around matches. */
  snippet: Type.String({ maxLength: 4096 }),
  /** Based on the responding node's own statistics. */
  score: Type.Number(),
  host: Type.Optional(Host),
  mime: Type.Optional(Type.String({ maxLength: SEARCH_LIMITS.valueChars })),
  language: Type.Optional(Type.String({ maxLength: 35 })),
  collection: Type.Optional(CollectionName),
  years: Type.Optional(Years),
  file: Type.Optional(FileHash),
  /** Why the index lacks some or all of its text. */
  omission: Type.Optional(Type.String({ maxLength: 35 })),
  captures: Type.Optional(
    Type.Object({
      count: Count,
      first: Timestamp,
      last: Timestamp,
      /** All of them, so that captures that several archives have are counted once. Absent when there are more. */
      times: Type.Optional(Type.Array(Timestamp, { maxItems: SEARCH_LIMITS.captureTimes })),
    }),
  ),
  features: Type.Optional(FeaturesSchema),
});
export type SearchResultMessage = Static<typeof SearchResultSchema>;

/** A further hit, without title and text. It only helps to put the hits of several archives in one order. */
export const OtherHitSchema = Type.Object({
  urlkey: Key,
  spelling: Type.Optional(Spelling),
  digest: Digest,
  host: Host,
  features: FeaturesSchema,
  /** As in a result; only if the hits are sorted by date. */
  timestamp: Type.Optional(Timestamp),
  /** Its newest capture that matches, if the hits are sorted by relevance. It decides between equally good texts of a page. */
  newest: Type.Optional(Timestamp),
  years: Type.Optional(Years),
  /** Its values in the facets, so that a page that several archives have is counted once. Empty: it has none. */
  facets: Type.Optional(Type.Object({ type: FacetValue, language: FacetValue, year: FacetValue })),
});
export type OtherHitMessage = Static<typeof OtherHitSchema>;

const Total = Type.Object({ value: Count, relation: Type.Union([Type.Literal("eq"), Type.Literal("gte")]) });
const Facet = Type.Array(Type.Object({ value: FacetValue, count: Count }), {
  maxItems: SEARCH_LIMITS.facetValues,
});

const Collections = Type.Array(Type.Object({ value: CollectionName, count: Count }), {
  maxItems: SEARCH_LIMITS.facetValues,
});

/** Numbers of 32 bits, big-endian, as base64: the lowest hashes of some documents; see `document-samples.ts`. */
export const Sample = Type.String({ maxLength: base64Chars(4 * DOCUMENT_SAMPLE) });

export const LevelSchema = Type.Object({
  level: Type.Union([Type.Literal(0), Type.Literal(1), Type.Literal(2)]),
  total: Total,
  /** Lower bound for the different URLs among the matches. The other counts have a URL once for each collection. */
  urls: Type.Optional(Count),
  /** Of all matches, if some are not sent as hits; see `page-hashes.ts`. */
  page_hashes: Type.Optional(Type.String({ maxLength: PAGE_HASHES.pages * PAGE_HASHES.chars })),
  facets: Type.Object({
    host: Facet,
    type: Facet,
    language: Facet,
    year: Facet,
    collection: Type.Optional(Collections),
    /** With `origins`: the copies that `collection` leaves out, which count for their owners' collections. */
    unlisted: Type.Optional(Collections),
  }),
});
export type LevelMessage = Static<typeof LevelSchema>;

export const StatsSchema = Type.Object({
  /**
   * Required by the original protocol. This node leaves it empty and ignores it: a value that changes with the index
   * would leak information about pages that the caller may not see.
   */
  epoch: Type.String({ maxLength: 64 }),
  /** Documents that the caller may see. */
  docs: Count,
  /** For each word of the query, its index terms and their document frequencies. */
  units: Type.Array(
    Type.Array(Type.Object({ term: Type.String({ maxLength: 1_000 }), df: Count }), {
      maxItems: SEARCH_LIMITS.termsPerUnit,
    }),
    { maxItems: SEARCH_LIMITS.units },
  ),
  /**
   * Samples by which documents that several archives hold are counted once: of all `docs`, and of the documents with
   * each word.
   */
  samples: Type.Optional(Type.Object({ docs: Sample, units: Type.Array(Sample, { maxItems: SEARCH_LIMITS.units }) })),
  /** Languages of these documents. */
  languages: Type.Optional(Languages),
  analyzer: Type.String({ maxLength: 64 }),
  scorer: Type.String({ maxLength: 64 }),
  /** Some of these numbers are estimates, because counting them would have taken too long. */
  estimated: Flag,
});
export type StatsMessage = Static<typeof StatsSchema>;

export const MAX_ORIGINS = 256;

const OriginSchema = Type.Object({
  /** As in hits and facets. */
  name: CollectionName,
  /** The node id of its owner, and its name there. */
  owner: Type.String({ maxLength: 64 }),
  collection: CollectionName,
  title: Type.String({ maxLength: 200 }),
});
export type OriginMessage = Static<typeof OriginSchema>;

export const Origins = Type.Optional(Type.Array(OriginSchema, { maxItems: MAX_ORIGINS }));

export const SearchResponseSchema = Type.Object({
  query_id: Type.Optional(Type.String({ maxLength: 64 })),
  took_ms: Type.Optional(Type.Number({ minimum: 0 })),
  /** The timeout expired before the whole index was searched. */
  timed_out: Flag,
  total: Type.Optional(Total),
  /** The order of the hits. A node that sends this also supports `depth` and `show`, and counts a page in all its years. */
  sort: Type.Optional(Sort),
  /** Confirms that the request's `condition` was applied. Peers without the feature ignore it. */
  condition: Flag,
  /** Confirms that the query's quoted words and prefixes were matched as written, in all searched documents. */
  as_written: Flag,
  stats: Type.Optional(StatsSchema),
  /** Totals and facets of each level that was tried, strictest first. */
  levels: Type.Optional(Type.Array(LevelSchema, { maxItems: 3 })),
  /** Best first. */
  results: Type.Array(SearchResultSchema, { maxItems: SEARCH_LIMITS.size }),
  others: Type.Optional(Type.Array(OtherHitSchema, { maxItems: SEARCH_LIMITS.depth })),
  /**
   * An upper bound on the score of any omitted match, by the responding node's statistics and before rescoring. 0 if
   * nothing was omitted.
   */
  rest: Type.Optional(Type.Number({ minimum: 0 })),
  /** Those of `filters.collections` that were searched. The others do not exist, or the caller may not read them. */
  collections: Type.Optional(Type.Array(Value, { maxItems: 64 })),
  /** Of the collections that the request, the hits and the facets name. */
  origins: Origins,
  /** The searched collections for which the node has no complete index. */
  unindexed: Origins,
  /** Parts of the query that were ignored because they occur on too many pages. */
  left_out: Type.Optional(Type.Array(Type.String({ maxLength: 255 }), { maxItems: 64 })),
  /** A prefix stands for more words than were searched for. */
  prefix_cut: Flag,
});
export type SearchResponseMessage = Static<typeof SearchResponseSchema>;
