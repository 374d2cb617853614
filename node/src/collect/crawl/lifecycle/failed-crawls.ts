/** Describes the crawls that fail unattended, for the operator. Pure. */
import type { AdminFailedCrawls } from "../../../contract/admin/admin-api.ts";
import { crawlName, hasFailed, isUnattended } from "../../../model/crawls/crawl-requests.ts";
import type { CrawlStatus } from "../crawl-service.ts";

const CRAWLS_NAMED = 3;
const NAME_CHARS = 100;
const CAUSE_CHARS = 150;

export function failedCrawlsReport(all: readonly CrawlStatus[]): AdminFailedCrawls {
  const failed = all.filter(isUnattended).filter(hasFailed);
  if (failed.length === 0) return { count: 0, message: "" };
  const named = failed.slice(0, CRAWLS_NAMED).map(describe);
  const more = failed.length > CRAWLS_NAMED ? ` and of ${failed.length - CRAWLS_NAMED} more` : "";
  const message = `the last run of ${named.join(", of ")}${more} captured nothing; see the archive's page /crawls`;
  return { count: failed.length, message };
}

/** Empty if it is not known. */
export function failureCause({ report, trouble }: CrawlStatus): string {
  return trouble ?? (report?.problems ?? []).map(({ kind, count }) => `${kind}: ${count}`).join(", ");
}

function describe(crawl: CrawlStatus): string {
  const cause = failureCause(crawl);
  return `crawl ${crawlName(crawl).slice(0, NAME_CHARS)}${cause === "" ? "" : ` (${cause.slice(0, CAUSE_CHARS)})`}`;
}
