/** The command of the control socket that searches the text of archived pages. */
import Type, { type Static } from "typebox";
import type { AccessPolicy } from "../../archive/access.ts";
import type { FederatedResponse, FederatedSearchService } from "../../archive/archive.ts";
import { ControlError } from "../../operations/errors.ts";
import { SearchQuery, searchArchives, searchRequestOf } from "../../web/requests/search-request.ts";

export interface SearchContext {
  /** Absent when no node runs. */
  readonly search?: { readonly federated: FederatedSearchService; readonly access: AccessPolicy };
}

export const SEARCH_SCHEMAS = { search: Type.Object(SearchQuery.properties) } as const;

export interface SearchResults {
  readonly search: FederatedResponse;
}

/** Whoever can use the socket can read the access token. */
const CALLER = { kind: "token" } as const;

export const SEARCH_COMMANDS = {
  search: async ({ search }: SearchContext, query: Static<typeof SearchQuery>, signal: AbortSignal) => {
    if (search === undefined) {
      throw new ControlError("REFUSED", { message: "only a running node searches, and none runs on this folder" });
    }
    return searchArchives(search.federated, searchRequestOf(query, CALLER, search.access), signal);
  },
};
