/** Queries and results of a full-text index. They are plain data, because they are sent between threads. */

import type { ParsedQuery } from "../../archive/archive.ts";
import type { Facet } from "../../archive/services/search-services.ts";
import type { HiddenCaptures } from "../../archive/withdrawals/hidden-captures.ts";
import type { Omission } from "../../model/search/text-omissions.ts";
import type { TextClass } from "../index/text-class.ts";
import type { PositionFeatures } from "./ranking.ts";

export type { Clause, Condition, FacetFilter } from "../../archive/services/search-services.ts";

/** The visibility rules of one collection. */
export interface CollectionScope {
  readonly name: string;
  /** Captures after this are under embargo; 14 digits as a number. Absent: no embargo. */
  readonly cutoff: number | undefined;
  /** Captures that rules exclude, or that were withdrawn by their address. */
  readonly hidden?: readonly HiddenCaptures[];
  /** Hashes of withdrawn files whose text OpenSearch may still have. The embedded index needs none: it removes text at once. */
  readonly withdrawnFiles?: readonly string[];
  /** Of an index-only mirror: the node id of its owner. */
  readonly indexOf?: string;
}

/** A parsed query, with the access rules of the collections that it searches. */
export interface IndexQuery extends ParsedQuery {
  readonly scopes: readonly CollectionScope[];
  /** Languages whose stems are searched for in addition to those of this index, if the query matches by stems. */
  readonly languages?: readonly string[];
  /** Documents that arrived after this one are left out (`arrivals.ts`), so that further pages continue the same list. */
  readonly upTo?: number;
  /** A list needs only the first matching document of each page, by `order` or else by arrival. An engine may list the others too. */
  readonly isFirstPerPage?: boolean;
  /** With `isFirstPerPage`: no page is in two parts of the list, whose order then does not matter. */
  readonly isByPage?: boolean;
  /**
   * With `isFirstPerPage`: documents arrive with their first file (`first-file.ts`), not when they are indexed. A page can
   * then be in two parts of the list, because an earlier file was indexed in between.
   */
  readonly isByFile?: boolean;
}

/** A matching document in ranking order. */
export interface RankedDocument {
  readonly doc: number;
  readonly host: string;
  readonly score: number;
  readonly simhash: readonly [number, number];
}

export interface Facets {
  readonly host: readonly Facet[];
  readonly type: readonly Facet[];
  readonly language: readonly Facet[];
  readonly year: readonly Facet[];
  readonly collection: readonly Facet[];
}

/** 0: the whole query matches. 1: all plain words but one. 2: any plain word. Phrases, prefixes and fields always match. */
export type Level = 0 | 1 | 2;

export interface UnitFrequencies {
  readonly documents: number;
  /** Terms of each unit with the documents that have them. */
  readonly units: readonly (readonly { readonly term: string; readonly df: number }[])[];
  /** Languages of these documents, at most 64. */
  readonly languages: readonly string[];
  /**
   * Samples of these documents, and of those with any term of each unit, from which ranking estimates how common each
   * unit is. See `protocol/document-samples.ts`.
   */
  readonly samples: { readonly documents: Uint32Array; readonly units: readonly Uint32Array[] };
  /** True if a limit forced some of them to be estimates. */
  readonly estimated: boolean;
}

/** Matches of one level, counted as pages. */
export interface MatchCounts {
  readonly total: number;
  readonly totalIsLowerBound: boolean;
  readonly facets: Facets;
}

/** A document with all its ranking features, so that it can be ranked among those of other indexes. */
export interface Candidate extends RankedDocument {
  /** The same for the documents that make one hit. */
  readonly page: number;
  readonly urlkey: string;
  /** See `../index/spellings.ts`. */
  readonly spelling?: number | undefined;
  /** Of the capture that its hit opens. */
  readonly digest: string;
  /** The time of that capture, if the hits are sorted by relevance. */
  readonly newest?: number | undefined;
  readonly level: Level;
  /** Best impact of each unit, 0 to 255. Not a typed array, which is slow to pass between threads. */
  readonly impacts: readonly number[];
  readonly class: TextClass;
  /** Path segments of its URL. */
  readonly depth: number;
  /** Its values in the facets, empty where it has none; absent if they are not known. */
  readonly facets?: { readonly type: string; readonly language: string; readonly year: string } | undefined;
  /** The capture by which it is ordered, if the hits are sorted by date. */
  readonly timestamp?: number | undefined;
  /** The years of its page, if they are known and all matches are candidates. */
  readonly years?: readonly number[] | undefined;
  /** Absent for documents ranked far below the best. */
  readonly positionFeatures: PositionFeatures | undefined;
}

export interface CandidateRange {
  /** Number of pages to rank. */
  readonly limit: number;
  /** Whether only the best document of each page is returned. */
  readonly isOnePerPage?: boolean;
  /** How many of them are presented. */
  readonly shown: number;
  /** `hitNumberOf` the candidates that are presented whatever their rank. */
  readonly wanted?: readonly number[] | undefined;
  /** Whether the caller merges them with those of other indexes. Then all hits of stricter levels are presented. */
  readonly isRankedAgain: boolean;
  /** Whether the caller wants {@link CandidateResult.pageHashes}. An engine may ignore this. */
  readonly needsPageHashes?: boolean | undefined;
}

