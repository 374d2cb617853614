/**
 * Reads what ranking needs from the doc values (stored columns) of an OpenSearch hit. A page has one document for each
 * version of its text, so this file also chooses the version by which the page is ranked.
 */

import { spellingIn } from "../index/spellings.ts";
import type { TextClass } from "../index/text-class.ts";
import { tieBreakerOf } from "../index/tie-breaker.ts";
import { yearOf } from "../index/year-unit.ts";
import type { Candidate, IndexQuery, Level } from "../query/index-query.ts";
import { classFactor, hitScore } from "../query/ranking.ts";
import { captureFor } from "../query/shown-captures.ts";
import { CAPTURE_FIELDS, type CaptureFields, shownCaptures } from "./captures.ts";
import { dependsOnTime } from "./filters.ts";
import { hasExactScore, impactsOf } from "./impacts.ts";
import type { Hit } from "./requests.ts";

/**
 * Ranked hits are sorted by score, then by a hash that breaks ties, then by their newest capture. OpenSearch returns the sort
 * values with each hit, so {@link rankedFields} does not request them again.
 */
export const RANKED_ORDER = ["_score", "tie", { last: "desc" }] as const;

const NUMBERS = ["doc", "page", "depth", "simhash_a", "simhash_b"] as const;
const TEXTS = ["urlkey", "digest", "host", "mime"] as const;

/**
 * The fields that OpenSearch returns with a ranked hit. Some are optional, because after an upgrade the index of an earlier
 * format is still searched until its replacement is verified. For example, format 1 has no `text_bytes` and no stored title.
 */
type RankedFields = Record<(typeof NUMBERS)[number], readonly [number]> &
  Record<(typeof TEXTS)[number], readonly [string]> & {
    readonly text_bytes?: [number];
    readonly language?: [string];
    readonly class?: [TextClass];
    readonly has_forms?: [boolean];
    readonly title_terms?: [string];
  };
export type RankedHit = Hit<never, RankedFields | (RankedFields & CaptureFields)>;

export interface Match extends Omit<Candidate, "score" | "positionFeatures"> {
  readonly tie: number;
  readonly sizeBytes: number;
  /**
   * Whether this is surely the best version of its page's text. False if OpenSearch, which scores and breaks ties slightly
   * differently from the node, may have passed over a better version. The searcher then fetches the other versions too.
   */
  readonly isCertain: boolean;
  /**
   * The stems and written forms of the title's words, with which a query of one word is ranked without fetching the whole
   * document. `undefined` for other queries, and for documents that lack the field `title_terms`.
   */
  readonly titleTerms: string | undefined;
}

export function candidateOf(match: Match, score: number, positionFeatures: Candidate["positionFeatures"]): Candidate {
  const { tie: _tie, sizeBytes: _size, isCertain: _isCertain, titleTerms: _terms, ...features } = match;
  return { ...features, score, positionFeatures };
}

/**
 * The fields to request from OpenSearch for {@link matchOf}. A hit usually links to its newest capture. So the list of all
 * captures is requested only if rules or a period may exclude that one, or if the order is oldest first.
 */
export function rankedFields(query: IndexQuery, units: number): readonly string[] {
  const captures = dependsOnTime(query) || query.order === "oldest" ? CAPTURE_FIELDS : [];
  const title = units === 1 && query.order === undefined ? ["title_terms"] : [];
  return [...new Set([...NUMBERS, ...TEXTS, "text_bytes", "language", "class", "has_forms", ...title, ...captures])];
}

/** Converts a hit of OpenSearch for ranking. Returns `undefined` if the query may show none of the document's captures. */
export function matchOf(hit: RankedHit, query: IndexQuery, level: Level, units: number): Match | undefined {
  const { fields } = hit;
  const [urlkey] = fields.urlkey;
  const [_score, tie = 0, last = 0] = hit.sort;
  const shown =
    "times" in fields
      ? shownCaptures(fields, query)
      : [{ timestamp: last, digest: fields.digest[0], isRevisit: false }];
  const opened = captureFor(shown, query.order);
  if (opened === undefined) return undefined;
  const year = String(yearOf(shown.at(-1)?.timestamp ?? last));
  return {
    doc: fields.doc[0],
    page: fields.page[0],
    spelling: spellingIn(fields.page[0]),
    tie,
    sizeBytes: fields.text_bytes?.[0] ?? 0,
    // Among versions of a page with equal scores, the one with the newest visible capture must win. OpenSearch sorts them by
    // the hash `tie`, and then by `last`, the time of the newest capture. That is right only if the hit shows that capture,
    // and all versions have the same `tie`. Earlier releases computed a different one for each version.
    isCertain: hasExactScore(hit, units) && tie === tieBreakerOf({ urlkey }) && opened.timestamp === last,
    titleTerms: fields.title_terms?.[0],
    class: fields.class?.[0] ?? "page",
    depth: fields.depth[0],
    urlkey,
    digest: opened.digest,
    ...(query.order === undefined ? { newest: opened.timestamp } : { timestamp: opened.timestamp }),
    host: fields.host[0],
    simhash: [fields.simhash_a[0], fields.simhash_b[0]],
    level,
    impacts: impactsOf(hit, units),
    facets: { type: fields.mime[0], language: fields.language?.[0] ?? "", year },
  };
}

/**
 * Keeps one match for each page: the version of its text with the highest score, regardless of word positions. Among equally
 * good versions, the one with the newest visible capture wins.
 */
export function bestTexts(matches: readonly Match[], weights: Float64Array): readonly Match[] {
  const scoreOf = (match: Match): number =>
    weights.length === 0 ? classFactor(match.class) : hitScore(match, weights);
  const isBetter = (a: Match, b: Match): boolean =>
    (scoreOf(a) - scoreOf(b) || (a.newest ?? 0) - (b.newest ?? 0) || Number(a.digest < b.digest)) > 0;
  const best = new Map<number, Match>();
  for (const match of matches) {
    const known = best.get(match.page);
    if (known === undefined || isBetter(match, known)) best.set(match.page, match);
  }
  return [...best.values()];
}
