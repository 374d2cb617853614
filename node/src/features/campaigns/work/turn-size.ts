/** How much of this archive's limits a site of a campaign may use before other sites have their turn. Pure. */
import type { SiteTurn } from "../../../collect/crawl/sites/site-orders.ts";
import { NO_LIMIT } from "../../../contract/settings/campaign.ts";
import type { HeldCampaign } from "../definitions/interfaces.ts";
import { crawlSettingsOf, ownTermsOf } from "./own-terms.ts";

/**
 * The first two turns have half an equal share each, because the last response of a turn can exceed it. Then the turns
 * double, so that a large site needs few.
 *
 * @param quotaBytes - what the collection may still take
 * @returns `undefined` if sites need not take turns
 */
export function turnOf(held: HeldCampaign, number: number, quotaBytes: number): SiteTurn | undefined {
  const { limits } = crawlSettingsOf(held, "");
  const { pages, seconds } = limits;
  const bytes = Math.min(limits.bytes, quotaBytes);
  const capacity = Math.max(1, ownTermsOf(held).capacity);
  const part = 2 ** (Math.max(1, number) - 2) / held.sites.size;
  if (held.sites.size <= capacity || part >= 1 || Math.min(pages, bytes, seconds) >= NO_LIMIT) return undefined;
  return { number, pages: Math.floor(pages * part), bytes: bytes * part, seconds: seconds * capacity * part };
}
