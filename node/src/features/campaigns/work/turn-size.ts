/** How much of this archive's limits a site of a campaign may use before other sites have their turn. Pure. */
import type { SiteTurn } from "../../../collect/crawl/sites/site-orders.ts";
import { NO_LIMIT } from "../../../contract/settings/campaign.ts";
import type { HeldCampaign } from "../definitions/interfaces.ts";
import { crawlSettingsOf, ownTermsOf } from "./own-terms.ts";

/**
 * Only the turns before this one are handed over in files of their own, because an entry for every later turn could fill
 * the log of reports.
 */
const HANDED_OVER_TURNS = 3;

/**
 * The bytes that the collection's quota still allows, here and at the owner. Infinite without a quota. At the owner itself,
 * `owner` is infinite too.
 */
interface QuotasLeft {
  readonly own: number;
  readonly owner: number;
}

/**
 * The budget of a site's turn. Each of the first two turns has half of an equal share of the limits, because the last
 * response of a turn can exceed its budget. Later turns double, so that a large site needs few.
 *
 * The owner's quota does not stop a participant's crawl, but makes the owner refuse whole files. So the early turns are
 * handed over in files of their own, even if all sites are crawled at once.
 *
 * @returns `undefined` if sites need not take turns
 */
export function turnOf(held: HeldCampaign, number: number, quotas: QuotasLeft): SiteTurn | undefined {
  const { limits } = crawlSettingsOf(held, "");
  const { pages, seconds } = limits;
  const bytes = Math.min(limits.bytes, quotas.own, quotas.owner);
  const capacity = Math.max(1, ownTermsOf(held).capacity);
  const part = 2 ** (Math.max(1, number) - 2) / held.sites.size;
  const handsOver = Number.isFinite(quotas.owner) && number < HANDED_OVER_TURNS;
  if ((held.sites.size <= capacity && !handsOver) || part >= 1 || Math.min(pages, bytes, seconds) >= NO_LIMIT)
    return undefined;
  return {
    number,
    pages: Math.floor(pages * part),
    bytes: bytes * part,
    seconds: seconds * capacity * part,
    ...(handsOver && { handsOver }),
  };
}
