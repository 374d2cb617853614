/**
 * Names the terms of the embedded full-text index, which are the strings under which it lists pages. Pure.
 *
 * - A word that is its own stem, such as "fern", has one term: the word.
 * - Any other word, such as "ferns", has two: the word as written followed by `FORM_MARK`, and `STEM_MARK` followed by its
 *   stem.
 *
 * So all written words that begin alike are neighbours in the sorted index, as a search for a prefix needs, and only
 * inflected words are stored twice. Pages that were indexed before version 9 of the index have only stems, without marks.
 */

const FORM_MARK = "\u0001";
export const STEM_MARK = "\u0002";

/** The string under which the index lists a word as it is written, if the word differs from its stem, as "ferns" does. */
export const inflectedFormTerm = (form: string): string => `${form}${FORM_MARK}`;

export const isInflectedForm = (term: string): boolean => term.endsWith(FORM_MARK);

/**
 * The string under which the index lists the pages with any inflected word of this stem, such as "ferns" for "fern". The
 * ranking weight that is stored there for a page also counts the uninflected word "fern", if the page has it.
 */
export const inflectedStemTerm = (stem: string): string => `${STEM_MARK}${stem}`;

/** Returns the word or stem that a string of the index stands for, by removing the control character that marks its kind. */
export function formOfTerm(term: string): string {
  if (isInflectedForm(term)) return term.slice(0, -FORM_MARK.length);
  return term.startsWith(STEM_MARK) ? term.slice(STEM_MARK.length) : term;
}
