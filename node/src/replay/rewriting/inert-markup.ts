/** Finds runs of markup that need no rewriting. One pattern passes them much faster than the tokenizer does. Pure. */
import { RAW_ELEMENTS } from "../../search/text/elements.ts";

/** The engine needs memory for each repetition. */
const MAX = { parts: 500, attributes: 16 } as const;
const NAME = "[a-z][a-z0-9:-]*";
const SPACE = "[\\t\\n\\r ]";

/**
 * A run has texts, and tags in their plainest form. It ends before anything else, such as a comment, a value without
 * double quotes, an event handler, or a tag that changes how its content is read.
 *
 * @param attributes - the names at which a run also ends
 * @returns a function that finds the end of the run that starts at a position
 */
export function inertRuns(attributes: readonly string[]): (html: string, from: number) => number {
  const attribute = `${SPACE}+(?!on|(?:${attributes.join("|")})=)${NAME}="[^"]*"`;
  const startTag = `(?!svg|${RAW_ELEMENTS.join("|")})${NAME}(?:${attribute}){0,${MAX.attributes}}${SPACE}*/?`;
  const run = new RegExp(`(?:[^<]+|<(?:/(?!svg)${NAME}|${startTag})>){0,${MAX.parts}}`, "iy");
  return (html, from) => {
    run.lastIndex = from;
    return run.test(html) ? run.lastIndex : from;
  };
}
