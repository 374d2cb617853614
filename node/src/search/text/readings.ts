/** The ways in which a word or phrase of a query can occur in a page. Both engines search for exactly these. Pure. */
import type { Clause } from "../../archive/services/search-services.ts";
import { analyse, hasEndings, queryForms } from "./analyzer.ts";
import { withHebrewPrefixes } from "./hebrew-prefixes.ts";
import { spellingsOf } from "./spellings.ts";
import { STEMMERS } from "./stemmers.ts";
import { foldWord, hasPhraseLigature, withLigatureSpaces, withoutInvisible } from "./tokens.ts";

export interface Reading {
  /** One for each word, in a row. */
  readonly terms: readonly string[];
  /** Whether the terms are compared with a page's words as written, or with their stems. */
  readonly of: "forms" | "stems";
  /** Only pages in these languages match. `undefined`: all pages. */
  readonly languages: readonly string[] | undefined;
  /** False for other forms than the typed one, which count less: see {@link otherFormImpact}. */
  readonly isTyped: boolean;
}

/**
 * The weight of forms that were not typed. With it, a page that has only other forms, however often, counts about as much
 * as one that has the typed form once.
 */
export const OTHER_FORM_FACTOR = 0.5;

/** The impact that a page gets from forms that were not typed. It is 0 only for hidden words. */
export const otherFormImpact = (impact: number): number => Math.ceil(impact * OTHER_FORM_FACTOR);

/**
 * The readings of a word or phrase, the typed ones first. A query is too short to detect its language, so it is read in
 * each one.
 *
 * @param languages - the languages of the pages
 */
export function readingsOf(
  { text, asWritten, byStems }: Pick<Clause, "text" | "asWritten" | "byStems">,
  languages: readonly string[],
): readonly Reading[] {
  if (byStems)
    return queryForms(text, languages).map((terms) => ({ terms, of: "stems", languages: undefined, isTyped: true }));
  const visible = withoutInvisible(text);
  const spellings = spellingsOf(visible);
  const typed = distinct(spellings.map((spelling) => analyse(spelling, undefined)));
  const readings: Reading[] = typed.map((terms) => ({ terms, of: "forms", languages: undefined, isTyped: true }));
  if (!asWritten && hasEndings(visible)) readings.push(...stemReadings(spellings, languages));
  if (!asWritten && languages.includes("he")) readings.push(...typed.flatMap(hebrewReadings));
  if (!hasPhraseLigature(visible)) return readings;
  return readings.flatMap((reading) => [reading, { ...reading, terms: reading.terms.map(withLigatureSpaces) }]);
}

/** The beginning of the forms that a clause of the kind `prefix` stands for. */
export const prefixOf = ({ text }: Pick<Clause, "text">): string => foldWord(withoutInvisible(text).toLowerCase());

function distinct(sequences: readonly (readonly string[])[]): readonly (readonly string[])[] {
  return [...new Map(sequences.map((terms) => [terms.join(" "), terms])).values()].filter(({ length }) => length > 0);
}

/** Languages that give the same stems share a reading. */
function stemReadings(spellings: readonly string[], languages: readonly string[]): readonly Reading[] {
  const readings = new Map<string, Reading & { readonly languages: string[] }>();
  for (const language of languages.filter((name) => STEMMERS.has(name))) {
    for (const terms of distinct(spellings.map((spelling) => analyse(spelling, language)))) {
      const known = readings.get(terms.join(" "));
      if (known === undefined)
        readings.set(terms.join(" "), { terms, of: "stems", languages: [language], isTyped: false });
      else known.languages.push(language);
    }
  }
  return [...readings.values()];
}

function hebrewReadings([first = "", ...others]: readonly string[]): readonly Reading[] {
  return withHebrewPrefixes(first).map((word) => ({
    terms: [word, ...others],
    of: "forms",
    languages: ["he"],
    isTyped: false,
  }));
}
