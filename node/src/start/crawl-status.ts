/** Adds failed crawls to the status of the admin port. Crawl objects have a status of their own. */
import type { CrawlLifecycle } from "../collect/crawl/lifecycle/crawl-lifecycle.ts";
import { failedCrawlsReport } from "../collect/crawl/lifecycle/failed-crawls.ts";
import type { AdminStatus } from "../contract/admin/admin-api.ts";
import { isCrawlObject } from "../contract/reports/crawls-report.ts";
import type { NodeState } from "../platform/lifecycle/node-state.ts";

/** Never rejects, because the operator delivers documents only to a pod that reports its status. */
export async function crawlStatus(
  crawls: CrawlLifecycle,
  state: NodeState,
): Promise<Pick<AdminStatus, "failedCrawls">> {
  // The crawls are loaded once, which must not happen before lost ones are recovered.
  if (state.phase === "Starting") return {};
  const all = await crawls.all().catch(() => undefined);
  return all === undefined ? {} : { failedCrawls: failedCrawlsReport(all.filter(({ id }) => !isCrawlObject(id))) };
}
