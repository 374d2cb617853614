/** The sites that are being crawled, for the places that list crawls. */
import Type from "typebox";
import { type Caller, hasRole } from "../../../../archive/caller.ts";
import type { ActiveSite } from "../../../../collect/site-care/site-runs.ts";
import { count, text } from "../../../../contract/schemas/schema-fields.ts";
import { operationsWith } from "../../../../operations/operation.ts";
import type { Services } from "../../../services.ts";
import { OF_CONTRIBUTORS } from "../../crawls/permissions.ts";

export interface RunningNeeds {
  readonly siteRuns: Pick<Services["siteRuns"], "active">;
}

export const runningSites = ({ siteRuns }: RunningNeeds, caller: Caller): readonly ActiveSite[] =>
  siteRuns.active().filter(({ collection }) => hasRole(caller, "contributor", collection));

export const RUNNING_SITE_OPERATIONS = {
  "site-running": operationsWith<RunningNeeds>().readOnly({
    ...OF_CONTRIBUTORS,
    summary: "The sites that are being crawled, in the collections to which the caller contributes",
    output: Type.Object({
      sites: Type.Array(
        Type.Object({
          collection: text("Its name"),
          address: text("A host or a URL prefix"),
          pages: count("Pages so far"),
          waitsFor: Type.Optional(text("Why it waits, such as `quota` or `browser`")),
        }),
      ),
    }),
    run: async (needs, _input, { caller }) => ({
      sites: runningSites(needs, caller).map(({ collection, address, pages, obstacle }) => ({
        collection,
        address,
        pages,
        ...(obstacle && { waitsFor: obstacle.kind }),
      })),
    }),
    http: "GET /api/v1/site-crawls",
  }),
};
