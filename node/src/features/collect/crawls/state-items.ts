/** Chooses the level, such as `good` or `attention`, that sets the colour in which pages show a crawl's state. Pure. */
import type { CrawlStatus } from "../../../collect/crawl/crawl-service.ts";
import { cutOffBy, hasFailed, hasFailures, isLimit } from "../../../model/crawls/crawl-requests.ts";
import type { MarkLevel } from "../../../web/ui/elements.ts";

/**
 * The level that sets the colour of one run of a crawl.
 *
 * @param hasGaps - the run did not capture all that it should have, for example because some URLs failed
 */
export function runLevel({ state, pages }: Pick<CrawlStatus, "state" | "pages">, hasGaps: boolean): MarkLevel {
  if (state === "running") return "active";
  if (state === "unreachable") return "attention";
  if (state !== "finished" && !isLimit(state)) return "waiting";
  if (pages === 0) return "attention";
  return hasGaps || isLimit(state) ? "partial" : "good";
}

export function crawlLevel(crawl: CrawlStatus): MarkLevel {
  const { isPaused, obstacle, state, report } = crawl;
  if (isPaused) return "waiting";
  if (obstacle !== undefined && state === "waiting") return obstacle.kind === "browser" ? "waiting" : "attention";
  if (hasFailed(crawl)) return "attention";
  return runLevel(
    crawl,
    hasFailures(crawl) || (cutOffBy(crawl) ?? report?.seedsWithoutPage ?? report?.incomplete) !== undefined,
  );
}
