/** Rules for crawls that users start, which both the crawler and its pages apply. Pure. */

import type { CrawlConfig } from "../../contract/settings/crawls.ts";
import type { SettingOwner } from "../../contract/settings/kinds.ts";

/** Limits of the crawls that users start. Larger ones belong in the configuration. */
export const REQUEST_LIMITS = {
  seeds: 1_000,
  patterns: 50,
  patternChars: 512,
  /** Seeds, patterns, hosts and steps together, as JSON: they share one line of the journal with the report. */
  bytes: 128 * 1024,
  schedules: 1_000,
} as const;

/** A user probably waits for the copy of a single page. */
export function isSinglePage({
  scope,
  seeds,
  linkedPages,
}: Pick<CrawlConfig, "scope" | "seeds" | "linkedPages">): boolean {
  return scope === "Page" && seeds.length === 1 && linkedPages !== true;
}

interface LastRun {
  readonly state: string;
  readonly pages: number;
  readonly failed: number;
  readonly report?: ReportedProblems | undefined;
  readonly settings: Pick<CrawlConfig, "session" | "schedule">;
}

/** Whether a new try may get something that failed. A resource with a status such as 404 is missing on the live site, too. */
export const hasFailures = ({ failed, report }: Pick<LastRun, "failed" | "report">): boolean =>
  failed > (report?.resourceErrors?.permanent ?? 0);

/** Whether a run has ended without a page. A run whose saved login was deleted is stopped before it starts. */
export function hasFailed(run: LastRun): boolean {
  const { state, pages, report, settings } = run;
  if (state === "unreachable") return true;
  if (pages > 0 || state === "running" || state === "paused" || state === "waiting") return false;
  if (state === "stopped") return hasFailures(run) || settings.session !== undefined;
  // Such as a site that answers every request with a bot check or a login form.
  return hasFailures(run) || (state !== "elsewhere" && (report?.problems.length ?? 0) > 0);
}

interface NamedCrawl {
  readonly id: string;
  readonly seed: string;
  readonly owner: SettingOwner;
  readonly settings: Pick<CrawlConfig, "title">;
}

/** Crawls of users have generated ids, so without a title they are known by their first seed. */
export const crawlName = ({ id, seed, owner, settings }: NamedCrawl): string =>
  settings.title || (owner === "user" ? seed : id);

/** Whether it is configured or scheduled. The user who starts a single run sees its result. */
export const isUnattended = ({ owner, settings }: LastRun & NamedCrawl): boolean =>
  owner !== "user" || settings.schedule !== undefined;

/** The problems whose URLs `Retry failures` fetches again. */
export const FAILURES = [
  "unreachable",
  "error",
  "forbidden",
  "rate-limited",
  "bot-check",
  "not-found",
  "redirect-loop",
  "session-expired",
  "not-shown",
  "not-stored",
] as const;
/** The problems that a browser may solve. */
export const BROWSER_PROBLEMS = ["needs-scripts", "consent", "empty"] as const;

export type RetryKind = "failures" | "browser" | "cut-short";

/** Whether the state of a run is that of having reached a limit. */
export const isLimit = (state: string): boolean => state.endsWith("-limit");

interface EndedRun {
  readonly state: string;
  readonly report?:
    | (ReportedProblems & {
        readonly cutShort?: number;
        readonly omissions?: readonly { readonly kind: string }[];
        readonly traps?: readonly { readonly skipped: number; readonly fetched?: number }[];
      })
    | undefined;
}

/** The number of URLs that a limit per host left out. */
export const beyondHostLimit = (report: ReportedProblems | undefined): number =>
  report?.problems.find(({ kind }) => kind === "host-limit")?.count ?? 0;

/** The limit that has left URLs of a run out. One per host does not end the run, so the state does not name it. */
export function cutOffBy({ state, report }: EndedRun): string | undefined {
  if (isLimit(state)) return state;
  if (beyondHostLimit(report) > 0) return "host-limit";
  return report?.omissions?.some(({ kind }) => kind === "queue-full") ? "queue-limit" : undefined;
}

/** Whether continuing a run fetches the links that it skipped as junk. */
export const continuesJunk = ({ report }: EndedRun): boolean =>
  (report?.traps ?? []).some(({ fetched }) => fetched !== undefined);

/** Whether a limit of the run or of a host, or the budget of a page, has left something out. */
export const needsBudget = ({ state, report }: EndedRun): boolean =>
  isLimit(state) || (report?.cutShort ?? 0) + beyondHostLimit(report) > 0;

/** Whether there is anything to continue with. */
export const isCutShort = (run: EndedRun): boolean => needsBudget(run) || continuesJunk(run);

interface ReportedProblems {
  readonly problems: readonly { readonly kind: string; readonly count: number }[];
  readonly resourceErrors?: { readonly count: number; readonly permanent: number };
}

/** How many URLs with a problem a retry would fetch. */
export function retriedCount(report: ReportedProblems | undefined, retry: Exclude<RetryKind, "cut-short">): number {
  const kinds: readonly string[] = retry === "browser" ? BROWSER_PROBLEMS : FAILURES;
  const resources = retry === "browser" ? 0 : (report?.resourceErrors?.count ?? 0);
  return (report?.problems ?? []).reduce((sum, { kind, count }) => sum + (kinds.includes(kind) ? count : 0), resources);
}

/** How many ended runs of a crawl are remembered. */
export const KEPT_RUNS = 20;
