/** The operation with which a command searches. Other clients use the public route of `api.ts`. */

import Type from "typebox";
import { operationsWith } from "../../../operations/operation.ts";
import { SearchQuery, searchArchives, searchOf } from "../../../web/requests/search-request.ts";
import { matchingSites } from "./matching-sites.ts";
import type { FeatureNeeds } from "./needs.ts";
import { withReading } from "./reading-notice.ts";
import { SearchResultSchema } from "./schemas.ts";

const operation = operationsWith<FeatureNeeds>();

export const SEARCH_OPERATIONS = {
  search: operation.readOnly({
    summary: "Search the text of the archived pages that the caller may read",
    input: Type.Object({
      ...SearchQuery.properties,
      collection: Type.Optional(
        Type.Array(SearchQuery.properties.collection.items, {
          minItems: 1,
          maxItems: 64,
          description: "Collections to search. Absent: all that the caller may read",
        }),
      ),
    }),
    output: SearchResultSchema,
    role: "reader",
    in: "any-collection",
    run: async ({ readerFor }, query, { caller, requestId, signal }) => {
      const search = searchOf(query, readerFor(caller), requestId);
      const [result, sites] = await Promise.all([searchArchives(search, signal), matchingSites(search, signal)]);
      const { level: _level, ...response } = withReading(result, query.q);
      return { ...response, ...sites };
    },
  }),
};
