/** Combines the definitions and the progress of campaigns for pages, commands and the HTTP API. */

import type { CrawlConfig } from "../../../../contract/settings/crawls.ts";
import {
  type CampaignCommand,
  type Creation,
  newEntry,
  type Options,
  OWN_TERMS,
  type OwnTerms,
} from "../../../../model/crawls/campaign-requests.ts";
import type { CampaignSitePage, CampaignSiteQuery, CampaignViews } from "../../../../model/crawls/campaign-view.ts";
import { untilAborted } from "../../../../platform/lifecycle/unless-aborted.ts";
import type { CampaignStatus, Offers } from "../../../../protocol/campaign-status.ts";
import type { CampaignOffers, Campaigns, ListedCampaign, SeedInput } from "../campaign-service.ts";
import { continuationOf } from "../continuation.ts";
import { CampaignError } from "../errors.ts";
import { changeOf, optionsOf } from "./requests.ts";
import { offersOf, type StatusParts, statusOf } from "./status.ts";

interface ConsoleParts extends StatusParts {
  readonly service: Campaigns;
  readonly views: Pick<CampaignViews, "progress" | "sites" | "incompleteOf">;
  /** The entry of a campaign that this archive owns. */
  readonly entryOf: (name: string) => CrawlConfig | undefined;
  readonly peerName: (nodeId: string) => string;
  /** Whether a member of the campaign has reported that it skips the pages which the owner has taken down. */
  readonly skipsPages: (name: string, nodeId: string) => boolean;
  readonly monotonicMs: () => number;
}

/** All methods throw `CampaignError`. */
export class CampaignConsole {
  readonly service: Campaigns;
  readonly entryOf: ConsoleParts["entryOf"];
  readonly incompleteOf: CampaignViews["incompleteOf"];
  readonly #parts: ConsoleParts;
  #asking: Promise<CampaignOffers> | undefined;
  #answered: (CampaignOffers & { readonly atMs: number }) | undefined;

  constructor(parts: ConsoleParts) {
    this.#parts = parts;
    this.service = parts.service;
    this.entryOf = parts.entryOf;
    this.incompleteOf = parts.views.incompleteOf;
  }

  all(): readonly CampaignStatus[] {
    return this.service.list().map((listed) => this.#statusOf(listed));
  }

  status(name: string): CampaignStatus {
    return this.#statusOf(this.#listed(name));
  }

  /** The archives that this one's campaigns invite to crawl into the collection, and that are not known to skip erased pages. */
  untoldOfSkips(collection: string): readonly { readonly nodeId: string; readonly name: string }[] {
    const { skipsPages, peerName } = this.#parts;
    const untold = this.service.list().flatMap(({ name, held }) => {
      if (held?.role !== "owner" || held.collection !== collection) return [];
      return held.members.filter((id) => id !== held.ref.owner && !skipsPages(name, id));
    });
    return [...new Set(untold)].map((nodeId) => ({ nodeId, name: peerName(nodeId) }));
  }

  /** Empty until the definition has arrived. */
  async sites(name: string, query: CampaignSiteQuery): Promise<CampaignSitePage> {
    this.#listed(name);
    const page = await this.#parts.views.sites(name, query);
    if (page !== undefined || query.run === undefined) return page ?? { total: 0, sites: [] };
    throw new CampaignError("CAMPAIGN_INVALID", { reason: `the sites of the run ${query.run} are not kept` });
  }

  create({ name, collection, invite, ...options }: Creation, seeds: SeedInput, author: string) {
    const request = { ...optionsOf(options, newEntry("", "").hostLimits), name, collection, invite, seeds };
    return this.service.create(request, author);
  }

  edit(name: string, options: Options, author: string): Promise<void> {
    const changed = optionsOf(options, this.entryOf(name)?.hostLimits);
    return this.service.change(name, { action: "edit", options: changed }, author);
  }

  async command(name: string, command: CampaignCommand, author: string): Promise<void> {
    const status = command.action === "continue" ? this.status(name) : undefined;
    if (status?.role !== "owner") return this.service.change(name, changeOf(command), author);
    const { actions, text, isRefused } = continuationOf(status);
    if (isRefused) throw new CampaignError("CAMPAIGN_REFUSED", { reason: text });
    for (const action of actions) await this.service.change(name, { action }, author);
  }

  /** Keeps the members of the entry that are not among `OWN_TERMS`, such as its proxy. */
  setTerms(name: string, terms: OwnTerms, author: string): Promise<void> {
    const cleared = Object.fromEntries(OWN_TERMS.map((one) => [one, undefined]));
    return this.service.setTerms(name, { ...this.#listed(name).participation, ...cleared, ...terms }, author);
  }

  /** Asks one trusted peer, or all. */
  async offers(signal: AbortSignal, peer?: string): Promise<Offers> {
    const { offers, unanswered } = await (peer === undefined ? this.#askAll() : this.service.offers(signal, peer));
    return offersOf(offers, unanswered, this.#parts.knownName);
  }

  /**
   * The invitations that are not accepted, for pages that must not wait for slow peers or ask them at every view.
   *
   * @returns `undefined` until the peers have responded for the first time
   */
  async invitations(maxAgeMs: number, waitMs: number): Promise<Offers | undefined> {
    const ageMs = this.#parts.monotonicMs() - (this.#answered?.atMs ?? Number.NEGATIVE_INFINITY);
    if (ageMs >= maxAgeMs) await untilAborted(this.#askAll(), AbortSignal.timeout(waitMs));
    if (this.#answered === undefined) return undefined;
    const joined = new Set(this.service.list().map(({ ref }) => `${ref.owner}/${ref.campaign}`));
    const open = this.#answered.offers.flatMap(({ local: _local, ...offer }) =>
      joined.has(`${offer.owner}/${offer.campaign}`) ? [] : offer,
    );
    return offersOf(open, this.#answered.unanswered, this.#parts.knownName);
  }

  /** Callers share one round, which has its own deadline and outlives their requests. */
  #askAll(): Promise<CampaignOffers> {
    this.#asking ??= this.service
      .offers(new AbortController().signal)
      .then((found) => {
        this.#answered = { ...found, atMs: this.#parts.monotonicMs() };
        return found;
      })
      .finally(() => {
        this.#asking = undefined;
      });
    return this.#asking;
  }

  #listed(name: string): ListedCampaign {
    const listed = this.service.get(name);
    if (listed === undefined) throw new CampaignError("CAMPAIGN_UNKNOWN", { name });
    return listed;
  }

  #statusOf(listed: ListedCampaign): CampaignStatus {
    return statusOf(listed, this.#parts.views.progress(listed.name), this.#parts);
  }
}
