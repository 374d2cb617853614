/** The schemas of the table of sites and of its import. */

import Type, { type Static } from "typebox";
import type { CrawlObstacle } from "../../../../collect/crawl/crawl-service.ts";
import type { ValueOf } from "../../../../contract/schemas/schema-fields.ts";
import { ENCODING } from "../../../../contract/settings/fields.ts";
import { SITE_FREQUENCIES } from "../../../../contract/settings/site-care.ts";
import { ContinuationSchema } from "../../../../contract/settings/sites.ts";
import { SiteStatusSchema } from "../../../../model/sites/site-status.ts";
import { TypedName } from "../../../curate/collection-settings/schemas.ts";
import { TrialViewSchema } from "../../trials/schemas.ts";
import { COLUMNS } from "./cells.ts";
import { SITE_TABLE_FILTERS, SITE_TABLE_ORDERS } from "./limits.ts";

const frequency = (description: string) => Type.Enum(SITE_FREQUENCIES, { type: "string", description });
const count = (description: string) => Type.Integer({ description });

export const TableViewSchema = Type.Object({
  q: Type.Optional(
    Type.String({ maxLength: 200, description: "Words in the address, the description or the private note" }),
  ),
  state: Type.Optional(
    Type.Enum(SITE_TABLE_FILTERS, { type: "string", description: "`attention`: the sites that need a person" }),
  ),
  frequency: Type.Optional(frequency("Only sites that are crawled this often")),
  sort: Type.Optional(
    Type.Enum(SITE_TABLE_ORDERS, { type: "string", description: "Default: `state`, with trouble first" }),
  ),
  reverse: Type.Optional(Type.Boolean({ description: "Reverse the order" })),
});
export type TableView = Static<typeof TableViewSchema>;

const Obstacle = Type.Unsafe<CrawlObstacle>(
  Type.Object({ kind: Type.String(), subject: Type.String() }, { description: "Why it waits, such as `quota`" }),
);

const TableRowSchema = Type.Object({
  address: Type.String({ description: "A host or a URL prefix" }),
  title: Type.String({ description: "Empty if its record has none" }),
  frequency: frequency("How often it is crawled"),
  status: SiteStatusSchema,
  continuesAt: Type.Optional(ContinuationSchema),
  trial: Type.Optional(TrialViewSchema),
  bytes: Type.Optional(count("Stored bytes. Absent while they are not counted")),
  run: Type.Optional(
    Type.Object(
      { pages: count("Pages so far"), obstacle: Type.Optional(Obstacle) },
      { description: "The crawl that is under way" },
    ),
  ),
});
export type TableRow = Static<typeof TableRowSchema>;

export const SiteTableSchema = Type.Object({
  all: count("Sites in the list"),
  needPerson: count("Sites in the list that need a person"),
  total: count("Sites that match"),
  sites: Type.Array(TableRowSchema),
});
export type SiteTable = Static<typeof SiteTableSchema>;

export const ImportInput = Type.Object({
  collection: TypedName,
  file: Type.String({ description: "CSV or XLSX of up to 16 MiB, in base64" }),
  encoding: Type.Optional(Type.String(ENCODING)),
  frequency: Type.Optional(frequency("For new sites whose row has none. Default: `never`")),
  privateNetworks: Type.Optional(
    Type.Boolean({ description: "New sites may be in private networks. Only for administrators" }),
  ),
  trial: Type.Optional(Type.Boolean({ description: "New sites are added as a trial" })),
});

const FieldName = Type.Enum(["url", ...COLUMNS], { type: "string" });

const ImportedRowSchema = Type.Object({
  sheet: Type.Optional(Type.String({ description: "Set if several sheets have sites" })),
  line: count("From 1"),
  address: Type.String({ description: "The site, or else the text of the row" }),
  result: Type.Enum(["added", "changed", "invalid"], { type: "string" }),
  problem: Type.Optional(Type.String({ description: "Why the row is invalid" })),
  isOnTrial: Type.Optional(
    Type.Boolean({ description: "Readers see nothing of the new site until its trial is kept" }),
  ),
  changes: Type.Array(Type.Object({ field: FieldName, from: Type.String(), to: Type.String() })),
});
export type ImportedRow = ValueOf<typeof ImportedRowSchema>;

export const ImportReportSchema = Type.Object({
  added: count("New sites"),
  changed: count("Sites with a new value"),
  unchanged: count("Sites that have these values already"),
  invalid: count("Rows that cannot be imported"),
  repeated: Type.Optional(count("Rows that are skipped, because they add nothing to another row of their site")),
  repeatedRows: Type.Optional(
    Type.Array(Type.Pick(ImportedRowSchema, ["sheet", "line"]), { description: "Where those rows are" }),
  ),
  markedPrivate: Type.Optional(count("New sites that go on trial, because the list marks them as private")),
  columns: Type.Array(
    Type.Object({
      name: Type.String(),
      field: Type.Optional(FieldName),
      marks: Type.Optional(Type.Enum(["private", "inactive"])),
    }),
    {
      description: "A column without `field` and `marks` is ignored",
    },
  ),
  ignoredSheets: Type.Array(Type.String(), { description: "Sheets that are hidden, or have no addresses" }),
  rows: Type.Array(ImportedRowSchema, { description: "All but the unchanged ones" }),
});
export type ImportReport = ValueOf<typeof ImportReportSchema>;
