/**
 * What the archive remembers of the crawls of a site, and how a run or a curator changes that. The journal stores it, and
 * nothing can be erased from the journal, so it has no text of pages. Pure.
 */
import Type, { type Static } from "typebox";
import { plainHost } from "./site-address.ts";

export const SITE_STATES = ["new", "fine", "incomplete", "unreachable", "blocked", "moved", "replaced"] as const;
export type SiteState = (typeof SITE_STATES)[number];

const count = (description: string) => Type.Integer({ minimum: 0, description });

export const SiteRunSchema = Type.Object({
  begunMs: Type.Number({ description: "Start of the run, epoch milliseconds" }),
  endedMs: Type.Number({ description: "End of the run, epoch milliseconds" }),
  problem: Type.Optional(Type.String({ description: "Why the start URL gave no page, as in the report of a crawl" })),
  status: Type.Optional(Type.Integer({ description: "HTTP status of the start page, after redirects" })),
  connection: Type.Optional(Type.String({ description: "Why there was no response, as a code" })),
  movedTo: Type.Optional(Type.String({ description: "Where the start URL redirects, if that is outside the site" })),
  differs: Type.Optional(Type.Boolean({ description: "The start page has nothing in common with the last good one" })),
  limit: Type.Optional(Type.String({ description: "The limit that ended the run, such as `page-limit`" })),
  pages: count("Pages that were requested"),
  failedPages: count("Pages with a server error or without a response"),
  scriptPages: count("Pages that need a browser"),
  resources: count("Styles, pictures and other resources of the pages"),
  failedResources: count("Resources on the site's host with a server error or without a response"),
  missingResources: count("Other resources that could not be captured"),
});
export type SiteRun = Static<typeof SiteRunSchema>;

export const SiteHistorySchema = Type.Object({
  /** Counts the runs that have ended. */
  round: Type.Integer(),
  /** The newest first. */
  runs: Type.Array(SiteRunSchema),
  /** The start of the last run, or of the crawl whose seed the site was, and the frequency that the site had then. */
  crawled: Type.Optional(Type.Object({ atMs: Type.Number(), frequency: Type.String() })),
  lastGood: Type.Optional(Type.Object({ begunMs: Type.Number(), endedMs: Type.Number() })),
  /** Sketches of the start page: the one that runs are compared with, and that of the last run if it differs. */
  goodSketch: Type.Optional(Type.String()),
  otherSketch: Type.Optional(Type.String()),
  /**
   * Since when the site has had its present trouble: the start of the first run in the latest series of lost, or of
   * incomplete, runs.
   */
  sinceMs: Type.Optional(Type.Number()),
  /** Set while a run that has not ended has found a start page that is not the site's: the time at which that run began. */
  doubtedMs: Type.Optional(Type.Number()),
  /** The hosts to which the start URL has redirected without a curator's consent, and the start of the first such run. */
  detours: Type.Optional(Type.Array(Type.Object({ host: Type.String(), sinceMs: Type.Number() }))),
  /** When a curator asked for a run. */
  requestedMs: Type.Optional(Type.Number()),
  /** The finding that a curator has accepted, as returned by `findingKey`. */
  accepted: Type.Optional(Type.String()),
  /** The state for which a notification was sent. */
  announced: Type.Optional(Type.String()),
});
type Stored = Static<typeof SiteHistorySchema>;
export type SiteHistory = Pick<Stored, "round" | "runs"> & { readonly [K in keyof Stored]?: Stored[K] | undefined };

export const NO_HISTORY: SiteHistory = { round: 0, runs: [] };
const KEPT_RUNS = 3;
const KEPT_DETOURS = 8;

export const STATE_CAUSES = [
  "no-response",
  "error",
  "redirect-loop",
  "robots",
  "excluded",
  "refused",
  "login",
  "bot-check",
  "consent",
  "redirect",
  "redirect-to-other-content",
  "other-content",
  "needs-browser",
  "browser-failed",
  "failed-resources",
  "failed-pages",
  "limit",
] as const;
export type StateCause = (typeof STATE_CAUSES)[number];

interface Finding {
  readonly state: SiteState;
  readonly cause?: StateCause;
}

/**
 * The pages that stand between a visitor and a site. They often lie on another host, so a redirect to one does not mean
 * that the site has moved.
 */
const GATES: ReadonlyMap<string | undefined, StateCause> = new Map([
  ["login", "login"],
  ["bot-check", "bot-check"],
  ["consent", "consent"],
]);
const WITHOUT_PAGE: ReadonlyMap<string | undefined, Finding> = new Map([
  ["unreachable", { state: "unreachable", cause: "no-response" }],
  ["not-found", { state: "unreachable", cause: "error" }],
  ["error", { state: "unreachable", cause: "error" }],
  ["redirect-loop", { state: "unreachable", cause: "redirect-loop" }],
  ["forbidden", { state: "blocked", cause: "refused" }],
  ["rate-limited", { state: "blocked", cause: "refused" }],
  ["robots", { state: "blocked", cause: "robots" }],
  ["pattern", { state: "blocked", cause: "excluded" }],
]);

