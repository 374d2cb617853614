/** Tells programs where a query may have been read in another way than it was meant. The results page has texts of its own. */
import type { FederatedResponse } from "../../../archive/archive.ts";
import { understoodQuery } from "../../../search/syntax/understood-query.ts";
import { withNotice } from "../../../web/requests/search-request.ts";

export function withReading(response: FederatedResponse, q: string): FederatedResponse {
  if (!/OR|[*＊?]/.test(q)) return response;
  const { text, isAmbiguous, unusedWildcards } = understoodQuery(q);
  const notices = [
    ...(isAmbiguous ? [`the query was read as ${text}: use brackets to change that`] : []),
    ...(unusedWildcards.length === 0 ? [] : [wildcardNotice(unusedWildcards)]),
  ];
  return notices.reduce(withNotice, response);
}

const wildcardNotice = (words: readonly string[]): string =>
  `${words.join(", ")} was not read as a wildcard: only a * at the end of a single word, outside quotation marks, stands for other letters; join other spellings with OR`;
