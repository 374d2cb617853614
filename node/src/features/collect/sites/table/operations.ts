/** The operations that show the staff's table of sites, and import and export it as a spreadsheet. */

import { setImmediate } from "node:timers/promises";
import Type, { type Static } from "typebox";
import { SettingsError } from "../../../../archive/errors.ts";
import { MAX_SITES, type SiteRecord } from "../../../../contract/collections/site-record.ts";
import { siteEntryKey } from "../../../../contract/settings/sites.ts";
import { type Call, contributorOf, operationsWith } from "../../../../operations/operation.ts";
import { anySignal } from "../../../../platform/lifecycle/any-signal.ts";
import { inUnicode } from "../../../../platform/url-lists/list-encoding.ts";
import { type UrlTable, urlTablesOf } from "../../../../platform/url-lists/spreadsheets.ts";
import { TypedName } from "../../../curate/collection-settings/schemas.ts";
import { downloadsWith } from "../../../downloads.ts";
import { trialOfSite } from "../../trials/views.ts";
import type { FeatureNeeds } from "../needs.ts";
import { csvLinesOf } from "./cells.ts";
import { placeText, planImport } from "./import-plan.ts";
import { IMPORT_TOO_LARGE, MAX_IMPORT_BYTES } from "./limits.ts";
import { ImportInput, ImportReportSchema, type SiteTable, SiteTableSchema, TableViewSchema } from "./schemas.ts";
import { type RecordRow, viewedRows } from "./table-view.ts";

const download = downloadsWith<FeatureNeeds>();
const operation = operationsWith<FeatureNeeds>();

const PATH = "/api/v1/collections/:collection";
const IMPORTING = { ...contributorOf("collection"), maxInputBytes: 1.5 * MAX_IMPORT_BYTES, timeoutMs: 60_000 };
/** How long the table of sites waits for the count of each site's stored bytes. After that, it is shown without these sizes. */
const USAGE_MS = 3_000;
const PART_CHARS = 256 * 1024;

const refusal = (problem: string) => new SettingsError("INVALID", { kind: "sites", path: "", problem });

function tablesIn(base64: string, encoding: string | undefined): readonly UrlTable[] {
  if (/[^\w+/=\s-]/.test(base64)) throw refusal("send the file in base64");
  const bytes = Buffer.from(base64, "base64");
  if (bytes.length > MAX_IMPORT_BYTES) throw refusal(IMPORT_TOO_LARGE);
  try {
    return urlTablesOf(inUnicode(bytes, encoding, MAX_IMPORT_BYTES), {
      unpackedBytes: 2 * MAX_IMPORT_BYTES,
      rows: MAX_SITES,
    });
  } catch (error) {
    throw refusal(`the file cannot be imported: ${(error as Error).message}`);
  }
}

function planned(
  { siteRecords }: FeatureNeeds,
  { collection, file, encoding, ...defaults }: Static<typeof ImportInput>,
  { caller }: Call,
) {
  const tables = tablesIn(file, encoding);
  const isOnlyHeader = ({ headings, rows }: UrlTable) => headings.length > 0 && rows.length === 0;
  if (!tables.some((table) => table.urlColumn !== undefined || isOnlyHeader(table)))
    throw refusal("the list has no web addresses: put them in a column with the heading URL");
  return planImport(tables, defaults, {
    records: siteRecords.list(collection).map((record) => siteRecords.shownTo(caller, record)),
    plan: (changes) => siteRecords.preview(collection, changes, caller),
  });
}

async function* csvParts(records: readonly SiteRecord[], start: string): AsyncGenerator<string, void> {
  let part = start;
  for (const line of csvLinesOf(records)) {
    part += line;
    if (part.length < PART_CHARS) continue;
    yield await setImmediate(part);
    part = "";
  }
  yield part;
}

