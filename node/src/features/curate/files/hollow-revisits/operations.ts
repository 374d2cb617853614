/** The operation that lists hollow revisits: revisits that have no content, because their original is missing or hidden. */

import Type from "typebox";
import { adminOf, operationsWith } from "../../../../operations/operation.ts";
import { NEXT } from "../../../../web/responses/paging.ts";
import { CollectionName, Hash } from "../../../../web/responses/schemas.ts";
import type { FeatureNeeds } from "../needs.ts";

const operation = operationsWith<FeatureNeeds>();

const Capture = Type.Object({
  url: Type.String({ description: "URL of the revisit" }),
  timestamp: Type.String({ description: "Its time, 14 digits" }),
  file: Hash,
  isLatest: Type.Boolean({ description: "Whether the URL has no later capture" }),
});

export const HOLLOW_REVISIT_OPERATIONS = {
  "hollow-revisit-list": operation.readOnly({
    summary: "The revisits of a collection whose original is missing or hidden",
    description: "Each call searches a part of the collection, so a page may be empty although it has `next`.",
    input: Type.Object({
      collection: CollectionName,
      after: Type.Optional(
        Type.String({ pattern: "^[0-9]{1,15}-[0-9]{1,15}$", description: "`next` of the previous page" }),
      ),
    }),
    output: Type.Object({ captures: Type.Array(Capture), next: NEXT }),
    ...adminOf("collection"),
    run: async ({ services }, { collection, after = "0-0" }, { signal }) => {
      const [file = 0, id = 0] = after.split("-").map(Number);
      const { captures, next } = await services.hollowRevisits.page(collection, { file, id }, signal);
      return { captures: [...captures], next: next && `${next.file}-${next.id}` };
    },
    http: "GET /api/v1/collections/:collection/hollow-revisits",
  }),
};
