/** A site that this archive has claimed: its order for the crawler, and the payloads that earlier runs stored of it. */

import type { HeldPayload, SiteOrder, SiteProgress } from "../../../../collect/crawl/sites/site-source.ts";
import type { Claim } from "../../../../protocol/campaign-reports.ts";
import type { HeldCampaign } from "../definitions/interfaces.ts";
import type { SiteDemand } from "../progress/site-verdict.ts";
import type { WorkParts } from "./parts.ts";
import { turnOf } from "./turn-size.ts";

export interface VersionedOrder {
  readonly order: SiteOrder;
  /** Of the definition whose seeds and requests it covers. */
  readonly version: number;
}

export class SiteJob {
  /** The other members know of the claim, and none has an earlier one. */
  isSettled = false;
  readonly #postponements: number;
  #claim: Claim;
  #state: SiteProgress["state"] = "crawling";
  #turn = 0;
  #order: VersionedOrder | undefined;
  #orderedFor: HeldCampaign | undefined;
  #hasOwnerQuota = false;
  #payloads: readonly HeldPayload[] | undefined;
  #fetching: AbortController | undefined;

  /** @param postponements - how often it has failed for lack of a network */
  constructor(claim: Claim, postponements = 0) {
    this.#claim = claim;
    this.#postponements = postponements;
  }

  get claim(): Claim {
    return this.#claim;
  }

  get needsCapacity(): boolean {
    return this.#state === "crawling";
  }

  get isResting(): boolean {
    return this.#state === "resting";
  }

  get awaitsFirstHandOver(): boolean {
    return this.#hasOwnerQuota && this.#turn === 0 && !this.isResting;
  }

  /** How many turns it had before this one. */
  get turn(): number {
    return this.#turn;
  }

  /** It gets no order until its next turn. */
  rest(): void {
    this.#state = "resting";
  }

  /** Takes effect with the next `prepare`. */
  beginTurn(): void {
    this.#turn += 1;
    this.#state = "crawling";
    this.#orderedFor = undefined;
  }

  /** `undefined` until it can be crawled. */
  get order(): VersionedOrder | undefined {
    return this.#payloads === undefined ? undefined : this.#order;
  }

  get payloads(): readonly HeldPayload[] {
    return this.#payloads ?? [];
  }

  /** Follows the definition. A seed that this archive has not approved is left out, and reopens the site later. */
  async prepare(
    { definitions, contributions, room }: WorkParts,
    held: HeldCampaign,
    { demand, ownerQuotaLeft }: { readonly demand: SiteDemand; readonly ownerQuotaLeft: number },
    signal: AbortSignal,
  ): Promise<void> {
    // A changed order would begin a turn, whatever the capacity.
    if (this.isResting) return;
    const hasOwnerQuota = Number.isFinite(ownerQuotaLeft);
    if (this.#orderedFor === held && this.#hasOwnerQuota === hasOwnerQuota) return;
    const { site } = this.#claim;
    const seeds = (await definitions.seedsOf(held.name, site, signal)).map(({ url }) => url);
    const since = held.sites.sinceOf(site);
    const version = since > held.approved ? held.approved : held.definition.version;
    const asked = Math.max(demand.retrySince, demand.browserSince);
    const attempt = this.#postponements === 0 ? asked : `${asked} ${this.#postponements}`;
    const { collection = held.collection } = contributions.destinationOf(held.name);
    const turn = turnOf(held, this.#turn, { own: await room.quotaLeft(collection), owner: ownerQuotaLeft });
    const order = {
      site,
      seeds,
      browser: demand.browser,
      attempt,
      continued: held.definition.continued,
      ...(turn && { turn }),
    };
    this.#order = seeds.length === 0 ? undefined : { order, version };
    this.#orderedFor = held;
    this.#hasOwnerQuota = hasOwnerQuota;
  }

  /** None of its seeds is approved any more. */
  get isEmpty(): boolean {
    return this.#orderedFor !== undefined && this.#order === undefined;
  }

  /** Only the first call has an effect. @param fetch - rejects only if its signal aborts */
  fetchPayloads(fetch: (signal: AbortSignal) => Promise<readonly HeldPayload[]>, fetched: () => void): void {
    if (this.#fetching !== undefined) return;
    this.#fetching = new AbortController();
    const keep = (payloads: readonly HeldPayload[]) => {
      this.#payloads = payloads;
      fetched();
    };
    fetch(this.#fetching.signal).then(keep, () => undefined);
  }

  /** @returns whether anything has changed */
  note({ state, turn, pages, bytes }: SiteProgress): boolean {
    const [before, stateBefore] = [this.#claim, this.#state];
    this.#claim = { ...before, pages, bytes };
    // The crawler may not have the order for this turn yet.
    this.#state = state === "resting" && turn !== this.#turn ? "crawling" : state;
    // The crawler has saved them.
    this.#payloads &&= [];
    return stateBefore !== this.#state || before.pages !== pages || before.bytes !== bytes;
  }

  end(): void {
    this.#fetching?.abort();
  }
}
