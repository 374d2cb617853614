/**
 * Computes a page's relevance for a term: the BM25F weight of the term, saturated. Pure.
 *
 * Field lengths are compared with fixed values, not with the averages of the index. So the impact of a page does not
 * change when other pages are added, and impacts can be stored, sorted and bounded.
 */
import { reusedArray } from "../text/reused-array.ts";

/** The words of each field. Each word is an index in the list of the document's distinct terms. */
export interface AnalysedFields {
  readonly title: readonly number[];
  readonly headings: readonly number[];
  readonly body: readonly number[];
  readonly url: readonly number[];
}

interface FieldRule {
  readonly weight: number;
  /** Strength of the length norm, 0 to 1. */
  readonly b: number;
  /** Length with norm 1, terms. */
  readonly pivot: number;
}

/** Initial estimates; test/node/search/ranking.test.ts tests them as a whole. */
const FIELDS: Readonly<Record<keyof AnalysedFields, FieldRule>> = {
  title: { weight: 4, b: 0.6, pivot: 8 },
  headings: { weight: 2.5, b: 0.5, pivot: 30 },
  body: { weight: 1, b: 0.7, pivot: 500 },
  url: { weight: 2, b: 0.4, pivot: 8 },
};

/** BM25's saturation. */
const K1 = 1.2;
/** Impacts are stored in one byte. */
export const IMPACT_MAX = 255;

const emptyWeights = reusedArray(Float64Array);

/**
 * The impact of each term of a page: 1 to 255, or 0 for terms that are in none of the fields.
 *
 * @param terms - how many distinct terms the page has
 */
export function impacts(fields: AnalysedFields, terms: number): Uint8Array {
  const weights = emptyWeights(terms);
  for (const name of ["title", "headings", "body", "url"] as const) {
    const words = fields[name];
    const rule = FIELDS[name];
    const step = rule.weight / (1 - rule.b + (rule.b * words.length) / rule.pivot);
    for (let at = 0; at < words.length; at += 1) {
      const term = words[at] ?? 0;
      weights[term] = (weights[term] ?? 0) + step;
    }
  }
  const saturated = new Uint8Array(terms);
  for (let term = 0; term < terms; term += 1) {
    const weight = weights[term] ?? 0;
    if (weight > 0) saturated[term] = Math.max(1, Math.round((IMPACT_MAX * weight) / (K1 + weight)));
  }
  return saturated;
}
