/**
 * A site's history: the results of its last crawls (runs), and how a new run or a curator's decision changes them. The history
 * contains no text of pages, because it is stored in the journal, from which a takedown can erase nothing. Pure.
 */
import Type, { type Static } from "typebox";
import { plainHost } from "../../contract/collections/site-address.ts";
import { isLossCause, LOSS_CAUSES, lossOf, normalAfter, SiteContentSchema, SiteLossSchema } from "./site-losses.ts";

export const SITE_STATES = ["new", "fine", "incomplete", "unreachable", "blocked", "moved", "replaced"] as const;
export type SiteState = (typeof SITE_STATES)[number];

const count = (description: string) => Type.Integer({ minimum: 0, description });

export const MAX_SITE_TRAPS = 5;

const SiteTrapSchema = Type.Object({
  form: Type.String({
    description: "Of the addresses: the number of their path segments, and the names of their parameters",
  }),
  fetched: count("Marked pages, copies and login forms that were fetched"),
  skipped: count("Links that were not followed"),
});
export type SiteTrap = Static<typeof SiteTrapSchema>;

export const SiteRunSchema = Type.Object({
  begunMs: Type.Number({ description: "Start of the run, epoch milliseconds" }),
  endedMs: Type.Number({ description: "End of the run, epoch milliseconds" }),
  problem: Type.Optional(Type.String({ description: "Why the start URL gave no page, as in the report of a crawl" })),
  status: Type.Optional(Type.Integer({ description: "HTTP status of the start page, after redirects" })),
  connection: Type.Optional(Type.String({ description: "Why there was no response, as a code" })),
  movedTo: Type.Optional(Type.String({ description: "Where the start URL redirects, if that is outside the site" })),
  differs: Type.Optional(Type.Boolean({ description: "The start page has nothing in common with the last good one" })),
  isUncompared: Type.Optional(
    Type.Boolean({ description: "The page at `movedTo` could not be compared with a good start page" }),
  ),
  limit: Type.Optional(Type.String({ description: "The limit that ended the run, such as `page-limit`" })),
  pages: count("Pages that were requested"),
  failedPages: count("Pages with a server error or without a response"),
  scriptPages: count("Pages that need a browser"),
  resources: count("Styles, pictures and other resources of the pages"),
  failedResources: count("Resources on the site's host with a server error or without a response"),
  missingResources: count("Other resources that could not be captured"),
  errorHosts: Type.Optional(
    Type.Array(Type.String(), { description: "The first hosts on which resources answered with an error" }),
  ),
  contentPages: Type.Optional(
    count("Distinct pages and documents with real content: no errors, logins, copies or empty pages"),
  ),
  contentPagesBefore: Type.Optional(count("The same in the last good run before this one")),
  content: Type.Optional(SiteContentSchema),
  loss: Type.Optional(SiteLossSchema),
  notice: Type.Optional(
    Type.String({ description: "The start page is only a notice, despite its status: `not-found`, `gate` or `other`" }),
  ),
  widerAddress: Type.Optional(
    Type.String({ description: "The address that would cover the start page's menu, if the run left that out" }),
  ),
  traps: Type.Optional(
    Type.Array(SiteTrapSchema, {
      description: "Groups of tool pages whose links were skipped. Absent if there were none",
    }),
  ),
});
export type SiteRun = Static<typeof SiteRunSchema>;

