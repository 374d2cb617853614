/** Whether a run has reached one of its limits. Pure. */
import type { CrawlConfig } from "../../../contract/settings/crawls.ts";
import type { Run } from "../frontier/frontier.ts";
import type { CrawlState } from "./crawl-calls.ts";

export function reachedLimit(run: Run, limits: CrawlConfig["limits"], nowMs: number): CrawlState | undefined {
  if (run.visited >= limits.pages) return "page-limit";
  if (run.limitedBytes >= limits.bytes) return "byte-limit";
  return isOutOfTime(run, limits, nowMs) ? "time-limit" : undefined;
}

export const isOutOfTime = (run: Run, limits: CrawlConfig["limits"], nowMs: number): boolean =>
  (run.haltedMs ?? nowMs) >= run.begunMs + run.pausedMs + limits.seconds * 1_000;
