/** The merged views of all campaigns, for pages, reports, files and the work. Each is updated when it is next read. */

import type { CampaignViews } from "../../../../model/crawls/campaign-view.ts";
import { omittedUrls } from "../../../../model/crawls/campaign-view.ts";
import type { Measured } from "../../../../protocol/campaign-messages.ts";
import type { HeldCampaigns } from "../definitions/held-campaigns.ts";
import type { HeldReports } from "../reports/held-reports.ts";
import type { CampaignFiles } from "./campaign-files.ts";
import { isLive } from "./facts.ts";
import { MergedCampaign, type MergedParts } from "./merged-campaign.ts";

export interface MergedCampaignsParts extends MergedParts {
  readonly definitions: Pick<HeldCampaigns, "all" | "get" | "onChange" | "firstSeeds">;
  readonly reports: MergedParts["reports"] & Pick<HeldReports, "onChange">;
}

export class MergedCampaigns implements CampaignViews, CampaignFiles {
  readonly #parts: MergedCampaignsParts;
  readonly #all = new Map<string, MergedCampaign>();
  readonly #outdated = new Set<string>();
  readonly #listeners = new Set<() => void>();

  constructor(parts: MergedCampaignsParts) {
    this.#parts = parts;
    parts.reports.onChange((name) => {
      this.outdate(name);
      this.#notify();
    });
    parts.definitions.onChange(() => {
      for (const name of this.#all.keys()) if (parts.definitions.get(name) === undefined) this.#all.delete(name);
      this.#notify();
    });
  }

  /** The reports have changed. */
  outdate(name: string): void {
    if (this.#all.has(name)) this.#outdated.add(name);
  }

  get(name: string): MergedCampaign | undefined {
    const held = this.#parts.definitions.get(name);
    if (held === undefined) return undefined;
    const known = this.#all.get(name);
    const isOutdated = this.#outdated.delete(name);
    if (known?.held.definition.id !== held.definition.id) this.#all.set(name, new MergedCampaign(this.#parts, held));
    else if (isOutdated || known.held !== held) known.update(held);
    return this.#all.get(name);
  }

  readonly progress: CampaignViews["progress"] = (name) => this.get(name)?.progress;

  readonly sites: CampaignViews["sites"] = async (name, query) => {
    const campaign = this.get(name);
    const owner = campaign && this.#parts.reports.statuses(name).get(campaign.held.ref.owner);
    const listed = campaign?.boardOf(query.run)?.list(query, owner?.status.quota_left);
    if (listed === undefined) return undefined;
    const names = listed.rows.map(({ site }) => site);
    const seeds = await this.#parts.definitions.firstSeeds(name, names);
    // The seeds of a site that was removed after its run are gone.
    return { total: listed.total, sites: listed.rows.map((row, at) => ({ ...row, seed: seeds[at] ?? row.site })) };
  };

  readonly incompleteOf: CampaignViews["incompleteOf"] = (name, crawler, site) => {
    const outcome = this.get(name)?.board.verdictOf(site)?.outcome;
    if (outcome?.crawler !== crawler) return undefined;
    return { urls: omittedUrls(outcome.problems), files: outcome.files.map(({ hash }) => hash) };
  };

  readonly files: CampaignFiles["files"] = (name) => this.get(name)?.files ?? [];

  readonly earlierFiles: CampaignFiles["earlierFiles"] = (name, site) => this.get(name)?.earlierFiles(site) ?? [];

  readonly live: CampaignFiles["live"] = (name) => {
    const others = (this.get(name)?.members ?? []).filter(isLive).map(({ nodeId }) => nodeId);
    return [...new Set([this.#parts.nodeId(), ...others])];
  };

  /** Whether a member has reported the file, and still has claims in the current run. */
  isStillCrawling(name: string, hash: string): boolean {
    const busy = (this.get(name)?.members ?? []).filter(({ claims }) => claims.length > 0);
    return this.files(name).some((file) => file.hash === hash && busy.some(({ nodeId }) => nodeId === file.crawler));
  }

  /** The finished sites of the run that has the most. */
  readonly measured = (name: string): Measured | undefined => {
    const campaign = this.get(name);
    if (campaign === undefined) return undefined;
    const earlier = campaign.progress.earlierRuns.map(({ totals: { done, stored, pages, bytes } }) => ({
      sites: done + stored,
      pages,
      bytes,
    }));
    const all = [campaign.board.tally.finished, ...earlier];
    return all.filter(({ sites }) => sites > 0).sort((one, other) => other.sites - one.sites)[0];
  };

  readonly onChange = (listener: () => void): (() => void) => {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  };

  #notify(): void {
    for (const listener of this.#listeners) listener();
  }
}
