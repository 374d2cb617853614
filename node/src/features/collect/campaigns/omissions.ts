/** Reads the incomplete and unfetched URLs of a campaign. Each archive has only those that it has crawled, and the numbers of the others. */

import type { UrlListing, UrlQuery } from "../../../collect/crawl/frontier/frontier-urls.ts";
import { taskNameOf } from "../../../collect/crawl/sites/site-crawls.ts";
import type { CampaignParticipant, SiteOmissions } from "../../../model/crawls/campaign-view.ts";
import type { CampaignStatus } from "../../../protocol/campaign-status.ts";
import type { Services } from "../../services.ts";

export type Elsewhere = readonly { readonly nodeId: string; readonly incomplete: number }[];

interface OwnListing extends UrlListing {
  /** URLs of any site that this archive has reported and the list lacks. A new volume has only the later ones. */
  readonly unlisted?: number;
}

const NOTHING: OwnListing = { urls: [], queued: undefined };

/** @returns `undefined` if the volume has no list */
export async function ownOmissions(
  { campaigns, crawls }: Pick<Services, "campaigns" | "crawls">,
  { name, self, progress }: CampaignStatus,
  query: Omit<UrlQuery, "list" | "run">,
  signal: AbortSignal,
): Promise<OwnListing | undefined> {
  const campaign = campaigns.service.get(name)?.held?.definition.id;
  const own = progress?.participants.find(({ nodeId }) => nodeId === self);
  const reported = omittedBy(own);
  const hasCrawled = own !== undefined && own.crawling + own.sites + own.refused + own.bytes + reported > 0;
  if (campaign === undefined) return NOTHING;
  const run = String(progress?.run);
  // The queue of a complete run has only URLs of sites that others have finished.
  const isHalted = progress?.state === "stopped" || (own?.state === "limit" && progress?.state !== "complete");
  const list = isHalted ? "omitted-or-queued" : "omitted";
  const listing = await crawls.urls(taskNameOf({ name, campaign }), { ...query, run, list }, signal);
  if (listing === undefined && !hasCrawled) return NOTHING;
  if (listing?.sites === undefined) return listing;
  let unlisted = reported;
  for (const [site, listed] of listing.sites) unlisted -= listedOf(campaigns.incompleteOf(name, self, site), listed);
  return { ...listing, ...(unlisted > 0 && { unlisted }) };
}

const omittedBy = (one: CampaignParticipant | undefined): number => (one?.incomplete ?? 0) + (one?.unfetched ?? 0);

/** How many of the reported URLs are in the list. Only the volume that wrote the reported files can have them. */
function listedOf(reported: SiteOmissions | undefined, { urls, files }: SiteOmissions): number {
  const written = new Set(files);
  return reported?.files.every((hash) => written.has(hash)) ? Math.min(urls, reported.urls) : 0;
}

export function elsewhereOf({ self, progress }: CampaignStatus): Elsewhere {
  return (progress?.participants ?? [])
    .map((one) => ({ nodeId: one.nodeId, incomplete: omittedBy(one) }))
    .filter(({ nodeId, incomplete }) => nodeId !== self && incomplete > 0);
}

/** No list has all that these sites lack. `undefined` if there are none. */
export function unfinishedSitesOf({ progress }: CampaignStatus): number | undefined {
  const { waiting = 0, blocked = 0, crawling = 0 } = progress?.totals ?? {};
  return waiting + blocked + crawling || undefined;
}
