/**
 * Writes the report about a collection's sites as CSV: a line for each site, then lines for the totals, for the copies at other
 * archives, and for the period that the report covers. Pure.
 */

import { LOSSES, lossOf } from "../../../../model/sites/reported-losses.ts";
import { csvLine } from "../../../../web/responses/csv.ts";
import { findingOf } from "../../../federate/copies/map-items.ts";
import type { SiteReport } from "./schemas.ts";

const COLUMNS = ["type", "name", "title", "captures", "new_bytes", "added", "gone", "state", "detail", "loss"] as const;
type Cells = { readonly [Column in (typeof COLUMNS)[number]]?: string | number | undefined };
const LINES_PER_PART = 500;

export async function* siteReportCsv(report: SiteReport, start: string): AsyncGenerator<string, void> {
  const { collection, from, to, created, sites, other, total, copies } = report;
  const facts = {
    collection,
    from,
    to,
    created,
    sites_added: report.added,
    sites_gone: report.gone,
    ...Object.fromEntries(LOSSES.map((loss) => [`sites_${loss}`, report[loss]])),
    fully_counted: report.isUpdating ? "no" : "yes",
  };
  const rows: Cells[] = [
    ...sites.map((site) => ({
      ...site,
      type: "site",
      name: site.address,
      new_bytes: site.bytes,
      detail: site.continuesAt && `continues at ${site.continuesAt}`,
      added: site.addedOn,
      gone: site.goneSince,
      loss: lossOf(site),
    })),
    { type: "other", captures: other.captures, new_bytes: other.bytes },
    { type: "total", captures: total.captures, new_bytes: total.bytes },
    ...(copies ? [{ type: "copies", state: copies.summary.state, detail: findingOf(copies.summary, "en") }] : []),
    ...(copies?.holders ?? []).map(({ name, files, bytes }) => ({
      type: "holder",
      name,
      detail: `verified_files=${files} verified_bytes=${bytes}`,
    })),
    ...Object.entries(facts).map(([name, detail]) => ({ type: "report", name, detail })),
  ];
  const line = (cells: Cells): string => csvLine(COLUMNS.map((column) => String(cells[column] ?? "")));
  yield start + csvLine(COLUMNS);
  while (rows.length > 0) yield rows.splice(0, LINES_PER_PART).map(line).join("");
}
