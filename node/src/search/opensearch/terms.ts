/**
 * The terms that a word of a query stands for, each with the documents in which it counts. The same rules are applied in
 * queries of OpenSearch, and to documents that were read. Pure.
 */
import type { Clause } from "../query/index-query.ts";
import { prefixOf, type Reading, readingsOf } from "../text/readings.ts";
import { type StoredDocument, tokenOf, WORD_FIELDS } from "./documents.ts";
import { all, any, oneOf, type Query } from "./requests.ts";

/** Where terms are looked up, and how much they count. */
export interface Place extends Omit<Reading, "terms"> {
  /** Restricts the place to the documents of earlier programs, which have no written forms. */
  readonly isStemOnly?: boolean;
}

/** Tokens in a row. */
export interface Sequence {
  readonly place: Place;
  readonly tokens: readonly string[];
}

export interface Term {
  readonly place: Place;
  readonly token: string;
}

/** One word of the query for scoring. */
export interface Unit {
  readonly terms: readonly Term[];
  /** Every token that begins with one of these counts too. The commonest such tokens are also in `terms`. */
  readonly prefixes: readonly Term[];
  /** True when the prefixes match tokens that are not among the terms. */
  readonly isSampled: boolean;
}

export interface IndexContent {
  readonly languages: readonly string[];
  /** Whether any document has no written forms. */
  readonly hasStemOnly: boolean;
}

const FORMS: Place = { of: "forms", languages: undefined, isTyped: true };
const STEMS: Place = { ...FORMS, of: "stems" };

export const HAS_FORMS: Query = { term: { has_forms: true } };
export const STEM_ONLY: Query = all([], [HAS_FORMS]);

/** The sequences of which a document must have one, unless it has one of {@link prefixesOf}. */
export function sequencesOf(clause: Clause, content: IndexContent): readonly Sequence[] {
  return readingsIn(clause, content)
    .filter(({ terms }) => clause.kind === "words" || terms.length === 1)
    .map(({ terms, ...place }) => ({ place, tokens: terms.map(tokenOf) }));
}

function readingsIn(clause: Clause, { languages, hasStemOnly }: IndexContent): readonly (Reading & Place)[] {
  const { text } = clause;
  if (clause.byStems === true) return readingsOf(clause, languages);
  const asWritten = isAsWritten(clause);
  const readings = readingsOf({ text, asWritten }, languages);
  if (!hasStemOnly) return readings;
  const forms = readings.filter(({ of }) => of === "forms");
  const stems = asWritten ? readingsOf({ text, asWritten: false }, languages).filter(({ of }) => of === "stems") : [];
  const inStemOnly = [...forms, ...stems].map((reading) => ({
    ...reading,
    of: "stems" as const,
    isTyped: true,
    isStemOnly: true,
  }));
  return [...readings, ...inStemOnly];
}

export const isAsWritten = ({ kind, asWritten, byStems }: Clause): boolean =>
  byStems !== true && (asWritten || kind === "prefix");

export function prefixesOf({ kind, text, byStems }: Clause, { hasStemOnly }: IndexContent): readonly Term[] {
  const token = kind === "prefix" ? tokenOf(prefixOf({ text })) : "";
  if (token === "") return [];
  if (byStems === true) return [{ place: STEMS, token }];
  return [FORMS, ...(hasStemOnly ? [{ ...STEMS, isStemOnly: true }] : [])].map((place) => ({ place, token }));
}

/** Groups items by their place, so that they can share a clause, because OpenSearch limits the number of clauses. */
export function byPlace<T extends { readonly place: Place }>(items: readonly T[]): readonly [Place, readonly T[]][] {
  const groups = Map.groupBy(items, ({ place }) => [place.of, place.isTyped, place.isStemOnly, place.languages].join());
  return [...groups.values()].flatMap((same) => (same[0] === undefined ? [] : [[same[0].place, same]]));
}

/** The filters for the documents of a place. */
export function documentsOf({ languages, isStemOnly }: Place): readonly Query[] {
  return [
    ...(languages === undefined ? [] : [oneOf("language", languages)]),
    ...(isStemOnly === true ? [STEM_ONLY] : []),
  ];
}

export function appliesTo(
  { languages, isStemOnly }: Place,
  { language = "", written }: Pick<StoredDocument, "language" | "written">,
): boolean {
  return (languages?.includes(language) ?? true) && (isStemOnly !== true || written === undefined);
}

/** The documents that have any of the sequences or prefixes. */
export function havingAny(sequences: readonly Sequence[], prefixes: readonly Term[], field: Clause["field"]): Query {
  const within = (place: Place, query: Query): Query => {
    const filters = documentsOf(place);
    return filters.length === 0 ? query : all([query, ...filters]);
  };
  const words = byPlace(sequences).map(([place, same]) => {
    const name = WORD_FIELDS[place.of][field];
    const single = [...new Set(same.flatMap(({ tokens }) => (tokens.length === 1 ? tokens : [])))];
    const phrases = same.flatMap(({ tokens }) =>
      tokens.length > 1 ? { match_phrase: { [name]: tokens.join(" ") } } : [],
    );
    return within(place, any([...(single.length === 0 ? [] : [oneOf(name, single)]), ...phrases]));
  });
  return any([
    ...words,
    ...prefixes.map(({ place, token }) => within(place, { prefix: { [WORD_FIELDS[place.of][field]]: token } })),
  ]);
}

export function havingTerms(terms: readonly Term[], prefixes: readonly Term[] = []): Query {
  const sequences = terms.map(({ place, token }) => ({ place, tokens: [token] }));
  return havingAny(sequences, prefixes, "any");
}
