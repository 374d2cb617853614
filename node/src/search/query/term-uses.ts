/**
 * Translates a word or phrase of a query into the terms to look up in the embedded (built-in) full-text index. A `TermUse` is
 * such a term with the documents in which it counts, for example a German stem only in German pages. Pure.
 */
import { inflectedFormTerm, inflectedStemTerm, isInflectedForm } from "../index/term-names.ts";
import { otherFormImpact, prefixOf, type Reading, readingsOf } from "../text/readings.ts";
import type { DocColumns } from "./doc-columns.ts";
import type { Clause } from "./index-query.ts";
import { lowerBound } from "./list-search.ts";
import type { ListPart } from "./term-lists.ts";

export interface TermUse extends Pick<Reading, "languages" | "isTyped"> {
  readonly term: string;
  /**
   * If true, the term counts only in documents that earlier releases indexed, which store stems but not the words as written.
   */
  readonly isForStemOnly?: boolean;
}

/** The consecutive words of a phrase, or a single word. Each word is a list of index terms, of which any may match. */
export type WordSequence<Term> = readonly (readonly Term[])[];

export interface IndexWords {
  /** The languages of the documents in the index. */
  readonly languages: readonly string[];
  /**
   * Documents up to this id were indexed by an earlier release, which stored only stems and not the words as written. 0 if
   * there are no such documents.
   */
  readonly lastStemOnlyDoc: number;
}

export const typedUse = (term: string): TermUse => ({ term, languages: undefined, isTyped: true });

/**
 * The alternative sequences of index terms for a word or phrase of the query. A page matches if it has any of them. For a
 * prefix such as `fern*`, they cover only the word "fern" itself, and `expansionsOf` adds the longer words.
 */
export function sequencesOf(clause: Clause, { languages, lastStemOnlyDoc }: IndexWords): WordSequence<TermUse>[] {
  const readings = readingsOf(clause, languages);
  const sequences = readings.map((reading) => usesOf(reading, readings));
  if (clause.asWritten && lastStemOnlyDoc > 0) {
    const stems = readingsOf({ ...clause, asWritten: false }, languages).filter(({ of }) => of === "stems");
    sequences.push(
      ...stems.map((reading) =>
        reading.terms.map((term) => [{ ...typedUse(term), languages: reading.languages, isForStemOnly: true }]),
      ),
    );
  }
  return clause.kind === "prefix" ? sequences.filter(({ length }) => length === 1) : sequences;
}

function usesOf({ terms, of, languages, isTyped }: Reading, all: readonly Reading[]): WordSequence<TermUse> {
  const inflected = of === "forms" ? inflectedFormTerm : inflectedStemTerm;
  // A stem is looked up under two terms: the bare word ("fern"), and a marked term for all its inflected forms ("ferns"). If
  // the user typed the bare word, it is already searched for with its full weight, so only the marked term is added here.
  const isTypedToo =
    !isTyped && terms.length === 1 && all.some((other) => other.isTyped && other.terms.join() === terms[0]);
  return terms.map((term) =>
    (isTypedToo ? [inflected(term)] : [term, inflected(term)]).map((name) => ({ term: name, languages, isTyped })),
  );
}

/** A prefix, and the terms of the index that begin with it. */
export interface PrefixTerms {
  readonly prefix: string;
  readonly terms: readonly string[];
}

/**
 * Finds the index terms that match a query word such as `fern*`.
 *
 * @param expand - returns the terms of the index that begin with the given text
 */
export function expansionsOf(clause: Clause, expand: (prefix: string) => readonly string[]): readonly PrefixTerms[] {
  const prefix = prefixOf(clause);
  if (prefix === "") return [];
  if (clause.byStems !== true) return [{ prefix, terms: expand(prefix) }];
  const stem = inflectedStemTerm(prefix);
  return [
    { prefix, terms: expand(prefix).filter((term) => !isInflectedForm(term)) },
    { prefix: stem, terms: expand(stem) },
  ];
}

/**
 * A cache key for the list of documents that a term matches. It includes the term's limits and whether it was typed, because
 * these change which documents are listed and how they score.
 */
export const useKey = ({ term, languages, isTyped, isForStemOnly }: TermUse): string =>
  `${languages?.join() ?? ""} ${Number(isTyped)}${Number(isForStemOnly === true)} ${term}`;

/**
 * Whether the term's stored list of documents can be used as it is: the term counts in all languages, and is the form that
 * the user typed, so no document is dropped and no score is lowered.
 */
export const isWhole = ({ languages, isTyped }: TermUse): boolean => isTyped && languages === undefined;

const OTHER_FORM_IMPACTS = new Uint8Array(256).map((_none, impact) => otherFormImpact(impact));

/**
 * Returns a function that narrows a term's stored list of documents, in place, to those in which `use` counts, such as the
 * pages in its languages. If the term is not the form that the user typed, it also lowers their relevance scores (impacts).
 */
export function keepUsed(
  use: TermUse,
  { columns, lastStemOnlyDoc }: { readonly columns: DocColumns; readonly lastStemOnlyDoc: number },
): ListPart["keep"] {
  return (list) => {
    const languages = new Set(use.languages?.map((name) => columns.languages.find(name)));
    const isWanted = (kind: number): boolean => languages.has(columns.kinds[kind]?.language);
    const last = use.isForStemOnly === true ? lastStemOnlyDoc : columns.maxDoc;
    const count = keepKinds(list, lowerBound(list.docs, last + 1), columns, isWanted);
    // Forms that the user did not type get lower relevance scores (impacts), but only in documents after `lastStemOnlyDoc`.
    // Earlier documents store only stems, so their pages may well have the typed form.
    const first = lowerBound(list.docs.subarray(0, count), lastStemOnlyDoc + 1);
    if (!use.isTyped) lowerImpacts(list.impacts.subarray(first, count));
    return count;
  };
}

/**
 * Moves the documents whose kind passes `isWanted` to the start of the list, and returns their number. A kind is a numbered
 * combination of properties, such as language and media type, that many documents share. This is a plain loop for speed,
 * because it runs for most words of a query.
 *
 * @param end - the documents from this position of the list on are dropped
 */
function keepKinds(
  { docs, impacts, places }: Parameters<ListPart["keep"]>[0],
  end: number,
  { kind, kinds }: DocColumns,
  isWanted: (kind: number) => boolean,
): number {
  // Caches the result of `isWanted` by its argument: 1 for true, -1 for false, and 0 if it has not been called yet.
  const results = new Int8Array(kinds.length);
  let count = 0;
  for (let at = 0; at < end; at += 1) {
    const doc = docs[at] as number;
    const id = kind[doc] as number;
    results[id] ||= isWanted(id) ? 1 : -1;
    if (results[id] !== 1) continue;
    docs[count] = doc;
    impacts[count] = impacts[at] as number;
    places[count] = at;
    count += 1;
  }
  return count;
}

function lowerImpacts(impacts: Uint8Array): void {
  for (let at = 0; at < impacts.length; at += 1) impacts[at] = OTHER_FORM_IMPACTS[impacts[at] ?? 0] ?? 0;
}
