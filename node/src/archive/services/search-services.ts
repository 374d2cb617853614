/** The searches of the archive: of its own index, of the federation, and of this index for peers. Types only. */
import type { Omission } from "../../model/search/text-omissions.ts";
import type { CollectionInventory } from "../../protocol/inventory.ts";
import type { DateOrder, SearchFilters, SearchResponseMessage, SortOrder } from "../../protocol/search-messages.ts";

export interface Clause {
  /** `prefix`: the text is a word prefix. A word or phrase may analyse to several terms in a row. */
  readonly kind: "words" | "prefix";
  readonly field: "any" | "title";
  /**
   * Set for peers that compare only stems, and would take any other hit for a false claim. The clause then matches the
   * stems of all searched languages in every page, with their full impact, and a prefix matches the beginning of stems.
   */
  readonly byStems?: true;
  readonly text: string;
  /** True when the user asked for exactly this sequence: it is never relaxed. */
  readonly exact: boolean;
  /** True if only these forms of the words match, apart from case and accents. Otherwise their other forms do too. */
  readonly asWritten: boolean;
}

export interface FacetFilter {
  /**
   * `urlkey`: one page, by its key (`captures/surt.ts`). `tag`: the key of a tagged page; tags of other archives match
   * no page.
   */
  readonly field: "host" | "type" | "language" | "urlkey" | "tag";
  readonly value: string;
  /** Of a `host` with a path: only the page with this key counts, and those whose keys have one of the prefixes. */
  readonly below?: { readonly key: string; readonly prefixes: readonly string[] };
}

export type Operator = "AND" | "OR";

export interface QueryLeaf {
  readonly negated: boolean;
}

export type Expression<Leaf extends QueryLeaf> =
  Leaf | { readonly operator: Operator; readonly operands: readonly Expression<Leaf>[] };

/** The filters of a leaf are alternatives, all of one field. */
export type ConditionLeaf = QueryLeaf & ({ readonly clause: Clause } | { readonly filters: readonly FacetFilter[] });
export type Condition = Expression<ConditionLeaf>;

/** Inclusive, 14 digits as numbers. */
export type TimeSpan = readonly [from: number, to: number];

/** The text and the time bounds of a search, as `search/query-parser.ts` parses them. */
export interface ParsedQuery {
  /** All groups must match; a group matches when any of its clauses does. */
  readonly groups: readonly (readonly Clause[])[];
  readonly excluded: readonly Clause[];
  /** Filters of the same field are alternatives; filters of different fields must all match. */
  readonly filters: readonly FacetFilter[];
  readonly excludedFilters: readonly FacetFilter[];
  /** What the members above cannot say. Pages must also meet it, and it does not count for ranking. */
  readonly condition?: Condition | undefined;
  /** Inclusive capture times, 14 digits as numbers. */
  readonly from: number | undefined;
  readonly to: number | undefined;
  /** Captures of these times do not count. Each has whole years. Never empty. */
  readonly gaps?: readonly TimeSpan[] | undefined;
  /** Absent: by relevance. With an order by date, only pages with all words match. */
  readonly order?: DateOrder | undefined;
}

export interface SearchRequest {
  /** The user's words, phrases, prefixes, fields (`host:`, `title:`, `type:`, `lang:`), operators and brackets. */
  readonly q: string;
  readonly collections: readonly string[];
  readonly limit: number;
  readonly offset: number;
  /** Inclusive bounds, 4 to 14 digits. */
  readonly from: string | undefined;
  readonly to: string | undefined;
  /** Absent: `relevance`. */
  readonly sort?: SortOrder | undefined;
  /** `q`, `from`, `to` and `sort`, if the caller has already parsed them. */
  readonly parsed?: ParsedQuery | undefined;
  /** From an earlier result for the same query. Excludes pages that were added since. */
  readonly snapshot?: string | undefined;
  /** Remaining time for the search, in milliseconds. Absent: the index's default limit. */
  readonly budgetMs?: number;
}

export interface SearchHit {
  readonly url: string;
  readonly collection: string;
  /** Newest matching capture; the oldest if the hits are sorted by `oldest`. */
  readonly timestamp: string;
  readonly title: string;
  /** HTML: escaped text with `<mark>` around matches, nothing else. */
  readonly snippet: string;
  /** Why the index lacks some or all of its text. */
  readonly omission?: Omission;
  readonly host: string;
  readonly mime: string;
  readonly language: string | undefined;
  readonly score: number;
  /** 64-bit SimHash of the text, in two halves; absent if unknown. */
  readonly simhash?: readonly [number, number] | undefined;
  /** All captures of the page in the index. */
  readonly captures: { readonly count: number; readonly first: string; readonly last: string };
}

