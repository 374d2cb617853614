/**
 * Prepares a capture for the index: extracts its text, analyses it and computes the impacts of its words. All the slow
 * work is done here, before the transaction. Pure except for the clock.
 */
import type { Omission } from "../../model/search/text-omissions.ts";
import { detectLanguage } from "../text/language.ts";
import { simhash } from "../text/simhash.ts";
import { type PageText, unshownText } from "../text/text-extractor.ts";
import { hostOf, urlDepth, urlWords } from "../text/url-words.ts";
import { type AnalysedFields, impacts } from "./impact.ts";
import { cutIntoPassages } from "./passages.ts";
import type { SourceCapture } from "./source.ts";
import { currentVocabulary, noTerms, noWords, type Vocabulary, type WordIndexes } from "./vocabulary.ts";

/** The words of a document, as stems or as they are written. */
export interface AnalysedWords {
  /** The distinct terms, by their numbers in the vocabulary. */
  readonly terms: readonly number[];
  readonly words: AnalysedFields;
  /** Per term, 0 to 255; 0 for words that occur only in hidden text. */
  readonly impacts: Uint8Array;
}

/** Its own terms are stems. */
export interface IndexDocument extends AnalysedWords {
  readonly url: string;
  readonly host: string;
  readonly mime: string;
  readonly language: string | undefined;
  readonly title: string;
  /** See `PageText`. */
  readonly shownTitle?: string | undefined;
  /** The text, in passages with the number of their first word. */
  readonly passages: readonly { readonly text: string; readonly word: number }[];
  /** Words of the body before its menus; `undefined` if it has none. */
  readonly mainWords: number | undefined;
  readonly omission: Omission | undefined;
  /** See `PageText`. */
  readonly variants?: string | undefined;
  readonly depth: number;
  /** The vocabulary that the term numbers refer to. */
  readonly vocabulary: Vocabulary;
  /** The same words as they are written. `formOfTerm` gives the form of a term, which two of them can share. */
  readonly written: AnalysedWords;
  /** For each stem, whether one of its words is written differently. */
  readonly isInflected: readonly boolean[];
  readonly simhash: readonly [number, number];
}

/** Everything the index stores about one text of a page. */
export function makeDocument(
  capture: Pick<SourceCapture, "url" | "mime"> & Partial<SourceCapture>,
  text: PageText,
): IndexDocument {
  const language = text.body === "" ? undefined : detectLanguage(`${text.title}\n${text.body}`, text.declaredLanguage);
  const vocabulary = currentVocabulary();
  const terms = noTerms();
  const body = noWords();
  let mainChars = text.mainChars ?? text.body.length;
  let mainWords = 0;
  const passages = cutIntoPassages(text.body).map((passage) => {
    const word = body.stems.length;
    if (mainChars > 0) mainWords = vocabulary.analyse(passage.slice(0, mainChars), language, terms, body).stems.length;
    if (mainChars < passage.length) vocabulary.analyse(passage.slice(mainChars), language, terms, body);
    mainChars = Math.max(0, mainChars - passage.length);
    return { text: passage, word };
  });
  const fields = {
    title: vocabulary.analyse(text.title, language, terms),
    headings: vocabulary.analyse(text.headings, language, terms),
    body,
    url: vocabulary.analyse(urlWords(capture.url), language, terms),
  };
  // Hidden words match but do not add to the score.
  vocabulary.analyse(unshownText(text), language, terms);
  const stems = analysedWords(terms.stems, fields, "stems");
  return {
    url: capture.url,
    host: hostOf(capture.url),
    mime: capture.mime,
    language,
    title: text.title,
    shownTitle: text.shownTitle,
    passages,
    mainWords: mainWords > 0 && mainWords < body.stems.length ? mainWords : undefined,
    omission: text.omission,
    variants: text.variants,
    depth: urlDepth(capture.url),
    vocabulary,
    ...stems,
    written: analysedWords(terms.forms, fields, "forms"),
    isInflected: terms.isInflected,
    simhash: simhash(vocabulary.terms.hashesOf(stems.terms), stems.impacts),
  };
}

function analysedWords(
  terms: readonly number[],
  { title, headings, body, url }: Readonly<Record<keyof AnalysedFields, WordIndexes>>,
  kind: keyof WordIndexes,
): AnalysedWords {
  const words = { title: title[kind], headings: headings[kind], body: body[kind], url: url[kind] };
  return { terms, words, impacts: impacts(words, terms.length) };
}
