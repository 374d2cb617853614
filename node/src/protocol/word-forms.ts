/**
 * The feature `word-forms`: matching words as they are written. Nodes without it compare only stems, both when they
 * search and when they verify the hits of a peer. Pure.
 */
import type { SearchRequestMessage } from "./search-messages.ts";

export const WORD_FORMS_FEATURE = "word-forms";

/**
 * Whether the caller verifies hits by stems alone, and so would take a hit that matches only as written for a false claim.
 * Only callers that ask for `features` verify hits.
 */
export function expectsStems({ features, word_forms: hasWordForms }: SearchRequestMessage): boolean {
  return features === true && hasWordForms !== true;
}

/**
 * Removes the marks of written forms (`=`) for a node without the feature, which might search for them or count them
 * towards its limits.
 */
export function withoutWordForms({ word_forms: _forms, ...message }: SearchRequestMessage): SearchRequestMessage {
  const { query, condition } = message;
  return { ...message, query: withoutMarks(query), ...(condition && { condition: condition.map(withoutMarks) }) };
}

/** A phrase, with the name of a filter before it if it has one, or a word. */
const PART = /(-?(?:host|site|url|type|lang|year|tag):)?"([^"]*)"?|[^\s"]+/giu;

/** Removes the `=` at the start of phrases. The value of a filter keeps it, because there it is part of the value. */
function withoutMarks(text: string): string {
  return text.replace(PART, (part, filter?: string, phrase?: string) =>
    filter === undefined && phrase?.startsWith("=") === true ? part.replace('"=', '"') : part,
  );
}
