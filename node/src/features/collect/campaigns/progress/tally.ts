/** Sums of the sites of a run, in all and for each crawler. A site that changes is subtracted and added again. */
import { type CampaignParticipant, type CampaignTotals, lacksPage } from "../../../../model/crawls/campaign-view.ts";
import type { SiteRules, Verdict } from "./site-verdict.ts";

export type CrawlerTotals = Pick<CampaignParticipant, "crawling" | "sites" | "refused" | "pages" | "bytes">;

export type LackingSites = Record<"sitesWithoutPage" | "sitesCutOff" | "sitesToContinue", number>;

const NO_WORK: CrawlerTotals = { crawling: 0, sites: 0, refused: 0, pages: 0, bytes: 0 };
const COUNTED_AS = { crawling: "crawling", stored: "sites", done: "sites", refused: "refused" } as const;
const FINISHED: ReadonlySet<Verdict["state"]> = new Set(["stored", "done"]);
/** Beyond any real site. A member that reports more cannot spoil the sums with a few sites. */
const MAX_PER_SITE = { count: 2 ** 32, bytes: 2 ** 43 };
const count = (reported = 0): number => Math.min(reported, MAX_PER_SITE.count);
const add = (sums: Map<string, number>, key: string, amount: number) => sums.set(key, (sums.get(key) ?? 0) + amount);

/** While a site is crawled again, its figures do not fall below those that it had. */
export function figuresOf({ claim, outcome }: Verdict): Pick<CampaignTotals, "pages" | "bytes" | "failed"> {
  return {
    pages: count(Math.max(claim?.pages ?? 0, outcome?.pages ?? 0)),
    bytes: Math.min(MAX_PER_SITE.bytes, Math.max(claim?.bytes ?? 0, outcome?.bytes ?? 0)),
    failed: count(outcome?.failed),
  };
}

export class Tally {
  readonly #states = { waiting: 0, blocked: 0, crawling: 0, stored: 0, done: 0, refused: 0 };
  readonly #sums = { sites: 0, pages: 0, bytes: 0, failed: 0 };
  readonly #finished = { pages: 0, bytes: 0 };
  readonly #problems = new Map<string, number>();
  readonly #crawlers = new Map<string, CrawlerTotals>();
  /** By crawler. */
  readonly #incomplete = new Map<string, number>();
  readonly #unfetched = new Map<string, number>();
  readonly #lacking = { sitesWithoutPage: 0, sitesCutOff: 0, sitesToContinue: 0 };
  readonly #rules: Pick<SiteRules, "hasRoom">;

  constructor(rules: Pick<SiteRules, "hasRoom">) {
    this.#rules = rules;
  }

  get totals(): CampaignTotals {
    const problems = [...this.#problems].filter(([, urls]) => urls > 0).sort(([a], [b]) => (a < b ? -1 : 1));
    return { ...this.#sums, ...this.#states, problems: Object.fromEntries(problems) };
  }

  /** Of the sites that are stored or done. `totals` also has the pages of those that are being crawled. */
  get finished(): Pick<CampaignTotals, "sites" | "pages" | "bytes"> {
    return { sites: this.#states.stored + this.#states.done, ...this.#finished };
  }

  get lacking(): LackingSites {
    return { ...this.#lacking };
  }

  of(crawler: string): CrawlerTotals & Pick<CampaignParticipant, "incomplete" | "unfetched"> {
    const unfetched = this.#unfetched.get(crawler) ?? 0;
    const incomplete = this.#incomplete.get(crawler) ?? 0;
    return {
      ...(this.#crawlers.get(crawler) ?? NO_WORK),
      ...(incomplete > 0 && { incomplete }),
      ...(unfetched > 0 && { unfetched }),
    };
  }

  count(verdict: Verdict, sign: 1 | -1): void {
    const { state, claim, outcome } = verdict;
    this.#sums.sites += sign;
    this.#states[state] += sign;
    const crawler = (claim ?? outcome)?.crawler;
    if (crawler === undefined) return;
    const { pages, bytes, failed } = figuresOf(verdict);
    const own = this.#crawlers.get(crawler) ?? { ...NO_WORK };
    this.#crawlers.set(crawler, own);
    if (state !== "waiting" && state !== "blocked") own[COUNTED_AS[state]] += sign;
    for (const sums of FINISHED.has(state) ? [own, this.#sums, this.#finished] : [own, this.#sums]) {
      sums.pages += sign * pages;
      sums.bytes += sign * bytes;
    }
    this.#sums.failed += sign * failed;
    const problems = outcome?.problems ?? {};
    this.#lacking.sitesWithoutPage += sign * Number(lacksPage({ state, pages, problems }));
    this.#countCutOff(verdict, sign);
    for (const [kind, urls] of Object.entries(problems)) add(this.#problems, kind, sign * count(urls));
    add(this.#incomplete, outcome?.crawler ?? crawler, sign * count(problems["incomplete"]));
  }

  #countCutOff({ outcome }: Verdict, sign: 1 | -1): void {
    if (outcome === undefined || count(outcome.problems["host-limit"]) === 0) return;
    add(this.#unfetched, outcome.crawler, sign * count(outcome.problems["host-limit"]));
    this.#lacking.sitesCutOff += sign;
    this.#lacking.sitesToContinue += sign * Number(this.#rules.hasRoom(outcome));
  }
}
