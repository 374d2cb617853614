/** This archive's share of one campaign: it claims sites, hands them to the crawler, and reports how they ended. */
import { isDeepStrictEqual } from "node:util";
import type { CrawlObstacle } from "../../../../collect/crawl/crawl-service.ts";
import { obstacleText } from "../../../../collect/crawl/lifecycle/obstacle-text.ts";
import type {
  HeldPayload,
  SiteCrawl,
  SiteCrawlProgress,
  SiteProgress,
} from "../../../../collect/crawl/sites/site-source.ts";
import { type Claim, type MemberStatus, REPORT_LIMITS, type SiteEntry } from "../../../../protocol/campaign-reports.ts";
import type { HeldCampaign } from "../definitions/interfaces.ts";
import { CampaignError } from "../errors.ts";
import type { MergedCampaign } from "../progress/merged-campaign.ts";
import { dueRun, isStopped, mayEnterRun, nextDueMs } from "../progress/runs.ts";
import { refusalOf } from "../progress/site-verdict.ts";
import { isSilent, NetworkWatch } from "./network-watch.ts";
import { crawlSettingsOf, ownTermsOf } from "./own-terms.ts";
import type { WorkParts } from "./parts.ts";
import { siteEntryOf } from "./site-entries.ts";
import { SiteJob, type VersionedOrder } from "./site-job.ts";
import { turnOf } from "./turn-size.ts";

export interface WorkerParts extends WorkParts {
  readonly hasBrowser: () => boolean;
  /** Asks for another call of `step`. */
  readonly wake: () => void;
}

/** A member that is reachable but does not acknowledge claims delays each by no more than this. */
const SETTLE_MS = 10_000;
/** How long the crawler has to end its sites when the work stops. */
const CLOSE_MS = 120_000;
const NO_NETWORK = "no site responds, so this archive tries again later: check its network, name server and proxy";
const UNSCHEDULED_RUN =
  "its current run is not in its schedule: wait for the next one, or ask the owner to start it again";

export class CampaignWorker {
  readonly #parts: WorkerParts;
  readonly #name: string;
  readonly #jobs = new Map<string, SiteJob>();
  #run: number | undefined;
  /** The bytes that the owner announces. Infinite without a quota, and at other members. */
  #quotaLeft = Number.POSITIVE_INFINITY;
  #settleByMs = 0;
  #closeByMs: number | undefined;
  #network = new NetworkWatch();
  #obstacle: CrawlObstacle | undefined;
  /** Why it stays out of the current run. */
  #runProblem: string | undefined;
  /** Why no more results can be reported in this run. */
  #reportProblem: string | undefined;
  /** The limits that the crawler has reached in this run. */
  #reached: SiteCrawl["settings"]["limits"] | undefined;
  /** What the crawler was last given, to which its next report refers. */
  #listed: { readonly crawl: SiteCrawl; readonly orders: ReadonlyMap<string, VersionedOrder> } | undefined;

  constructor(parts: WorkerParts, name: string) {
    this.#parts = parts;
    this.#name = name;
  }

  /** Why this archive cannot crawl, in English. */
  problemOf(held: HeldCampaign): string | undefined {
    const { problem } = this.#parts.contributions.destinationOf(held.name);
    const outage = this.#network.pausedUntilMs(this.#parts.nowMs()) === undefined ? undefined : NO_NETWORK;
    return (
      problem ?? this.#runProblem ?? this.#reportProblem ?? outage ?? (this.#obstacle && obstacleText(this.#obstacle))
    );
  }

