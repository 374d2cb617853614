/** The state of one site in a run, from the definition and from what members report of it. Pure. */
import type { BlockReason, SiteRefusal, SiteState } from "../../../../model/crawls/campaign-view.ts";
import { FAILURES } from "../../../../model/crawls/crawl-requests.ts";
import type { CampaignDefinition } from "../../../../protocol/campaign.ts";
import { type Assignment, assignmentAmong, standingClaim } from "../work/assignment.ts";
import { type Claim, isLive, lacksFiles, type Member, type SiteOutcome } from "./facts.ts";
import type { RunLedger } from "./run-ledger.ts";

/** What the definition asks for sites. `assigned` has present node ids. */
type Demands = Pick<
  CampaignDefinition,
  "terms" | "terms_since" | "retried" | "continued" | "browser" | "browser_sites" | "assigned" | "lease_seconds"
>;

export interface RuleFacts {
  readonly demands: Demands;
  readonly owner: string;
  readonly members: readonly Member[];
  /** The latest version of the definition that the owner is known to have signed. It may not have arrived yet. */
  readonly newestVersion: number;
}

export interface Verdict {
  readonly state: SiteState;
  /** The best one that is not lost, even if the site is open again. */
  readonly outcome?: SiteOutcome | undefined;
  readonly claim?: Claim;
  readonly assignment?: Assignment;
  readonly blocked?: BlockReason;
}

export interface SiteDemand {
  readonly browser: boolean;
  readonly assignee: string | undefined;
  /** The versions in which a person last asked for a browser, and to try its failures again. 0: never. */
  readonly browserSince: number;
  readonly retrySince: number;
}

/** From the best to the worst. `partial`: its crawler reached a limit. */
const STANDINGS = ["done", "stored", "refused", "partial"] as const;

interface Rated {
  readonly outcome: SiteOutcome;
  readonly standing: (typeof STANDINGS)[number];
  /** It covers all that the definition asks for the site. */
  readonly isEnough: boolean;
}

/** A person may have lifted the cause of the last three. */
const RETRIED_PROBLEMS = [...FAILURES, "login", "robots", "host-limit"];

const UNCOUNTED: ReadonlySet<string> = new Set([
  "host-limit",
  "robots",
  "pattern",
  "incomplete",
  "cut-short",
  "queue-full",
]);

export const refusalOf = ({ result }: SiteOutcome): SiteRefusal | undefined =>
  result === "unreachable" || result === "forbidden" ? result : undefined;

/** The rules for one definition and one set of members. The claims of the members are not read. */
export class SiteRules {
  readonly #demands: Demands;
  readonly #owner: string;
  readonly #newestVersion: number;
  readonly #browserSince: ReadonlyMap<string, number>;
  readonly #assigned: ReadonlyMap<string, Demands["assigned"][number]>;
  /** Those whose copies count. */
  readonly #present: ReadonlySet<string>;
  readonly #live: ReadonlySet<string>;
  readonly #assign: ReturnType<typeof assignmentAmong>;
  readonly #open = new Map<Assignment | BlockReason, Verdict>();

  constructor({ demands, owner, members, newestVersion }: RuleFacts) {
    this.#newestVersion = newestVersion;
    this.#demands = demands;
    this.#owner = owner;
    this.#browserSince = new Map(demands.browser_sites.map(({ site, since }) => [site, since]));
    this.#assigned = new Map(demands.assigned.map((one) => [one.site, one]));
    this.#present = new Set(members.flatMap(({ nodeId, state }) => (state === "left" ? [] : nodeId)));
    this.#live = new Set(members.filter(isLive).map(({ nodeId }) => nodeId));
    this.#assign = assignmentAmong(members);
  }

  demandOf(site: string): SiteDemand {
    const { browser, retried = 0 } = this.#demands;
    const { node_id: assignee, since: assignedSince = 0 } = this.#assigned.get(site) ?? {};
    const browserSince = this.#browserSince.get(site) ?? 0;
    const retrySince = Math.max(retried, assignedSince);
    return { browser: browser || browserSince > 0, assignee, browserSince, retrySince };
  }

  /** Whether the limits per host may allow more than it has. Its figures are sums of all hosts of the site. */
  hasRoom({ version, pages, bytes, problems }: SiteOutcome): boolean {
    const { terms, terms_since: widened } = this.#demands;
    const limits = { pages: Number.POSITIVE_INFINITY, bytes: Number.POSITIVE_INFINITY, ...terms.host_limits };
    // Pages with a problem count towards the limit.
    const requested = Object.entries(problems).reduce(
      (sum, [kind, urls]) => sum + (UNCOUNTED.has(kind) ? 0 : urls),
      pages,
    );
    return version < widened || (requested < limits.pages && bytes < limits.bytes);
  }

