/**
 * The trials of listed sites. The site's history says which trial was last requested, and the trial holds the result of its
 * run. What follows from a decision is derived from both by `settle`, so a crash after the decision loses nothing.
 */
import Type, { type Static } from "typebox";
import type { ArchiveServices } from "../../archive/archive.ts";
import type { Trial } from "../../archive/trials/trial-list.ts";
import { parseSite } from "../../contract/collections/site-address.ts";
import type { SiteRecord } from "../../contract/collections/site-record.ts";
import { SiteRunSchema, withRun } from "../../model/sites/site-history.ts";
import { lazyValidator } from "../../platform/lazy-validator.ts";
import { Semaphore } from "../../platform/limits/semaphore.ts";

const ResultSchema = Type.Object({
  /** The site was on trial, so the trial ends with the site's record. */
  isOfNewSite: Type.Optional(Type.Boolean()),
  /** Absent until the run has ended. */
  run: Type.Optional(SiteRunSchema),
  sketch: Type.Optional(Type.String()),
});
type TrialResult = Static<typeof ResultSchema>;
const isResult = lazyValidator(ResultSchema);

export const siteResultOf = ({ result }: Trial): TrialResult => (isResult(result) ? result : {});

const addedMs = ({ addedAt = "" }: SiteRecord): number => Date.parse(addedAt) || 0;

export class SiteTrials {
  readonly #services: Pick<ArchiveServices, "siteRecords" | "siteHistories" | "trials">;
  readonly #settling = new Semaphore();

  constructor(services: Pick<ArchiveServices, "siteRecords" | "siteHistories" | "trials">) {
    this.#services = services;
  }

  /** The trial that was last requested for the site, in any state. `undefined` until it has begun. */
  latestOf(site: SiteRecord): Trial | undefined {
    const trial = this.#services.trials.get(this.#requestOf(site)?.id ?? "");
    return trial?.of.key === site.address ? trial : undefined;
  }

  siteOf({ collection, of }: Trial): SiteRecord | undefined {
    const site = of.kind === "site" ? parseSite(of.key).site : undefined;
    return site && this.#services.siteRecords.get(collection, site);
  }

  /** Whether a trial of the site has yet to begin or to end. The first trial of a new site needs no request. */
  isDue(site: SiteRecord): boolean {
    const request = this.#requestOf(site);
    if (request === undefined) return site.isOnTrial === true;
    if (request.id === undefined) return true;
    const trial = this.latestOf(site);
    return trial?.state === "waiting" && siteResultOf(trial).run === undefined;
  }

  /** Asks for a new trial of each site. It replaces the site's undecided one when it begins. */
  async request(sites: readonly SiteRecord[], author: string, withTraps?: boolean): Promise<void> {
    await this.#note(sites, withTraps === true ? { withTraps } : {}, author);
  }

  /** Withdraws the requests for trials that have not begun. An empty id is that of no trial. */
  async cancel(sites: readonly SiteRecord[], author: string): Promise<void> {
    await this.#note(sites, { id: "" }, author);
  }

  /** Opens the trial of a site for which one is due, unless its run was only interrupted. */
  async begin(site: SiteRecord): Promise<{ readonly id: string; readonly withTraps: boolean }> {
    const { trials, siteHistories } = this.#services;
    const { collection, address } = site;
    const request = this.#requestOf(site);
    const withTraps = request?.withTraps === true;
    if (request?.id !== undefined) return { id: request.id, withTraps };
    for (const { id, of, state } of trials.list(collection))
      if (of.kind === "site" && of.key === address && state === "waiting") await trials.discard(id, "");
    const result: TrialResult = { isOfNewSite: site.isOnTrial === true };
    const { id } = await trials.open({ collection, of: { kind: "site", key: address }, result }, "");
    const trial = { requestedMs: addedMs(site), ...request, id };
    await siteHistories.update([site], (history) =>
      this.#requestOf(site) === request ? { ...history, trial } : history,
    );
    if (this.latestOf(site)?.id !== id) await trials.discard(id, "");
    return { id, withTraps };
  }

  async end(id: string, found: TrialResult): Promise<void> {
    const trial = this.#services.trials.get(id);
    if (trial !== undefined) await this.#services.trials.setResult(id, { ...siteResultOf(trial), ...found });
  }

  /** Gives the kept trials of a collection their effect on its sites, and discards those of new sites that were removed. */
  async settle(collection: string): Promise<void> {
    using _turn = await this.#settling.acquire();
    const { trials, siteRecords, siteHistories } = this.#services;
    const kept = new Map<string, SiteRecord & TrialResult>();
    for (const trial of trials.list(collection).filter(({ of }) => of.kind === "site")) {
      const [site, result] = [this.siteOf(trial), siteResultOf(trial)];
      // A site that was removed and added again does not inherit the trials of its predecessor.
      const isOwn = site && (this.latestOf(site) === trial || Date.parse(trial.startedAt) >= addedMs(site));
      if (isOwn && trial.state === "kept") kept.set(site.address, { ...site, ...result });
      if (isOwn || trial.state !== "waiting" || result.isOfNewSite !== true) continue;
      await trials.discard(trial.id, "");
      // Otherwise it could not be taken out of the trash.
      await this.end(trial.id, { isOfNewSite: false });
    }
    // The run comes first, because a published site without a run is crawled at once.
    await siteHistories.update([...kept.values()], (history, { run, sketch, frequency = "never" }) =>
      run === undefined || run.begunMs <= (history.runs[0]?.begunMs ?? 0)
        ? history
        : withRun(history, run, sketch, frequency),
    );
    await siteRecords.publish(collection, [...kept.values()]);
  }

  /** A history outlives its site's record, so a request from before a new site was added does not count. */
  #requestOf(site: SiteRecord) {
    const { trial } = this.#services.siteHistories.of(site);
    return trial !== undefined && trial.requestedMs >= addedMs(site) ? trial : undefined;
  }

  #note(sites: readonly SiteRecord[], request: { id?: string; withTraps?: boolean }, author: string) {
    return this.#services.siteHistories.update(
      sites,
      (history, site) => ({ ...history, trial: { requestedMs: Math.max(Date.now(), addedMs(site)), ...request } }),
      author,
    );
  }
}
