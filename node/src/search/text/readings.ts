/**
 * Lists the ways, called readings, in which a word or phrase of a query can occur in a page: as typed, in another spelling,
 * or in another form with the same stem. The embedded index and OpenSearch both search for exactly these. Pure.
 */
import type { Clause } from "../../archive/services/search-services.ts";
import { analyse, hasEndings, queryForms } from "./analyzer.ts";
import { withHebrewPrefixes } from "./hebrew-prefixes.ts";
import { spellingsOf } from "./spellings.ts";
import { STEMMERS } from "./stemmers.ts";
import { foldWord, hasPhraseLigature, withLigatureSpaces, withoutInvisible } from "./tokens.ts";

export interface Reading {
  /** The index terms to look for: one for each word of the phrase, in its order. */
  readonly terms: readonly string[];
  /** Whether the terms are compared with a page's words as written, or with their stems. */
  readonly of: "forms" | "stems";
  /** Only pages in these languages match. `undefined`: all pages. */
  readonly languages: readonly string[] | undefined;
  /**
   * True if the terms are the words as the user typed them. False if they stand for other forms, such as "ferns" for "fern",
   * which score less: see {@link otherFormImpact}.
   */
  readonly isTyped: boolean;
}

/**
 * The weight of forms that were not typed. With it, a page that has only other forms, however often, counts about as much
 * as one that has the typed form once.
 */
export const OTHER_FORM_FACTOR = 0.5;

/**
 * Lowers an impact (a page's relevance for a word, 0 to 255) for a form that the user did not type. The result is rounded up,
 * so it is 0 only if the impact was 0, as for a word that occurs only in invisible HTML elements.
 */
export const otherFormImpact = (impact: number): number => Math.ceil(impact * OTHER_FORM_FACTOR);

/**
 * The ways in which a word or phrase of a query can occur in a page: first as typed, then in other forms, such as by its
 * stems. A query is too short to detect its language, so it is stemmed in each of `languages`.
 *
 * @param languages - the languages of the indexed pages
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

/**
 * Normalises the text of a query word such as `Fern*` in the same way as indexed words, so that it can match their beginning.
 */
export const prefixOf = ({ text }: Pick<Clause, "text">): string => foldWord(withoutInvisible(text).toLowerCase());

function distinct(sequences: readonly (readonly string[])[]): readonly (readonly string[])[] {
  return [...new Map(sequences.map((terms) => [terms.join(" "), terms])).values()].filter(({ length }) => length > 0);
}

/** Stems the text in each language. Languages that give the same stems share one `Reading`, which lists them all. */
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
