/** Tells programs where a query may have been read in another way than it was meant. The results page has texts of its own. */
import type { FederatedResponse } from "../../../archive/archive.ts";
import { understoodQuery } from "../../../search/syntax/understood-query.ts";
import { withNotice } from "../../../web/requests/search-request.ts";

export function withReading(response: FederatedResponse, q: string): FederatedResponse {
  const { text, isAmbiguous, unusedWildcards, unusedSyntax } = understoodQuery(q);
  const notices = [
    ...(isAmbiguous ? [`the query was read as ${text}: use brackets to change that`] : []),
    ...(unusedWildcards.length === 0 ? [] : [wildcardNotice(unusedWildcards)]),
    ...(unusedSyntax.length === 0 ? [] : [syntaxNotice(unusedSyntax)]),
  ];
  return notices.reduce(withNotice, response);
}

const syntaxNotice = (words: readonly string[]): string =>
  `${words.join(", ")} was not searched as typed: only letters and digits are indexed, and the only operators are AND, OR, NOT and -`;

const wildcardNotice = (words: readonly string[]): string =>
  `${words.join(", ")} was not read as a wildcard: only a * at the end of a single word, outside quotation marks, stands for other letters; join other spellings with OR`;