export interface CandidateResult {
  /** Ready for display, in display order. */
  readonly shown: readonly PresentedDocument[];
  /**
   * The best text of each page, best first. Other texts of these pages may follow. The pages of stricter levels than the
   * last one are all included.
   */
  readonly candidates: readonly Candidate[];
  /** The counts of each level that was tried, strictest first. `isDistinct`: no URL is counted in two collections. */
  readonly levels: readonly (MatchCounts & { readonly level: Level; readonly isDistinct?: boolean })[];
  /** Of all matches of the last level, if only some are candidates; see `protocol/page-hashes.ts`. */
  readonly pageHashes?: string | undefined;
  readonly statistics: UnitFrequencies;
  /**
   * Highest rough score that any other match can have; 0 when there is none. `undefined`: not all matches were found.
   */
  readonly rest: number | undefined;
  /** True when time ran out before every match was found and scored. */
  readonly isCut: boolean;
  /** Parts of the query that were dropped, because they are on too many pages. */
  readonly leftOut: readonly string[];
  /** True if a prefix stands for more words than were searched for. */
  readonly isPrefixCut?: boolean;
  /** True if the query has words that must match as written, but some visible documents have only stems. */
  readonly isInexact?: boolean;
}

/** Which hits are shown, in the order in which they are shown. */
export interface PageRange {
  readonly offset: number;
  readonly limit: number;
}

/** A page of hits, with what was counted for all. */
export interface MatchResult extends MatchCounts {
  readonly level: Level;
  readonly hits: readonly (PresentedDocument & Pick<RankedDocument, "score" | "simhash">)[];
  /** Number of documents that the caller may see. */
  readonly documents: number;
  /** The value for `upTo` in queries for further pages, so that they continue the same list. */
  readonly lastDocument: number;
  /** Query words that are on no page, each with a similarly spelt word. */
  readonly corrections: readonly Correction[];
  /** As in {@link CandidateResult}. */
  readonly isCut: boolean;
  /** As in {@link CandidateResult}. */
  readonly leftOut: readonly string[];
  /** As in {@link CandidateResult}. */
  readonly isPrefixCut?: boolean;
  /** As in {@link CandidateResult}. */
  readonly isInexact?: boolean;
}

/** A payload of a matching document, with the capture that a hit would show. */
export interface ListedMatch extends Pick<PresentedDocument, "collection" | "url" | "timestamp"> {
  readonly urlkey: string;
  readonly digest: string;
  /** With `isFirstPerPage`, which lists one payload of a document: the oldest visible capture of its text. */
  readonly since?: number | undefined;
}

/** Where a list of matches continues. Lists begin with the document that arrived last, so new pages do not shift them. */
export interface ListPosition {
  /** Identifies the index, because another one numbers its documents differently. */
  readonly index: string;
  readonly level: Level;
  /** The first file of the last document that was listed; 0 unless the list is by file. */
  readonly file: number;
  /** The arrival of that document, or its page if OpenSearch lists by page. */
  readonly doc: number;
}

/** A part of all matches of a query. */
export interface MatchList {
  readonly matches: readonly ListedMatch[];
  /** `undefined` after the last part. */
  readonly next: ListPosition | undefined;
  /** Matches may be missing: time ran out, words were ignored, or the list cannot be continued. */
  readonly isCut: boolean;
  /** As in {@link CandidateResult}. Matches may be missing too, but another attempt would not find them. */
  readonly isPrefixCut?: boolean;
  /** As in {@link CandidateResult}. */
  readonly isInexact?: boolean;
  /** Some visible documents have only stems, so they may match other queries later. */
  readonly isUpgrading?: boolean;
}

export const BROKEN_LIST: MatchList = { matches: [], next: undefined, isCut: true };

export interface Correction {
  readonly word: string;
  readonly replacement: string;
}

/** A hit ready for display. Times are 14 digits as numbers. */
export interface PresentedDocument {
  readonly doc: number;
  readonly url: string;
  readonly collection: string;
  readonly title: string;
  /** The title whose words are indexed, if readers see another. */
  readonly indexedTitle?: string;
  readonly host: string;
  readonly mime: string;
  readonly language: string | undefined;
  readonly snippet: string;
  readonly omission?: Omission | undefined;
  /** Hash of the archive file that holds the capture of this time. */
  readonly file: string | undefined;
  readonly timestamp: number;
  readonly captures: {
    readonly count: number;
    readonly first: number;
    readonly last: number;
    /** All capture times, unless there are too many. */
    readonly times: readonly number[] | undefined;
  };
}

/** Fraction of the time used for scoring. The rest is for presenting and sending hits. */
export const SCORING_SHARE = 0.6;
