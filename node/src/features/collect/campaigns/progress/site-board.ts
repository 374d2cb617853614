/** The states of all sites of a run. A report updates only the sites that it names; a change of members updates all. */
import type { CampaignSite, CampaignSiteQuery } from "../../../../model/crawls/campaign-view.ts";
import type { SiteIndex } from "../definitions/site-index.ts";
import { SiteQueues } from "../work/site-queues.ts";
import { type Claim, isLive, type Member, type SiteOutcome, takesWork } from "./facts.ts";
import type { RunLedger } from "./run-ledger.ts";
import { type RuleFacts, refusalOf, SiteRules, type Verdict } from "./site-verdict.ts";
import { figuresOf, Tally } from "./tally.ts";
import { crawlerOf, type VerdictKind, VerdictTable } from "./verdict-table.ts";

export interface BoardFacts extends RuleFacts {
  /** This and `demands` are the same objects while they do not change. */
  readonly sites: SiteIndex;
  /** Later seeds do not reopen a site. */
  readonly isPast?: boolean;
}

export type SiteRow = Omit<CampaignSite, "seed">;

export class SiteBoard {
  readonly ledger: RunLedger;
  #facts: BoardFacts;
  #rules: SiteRules;
  #claims: ReadonlyMap<string, readonly Claim[]>;
  #verdicts: VerdictTable;
  #tally: Tally;
  #queues: SiteQueues;

  constructor(ledger: RunLedger, facts: BoardFacts) {
    this.ledger = ledger;
    this.#facts = facts;
    this.#claims = claimsOf(facts.members);
    this.#rules = new SiteRules(facts);
    this.#tally = new Tally(this.#rules);
    this.#queues = new SiteQueues(facts.sites);
    this.#verdicts = new VerdictTable(ledger, facts.sites.size);
    ledger.takeChanged();
    this.#judgeAll();
  }

  get tally(): Pick<Tally, "totals" | "finished" | "lacking" | "of"> {
    return this.#tally;
  }

  get queues(): Pick<SiteQueues, "choose"> {
    return this.#queues;
  }

  get rules(): Pick<SiteRules, "demandOf"> {
    return this.#rules;
  }

  verdictOf(site: string): Verdict | undefined {
    return this.#verdicts.at(this.#facts.sites.numberOf(site) ?? -1);
  }

