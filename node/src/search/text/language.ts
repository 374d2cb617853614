/** Finds the language of a page: by its words when they are clear, else by what the page declares. */
import { likelyLanguage } from "./language-scores.ts";

/** Characters examined. More would hardly change the result. */
const SAMPLE_CHARS = 500;
const CODE = /^[a-z]{2,3}$/;
/** The scores name Norwegian by its written standard; the stemmer and users name it by the language. */
const SAME_LANGUAGE: Readonly<Record<string, string>> = { nb: "no", nn: "no" };

/** @returns ISO 639-1 code, or `undefined` if it is neither detected nor declared */
export function detectLanguage(text: string, declared: string | undefined): string | undefined {
  const likely = likelyLanguage(text.slice(0, SAMPLE_CHARS));
  const fallback = declared !== undefined && CODE.test(declared) ? declared : undefined;
  const code = likely?.isReliable === true ? likely.code : (fallback ?? likely?.code);
  return code === undefined ? undefined : (SAME_LANGUAGE[code] ?? code);
}
