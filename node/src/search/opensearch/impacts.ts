/** Finds the impact of each word of a query in the matches: the highest of its terms. */
import { IMPACT_MAX } from "../index/impact.ts";
import { OTHER_FORM_FACTOR, otherFormImpact } from "../text/readings.ts";
import { type StoredDocument, WORD_FIELDS } from "./documents.ts";
import type { Hit, Query, SearchSession } from "./requests.ts";
import { type DocumentRef, readDocuments } from "./stored-documents.ts";
import { appliesTo, byPlace, documentsOf, HAS_FORMS, type Term, type Unit } from "./terms.ts";

/**
 * Lowers the impact of forms that were not typed. Documents with only stems are exempt, because they may well have the
 * typed form.
 */
const LOWERING = [{ filter: HAS_FORMS, weight: OTHER_FORM_FACTOR }];

type ScoredHit = Hit<never, { readonly has_forms?: readonly [boolean] }>;

const otherName = (unit: number): string => `${unit} other`;

/** Queries whose scores add up to the rough score. The score of each named query is an impact. */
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

/** How much lower than the rough score OpenSearch's score can be, because it cannot round the impacts of other forms up. */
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
 * Whether OpenSearch's score equals the rough score. It may not if the hit has a word only in other forms or lacks one,
 * because OpenSearch neither rounds impacts nor lowers such a hit.
 */
export function hasExactScore(hit: ScoredHit, units: number): boolean {
  return namedImpacts(hit, units).every(({ typed, other }) => typed > other);
}

/**
 * Fills in the impacts for a prefix where the matching word was not in the sample of terms. Other archives would refuse a
 * hit without that impact, so it is read from the document while there is time.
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
