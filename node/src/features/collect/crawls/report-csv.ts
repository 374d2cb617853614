/** The report of a crawl as CSV: one line for each URL of its last run, each of their omissions, and each trap and limit. */

import type { CrawledUrl, UrlListing, UrlQuery } from "../../../collect/crawl/frontier/frontier-urls.ts";
import type { CrawlReport } from "../../../collect/crawl/report/crawl-report.ts";
import { omissionDetail } from "../../../model/crawls/omission-detail.ts";
import { csvLine } from "../../../web/responses/csv.ts";

const COLUMNS = ["url", "type", "result", "status", "bytes", "date", "depth", "problem", "detail"] as const;
const BATCH_SIZE = 2_000;

type Line = Partial<Record<(typeof COLUMNS)[number], string | number | undefined>>;

const lineOf = (line: Line): string => csvLine(COLUMNS.map((column) => String(line[column] ?? "")));

/** Without the URL lists, as after a restore, it has the examples of the summary. */
export async function* crawlReportCsv(
  list: (query: UrlQuery) => Promise<UrlListing | undefined>,
  report: CrawlReport | undefined,
  start = "",
): AsyncGenerator<string, void> {
  yield start + csvLine(COLUMNS);
  let urls: readonly CrawledUrl[] | undefined;
  do {
    urls = (await list({ list: "all", after: urls?.at(-1)?.id, limit: BATCH_SIZE }))?.urls;
    yield (urls?.flatMap(withOmissions) ?? examplesOf(report)).map(lineOf).join("");
  } while (urls?.length === BATCH_SIZE);
  for (const { kind, place, example, skipped, fetched } of report?.traps ?? []) {
    const junk = fetched === undefined ? "" : ` after ${fetched} without content`;
    yield lineOf({ url: example, type: "trap", problem: kind, detail: `${place}: ${skipped} links skipped${junk}` });
  }
  for (const { kind, documents, links, example } of report?.omissions ?? []) {
    const detail = `${documents} documents${links === 0 ? "" : `: ${links} links skipped`}`;
    yield lineOf({ url: example, type: "limit", problem: kind, detail });
  }
}

function withOmissions({ omissions, isResourceError, ...line }: CrawledUrl): readonly Line[] {
  const { url } = line;
  const lacks = omissions.map((one) => ({
    url,
    type: "omission",
    problem: one.kind,
    detail: omissionDetail(one, url),
  }));
  return [isResourceError ? { ...line, problem: "resource-error" } : line, ...lacks];
}

function examplesOf(report: CrawlReport | undefined): readonly Line[] {
  return (report?.problems ?? []).flatMap(({ kind, examples }) =>
    examples.map((example) => ({ ...example, type: "example", problem: kind })),
  );
}