async function rowsOf(
  needs: FeatureNeeds,
  collection: string,
  { caller, signal }: Call,
): Promise<readonly RecordRow[]> {
  const { siteRecords, siteHistories, siteRuns, unrestricted } = needs;
  const soon = anySignal([signal, AbortSignal.timeout(USAGE_MS)]);
  const usage = await unrestricted.siteList.usage(collection, undefined, soon).catch(() => undefined);
  const runs = new Map(siteRuns.active().flatMap((run) => (run.collection === collection ? [[run.address, run]] : [])));
  return siteRecords.list(collection).map((record) => {
    const { address, title = "", frequency = "never", continuesAt } = siteRecords.shownTo(caller, record);
    const [used, run] = [usage?.sites.get(address), runs.get(address)];
    const trial = trialOfSite(needs, record);
    const row = {
      ...(trial && { trial }),
      ...{ address, title, frequency, status: siteHistories.statusOf(record) },
      ...(continuesAt && { continuesAt }),
      ...(used && { bytes: used.bytes }),
      ...(run && { run: { pages: run.pages, ...(run.obstacle && { obstacle: run.obstacle }) } }),
    };
    return { record, row };
  });
}

export const SITE_TABLE_OPERATIONS = {
  "site-table": operation.readOnly({
    summary: "The sites of a collection with their states, next crawls and stored bytes",
    input: Type.Object({
      collection: TypedName,
      ...TableViewSchema.properties,
      offset: Type.Optional(Type.Integer({ minimum: 0, description: "Skip this many" })),
      limit: Type.Optional(Type.Integer({ minimum: 1, maximum: MAX_SITES, description: "Default: all" })),
    }),
    output: SiteTableSchema,
    ...contributorOf("collection"),
    run: async (needs, { collection, offset = 0, limit = Infinity, ...view }, call): Promise<SiteTable> => {
      const all = await rowsOf(needs, collection, call);
      const rows = viewedRows(all, view);
      const needPerson = all.filter(({ row }) => row.status.needsPerson).length;
      return { all: all.length, needPerson, total: rows.length, sites: rows.slice(offset, offset + limit) };
    },
    http: `GET ${PATH}/site-table`,
  }),
  "site-import-plan": operation.readOnly({
    summary: "What the import of a spreadsheet of sites would add, change and ignore",
    input: ImportInput,
    output: ImportReportSchema,
    ...IMPORTING,
    run: async (needs, input, call) => planned(needs, input, call).report,
    http: `POST ${PATH}/site-records/import-plan`,
  }),
  "site-import": operation({
    summary: "Add and change sites from a spreadsheet",
    description:
      "Removes no site. An absent column keeps its field, and an empty cell clears it, except the frequency.",
    input: Type.Object({
      ...ImportInput.properties,
      skipInvalid: Type.Optional(Type.Boolean({ description: "Import the other rows. Default: import all or none" })),
    }),
    output: ImportReportSchema,
    ...IMPORTING,
    run: async (needs, { skipInvalid, ...input }, call) => {
      const { report, changes } = planned(needs, input, call);
      const first = report.rows.find(({ result }) => result === "invalid");
      if (first !== undefined && skipInvalid !== true)
        throw refusal(
          `${placeText(first)}: ${first.problem}; nothing was imported. Correct or skip the invalid rows (${report.invalid})`,
        );
      await needs.siteRecords.change(input.collection, changes, {
        author: call.author,
        caller: call.caller,
        changes: needs.changes,
      });
      return report;
    },
    audit: "by-service",
    http: `POST ${PATH}/site-records/import`,
  }),
  "site-export": download({
    summary: "Start the export of a collection's sites as CSV, with their private fields",
    description: "`export-read` returns its parts.",
    input: Type.Object({ collection: TypedName }),
    ...contributorOf("collection"),
    allowsMirrors: true,
    open: async ({ siteRecords, settings }, { collection }, { caller }, csvStart?: string) => {
      // A mirror may hold descriptions of sites that its owner has restricted, so it does not export them all. It exports only
      // the sites whose private fields (the setting `siteCare`) this archive still has from the time when it owned the
      // collection.
      const isMirror = settings.get("collections", collection)?.value.mirror !== undefined;
      const sites = siteRecords
        .list(collection)
        .map((record) => siteRecords.shownTo(caller, record))
        .filter(({ host, path }) => !isMirror || settings.get("siteCare", siteEntryKey(collection, host, path)));
      return { fileName: `${collection}-sites.csv`, parts: csvParts(sites, csvStart ?? "") };
    },
  }),
};