  /** Call it after the ledger or the facts have changed. */
  update(facts = this.#facts): void {
    const [before, claimedBefore] = [this.#facts, this.#claims];
    this.#facts = facts;
    this.#claims = claimsOf(facts.members);
    const reported = this.ledger.takeChanged();
    const isSame =
      before.sites === facts.sites && before.demands === facts.demands && rosterOf(before) === rosterOf(facts);
    if (isSame && reported !== undefined) {
      const changed = new Set([...reported, ...claimedBefore.keys(), ...this.#claims.keys()]);
      for (const site of changed) this.#judge(site, facts.sites.numberOf(site));
      return;
    }
    if (before.sites === facts.sites) {
      this.#queues.clear();
      this.#verdicts.clear();
    } else {
      this.#queues = new SiteQueues(facts.sites);
      this.#verdicts = new VerdictTable(this.ledger, facts.sites.size);
    }
    this.#rules = new SiteRules(facts);
    this.#judgeAll();
  }

  /** @param quotaLeft - the bytes that the owner's collection may still take */
  list(
    query: CampaignSiteQuery,
    quotaLeft = Number.POSITIVE_INFINITY,
  ): { readonly total: number; readonly rows: readonly SiteRow[] } {
    const { sites } = this.#facts;
    const { after = "", offset = 0, limit, text } = query;
    const part = text?.toLowerCase() ?? "";
    const isFiltered = part !== "" || [query.state, query.crawler, query.hasProblems].some(Boolean);
    const isWanted = (number: number) =>
      !isFiltered ||
      (matches(this.#verdicts.kindAt(number), query) && (part === "" || sites.nameAt(number).includes(part)));
    const rows: SiteRow[] = [];
    const first = sites.firstAfter(after);
    let [total, skipped] = [0, 0];
    for (let number = 0; number < sites.size; number += 1) {
      if (!isWanted(number)) continue;
      total += 1;
      if (number < first || rows.length === limit) continue;
      if (skipped < offset) skipped += 1;
      else rows.push(...this.#rowOf(sites.nameAt(number), this.#verdicts.at(number), quotaLeft));
    }
    return { total, rows };
  }

  #rowOf(site: string, verdict: Verdict | undefined, quotaLeft: number): readonly SiteRow[] {
    if (verdict === undefined) return [];
    const { state, outcome, blocked } = verdict;
    const { browser, assignee: assignedTo } = this.#rules.demandOf(site);
    const detail = outcome && this.#quotaNote(outcome, quotaLeft);
    const optional = {
      crawler: crawlerOf(verdict),
      assignedTo,
      blocked,
      detail,
      ...(outcome && endOf(state, outcome)),
    };
    const holders = outcome === undefined ? [] : [...this.#rules.holdersOf(outcome, this.ledger)];
    const row = { site, state, browser, ...figuresOf(verdict), problems: { ...outcome?.problems }, holders };
    return [{ ...row, ...Object.fromEntries(Object.entries(optional).filter(([, value]) => value !== undefined)) }];
  }

  /** The state and the figures of a site are those at its crawler, even if nothing of it has reached the collection. */
  #quotaNote({ files }: SiteOutcome, quotaLeft: number): string | undefined {
    const lacking = files.filter(({ hash }) => !this.ledger.holdersOf(hash).has(this.#facts.owner));
    if (lacking.every(({ size }) => size <= quotaLeft)) return undefined;
    return `the owner has ${lacking.length === files.length ? "none" : "only some"} of the site's files, because its quota is too small`;
  }

  #judgeAll(): void {
    const { sites } = this.#facts;
    this.#tally = new Tally(this.#rules);
    for (let number = 0; number < sites.size; number += 1) this.#judge(sites.nameAt(number), number);
  }

  #judge(site: string, number: number | undefined): void {
    if (number === undefined) return;
    const { sites, isPast = false } = this.#facts;
    const before = this.#verdicts.at(number);
    if (before !== undefined) this.#tally.count(before, -1);
    if (before?.assignment !== undefined) this.#queues.remove(number, before.assignment);
    const verdict = this.#rules.verdictOf(
      site,
      isPast ? 0 : sites.sinceAt(number),
      this.ledger,
      this.#claims.get(site),
    );
    this.#verdicts.set(number, verdict);
    this.#tally.count(verdict, 1);
    if (verdict.assignment !== undefined) this.#queues.add(number, verdict.assignment);
  }
}

function claimsOf(members: readonly Member[]): ReadonlyMap<string, readonly Claim[]> {
  return Map.groupBy(
    members.filter(isLive).flatMap(({ claims }) => claims),
    ({ site }) => site,
  );
}

/** All that the rules read of the members. */
function rosterOf({ owner, members, newestVersion }: BoardFacts): string {
  const roles = members.map((member) => {
    const { nodeId, state, capacity, browser, approved } = member;
    return [nodeId, isLive(member), state === "left", takesWork(member) && [capacity, browser, approved]];
  });
  return JSON.stringify([owner, newestVersion, roles]);
}

function endOf(state: Verdict["state"], outcome: NonNullable<Verdict["outcome"]>) {
  const { endedMs, detail } = outcome;
  if (state === "refused") return { endedMs, detail, refusal: refusalOf(outcome) };
  return state === "done" || state === "stored" ? { endedMs } : {};
}

function matches(kind: VerdictKind | undefined, { state, crawler, hasProblems }: CampaignSiteQuery): boolean {
  if (kind === undefined || (state !== undefined && kind.common.state !== state)) return false;
  return (crawler === undefined || kind.crawler === crawler) && (hasProblems !== true || kind.isTroubled);
}
