/** What the manual promises about the sites of a campaign, written without any code of the node. Pure. */

interface Finished {
  /** Number of the archive. */
  readonly crawler: number;
  /** How often each page had been requested from the website. */
  readonly requests: string;
}

/** A site that all members have shown as done is not fetched again, unless one of them loses its result. */
export class CampaignModel {
  /** The owner was rolled back, which can lose seeds. */
  mayHaveLostSeeds = false;
  /** A restored or rolled back owner takes the participants' definition, which lacks those that it had blocked. */
  readonly mayBeUninvited = new Set<number>();
  /** Sites that are not in the backup from which the owner started again. A restore while it runs brings back no campaigns. */
  readonly lostInRestore = new Set<string>();
  #sitesInBackup = 0;
  readonly #onceBlocked = new Set<number>();
  readonly #finished = new Map<string, Finished>();
  /** By archive: the sites that were finished at its last snapshot. */
  readonly #snapshots = new Map<number, ReadonlySet<string>>();

  finish(site: string, crawler: number, requests: readonly number[]): void {
    if (!this.#finished.has(site)) this.#finished.set(site, { crawler, requests: requests.join() });
  }

  snapshot(at: number): void {
    this.#snapshots.set(at, new Set(this.#finished.keys()));
  }

  /** For an archive that takes part afterwards. It may be cut off from those that have the later results. */
  rollBack(at: number): void {
    for (const site of this.#finished.keys())
      if (this.#snapshots.get(at)?.has(site) !== true) this.#finished.delete(site);
  }

  backUpOwner(sites: readonly string[]): void {
    this.#sitesInBackup = sites.length;
  }

  restoreOwner(sites: readonly string[]): void {
    for (const site of sites.slice(this.#sitesInBackup)) this.lostInRestore.add(site);
    for (const at of this.#onceBlocked) this.mayBeUninvited.add(at);
  }

  blockAtOwner(at: number): void {
    this.#onceBlocked.add(at);
  }

  rollBackOwner(): void {
    this.mayHaveLostSeeds = true;
    for (const at of this.#onceBlocked) this.mayBeUninvited.add(at);
  }

  /** An archive does not accept the results of one that it blocks. */
  distrust(crawlers: ReadonlySet<number>): void {
    for (const [site, { crawler }] of this.#finished) if (crawlers.has(crawler)) this.#finished.delete(site);
  }

  /** @returns `undefined` if the site may still be fetched */
  requestsOf(site: string): string | undefined {
    return this.#finished.get(site)?.requests;
  }
}