export const SiteHistorySchema = Type.Object({
  /** How many crawls of the site have ended so far. */
  round: Type.Integer(),
  /** The results of the site's last few crawls, the newest first. */
  runs: Type.Array(SiteRunSchema),
  /**
   * When the site's last crawl began, and how often the site was to be crawled then. For a site that was created from a start
   * URL of an ordinary crawl, that crawl counts until the site has had its own.
   */
  crawled: Type.Optional(Type.Object({ atMs: Type.Number(), frequency: Type.String() })),
  lastGood: Type.Optional(
    Type.Object({ begunMs: Type.Number(), endedMs: Type.Number(), contentPages: Type.Optional(Type.Integer()) }),
  ),
  /**
   * A sketch is a list of hashes of a page's words and links. Each crawl compares the start page with `goodSketch`, to notice
   * that other content has replaced the site. If the last crawl found such content or a loss, `otherSketch` is its sketch.
   */
  goodSketch: Type.Optional(Type.String()),
  otherSketch: Type.Optional(Type.String()),
  /** The content with which each crawl is compared. */
  normalContent: Type.Optional(SiteContentSchema),
  /**
   * When the site's present trouble began; absent while it is fine. This is the start of the first crawl in the current
   * unbroken series of crawls that either all missed the site (see `isLost`), or all were incomplete.
   */
  sinceMs: Type.Optional(Type.Number()),
  /**
   * The start time of a crawl that has not ended, but has already found the site unreachable, blocked, moved or replaced.
   * Captures from this time on may not show the site itself. The field is cleared when a crawl ends.
   */
  doubtedMs: Type.Optional(Type.Number()),
  /**
   * The hosts outside the site to which its start URL has redirected, unless a curator has accepted the move. `sinceMs` is the
   * start of the first crawl that was redirected to the host.
   */
  detours: Type.Optional(Type.Array(Type.Object({ host: Type.String(), sinceMs: Type.Number() }))),
  /** When a curator asked to crawl the site now. The field is cleared when that crawl has ended. */
  requestedMs: Type.Optional(Type.Number()),
  /** The requested crawl skips no tool pages. It means nothing without `requestedMs`. */
  withTraps: Type.Optional(Type.Boolean()),
  /** The last request for a trial of the site. It gets the trial's `id` when the run begins. */
  trial: Type.Optional(
    Type.Object({
      requestedMs: Type.Number(),
      withTraps: Type.Optional(Type.Boolean()),
      id: Type.Optional(Type.String()),
    }),
  ),
  /**
   * The trouble that a curator has accepted, so that it needs no more attention, such as `unreachable`. A result of
   * `findingKey`.
   */
  accepted: Type.Optional(Type.String()),
  /** A contributor has asked an administrator to hide the captures of the trouble that began at this time. See `sinceMs`. */
  hidingAskedMs: Type.Optional(Type.Number()),
  /** The state of the site, such as `moved`, of which the staff were last notified. It is cleared when the site is fine again. */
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
  "taken-down",
  "not-found-page",
  "notice",
  "spam",
  ...LOSS_CAUSES,
  "menu-left-out",
] as const;
export type StateCause = (typeof STATE_CAUSES)[number];

interface Finding {
  readonly state: SiteState;
  readonly cause?: StateCause;
}

/**
 * The problems that mean that a login form, a bot check or a consent page was shown in place of the site. Such pages often lie
 * on another host, so a redirect to one counts as `blocked`, and not as a move of the site.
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
  // The site itself is not lost. A curator should still learn that crawls no longer find its other pages.
  ["taken-down", { state: "incomplete", cause: "taken-down" }],
]);

/** Derives a site's state, such as `fine` or `moved`, and the cause of any trouble, from the result of one crawl. */
export function findingOf(run: SiteRun): Finding {
  const gate = GATES.get(run.problem);
  if (gate !== undefined) return { state: "blocked", cause: gate };
  if (run.movedTo !== undefined) {
    const isOther = run.differs === true || run.notice !== undefined || (run.status ?? 0) >= 400;
    return { state: "moved", cause: isOther ? "redirect-to-other-content" : "redirect" };
  }
  const instead = WITHOUT_PAGE.get(run.problem) ?? otherContentOf(run);
  if (instead !== undefined) return instead;
  const loss = run.loss?.cause;
  const cause = isLossCause(loss) ? loss : gapOf(run);
  return cause === undefined ? { state: "fine" } : { state: "incomplete", cause };
}

/** What a site that answers with status 200 shows in place of its content. */
function otherContentOf({ notice, differs, loss }: SiteRun): Finding | undefined {
  if (notice === "not-found") return { state: "unreachable", cause: "not-found-page" };
  if (differs === true) return { state: "replaced", cause: "other-content" };
  if (notice === "gate") return { state: "blocked", cause: "login" };
  if (notice !== undefined) return { state: "unreachable", cause: "notice" };
  return loss?.cause === "spam" ? { state: "replaced", cause: "spam" } : undefined;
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
  if (run.widerAddress !== undefined) return "menu-left-out";
  return run.limit === undefined ? undefined : "limit";
}

/** Whether the state means that a crawl did not capture the site at all: it is unreachable, blocked, moved or replaced. */
export const isLost = (state: SiteState): boolean => state !== "new" && state !== "fine" && state !== "incomplete";

/**
 * A text that identifies the trouble that a crawl found. Once a curator has accepted it, later crawls with the same text need
 * no attention. The cause is part of it only for moved and incomplete sites, because a dead site fails in changing ways, such
 * as a timeout today and a 404 tomorrow.
 */
export function findingKey(run: SiteRun): string {
  const { state, cause } = findingOf(run);
  if (state === "moved") return `${cause} ${URL.parse(run.movedTo ?? "")?.host}`;
  return state === "incomplete" ? `${state} ${cause}` : state;
}

/** Adds to a run what it lacks in comparison with the site's good runs. That of a kept trial is compared anew. */
function compared(before: SiteHistory, { loss: _loss, contentPagesBefore: _before, ...found }: SiteRun): SiteRun {
  const { content } = found;
  const contentPagesBefore = before.lastGood?.contentPages;
  const run = { ...found, ...(contentPagesBefore !== undefined && { contentPagesBefore }) };
  // Narrower settings do not explain a loss that the run before them has already found.
  const isKnown = before.runs[0]?.loss !== undefined;
  const loss = content && lossOf(before.normalContent, isKnown ? { ...content, isNarrowed: false } : content);
  const { state, cause } = findingOf(run);
  if (loss === undefined || isLost(state)) return run;
  // A gap, such as failed pages, explains the loss and has its own remedy. Once it is accepted, it must not cover a later loss.
  const isGap = cause !== undefined && cause !== "limit" && before.accepted !== findingKey(run);
  // How far a run gets in its time depends on the server's speed on that day.
  const isExplained = isGap || run.limit === "time-limit";
  return isExplained && loss.cause !== "spam" ? run : { ...run, loss };
}

/**
 * Returns the site's history with the result of a finished crawl added.
 *
 * @param sketch - the hashes of the start page's words and links, from `pageSketch`; `undefined` if the crawl got no start page
 */
export function withRun(
  before: SiteHistory,
  found: SiteRun,
  sketch: string | undefined,
  frequency: string,
): SiteHistory {
  const run = compared(before, withDoubtOfMove(found, [before.goodSketch, sketch]));
  const { state } = findingOf(run);
  const isBack = state === "fine" || (!isLost(state) && before.accepted?.startsWith("incomplete") !== true);
  // This start page becomes the model with which later crawls are compared only if it had no problem, or if there is no model
  // yet. For example, a page that is empty until its scripts run says less about the site than an earlier, complete page.
  const isModel =
    !isLost(state) && run.loss === undefined && (run.problem === undefined || before.goodSketch === undefined);
  return withLastGood({
    ...before,
    round: before.round + 1,
    runs: [run, ...before.runs.map(withoutMeasures)].slice(0, KEPT_RUNS),
    crawled: { atMs: run.begunMs, frequency },
    goodSketch: (isModel ? sketch : undefined) ?? before.goodSketch,
    otherSketch: state === "replaced" || run.loss !== undefined ? sketch : undefined,
    sinceMs: troubleSinceMs(before, state, run.begunMs),
    doubtedMs: undefined,
    detours: detoursAfter(before, run),
    accepted: isBack ? undefined : before.accepted,
    announced: state === "fine" ? undefined : before.announced,
  });
}

const withDoubtOfMove = (run: SiteRun, sketches: readonly (string | undefined)[]): SiteRun =>
  run.movedTo !== undefined && sketches.includes(undefined) ? { ...run, isUncompared: true } : run;

/** Only the last run needs its measures, because a curator can make them the normal ones. */
export const withoutMeasures = ({ content: _content, ...run }: SiteRun): SiteRun => run;

function troubleSinceMs(before: SiteHistory, state: SiteState, begunMs: number): number | undefined {
  if (state === "fine") return undefined;
  const previous = lastFindingOf(before).state;
  if (!isLost(state)) return state === previous ? before.sinceMs : begunMs;
  // The trouble may date from before this crawl: `doubtedMs` is the start of an interrupted crawl that already met it. That
  // crawl may have stored foreign content too, which must be included when a curator hides the captures since the trouble
  // began.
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
 * Returns the history after a curator has accepted what the last crawl found. If other content had replaced the site, or the
 * site had become smaller, that now counts as the site, and later crawls are compared with it. Any other state, such as `unreachable`, stays, but no
 * longer asks for a curator's attention.
 */
export function withAcceptance(before: SiteHistory): SiteHistory {
  const [last] = before.runs;
  if (last === undefined || findingOf(last).state === "fine" || before.accepted === findingKey(last)) return before;
  const agreed = findingOf(last).state === "moved" ? targetHost(last) : undefined;
  const decided = { ...before, announced: undefined, detours: before.detours?.filter(({ host }) => host !== agreed) };
  const { state } = findingOf(last);
  if (isLost(state) && state !== "replaced") return { ...decided, accepted: findingKey(last) };
  const { differs: _differs, loss: _loss, ...run } = last;
  const isFine = findingOf(run).state === "fine";
  const agreedOn = {
    ...decided,
    goodSketch: before.otherSketch ?? before.goodSketch,
    otherSketch: undefined,
    normalContent: last.content,
  };
  if (state === "incomplete") {
    const rest = isFine ? { sinceMs: undefined, accepted: undefined } : { accepted: findingKey(run) };
    return withLastGood({ ...agreedOn, ...rest, runs: [run, ...before.runs.slice(1)] });
  }
  const { notice: _notice, ...content } = run;
  return withLastGood({
    ...agreedOn,
    runs: [content],
    goodSketch: before.otherSketch,
    sinceMs: findingOf(content).state === "fine" ? undefined : run.begunMs,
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
  const { begunMs, endedMs, contentPages } = run;
  const lastGood = { begunMs, endedMs, ...(contentPages !== undefined && { contentPages }) };
  const { normalContent: normal } = history;
  return isGood
    ? { ...history, lastGood, normalContent: run.content ? normalAfter(normal, run.content) : normal }
    : history;
}
