/** The operations that report which sites a collection gained and lost in a period, and how much was captured of each site. */

import { dashedDay, earliestTimestamp, latestTimestamp, timestampOf } from "../../../../model/captures/timestamp.ts";
import { OperationError } from "../../../../operations/errors.ts";
import { contributorOf, operationsWith } from "../../../../operations/operation.ts";
import { periodIn } from "../../../../web/requests/typed-date.ts";
import { downloadsWith } from "../../../downloads.ts";
import type { FeatureNeeds } from "../needs.ts";
import { siteFigures } from "./report.ts";
import { siteReportCsv } from "./report-csv.ts";
import { ReportQuery, type SiteReport, SiteReportSchema } from "./schemas.ts";

const download = downloadsWith<FeatureNeeds>();
const operation = operationsWith<FeatureNeeds>();

const show = operation.readOnly({
  summary: "A report for a period: sites added, gone, moved and blocked, captures, new bytes by site, and copies",
  input: ReportQuery,
  output: SiteReportSchema,
  ...contributorOf("collection"),
  run: async (needs, { collection, ...typed }, { caller, signal }): Promise<SiteReport> => {
    const { access, siteRecords, siteHistories, unrestricted, copies } = needs;
    const now = new Date();
    const to = latestTimestamp(periodIn("to", typed.to)?.to ?? timestampOf(now)).slice(0, 8);
    const from = earliestTimestamp(periodIn("from", typed.from)?.from ?? to.slice(0, 4)).slice(0, 8);
    if (from > to)
      throw new OperationError("BAD_PARAMETERS", { field: "/from", problem: `use a day up to ${dashedDay(to)}` });
    await unrestricted.siteList.settled(collection, signal);
    const usage = await unrestricted.siteList.usage(collection, { from, to }, signal);
    const known = siteRecords
      .list(collection)
      .flatMap((record) =>
        record.isOnTrial ? [] : { record: siteRecords.shownTo(caller, record), status: siteHistories.statusOf(record) },
      );
    const map = access.isOverseeable(caller, collection) ? await copies.map(collection, signal) : undefined;
    const holders = map?.holders.map(({ name, isSelf, verified }) => ({ name, isSelf, ...verified })) ?? [];
    return {
      collection,
      created: now.toISOString(),
      ...siteFigures(known, usage, { from: dashedDay(from), to: dashedDay(to) }),
      ...(map && { copies: { summary: map.summary, holders } }),
    };
  },
  http: "GET /api/v1/collections/:collection/site-report",
});

export const SITE_REPORT_OPERATIONS = {
  "site-report": show,
  "site-report-csv": download({
    summary: "Start the report about the sites of a collection as CSV",
    description: "`export-read` returns its parts.",
    input: ReportQuery,
    ...contributorOf("collection"),
    open: async (needs, input, call, csvStart?: string) => {
      const report = await show.run(needs, input, call);
      const fileName = `${report.collection}-report-${report.from}-${report.to}.csv`;
      return { fileName, parts: siteReportCsv(report, csvStart ?? "") };
    },
  }),
};
