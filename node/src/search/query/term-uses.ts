/** Translates the readings of a clause into terms of the embedded index, each with the documents in which it counts. Pure. */
import { inflectedFormTerm, inflectedStemTerm, isInflectedForm } from "../index/term-names.ts";
import { otherFormImpact, prefixOf, type Reading, readingsOf } from "../text/readings.ts";
import type { DocColumns } from "./doc-columns.ts";
import type { Clause } from "./index-query.ts";
import { lowerBound } from "./list-search.ts";
import type { ListPart } from "./term-lists.ts";

export interface TermUse extends Pick<Reading, "languages" | "isTyped"> {
  readonly term: string;
  /** Whether it counts only in documents that have no written forms. */
  readonly isForStemOnly?: boolean;
}

/** Words in a row, each with its alternatives. */
export type WordSequence<Term> = readonly (readonly Term[])[];

export interface IndexWords {
  /** The languages of its documents. */
  readonly languages: readonly string[];
  /** Documents up to this id have only stems, because a released program has indexed them. 0: there are none. */
  readonly lastStemOnlyDoc: number;
}

export const typedUse = (term: string): TermUse => ({ term, languages: undefined, isTyped: true });

/**
 * The sequences of words that a clause stands for. A page matches if it has any of them. For a prefix, these cover only the
 * typed word itself; `expansionsOf` adds the longer ones.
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
  // If the stem equals the typed word, the typed reading already covers that term, so it is left out here.
  const isTypedToo =
    !isTyped && terms.length === 1 && all.some((other) => other.isTyped && other.terms.join() === terms[0]);
  return terms.map((term) =>
    (isTypedToo ? [inflected(term)] : [term, inflected(term)]).map((name) => ({ term: name, languages, isTyped })),
  );
}

/** Terms that were found by their beginning. */
export interface PrefixTerms {
  readonly prefix: string;
  readonly terms: readonly string[];
}

/** The terms that a prefix stands for. @param expand - gives the terms that begin with a text */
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

/** Identifies the list of a use. */
export const useKey = ({ term, languages, isTyped, isForStemOnly }: TermUse): string =>
  `${languages?.join() ?? ""} ${Number(isTyped)}${Number(isForStemOnly === true)} ${term}`;

/** Whether a use has the term's whole list, unchanged. */
export const isWhole = ({ languages, isTyped }: TermUse): boolean => isTyped && languages === undefined;

const OTHER_FORM_IMPACTS = new Uint8Array(256).map((_none, impact) => otherFormImpact(impact));

/** Narrows a term's list to the documents in which a use counts, with the impacts that it gives them. */
export function keepUsed(
  use: TermUse,
  { columns, lastStemOnlyDoc }: { readonly columns: DocColumns; readonly lastStemOnlyDoc: number },
): ListPart["keep"] {
  return (list) => {
    const languages = new Set(use.languages?.map((name) => columns.languages.find(name)));
    const isWanted = (kind: number): boolean => languages.has(columns.kinds[kind]?.language);
    const last = use.isForStemOnly === true ? lastStemOnlyDoc : columns.maxDoc;
    const count = keepKinds(list, lowerBound(list.docs, last + 1), columns, isWanted);
    // Impacts are lowered only in documents with written forms, because one with only stems may well have the typed form.
    const first = lowerBound(list.docs.subarray(0, count), lastStemOnlyDoc + 1);
    if (!use.isTyped) lowerImpacts(list.impacts.subarray(first, count));
    return count;
  };
}

/**
 * Keeps the documents of the wanted kinds. A plain loop, because it runs for most words of a query.
 *
 * @param end - documents from this index on are dropped
 */
function keepKinds(
  { docs, impacts, places }: Parameters<ListPart["keep"]>[0],
  end: number,
  { kind, kinds }: DocColumns,
  isWanted: (kind: number) => boolean,
): number {
  // For each kind: 1 if it is wanted, -1 if not, and 0 if it is not tested yet.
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
