/** The operations on campaigns that pages, commands and the admin API use. Progress has a service of its own. */

import type { CrawlCommand, CrawlRequest } from "../../../collect/crawl/crawl-service.ts";
import type { ValueOf } from "../../../contract/schemas/schema-fields.ts";
import type { CaptureOption } from "../../../contract/settings/capture-options.ts";
import type { SettingOwner } from "../../../contract/settings/kinds.ts";
import type { Participation } from "../../../contract/settings/participations.ts";
import type { SeedChangeSchema } from "../../../model/crawls/campaign-requests.ts";
import type { CampaignRef, CampaignTerms } from "../../../protocol/campaign.ts";
import type { Offer } from "../../../protocol/campaign-status.ts";
import type { HeldCampaign } from "./definitions/interfaces.ts";

/** One URL in each item, or the bytes of a list as people save it (text, CSV, bookmarks, gzip), read in a thread. */
export type SeedInput = readonly string[] | Uint8Array;

export type SeedChange = ValueOf<typeof SeedChangeSchema>;

type CrawlFields =
  | "scope"
  | CaptureOption
  | "exclude"
  | "schedule"
  | "timeZone"
  | "browser"
  | "interact"
  | "session"
  | "publish"
  | "networks"
  | "limits";

/** An absent member stays as it is, or has its default. `undefined` removes a bound, `group`, `schedule`, `timeZone` and `session`. */
export interface CampaignOptions extends Pick<CrawlRequest, CrawlFields> {
  readonly group?: string | undefined;
  /** The owner's own. */
  readonly capacity?: number | undefined;
  readonly leaseSeconds?: number | undefined;
  readonly delayMs?: number | undefined;
  readonly hostLimits?: { readonly pages?: number; readonly bytes?: number } | undefined;
}

/** `scope` defaults to `Prefix`. Without `limits`, each host has the default limits of a crawl, and the whole has none. */
export interface CampaignRequest extends CampaignOptions {
  /** Generated if absent. */
  readonly name?: string | undefined;
  /** Defaults to the first collection. */
  readonly collection?: string | undefined;
  readonly seeds: SeedInput;
  /** Node ids of trusted peers. */
  readonly invite?: readonly string[] | undefined;
}

/** Only the owner can make these. The first line works whoever owns the entry, except `delete`; the others only for users'. */
export type CampaignChange =
  | { readonly action: CrawlCommand | "retry" | "continue" | "delete"; readonly onlyChanges?: boolean }
  | { readonly action: "invite" | "uninvite"; readonly peers: readonly string[] }
  /** `peer`: the owner or an invited archive; `undefined` ends the assignment. */
  | { readonly action: "assign"; readonly sites: readonly string[]; readonly peer: string | undefined }
  | { readonly action: "browser"; readonly sites: readonly string[]; readonly isNeeded: boolean }
  | { readonly action: "edit"; readonly options: CampaignOptions };

/** Always shown as an estimate, with its basis. */
export type SizeEstimate = CampaignOffer["estimate"];

/** Pass its `digest` to `accept`, so that only what was shown is approved. */
export interface CampaignOffer extends Readonly<Omit<Offer, "terms" | "invited">> {
  readonly terms: CampaignTerms;
  readonly invited: readonly string[];
}

export interface CampaignOffers {
  readonly offers: readonly CampaignOffer[];
  /** Trusted peers that did not respond, so their offers are unknown. */
  readonly unanswered: readonly string[];
}

export interface ListedSeed {
  readonly site: string;
  readonly url: string;
}

/** What waits for this archive's approval. */
export interface PendingChanges {
  /** Sites that are new or have new seeds. `seeds(name, signal, "pending")` lists the seeds. */
  readonly sites: number;
  /** The terms that became wider, and a run that the owner has started. Nothing is crawled here until they are approved. */
  readonly terms: readonly (keyof CampaignTerms | "new-run")[];
  /** Absent if nothing is approved. */
  readonly approvedTerms?: CampaignTerms;
  /** Pass it to `approve`. */
  readonly digest: string;
}

export interface ListedCampaign {
  readonly name: string;
  readonly role: HeldCampaign["role"];
  readonly entryOwner: SettingOwner;
  readonly ref: CampaignRef;
  readonly collection: string;
  readonly participation?: Participation;
  /** Absent until the first definition is signed or has arrived. */
  readonly held?: HeldCampaign;
  /** At the owner: the definition reflects the entry and its seed file. At a participant: there is a definition. */
  readonly isCurrent: boolean;
  readonly pending?: PendingChanges;
  /** In English: why there is no definition, or why it is not the one that the entry calls for. */
  readonly problem?: string;
}

export type ParticipationTerms = Omit<Participation, "name" | "peer" | "campaign" | "collection">;

export interface Acceptance extends ParticipationTerms {
  readonly peer: string;
  readonly campaign: string;
  /** Defaults to the owner's name, with a number if that is in use. */
  readonly name?: string | undefined;
  /** Defaults to the existing mirror of the owner's collection, or to a free name. */
  readonly collection?: string | undefined;
  /** Of the offer that the user saw. */
  readonly digest?: string | undefined;
}

/**
 * Changes are durable and in effect here when they resolve, and are written to the audit log. All methods throw
 * `CampaignError` (`errors.ts`).
 */
export interface Campaigns {
  /** Those of this archive, then those of peers. */
  readonly list: () => readonly ListedCampaign[];
  readonly get: (name: string) => ListedCampaign | undefined;
  /** In pages, grouped by site. */
  readonly seeds: (name: string, signal: AbortSignal, only?: "pending") => AsyncIterable<readonly ListedSeed[]>;

  readonly create: (request: CampaignRequest, author: string) => Promise<SeedChange & { readonly name: string }>;
  readonly change: (name: string, change: CampaignChange, author: string) => Promise<void>;
  readonly addSeeds: (name: string, seeds: SeedInput, author: string) => Promise<SeedChange>;
  /** The name of a site, such as `example.org`, removes all its seeds. */
  readonly removeSeeds: (name: string, seeds: SeedInput, author: string) => Promise<SeedChange>;

  /** Asks one trusted peer, or all. */
  readonly offers: (signal: AbortSignal, peer?: string) => Promise<CampaignOffers>;
  /** Fetches the seeds of an offer as they are read, and stores nothing. */
  readonly offeredSeeds: (ref: CampaignRef, signal: AbortSignal) => AsyncIterable<readonly ListedSeed[]>;
  /** @returns the local name */
  readonly accept: (acceptance: Acceptance, author: string, signal: AbortSignal) => Promise<string>;
  /** Works whoever owns the entry. @param digest - of the pending changes that the user saw */
  readonly approve: (name: string, digest: string | undefined, author: string) => Promise<void>;
  /** Replaces this archive's own terms. */
  readonly setTerms: (name: string, terms: ParticipationTerms, author: string) => Promise<void>;
  readonly leave: (name: string, author: string) => Promise<void>;
  /** Throws what `leave` would throw. @returns the node id of the owner */
  readonly checkLeaving: (name: string) => string;
  /** Throws what the deletion would throw. @returns the node ids of the invited archives */
  readonly checkDeletion: (name: string) => readonly string[];
}
