/** What the other parts of a node read of campaigns: their current definitions, their seeds, and what is approved. */

import type { CrawlSettings } from "../../../../collect/crawl/crawl-service.ts";
import type { CampaignSetting } from "../../../../contract/settings/campaign.ts";
import type { SettingOwner } from "../../../../contract/settings/kinds.ts";
import type { Participation } from "../../../../contract/settings/participations.ts";
import type { CampaignDefinition, CampaignRef } from "../../../../protocol/campaign.ts";
import type { SiteIndex } from "./site-index.ts";

export interface CampaignSeed {
  /** As in `seeds` of a crawl: it has no scheme if it was given without one. */
  readonly url: string;
  /** The version in which it was added. */
  readonly since: number;
}

export type CampaignRole =
  | { readonly role: "owner"; readonly crawl: CrawlSettings & { readonly campaign: CampaignSetting } }
  | { readonly role: "participant"; readonly participation: Participation };

/** A campaign whose definition and seeds are stored here. Immutable: every change makes a new object. */
export type HeldCampaign = CampaignRole & {
  /** Of its entry in `crawls` or `participations`. Unique among both. */
  readonly name: string;
  /** Who can change that entry. */
  readonly entryOwner: SettingOwner;
  /** With the owner's present node id. */
  readonly ref: CampaignRef;
  /** The local collection. */
  readonly collection: string;
  /** Verified. */
  readonly definition: CampaignDefinition;
  /** Present node ids of the owner and of the invited archives, without those that are blocked here. */
  readonly members: readonly string[];
  /** The same object until the seeds change. */
  readonly sites: SiteIndex;
  /**
   * The last version that this archive has approved, for `isApproved`; 0: none. `Number.MAX_SAFE_INTEGER` at the owner,
   * and where changes are accepted in advance.
   */
  readonly approved: number;
  /** Why this archive must fetch nothing for it. `unsupported`: the definition has something unknown or invalid. */
  readonly ended?: "deleted" | "uninvited" | "owner-untrusted" | "unsupported";
};
