/** Reads the incomplete pages of a campaign. Each archive has only those that it has crawled, and the numbers of the others. */

import type { UrlListing, UrlQuery } from "../../collect/crawl/frontier/frontier-urls.ts";
import { taskNameOf } from "../../collect/crawl/sites/site-crawls.ts";
import type { CampaignStatus } from "../../protocol/campaign-status.ts";
import type { FeatureOptions } from "../options.ts";

export type Elsewhere = readonly { readonly nodeId: string; readonly incomplete: number }[];

interface OwnListing extends UrlListing {
  /** Incomplete URLs of any site that this archive has reported and the list lacks. A new volume has only the later ones. */
  readonly unlisted?: number;
}

/** @returns `undefined` if the volume has no list */
export async function ownOmissions(
  { campaigns, crawls }: Pick<FeatureOptions, "campaigns" | "crawls">,
  { name, self, progress }: CampaignStatus,
  query: Omit<UrlQuery, "list" | "run">,
  signal: AbortSignal,
): Promise<OwnListing | undefined> {
  const campaign = campaigns.service.get(name)?.held?.definition.id;
  const own = progress?.participants.find(({ nodeId }) => nodeId === self);
  const reported = own?.incomplete ?? 0;
  const hasCrawled = own !== undefined && own.crawling + own.sites + own.refused + own.bytes + reported > 0;
  // The volume then has at most the list of an earlier run.
  if (campaign === undefined || !hasCrawled) return { urls: [], queued: undefined };
  const run = String(progress?.run);
  const listing = await crawls.urls(taskNameOf({ name, campaign }), { ...query, run, list: "incomplete" }, signal);
  if (listing?.incomplete === undefined) return listing;
  // The list also has sites that are not reported yet, or were reassigned. They must not make up for others.
  let unlisted = reported;
  for (const [site, urls] of listing.incomplete) unlisted -= Math.min(urls, campaigns.incompleteOf(name, self, site));
  return { ...listing, ...(unlisted > 0 && { unlisted }) };
}

export function elsewhereOf({ self, progress }: CampaignStatus): Elsewhere {
  return (progress?.participants ?? []).flatMap(({ nodeId, incomplete }) =>
    nodeId === self || incomplete === undefined ? [] : { nodeId, incomplete },
  );
}