export interface Facet {
  readonly value: string;
  readonly count: number;
  /** Set if the count may be too high or too low. */
  readonly isEstimate?: boolean;
}

export type FacetName = "host" | "type" | "language" | "year" | "collection";

export interface SearchResult {
  readonly total: number;
  /** True when `total` is a lower bound. */
  readonly totalIsLowerBound: boolean;
  /** The likely number of pages, if it is not known how many of them several archives have. */
  readonly totalEstimate?: number;
  readonly hits: readonly SearchHit[];
  readonly facets: {
    readonly host: readonly Facet[];
    readonly type: readonly Facet[];
    readonly language: readonly Facet[];
    /** A page counts in every year in which a matching text was captured. */
    readonly year: readonly Facet[];
    readonly collection?: readonly Facet[];
  };
  /** Set if pages that lack words are among the matches: 1 if they lack one, 2 if they have any. */
  readonly level?: 1 | 2 | undefined;
  /** The facets that have more values than are listed. */
  readonly cutFacets?: FacetName[];
  /** For further pages of the same result; absent if several archives responded. */
  readonly snapshot?: string;
  /** The query with spelling corrections for words that occur in no page; absent if all words were found. */
  readonly suggestion?: string;
  /** Words of the query that were ignored because they occur in too many pages. */
  readonly leftOut?: readonly string[];
  /** True if time ran out before all matching pages were found and scored. */
  readonly isCut?: boolean;
  /** True if a prefix stands for more words than were searched for. */
  readonly isPrefixCut?: boolean;
  /** True if quoted words or prefixes were matched by their stems in some pages. */
  readonly isInexact?: boolean;
  /** True if texts may have been replaced since the earlier pages of results, which can move hits between pages. */
  readonly mayHaveShifted?: boolean;
  readonly tookMs: number;
}

/** Throws `SearchError` (`BAD_QUERY` says what to change). */
export interface SearchService {
  /** @returns the result, and the number of documents searched: all that are visible in the requested collections */
  search(request: SearchRequest, signal: AbortSignal): Promise<SearchResult & { readonly documents: number }>;
}

/** A search as the HTTP layer receives it: of this archive, or of the federation. */
export interface FederatedRequest extends Omit<SearchRequest, "parsed"> {
  readonly scope: "federation" | "local";
  /** Time limit in milliseconds; absent: as set in the federation document. */
  readonly timeoutMs: number | undefined;
  /** On whose behalf peers are queried: `member` may also see hits of Federation collections. */
  readonly audience: "public" | "member";
  /** `similar`: pages with nearly the same text are shown once. */
  readonly collapse?: "similar" | "none";
  /** Collections that the user named. Peers search their collections of the same names. */
  readonly named: readonly string[] | undefined;
  /** Those of `collections` whose full text is switched off. */
  readonly withoutFullText?: readonly string[];
  /** For downloads: neither the cache nor the summaries of peers are relied on, and a merged response has a `listing`. */
  readonly needsListing?: boolean;
  /** Sent to peers and logged, so that the search can be followed. Absent: a new one. */
  readonly requestId?: string | undefined;
}

/** What proves that the hits of several searches are all matches. Pages are named by their URL keys. */
export interface PageListing {
  /** The pages of `hits` in their order, before similar ones are collapsed. */
  readonly shown: readonly string[];
  /** All matching pages; absent unless each archive that responded has listed all its matches in one response. */
  readonly all?: readonly string[];
  /** `some`: a peer has reported a match, sent or not. `unknown`: none has, but one was skipped or cut a prefix. */
  readonly peerMatches: "some" | "unknown" | "none";
}

/** The outcome of querying one archive. */
export interface ArchiveReport {
  readonly node_id: string;
  readonly status: string;
  readonly took_ms: number;
  /** Hits that it sent. */
  readonly returned: number;
  /** Hits in this result that it has. */
  readonly used: number;
  /** The number of documents visible to the caller, as it last reported; absent if it never did. */
  readonly documents?: number;
  /** Set if it matched quoted words or prefixes by their stems, in some or all of its pages. */
  readonly inexact?: boolean;
  /** Human-readable reason for a status other than `ok`. */
  readonly reason?: string;
}

/** A collection that was searched completely, in its own archive or in copies. */
export interface CoveredCollection {
  readonly node_id: string;
  readonly name: string;
  /** Ids of the nodes that searched it. */
  readonly answered_by: string[];
}

/** A hit of one or several archives. */
/** A collection with all its copies. */
export interface FoundCollection {
  /** Selects it in a search. */
  readonly value: string;
  /** Untrusted text, unless it has `local`. */
  readonly title: string;
  /** A node id. */
  readonly owner: string;
  /** Its stored name, if the user can read it in this archive. */
  readonly local?: string;
}

