/** The operation that lists the captures whose text is not or not fully searchable. */

import Type from "typebox";
import { OMISSION_CODES, OMISSIONS } from "../../../../model/search/text-omissions.ts";
import { adminOf, operationsWith } from "../../../../operations/operation.ts";
import { NEXT, PAGING } from "../../../../web/responses/paging.ts";
import { CollectionName, Hash } from "../../../../web/responses/schemas.ts";
import type { FeatureNeeds } from "../needs.ts";

const operation = operationsWith<FeatureNeeds>();

const Capture = Type.Object({
  url: Type.String({ description: "URL of the capture" }),
  timestamp: Type.String({ description: "Time of the first capture with this content, 14 digits" }),
  file: Hash,
  omission: Type.Enum(OMISSION_CODES, { description: "Why text is missing" }),
  reason: Type.String({ description: "The same in words" }),
  isRetried: Type.Boolean({ description: "Whether the archive will read it again" }),
});

export const OMISSION_OPERATIONS = {
  "omission-list": operation.readOnly({
    summary: "The captures of a collection whose text is not or not fully searchable",
    description: "Those that were indexed last come first. It includes captures that access rules hide.",
    input: Type.Object({
      collection: CollectionName,
      limit: PAGING.limit,
      after: Type.Optional(Type.String({ pattern: "^[0-9]{1,15}$", description: "`next` of the previous page" })),
    }),
    output: Type.Object({
      total: Type.Integer({ description: "Their number" }),
      captures: Type.Array(Capture),
      next: NEXT,
    }),
    ...adminOf("collection"),
    run: async ({ services }, { collection, limit = 1_000, after }) => {
      const list = services.omissions.list(collection, { limit, after: after === undefined ? after : Number(after) });
      // A read replica forwards operations to the primary, which always has a list.
      const { total = 0, texts = [], next } = list ?? {};
      const captures = texts.map(({ url, timestamp, file, omission, isRetried }) => {
        return { url, timestamp, file, omission, reason: OMISSIONS[omission], isRetried };
      });
      return { total, captures, next: next?.toString() };
    },
    http: "GET /api/v1/collections/:collection/omissions",
  }),
};