  /** The members that have all its files. */
  holdersOf({ files }: SiteOutcome, ledger: RunLedger): readonly string[] {
    const holdsAll = (id: string) => files.every(({ hash }) => ledger.holdersOf(hash).has(id));
    return files.length === 0 ? [] : [...this.#present].filter(holdsAll).sort();
  }

  /** @param since - the version in which the site last got a seed @param claims - those of live members */
  verdictOf(site: string, since: number, ledger: RunLedger, claims: readonly Claim[] | undefined): Verdict {
    const demand = this.demandOf(site);
    const best = this.#bestOf(ledger.outcomesOf(site), since, demand, ledger);
    const outcome = best?.outcome;
    if (best?.isEnough === true && best.standing !== "partial") return { state: best.standing, outcome };
    const claim = claims && this.#claimOf(claims, demand);
    if (claim !== undefined) return { state: "crawling", outcome, claim };
    const { browser, assignee } = demand;
    const approval = Math.max(since, this.#demands.terms_since);
    const assignment = this.#assign({ site, approval, browser, assignee, previous: outcome?.crawler });
    const open = this.#openVerdict(assignment);
    return outcome === undefined ? open : { ...open, outcome };
  }

  /** Sites that have no outcome share these. */
  #openVerdict(assignment: Assignment | BlockReason): Verdict {
    const known = this.#open.get(assignment);
    if (known !== undefined) return known;
    const verdict: Verdict =
      typeof assignment === "string" ? { state: "blocked", blocked: assignment } : { state: "waiting", assignment };
    this.#open.set(assignment, verdict);
    return verdict;
  }

  #bestOf(outcomes: readonly SiteOutcome[], since: number, demand: SiteDemand, ledger: RunLedger): Rated | undefined {
    let best: Rated | undefined;
    for (const one of outcomes) {
      const rated = this.#rate(ledger.isRejectedBy(this.#owner, one) ? asRefusal(one) : one, since, demand, ledger);
      if (rated !== undefined && (best === undefined || byRank(rated, best) < 0)) best = rated;
    }
    return best;
  }

  /** The version in which a person last asked for something that this outcome lacks. */
  #askedSince(outcome: SiteOutcome, { browserSince, retrySince }: SiteDemand): number {
    const continued = (outcome.problems["cut-short"] ?? 0) > 0 ? this.#demands.continued : undefined;
    return Math.max(browserSince, hasFailures(outcome) ? retrySince : 0, continued ?? 0);
  }

  #claimOf(claims: readonly Claim[], { assignee }: SiteDemand): Claim | undefined {
    const allowed = claims.filter(({ crawler }) => (assignee ?? crawler) === crawler);
    return standingClaim(allowed, this.#demands.lease_seconds * 1_000);
  }

  /** @returns `undefined` if it is not credible, or the only copy of a file is at a member that is away, or is lost */
  #rate(outcome: SiteOutcome, since: number, demand: SiteDemand, ledger: RunLedger): Rated | undefined {
    const { result, version, crawler } = outcome;
    // An invented version would outlast every retry.
    if (version > this.#newestVersion || lacksFiles(outcome)) return undefined;
    if (result === "interrupted") return { outcome, standing: "partial", isEnough: false };
    const isEnough = version >= Math.max(since, this.#askedSince(outcome, demand));
    if (refusalOf(outcome) !== undefined) return { outcome, standing: "refused", isEnough };
    // The owner reports as held also the files that it has withdrawn or left to its mirrors. What it drops is lost.
    const isKeeper = (holder: string) => holder === this.#owner || (holder !== crawler && this.#present.has(holder));
    const single = outcome.files.filter(({ hash }) => ![...ledger.holdersOf(hash)].some(isKeeper));
    if (single.length === 0) return { outcome, standing: "done", isEnough };
    const isStored = this.#live.has(crawler) && single.every(({ hash }) => ledger.holdersOf(hash).has(crawler));
    return isStored ? { outcome, standing: "stored", isEnough } : undefined;
  }
}

/** A person can then assign the site to another member. Reopening it would give it to the same one again. */
export function asRefusal(outcome: SiteOutcome): SiteOutcome {
  const detail = "the reported files have no capture of this site";
  const nothing = { pages: 0, bytes: 0, failed: 0, problems: {}, files: [] };
  return { ...outcome, ...nothing, result: "unreachable", detail, isRejected: true };
}

function hasFailures(outcome: SiteOutcome): boolean {
  const { result, failed, problems } = outcome;
  return failed > 0 || result !== "stored" || RETRIED_PROBLEMS.some((kind) => (problems[kind] ?? 0) > 0);
}

function byRank(one: Rated, other: Rated): number {
  return (
    Number(other.isEnough) - Number(one.isEnough) ||
    STANDINGS.indexOf(one.standing) - STANDINGS.indexOf(other.standing) ||
    other.outcome.version - one.outcome.version ||
    one.outcome.endedMs - other.outcome.endedMs ||
    (one.outcome.crawler < other.outcome.crawler ? -1 : 1)
  );
}
