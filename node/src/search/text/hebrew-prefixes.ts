/**
 * Hebrew attaches "and", "that", "the" and some prepositions to the next word as prefixes. So a search also looks for the
 * typed word with each combination of these prefixes. The alternative, removing the prefixes when pages are indexed, would
 * damage the many words that merely begin with the same letters. Pure.
 */

const AND = ["", "ו"];
const THAT = ["", "ש", "כש"];
const PREPOSITION_OR_ARTICLE = ["", "ה", "ב", "כ", "ל", "מ", "מה"];
const PREFIXES = AND.flatMap((and) =>
  THAT.flatMap((that) => PREPOSITION_OR_ARTICLE.map((last) => `${and}${that}${last}`)),
).filter((prefix) => prefix !== "");

const HEBREW_WORD = /^[\u05d0-\u05ea]{2,}$/;
/** Matches a word that begins with a single letter vav. Hebrew spelling usually doubles that letter after a prefix. */
const SINGLE_VAV = /^\u05d5(?!\u05d5)/;

/**
 * Returns the word with each combination of Hebrew prefixes, or nothing for a word in another script or of one letter.
 *
 * @param word - must have no vowel marks (niqqud)
 */
export function withHebrewPrefixes(word: string): readonly string[] {
  if (!HEBREW_WORD.test(word)) return [];
  const bases = SINGLE_VAV.test(word) ? [word, `\u05d5${word}`] : [word];
  return [...new Set(bases.flatMap((base) => PREFIXES.map((prefix) => `${prefix}${base}`)))];
}
