/**
 * Gets from OpenSearch the impact of each query word in each hit. An impact is a stored number from 0 to 255 that says how
 * relevant a page is for a term. A query word can stand for several terms, such as "fern" and "ferns", and then gets the
 * highest of their impacts.
 */
import { IMPACT_MAX } from "../index/impact.ts";
import { OTHER_FORM_FACTOR, otherFormImpact } from "../text/readings.ts";
import { type StoredDocument, WORD_FIELDS } from "./documents.ts";
import type { Hit, Query, SearchSession } from "./requests.ts";
import { type DocumentRef, readDocuments } from "./stored-documents.ts";
import { appliesTo, byPlace, documentsOf, HAS_FORMS, type Term, type Unit } from "./terms.ts";

/**
 * Lowers the score that a page gets from other forms of a word than the typed one, such as "ferns" for "fern". Documents that
 * an earlier release indexed are exempt: they store only word stems, so their pages may well have the typed form.
 */
const LOWERING = [{ filter: HAS_FORMS, weight: OTHER_FORM_FACTOR }];

type ScoredHit = Hit<never, { readonly has_forms?: readonly [boolean] }>;

const otherName = (unit: number): string => `${unit} other`;

/**
 * Builds one OpenSearch query for each search word (`Unit`). Their scores add up to the rough score, which ignores the
 * positions of words. The inner queries are named, so that each hit reports their scores separately. Such a score is the
 * word's impact: its relevance in that page, from 0 to 255.
 */
export function scoringQueries(units: readonly Unit[], weights: Float64Array): readonly Query[] {
  return units.flatMap(({ terms }, unit) => {
    const typed = terms.filter(({ place }) => place.isTyped);
    const others = terms.filter(({ place }) => !place.isTyped);
    const lowered = highestImpact(others, otherName(unit)).map((query) => ({
      function_score: { query, functions: LOWERING },
    }));
    const queries = [...highestImpact(typed, String(unit)), ...lowered];
    return queries.length === 0 ? [] : { dis_max: { queries, boost: (weights[unit] ?? 0) / IMPACT_MAX } };
  });
}

function highestImpact(terms: readonly Term[], name: string): readonly Query[] {
  const queries = byPlace(terms).map(([place, same]) => {
    const fields = new Set(same.map(({ token }) => `${WORD_FIELDS[place.of].impacts}.${token}`));
    const features = Array.from(fields, (field) => ({ rank_feature: { field, linear: {} } }));
    return { bool: { must: { dis_max: { queries: features } }, filter: documentsOf(place) } };
  });
  return queries.length === 0 ? [] : [{ dis_max: { queries, _name: name } }];
}

/**
 * The most by which OpenSearch's score of a hit can be below the node's own score. Both halve a page's relevance for word
 * forms that were not typed, but only the node rounds the result up. So each word with such forms can lose up to 1 of 255
 * points, times its weight.
 */
export function scoreShortfall(units: readonly Unit[], weights: Float64Array): number {
  const rounded = weights.filter((_weight, unit) => units[unit]?.terms.some(({ place }) => !place.isTyped));
  return rounded.reduce((sum, weight) => sum + weight, 0) / IMPACT_MAX;
}

function namedImpacts({ matched_queries: scores = {}, fields }: ScoredHit, units: number) {
  return Array.from({ length: units }, (_none, unit) => {
    const other = Math.round(scores[otherName(unit)] ?? 0);
    return {
      typed: Math.round(scores[unit] ?? 0),
      other: fields.has_forms === undefined ? other : otherFormImpact(other),
    };
  });
}

export function impactsOf(hit: ScoredHit, units: number): readonly number[] {
  return namedImpacts(hit, units).map(({ typed, other }) => Math.max(typed, other));
}

/**
 * Whether OpenSearch's score of a hit is sure to equal the one that the node computes. That is so if each query word scores
 * best in the form that was typed. Otherwise they can differ: only the node rounds up the halved score of other forms, and
 * only the node penalises a hit that lacks a word.
 */
export function hasExactScore(hit: ScoredHit, units: number): boolean {
  return namedImpacts(hit, units).every(({ typed, other }) => typed > other);
}

/**
 * Fills in missing impacts (a page's relevance for a word, 0 to 255) for a prefix such as `fern*`. OpenSearch scores only a
 * sample of the words with that prefix, so a page that matches by another word comes back with 0. Other archives would refuse
 * such a hit, so its impact is read from the stored document, until the search runs out of time.
 */
export async function withUnsampledImpacts<M extends DocumentRef & { readonly impacts: readonly number[] }>(
  session: SearchSession,
  matches: readonly M[],
  { units, visible }: { readonly units: readonly Unit[]; readonly visible: Query },
): Promise<readonly M[]> {
  const lacking = matches.filter(({ impacts }) => units.some(({ isSampled }, at) => isSampled && impacts[at] === 0));
  const read = new Map<number, readonly number[]>();
  for await (const document of readDocuments(session, session.isLate ? [] : lacking, visible, { needsImpacts: true })) {
    read.set(
      document.doc,
      units.map(({ prefixes }) => prefixImpact(prefixes, document)),
    );
    if (session.isLate) break;
  }
  return matches.map((match) => {
    const found = read.get(match.doc);
    return found === undefined ? match : { ...match, impacts: match.impacts.map((one, at) => one || (found[at] ?? 0)) };
  });
}

function prefixImpact(prefixes: readonly Term[], document: StoredDocument): number {
  let highest = 0;
  for (const { place, token } of prefixes.filter((prefix) => appliesTo(prefix.place, document))) {
    for (const [word, impact] of Object.entries(document[WORD_FIELDS[place.of].impacts] ?? {})) {
      if (word.startsWith(token)) highest = Math.max(highest, impact);
    }
  }
  return highest;
}
