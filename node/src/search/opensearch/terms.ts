/**
 * Translates a word of a query into the index terms to look for, such as its written form and its stem in each language. Each
 * term counts only in certain documents, for example a German stem only in German pages. This file applies these limits both
 * in queries for OpenSearch, and to documents that the node has fetched. Pure.
 */
import type { Clause } from "../query/index-query.ts";
import { prefixOf, type Reading, readingsOf } from "../text/readings.ts";
import { type StoredDocument, tokenOf, WORD_FIELDS } from "./documents.ts";
import { all, any, oneOf, type Query } from "./requests.ts";

/**
 * Where a term is looked up: among the words as written or among their stems, and in the documents of which languages.
 * `isTyped` is false if it stands for other forms than the one that the user typed, which score less.
 */
export interface Place extends Omit<Reading, "terms"> {
  /**
   * If true, the term counts only in documents that earlier releases indexed, which store stems but not the words as written.
   */
  readonly isStemOnly?: boolean;
}

/** Index terms that a document must have one directly after the other: those of a phrase, or the single term of a word. */
export interface Sequence {
  readonly place: Place;
  readonly tokens: readonly string[];
}

export interface Term {
  readonly place: Place;
  readonly token: string;
}

/** One word of the query, with all the index terms that can stand for it. A page gets one score for each unit. */
export interface Unit {
  readonly terms: readonly Term[];
  /**
   * For a query word such as `fern*`: every indexed word that begins with one of these prefixes matches too. The commonest
   * such words are also listed in `terms`.
   */
  readonly prefixes: readonly Term[];
  /** True if `terms` may list only a sample of the indexed words that begin with one of the `prefixes`. */
  readonly isSampled: boolean;
}

export interface IndexContent {
  readonly languages: readonly string[];
  /** Whether any document was indexed by an earlier release, and so has only stems and not the words as written. */
  readonly hasStemOnly: boolean;
}

const FORMS: Place = { of: "forms", languages: undefined, isTyped: true };
const STEMS: Place = { ...FORMS, of: "stems" };

export const HAS_FORMS: Query = { term: { has_forms: true } };
export const STEM_ONLY: Query = all([], [HAS_FORMS]);

/**
 * The alternative sequences of index terms for a word or phrase of the query. A document matches if it has any of them. For a
 * prefix such as `fern*`, they cover only the word itself, and {@link prefixesOf} covers the longer words.
 */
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

/**
 * Groups terms that are looked up in the same field, in the same documents and with the same weight (their `Place`). Each
 * group can share one clause of a query, which matters because OpenSearch limits the number of clauses.
 */
export function byPlace<T extends { readonly place: Place }>(items: readonly T[]): readonly [Place, readonly T[]][] {
  const groups = Map.groupBy(items, ({ place }) => [place.of, place.isTyped, place.isStemOnly, place.languages].join());
  return [...groups.values()].flatMap((same) => (same[0] === undefined ? [] : [[same[0].place, same]]));
}

/**
 * The OpenSearch filters that limit a term to the documents in which it counts: those in certain languages, or those that
 * store only stems. Empty if it counts in all documents.
 */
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

/** A query for the documents that have any of the words or phrases in `sequences`, or a word with any of the `prefixes`. */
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
