/** Estimates the size of one run of a campaign, for those who are invited. Pure. */
import type { CampaignDefinition } from "../../../../protocol/campaign.ts";
import type { Measured } from "../../../../protocol/campaign-messages.ts";
import type { SizeEstimate } from "../campaign-service.ts";

/** Assumptions for a campaign of which no site is finished. A page includes its share of images, styles and scripts. */
const TYPICAL = { pagesPerSite: 200, bytesPerPage: 500_000 } as const;

export function estimateSize(
  { seeds, terms }: Pick<CampaignDefinition, "seeds" | "terms">,
  measured: Measured | undefined,
): SizeEstimate {
  if (measured !== undefined && measured.sites > 0) {
    const scaled = (amount: number) =>
      Math.min(Number.MAX_SAFE_INTEGER, Math.round((amount * seeds.sites) / measured.sites));
    const { pages, bytes, sites: measuredSites } = measured;
    return { pages: scaled(pages), bytes: scaled(bytes), basis: "measured", measuredSites };
  }
  const { pages: perSite = Number.POSITIVE_INFINITY, bytes = Number.POSITIVE_INFINITY } = terms.host_limits ?? {};
  const followsLinks = (terms.scope !== "Page" && terms.depth !== 0) || terms.linked_pages === true;
  const pages = Math.max(seeds.count, followsLinks ? seeds.sites * Math.min(TYPICAL.pagesPerSite, perSite) : 0);
  return { pages, bytes: Math.min(pages * TYPICAL.bytesPerPage, Math.max(1, seeds.sites) * bytes), basis: "assumed" };
}
