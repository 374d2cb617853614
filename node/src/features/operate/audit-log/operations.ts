/** The operation that reads the audit log. */

import Type from "typebox";
import { operationsWith } from "../../../operations/operation.ts";
import { NEXT } from "../../../web/responses/paging.ts";
import type { FeatureNeeds } from "./needs.ts";

const operation = operationsWith<FeatureNeeds>();

const DEFAULT_LIMIT = 100;

const ChangeSchema = Type.Object({
  at: Type.String({ description: "Time of the change, RFC 3339" }),
  author: Type.String({ description: "Empty for the archive's access token and for local commands" }),
  action: Type.String({ description: "The kind of change, such as `upload`" }),
  collection: Type.Optional(Type.String({ description: "Absent for a change to the whole archive" })),
  subject: Type.String({ description: "What was changed, such as the name of a file" }),
});

export const AUDIT_LOG_OPERATIONS = {
  "audit-list": operation.readOnly({
    summary: "Who changed what, newest first",
    input: Type.Object({
      limit: Type.Optional(
        Type.Integer({ minimum: 1, maximum: 1_000, default: DEFAULT_LIMIT, description: "Changes per page" }),
      ),
      after: Type.Optional(
        Type.String({ maxLength: 128, pattern: "^\\d{4}-\\S+_[0-9a-f]+$", description: "`next` of the previous page" }),
      ),
    }),
    output: Type.Object({
      changes: Type.Array(ChangeSchema),
      next: NEXT,
    }),
    run: ({ changes }, { limit = DEFAULT_LIMIT, after }) => changes.page(limit, after),
    http: "GET /api/v1/audit-log",
  }),
};