  /** Brings the claims up to date. @returns when it is due again without a change, epoch milliseconds */
  async step(signal: AbortSignal): Promise<number | undefined> {
    const { merged, reports, definitions, room } = this.#parts;
    const own = definitions.get(this.#name);
    if (own?.role === "owner") this.#quotaLeft = await room.quotaLeft(own.collection);
    const before = merged.get(this.#name);
    if (before === undefined || !reports.isCaughtUp(this.#name)) return undefined;
    this.#enterRun(before);
    const pausedUntilMs = this.#network.pausedUntilMs(this.#parts.nowMs());
    const campaign = this.#publish(before);
    this.#releaseUnwanted(campaign);
    this.#settle();
    this.#claim(this.#publish(campaign));
    this.#beginTurns(campaign.held);
    const { held, board, firstKeptRun, readySinceMs } = this.#publish(campaign);
    if (firstKeptRun !== undefined) reports.keepFrom(this.#name, firstKeptRun);
    await this.#prepare(held, board, signal);
    if (this.#hasUnsettled()) return reports.isAcknowledged(this.#name) ? 0 : this.#settleByMs;
    if (this.#isClosing(held)) return this.#closeByMs;
    return pausedUntilMs ?? (readySinceMs === undefined ? undefined : nextDueMs(held.definition, readySinceMs));
  }

  /** What the crawler is to do now. */
  crawlOf(held: HeldCampaign): { readonly crawl: SiteCrawl; readonly orders: ReadonlyMap<string, VersionedOrder> } {
    const { collection = held.collection } = this.#parts.contributions.destinationOf(held.name);
    const isClosing = this.#isClosing(held);
    const isListed = isClosing || (this.#mayWork(held) && !held.definition.paused);
    const orders = new Map([...this.#jobs].flatMap(([site, { order }]) => (isListed && order ? [[site, order]] : [])));
    const sites = Array.from(orders.values(), ({ order }) => order);
    const settings = crawlSettingsOf(held, collection);
    return {
      crawl: {
        name: held.name,
        campaign: held.definition.id,
        run: String(this.#run),
        settings,
        sites,
        ...(isClosing && { isClosing }),
      },
      orders,
    };
  }

  /** Like `crawlOf`, for the crawler itself. */
  list(held: HeldCampaign): SiteCrawl {
    this.#listed = this.crawlOf(held);
    return this.#listed.crawl;
  }

  payloadsOf(site: string): readonly HeldPayload[] {
    return this.#jobs.get(site)?.payloads ?? [];
  }

  async report({ run, sites, obstacle }: SiteCrawlProgress, signal: AbortSignal): Promise<void> {
    // A browser becomes free, or its pod starts.
    const lasting = obstacle?.kind === "browser" ? undefined : obstacle;
    const hasNewObstacle = !isDeepStrictEqual(lasting, this.#obstacle);
    this.#obstacle = lasting;
    const current = run === String(this.#run) ? sites : [];
    const hasReceived = ({ site, bytes }: SiteProgress) => bytes > (this.#jobs.get(site)?.claim.bytes ?? bytes);
    if (current.some(hasReceived)) this.#network.responded(this.#parts.nowMs());
    const changed = current.filter((one) => this.#jobs.get(one.site)?.note(one));
    const resting = changed.filter(({ state, files }) => state === "resting" && files.length > 0);
    if (resting.length > 0) await this.#handOver(resting, Number(run), signal);
    const ended = current.filter(({ state }) => state === "ended");
    if (ended.length > 0) await this.#finish(ended, Number(run), signal);
    if (hasNewObstacle || changed.length + ended.length > 0) this.#parts.wake();
  }

  stop(): void {
    for (const site of this.#jobs.keys()) this.#release(site);
  }

  /** The owner fetches only reported files. The sites stay claimed. */
  async #handOver(resting: readonly SiteProgress[], run: number, signal: AbortSignal): Promise<void> {
    const entries = (await this.#entriesOf(resting, signal)).filter(({ result }) => result === "interrupted");
    await this.#append(run, entries);
  }

  async #entriesOf(sites: readonly SiteProgress[], signal: AbortSignal): Promise<readonly SiteEntry[]> {
    const { contributions, nowMs } = this.#parts;
    const orders = this.#listed?.orders;
    const hashes = new Set(sites.flatMap(({ files }) => files.map(({ hash }) => hash)));
    const held = await contributions.held(this.#name, [...hashes], signal);
    return sites.flatMap((progress) => {
      const order = orders?.get(progress.site);
      return order === undefined ? [] : siteEntryOf(progress, order, held, nowMs());
    });
  }

  async #append(run: number, entries: readonly SiteEntry[]): Promise<void> {
    const { reports, merged } = this.#parts;
    const telling = entries.filter(({ result, files }) => result !== "interrupted" || files.length > 0);
    if (telling.length > 0) await reports.append(this.#name, run, telling).catch((error) => this.#refused(error));
    merged.outdate(this.#name);
  }

  /** The entry is durable before the claim ends, so that no member sees the site as free in between. */
  async #finish(ended: readonly SiteProgress[], run: number, signal: AbortSignal): Promise<void> {
    const crawl = this.#listed?.crawl;
    const postponed = this.#postponed(ended);
    const reported = ended.filter(({ site }) => !postponed.has(site));
    await this.#append(run, await this.#entriesOf(reported, signal));
    if (run !== this.#run) return;
    const isAtLimit = crawl?.isClosing !== true && ended.some(({ result }) => result === "interrupted");
    if (isAtLimit) this.#reached = crawl?.settings.limits;
    for (const { site } of ended) this.#release(site);
  }

  /** Sites that were refused before say nothing about the network: a retry may consist of dead ones only. */
  #postponed(ended: readonly SiteProgress[]): ReadonlySet<string> {
    const { merged, nowMs } = this.#parts;
    const silent = ended.filter(isSilent).flatMap(({ site }) => {
      const before = merged.get(this.#name)?.board.verdictOf(site)?.outcome;
      return before && refusalOf(before) ? [] : { site, claimedMs: this.#jobs.get(site)?.claim.at ?? nowMs() };
    });
    return this.#network.postpone(silent, nowMs());
  }

  /** A full log must not hold up other crawls. The other members take the sites. */
  #refused(error: unknown): void {
    if (!(error instanceof CampaignError)) throw error;
    this.#reportProblem = error.message;
  }

  /** After a restart, it continues with the sites that it had claimed. */
  #enterRun(campaign: MergedCampaign): void {
    const { reports, nodeId, nowMs, logger } = this.#parts;
    const status = reports.statuses(this.#name).get(nodeId())?.status;
    const run = this.#runAfter(status?.run, campaign);
    if (run === this.#run) return;
    this.stop();
    this.#run = run;
    this.#reached = undefined;
    this.#network = new NetworkWatch();
    this.#reportProblem = undefined;
    this.#settleByMs = nowMs() + SETTLE_MS;
    if (status?.run === run) this.#restore(campaign.held, status?.claims ?? []);
    else logger.info({ campaign: this.#name, run }, "run of a campaign");
  }

  /** With turns, there are far more claims than capacity. */
  #restore(held: HeldCampaign, claims: readonly Claim[]): void {
    const hasTurns = this.#hasTurns(held);
    for (const claim of claims) {
      const job = new SiteJob(claim);
      if (hasTurns && claim.pages > 0) job.rest();
      this.#jobs.set(claim.site, job);
    }
  }

  #hasTurns(held: HeldCampaign): boolean {
    const { contributions, room } = this.#parts;
    const { collection = held.collection } = contributions.destinationOf(held.name);
    return turnOf(held, 0, { own: room.quotaOf(collection), owner: this.#ownerQuotaLeft(held) }) !== undefined;
  }

  #ownerQuotaLeft({ role, ref }: HeldCampaign): number {
    const owner = role === "owner" ? undefined : this.#parts.reports.statuses(this.#name).get(ref.owner);
    return owner?.status.quota_left ?? Number.POSITIVE_INFINITY;
  }

  #runAfter(last: number | undefined, { held, run: latest, readySinceMs }: MergedCampaign): number | undefined {
    const { definition } = held;
    const nowMs = this.#parts.nowMs();
    const run = (readySinceMs === undefined ? undefined : dueRun(definition, readySinceMs, nowMs)) ?? latest;
    const acceptsChanges = held.role === "owner" || held.participation.acceptChanges === true;
    const isAgreed = run === undefined || mayEnterRun(definition, run, { run: last, acceptsChanges }, nowMs);
    this.#runProblem = isAgreed ? undefined : UNSCHEDULED_RUN;
    return isAgreed ? run : last;
  }

  #stateOf(held: HeldCampaign): MemberStatus["state"] {
    if (held.ended !== undefined) return held.ended === "unsupported" ? "hindered" : "left";
    if (ownTermsOf(held).isSuspended) return "suspended";
    if (this.problemOf(held) !== undefined) return "hindered";
    return isDeepStrictEqual(this.#reached, crawlSettingsOf(held, "").limits) ? "limit" : "active";
  }

  /** A pause keeps the claims, and is therefore not considered. At a limit, the sites end by themselves. */
  #mayWork(held: HeldCampaign): boolean {
    const { definition, approved } = held;
    if (this.#run === undefined || this.#run < definition.started || isStopped(definition, this.#run)) return false;
    return approved >= definition.terms_since && ["active", "limit"].includes(this.#stateOf(held));
  }

  /** With turns, most sites are unfinished when the work stops. The owner gets only the files of reported sites. */
  #isClosing(held: HeldCampaign): boolean {
    if (this.#run === undefined || this.#jobs.size === 0 || held.ended !== undefined) return false;
    const isHalted = isStopped(held.definition, this.#run) || ownTermsOf(held).isSuspended;
    return (isHalted || this.#obstacle?.kind === "quota") && this.#hasTurns(held);
  }

  #hasBrowser(held: HeldCampaign): boolean {
    return ownTermsOf(held).takesBrowserSites && this.#parts.hasBrowser();
  }

  #releaseUnwanted(campaign: MergedCampaign): void {
    this.#closeByMs = this.#isClosing(campaign.held) ? (this.#closeByMs ?? this.#parts.nowMs() + CLOSE_MS) : undefined;
    for (const [site, job] of this.#jobs) if (!this.#mayKeep(campaign, site, job)) this.#release(site);
  }

  #mayKeep({ held, board }: MergedCampaign, site: string, job: SiteJob): boolean {
    if (job.isEmpty) return false;
    if (this.#closeByMs !== undefined) return job.claim.bytes > 0 && this.#parts.nowMs() < this.#closeByMs;
    if (!this.#mayWork(held)) return false;
    if (board.rules.demandOf(site).browser && !this.#hasBrowser(held)) return false;
    return board.verdictOf(site)?.claim?.crawler === this.#parts.nodeId();
  }

  #release(site: string): void {
    this.#jobs.get(site)?.end();
    this.#jobs.delete(site);
  }

  #hasUnsettled(): boolean {
    return [...this.#jobs.values()].some(({ isSettled }) => !isSettled);
  }

  #settle(): void {
    const { reports, nowMs } = this.#parts;
    if (!reports.isAcknowledged(this.#name) && nowMs() < this.#settleByMs) return;
    for (const job of this.#jobs.values()) job.isSettled = true;
  }

  /** Further claims wait for the earlier ones, whose acknowledgement they would postpone. */
  #claim({ held, board, members, run }: MergedCampaign): void {
    const { nodeId, nowMs, random } = this.#parts;
    const isReady = this.#mayWork(held) && this.#stateOf(held) === "active" && !held.definition.paused;
    if (!isReady || run !== this.#run || this.#hasUnsettled()) return;
    const count = Math.min(this.#freeCapacity(held), REPORT_LIMITS.claims - this.#jobs.size);
    if (count <= 0) return;
    const choice = { self: nodeId(), count, members, except: this.#jobs, random };
    // Sites that a member began before it reached a limit wait for those that have no page yet.
    const isBegun = (site: string) => this.#jobs.has(site) || (board.verdictOf(site)?.outcome?.pages ?? 0) > 0;
    const fresh = this.#hasTurns(held) ? board.queues.choose({ ...choice, except: { has: isBegun } }) : [];
    for (const site of fresh.length > 0 ? fresh : board.queues.choose(choice)) {
      this.#jobs.set(site, new SiteJob({ site, at: nowMs(), pages: 0, bytes: 0 }, this.#network.postponementsOf(site)));
    }
    this.#settleByMs = nowMs() + SETTLE_MS;
  }

  #freeCapacity(held: HeldCampaign): number {
    return ownTermsOf(held).capacity - [...this.#jobs.values()].filter(({ needsCapacity }) => needsCapacity).length;
  }

  /** Resting sites get the capacity that no new site needs. Claimed sites are finished even if the capacity is now 0. */
  #beginTurns(held: HeldCampaign): void {
    const jobs = [...this.#jobs.values()];
    if (this.#isClosing(held)) {
      // After a restart, a resting site needs an order before it can end.
      for (const job of jobs) if (job.isResting && job.order === undefined) job.beginTurn();
      return;
    }
    if (this.#hasUnsettled() || held.definition.paused) return;
    // Later turns would make the file of the first ones too large for the owner's quota.
    if (jobs.some(({ awaitsFirstHandOver }) => awaitsFirstHandOver)) return;
    const count = Math.max(this.#freeCapacity(held), jobs.some(({ needsCapacity }) => needsCapacity) ? 0 : 1);
    const resting = jobs
      .filter(({ isResting }) => isResting)
      .sort((a, b) => a.turn - b.turn || a.claim.pages - b.claim.pages);
    for (const job of resting.slice(0, count)) job.beginTurn();
  }

  async #prepare(held: HeldCampaign, { rules }: MergedCampaign["board"], signal: AbortSignal): Promise<void> {
    const ownerQuotaLeft = this.#ownerQuotaLeft(held);
    for (const [site, job] of [...this.#jobs]) {
      await job.prepare(this.#parts, held, { demand: rules.demandOf(site), ownerQuotaLeft }, signal);
      if (job.isSettled && !job.isResting) this.#fetchPayloads(held, site, job);
    }
  }

  /** By default, a run that a person started stores everything again, as with other crawls. */
  #fetchPayloads({ definition, role, ref }: HeldCampaign, site: string, job: SiteJob): void {
    const { contributions, reports, wake } = this.#parts;
    // An absent owner may have withdrawn originals without any holder knowing it.
    const isOwnerAway = role !== "owner" && reports.statuses(this.#name).get(ref.owner)?.isSilent !== false;
    const isFull = isOwnerAway || (this.#run === definition.started && definition.only_changes !== true);
    job.fetchPayloads(async (signal) => (isFull ? [] : contributions.earlierPayloads(this.#name, site, signal)), wake);
  }

  /** @returns the view with this status in it */
  #publish(campaign: MergedCampaign): MergedCampaign {
    const { reports, merged, nodeId } = this.#parts;
    const { held } = campaign;
    const status: MemberStatus = {
      version: held.definition.version,
      approved: held.approved,
      capacity: ownTermsOf(held).capacity,
      browser: this.#hasBrowser(held),
      state: this.#stateOf(held),
      ...(this.#run !== undefined && { run: this.#run }),
      ...(this.#quotaLeft <= Number.MAX_SAFE_INTEGER && { quota_left: Math.max(0, this.#quotaLeft) }),
      ...(this.#parts.contributions.getsWithdrawals(this.#name) && { skips: true }),
      claims: Array.from(this.#jobs.values(), ({ claim }) => claim),
    };
    const isKnown = isDeepStrictEqual(status, reports.statuses(this.#name).get(nodeId())?.status);
    reports.publish(this.#name, status);
    if (isKnown) return campaign;
    merged.outdate(this.#name);
    return merged.get(this.#name) ?? campaign;
  }
}