export interface FederatedHit extends SearchHit {
  /** Of a page whose collection is known only from a peer. */
  readonly foundIn?: FoundCollection;
  /** Ids of the nodes that have the page. */
  readonly sources: readonly string[];
  /** Number of near-duplicate hits on this result page that were collapsed into this one. */
  readonly similar?: number;
  /** This archive's own capture, if the hit shows another archive's. */
  readonly here?: Pick<SearchHit, "collection" | "timestamp" | "url">;
  /** `collection` is a mirror of this archive, which shows the page even if only other holders have it. */
  readonly isInMirror?: boolean;
  /** The page is only in archives that do not serve their captures to this one. */
  readonly isOutOfReach?: boolean;
}

export interface FederatedResponse
  extends Omit<SearchResult, "hits" | "leftOut" | "isCut" | "isPrefixCut" | "isInexact" | "mayHaveShifted"> {
  readonly hits: readonly FederatedHit[];
  /** The facet `collection` with each collection once, if peers were searched by the names that they store. */
  readonly collections?: (FoundCollection & Facet)[];
  readonly listing?: PageListing;
  readonly coverage: {
    /** Documents of the archives that responded, as a share of those of all archives whose number is known: 0 to 1. */
    readonly documents: number;
    /** This archive. */
    readonly local: ArchiveReport;
    readonly peers: {
      readonly selected: number;
      readonly answered: number;
      readonly partial: number;
      readonly failed: number;
    };
    /** Of the archives whose inventories are known. */
    readonly collections?: CoveredCollection[];
  };
  /** `exact`: the hits and their order are the same as from a single index of all archives. */
  readonly ranking: "exact" | "approximate";
  /** All peers that could have been queried, including those that were not. */
  readonly peers: readonly ArchiveReport[];
  /** Human-readable reason why the result is incomplete. */
  readonly notice?: string;
  /** Collections that this archive owns, and has not searched because their full text is switched off. */
  readonly withoutFullText?: string[];
  /**
   * Collections that may be missing, because a copy has no complete index and nobody answered in its place. Empty if all
   * of them are left out of this reader's lists.
   */
  readonly unindexed?: FoundCollection[];
  /** Collections of this archive with files whose text is not indexed yet. */
  readonly indexing?: string[];
  /** A collection was left out, because it is closed for a few seconds after a failover. */
  readonly isOpening?: boolean;
  /** Collections of this archive with captures whose text the index lacks, wholly or in part. */
  readonly partlyIndexed?: string[];
  /** Named collections that, as all peers have answered, none of them has for this user. */
  readonly unknownToPeers?: readonly string[];
}

/** Throws `SearchError` (`BAD_QUERY` says what to change). */
export interface FederatedSearchService {
  search(request: FederatedRequest, signal: AbortSignal): Promise<FederatedResponse>;
}

/** A query for this node's own index, as part of a federated search. */
export interface LeafQuery {
  readonly query: ParsedQuery;
  /** The collections that the caller may read. */
  readonly collections: readonly string[];
  /** Number of results to return. */
  readonly size: number;
  /** As in the protocol's request. */
  readonly depth?: number | undefined;
  readonly show?: readonly number[] | undefined;
  readonly pageHashes?: boolean | undefined;
  readonly budgetMs: number;
  /** Whether to return ranking features, and statistics. */
  readonly features: boolean;
  readonly stats: boolean;
  /** Languages of the pages of all queried archives. */
  readonly languages?: readonly string[];
}

/** A summary of what collections hold, for peers (`protocol/profile.ts`). */
export interface ProfileDocument {
  /** JSON. */
  readonly text: string;
  /** Changes with the text. */
  readonly etag: string;
}

/** Throws `SearchError` (`BAD_QUERY`, `OVERLOADED`). */
export interface LeafSearchService {
  /** Parses what a peer sent. `filters.collections` is left to the caller, which knows the access rules. */
  parse(text: string, filters: SearchFilters, condition?: readonly string[]): ParsedQuery;
  ask(query: LeafQuery, signal: AbortSignal): Promise<SearchResponseMessage>;
  /** @param collections - those that the caller may read */
  profile(collections: readonly string[], signal: AbortSignal): Promise<ProfileDocument>;
  /**
   * Those for which this archive answers for nobody: collections without full text, and mirrors whose index is catching
   * up. A search of such a mirror still finds what is indexed so far.
   */
  unindexed(collections: readonly string[], signal: AbortSignal): Promise<readonly string[]>;
  /** Omits the collections that are `unindexed`. An inventory stays the same object until it changes. */
  inventory(collections: readonly string[], signal: AbortSignal): Promise<readonly CollectionInventory[]>;
}
