/** The operations on coverage checks. A check belongs to whoever started it, and changes nothing in the archive. */

import Type from "typebox";
import { ENCODING } from "../../../contract/settings/fields.ts";
import { operationsWith } from "../../../operations/operation.ts";
import { OF_CONTRIBUTORS } from "../crawls/permissions.ts";
import { CHECK_SCOPES, LIST_LIMITS, SITE_FILTERS } from "./limits.ts";
import type { FeatureNeeds } from "./needs.ts";
import { CheckId, CheckStatusSchema, SitePageSchema } from "./schemas.ts";
import { listInUnicode } from "./site-list.ts";

const operation = operationsWith<FeatureNeeds>();

const SITES_PER_CALL = 2_000;
const OfCheck = Type.Object({ id: CheckId });
const OfResults = Type.Object({
  id: CheckId,
  since: Type.Optional(
    Type.String({ pattern: "^[0-9]{14}$", description: "Sites with only earlier captures are `old`. 14 digits" }),
  ),
});

export const COVERAGE_OPERATIONS = {
  "coverage-start": operation.readOnly({
    ...OF_CONTRIBUTORS,
    summary: "Start to check which archives hold the sites of a list",
    input: Type.Object({
      list: Type.Union(
        [Type.String(), Type.Object({ file: Type.String(), encoding: Type.Optional(Type.String(ENCODING)) })],
        {
          description: "Text, CSV or a bookmark export, or the content of such a file or of an XLSX file in base64",
        },
      ),
      scope: Type.Enum([...CHECK_SCOPES], { description: "Which peers get the list" }),
      archives: Type.Optional(Type.Array(Type.String(), { description: "Ids of Memento and CDX archives to ask too" })),
    }),
    output: CheckId,
    // The service allows a minute for reading the list.
    timeoutMs: 90_000,
    maxInputBytes: 2 * LIST_LIMITS.bytes,
    run: ({ coverage }, { list, scope, archives }, { caller, signal }) => {
      const bytes =
        typeof list === "string" ? Buffer.from(list) : listInUnicode(Buffer.from(list.file, "base64"), list.encoding);
      return coverage.start(bytes, { scope, archives }, caller, signal);
    },
  }),
  "coverage-status": operation.readOnly({
    ...OF_CONTRIBUTORS,
    summary: "The progress and the totals of a coverage check",
    input: OfResults,
    output: CheckStatusSchema,
    run: async ({ coverage }, { id, since }, { caller }) => coverage.results(id, caller).status(since),
  }),
  "coverage-sites": operation.readOnly({
    ...OF_CONTRIBUTORS,
    summary: "The result for each site of a coverage check, so far",
    description: "An `outdated` check has no sites.",
    input: Type.Object({
      ...OfResults.properties,
      show: Type.Optional(Type.Enum([...SITE_FILTERS])),
      text: Type.Optional(Type.String({ maxLength: 256, description: "A part of the address" })),
      offset: Type.Integer({ minimum: 0 }),
      limit: Type.Optional(Type.Integer({ minimum: 1, maximum: SITES_PER_CALL })),
    }),
    output: SitePageSchema,
    run: async ({ coverage }, { id, offset, limit = SITES_PER_CALL, ...query }, { caller }) =>
      coverage.results(id, caller).page(query, offset, limit),
  }),
  "coverage-stop": operation.readOnly({
    ...OF_CONTRIBUTORS,
    summary: "Stop a coverage check, and keep the answers that have arrived",
    input: OfCheck,
    run: ({ coverage }, { id }, { caller }) => coverage.stop(id, caller),
    http: "POST /api/v1/coverage/:id/stop",
  }),
  "coverage-repeat": operation.readOnly({
    ...OF_CONTRIBUTORS,
    summary: "Replace a coverage check by a new one of the same list",
    input: OfCheck,
    output: CheckId,
    run: async ({ coverage }, { id }, { caller }) => coverage.repeat(id, caller),
  }),
  "coverage-remove": operation.readOnly({
    ...OF_CONTRIBUTORS,
    summary: "Stop a coverage check, and delete its results",
    input: OfCheck,
    run: async ({ coverage }, { id }, { caller }) => coverage.remove(id, caller),
  }),
};
