/**
 * The protocol feature `word-forms`: a search can match a word exactly as it is written, and so tell "ferns" from "fern".
 * Nodes without the feature compare only word stems. Pure.
 */
import type { SearchRequestMessage } from "./search-messages.ts";

export const WORD_FORMS_FEATURE = "word-forms";

/**
 * Rewrites a search for a node that lacks the feature `word-forms`. It removes the `=` with which a phrase asks for its
 * exact spelling, as in `"=ferns"`, because that node might search for the sign, or count it towards its limits for a query.
 */
export function withoutWordForms({ word_forms: _forms, ...message }: SearchRequestMessage): SearchRequestMessage {
  const { query, condition } = message;
  return { ...message, query: withoutMarks(query), ...(condition && { condition: condition.map(withoutMarks) }) };
}

/** Matches one part of a query: a single word, or a quoted phrase with the name of a filter before it, if any (`tag:"a b"`). */
const PART = /(-?(?:host|site|url|type|lang|year|tag):)?"([^"]*)"?|[^\s"]+/giu;

/**
 * Turns each phrase such as `"=ferns"` into `"ferns"`. A filter such as `tag:"=a"` keeps its `=`, which is part of the
 * value.
 */
function withoutMarks(text: string): string {
  return text.replace(PART, (part, filter?: string, phrase?: string) =>
    filter === undefined && phrase?.startsWith("=") === true ? part.replace('"=', '"') : part,
  );
}