/** What one run says about its site. */
export function findingOf(run: SiteRun): Finding {
  const gate = GATES.get(run.problem);
  if (gate !== undefined) return { state: "blocked", cause: gate };
  if (run.movedTo !== undefined) {
    const isOther = run.differs === true || (run.status ?? 0) >= 400;
    return { state: "moved", cause: isOther ? "redirect-to-other-content" : "redirect" };
  }
  const withoutPage = WITHOUT_PAGE.get(run.problem);
  if (withoutPage !== undefined) return withoutPage;
  if (run.differs === true) return { state: "replaced", cause: "other-content" };
  const cause = gapOf(run);
  return cause === undefined ? { state: "fine" } : { state: "incomplete", cause };
}

export const lastFindingOf = ({ runs: [last] }: SiteHistory): Finding =>
  last === undefined ? { state: "new" } : findingOf(last);

/**
 * Why a run counts as incomplete, if it does. Nearly every site has a dead link or a missing picture, so only a large share
 * of failures counts.
 */
function gapOf(run: SiteRun): StateCause | undefined {
  const { problem, pages, failedPages, scriptPages, resources, failedResources, missingResources } = run;
  if (problem === "not-shown") return "browser-failed";
  if (problem === "needs-scripts" || problem === "empty" || scriptPages > pages / 2) return "needs-browser";
  const lacksMost = failedResources + missingResources > Math.max(1, resources / 2);
  if (lacksMost || failedResources > resources / 5) return "failed-resources";
  if (problem !== undefined || failedPages > pages / 5) return "failed-pages";
  return run.limit === undefined ? undefined : "limit";
}

/** Whether the archive does not get the site at all. */
export const isLost = (state: SiteState): boolean => state !== "new" && state !== "fine" && state !== "incomplete";

/**
 * Identifies a finding, so that a curator's acceptance covers later runs with the same key. A dead site fails in changing
 * ways, which all have one key.
 */
export function findingKey(run: SiteRun): string {
  const { state, cause } = findingOf(run);
  if (state === "moved") return `${cause} ${URL.parse(run.movedTo ?? "")?.host}`;
  return state === "incomplete" ? `${state} ${cause}` : state;
}

/** @param sketch - of the start page; absent if there was none */
export function withRun(before: SiteHistory, run: SiteRun, sketch: string | undefined, frequency: string): SiteHistory {
  const { state } = findingOf(run);
  const isBack = state === "fine" || (!isLost(state) && before.accepted?.startsWith("incomplete") !== true);
  // Later runs are compared with this start page only if it had no problem, because the empty shell of an application says
  // less about the site than an earlier page.
  const isModel = !isLost(state) && (run.problem === undefined || before.goodSketch === undefined);
  return withLastGood({
    ...before,
    round: before.round + 1,
    runs: [run, ...before.runs].slice(0, KEPT_RUNS),
    crawled: { atMs: run.begunMs, frequency },
    goodSketch: (isModel ? sketch : undefined) ?? before.goodSketch,
    otherSketch: state === "replaced" ? sketch : undefined,
    sinceMs: troubleSinceMs(before, state, run.begunMs),
    doubtedMs: undefined,
    detours: detoursAfter(before, run),
    accepted: isBack ? undefined : before.accepted,
    announced: state === "fine" ? undefined : before.announced,
  });
}

function troubleSinceMs(before: SiteHistory, state: SiteState, begunMs: number): number | undefined {
  if (state === "fine") return undefined;
  const previous = lastFindingOf(before).state;
  if (!isLost(state)) return state === previous ? before.sinceMs : begunMs;
  // An interrupted run has stored the other content too, and hiding the captures since then must cover it.
  return isLost(previous) ? before.sinceMs : Math.min(before.doubtedMs ?? begunMs, begunMs);
}

const targetHost = ({ movedTo = "" }: SiteRun): string => plainHost(URL.parse(movedTo)?.host ?? "");

function detoursAfter({ detours, accepted }: SiteHistory, run: SiteRun): SiteHistory["detours"] {
  const host = targetHost(run);
  const isAccepted = findingOf(run).state === "moved" && accepted === findingKey(run);
  if (host === "" || isAccepted || detours?.some((one) => one.host === host) === true) return detours;
  return [...(detours ?? []), { host, sinceMs: run.begunMs }].slice(-KEPT_DETOURS);
}

/**
 * Applies a curator's acceptance. If the site was replaced, the new content becomes its normal content. Any other finding
 * stays, but no longer needs a person.
 */
export function withAcceptance(before: SiteHistory): SiteHistory {
  const [last] = before.runs;
  if (last === undefined || findingOf(last).state === "fine" || before.accepted === findingKey(last)) return before;
  const agreed = findingOf(last).state === "moved" ? targetHost(last) : undefined;
  const decided = { ...before, announced: undefined, detours: before.detours?.filter(({ host }) => host !== agreed) };
  if (findingOf(last).state !== "replaced") return withLastGood({ ...decided, accepted: findingKey(last) });
  const { differs: _differs, ...run } = last;
  return withLastGood({
    ...decided,
    runs: [run],
    goodSketch: before.otherSketch,
    otherSketch: undefined,
    sinceMs: findingOf(run).state === "fine" ? undefined : run.begunMs,
    doubtedMs: undefined,
    accepted: undefined,
  });
}

function withLastGood(history: SiteHistory): SiteHistory {
  const [run] = history.runs;
  if (run === undefined) return history;
  const { state, cause } = findingOf(run);
  const isAccepted = state === "incomplete" && history.accepted === findingKey(run);
  const isGood = state === "fine" || cause === "limit" || isAccepted;
  return isGood ? { ...history, lastGood: { begunMs: run.begunMs, endedMs: run.endedMs } } : history;
}
