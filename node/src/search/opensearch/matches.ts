/** Reads what ranking needs from the doc values of a hit, and chooses the one text by which a page is ranked. */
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

/** The sort of ranked hits. Each hit comes with these values, so {@link rankedFields} leaves them out. */
export const RANKED_ORDER = ["_score", "tie", { last: "desc" }] as const;

const NUMBERS = ["doc", "page", "depth", "simhash_a", "simhash_b"] as const;
const TEXTS = ["urlkey", "digest", "host", "mime"] as const;

/**
 * The doc values of a hit. Some are optional, because an index of an earlier format is searched until its replacement is
 * verified. Format 1 has no `text_bytes` and no stored title.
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
  /** False if OpenSearch may have preferred this text to a better one of its page. */
  readonly isCertain: boolean;
  /** The field `title_terms`, if the query has one word and the document has that field. */
  readonly titleTerms: string | undefined;
}

export function candidateOf(match: Match, score: number, positionFeatures: Candidate["positionFeatures"]): Candidate {
  const { tie: _tie, sizeBytes: _size, isCertain: _isCertain, titleTerms: _terms, ...features } = match;
  return { ...features, score, positionFeatures };
}

/** The doc values for {@link matchOf}. All captures are listed only if a hit may open another one than the newest. */
export function rankedFields(query: IndexQuery, units: number): readonly string[] {
  const captures = dependsOnTime(query) || query.order === "oldest" ? CAPTURE_FIELDS : [];
  const title = units === 1 && query.order === undefined ? ["title_terms"] : [];
  return [...new Set([...NUMBERS, ...TEXTS, "text_bytes", "language", "class", "has_forms", ...title, ...captures])];
}

/** `undefined` if the document has no capture to show. */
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
    tie,
    sizeBytes: fields.text_bytes?.[0] ?? 0,
    // OpenSearch orders equal scores by `tie` and then by `last`. That picks the right text of a page only if `tie` is the
    // page's, whereas earlier programs made one for each text.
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

/** The text of each page with the highest rough score. Among equally good texts, the newest visible capture wins. */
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
