/** The schemas of the report about a collection's sites, and of the request for it. */
import Type, { type Static } from "typebox";
import { CopySummarySchema } from "../../../../contract/reports/copy-map.ts";
import { count, flag, list, optionalText, text } from "../../../../contract/schemas/schema-fields.ts";
import { SITE_STATES } from "../../../../model/sites/site-history.ts";
import { typedDate } from "../../../../web/requests/typed-date.ts";
import { CollectionName } from "../../../../web/responses/schemas.ts";

export const PERIOD = {
  from: Type.Optional(typedDate("The first day, by default 1 January of the last day's year")),
  to: Type.Optional(typedDate("The last day, by default today")),
};
export const ReportQuery = Type.Object({ collection: CollectionName, ...PERIOD });

const AMOUNT = { captures: count("Captures of any type"), bytes: count("Stored bytes") };

const Site = Type.Object({
  address: text("Its host, and the path of a prefix"),
  title: text("The curator's. It can be empty"),
  ...AMOUNT,
  state: Type.Enum(SITE_STATES, { type: "string", description: "Its present state" }),
  continuesAt: optionalText("The address at which it continues, followed by ` in NAME` for another collection"),
  addedOn: optionalText("The day on which it was added, if that is in the period"),
  goneSince: optionalText("The day since which it cannot be captured, if that is in the period. `state` says why"),
});
export type ReportedSite = Static<typeof Site>;

const Holder = Type.Object({
  name: text("Its name, for display"),
  isSelf: flag("It is this archive"),
  files: count("Files that it has verified"),
  bytes: count("Their size"),
});

export const SiteReportSchema = Type.Object({
  collection: text("Its name"),
  from: text("The first day in UTC, such as `2026-01-01`"),
  to: text("The last day"),
  created: text("When the report was made, RFC 3339"),
  added: count("Sites that were added in the period"),
  gone: count("The sum of `disappeared`, `moved` and `blocked`: sites that can no longer be captured at their address"),
  disappeared: count("Sites that became unreachable or were replaced by other content in the period, and still are"),
  moved: count("Sites that began to redirect to another address in the period, and still do"),
  blocked: count("Sites that began to refuse the crawler in the period, and still do"),
  total: Type.Object(AMOUNT, { description: "The files that arrived in the period" }),
  sites: list(Site, "The sites that were in the list at its end, those with the most new bytes first"),
  other: Type.Object(AMOUNT, { description: "The part of `total` that belongs to no site of the list" }),
  isUpdating: flag("Captures are still being counted, so some of `other` may belong to sites"),
  copies: Type.Optional(
    Type.Object(
      { summary: CopySummarySchema, holders: list(Holder, "The archives that keep the collection") },
      { description: "The present copies. Only for administrators of the collection" },
    ),
  ),
});
export type SiteReport = Static<typeof SiteReportSchema>;
