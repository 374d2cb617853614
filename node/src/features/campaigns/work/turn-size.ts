/** How much of a campaign's limits a site may use before other sites have their turn. Pure. */
import type { SiteTurn } from "../../../collect/crawl/sites/site-orders.ts";
import { NO_LIMIT } from "../../../contract/settings/campaign.ts";
import type { HeldCampaign } from "../definitions/interfaces.ts";
import { ownTermsOf } from "./own-terms.ts";

/**
 * The first two turns have half an equal share each, because the last response of a turn can exceed it. Then the turns
 * double, so that a large site needs few. A participant's own limits do not count: the others take the sites that it leaves.
 *
 * @returns `undefined` if sites need not take turns
 */
export function turnOf(held: HeldCampaign, number: number): SiteTurn | undefined {
  const { pages, bytes, seconds } = held.definition.terms.limits;
  const { capacity } = ownTermsOf(held);
  const part = 2 ** (Math.max(1, number) - 2) / held.sites.size;
  if (held.sites.size <= capacity || part >= 1 || Math.min(pages, bytes, seconds) >= NO_LIMIT) return undefined;
  return { number, pages: Math.floor(pages * part), bytes: bytes * part, seconds: seconds * capacity * part };
}
