/**
 * The sites of a campaign are crawled in turns, so that the first sites do not use up this archive's limits on pages, bytes
 * and time. This module computes how much a site may use in one turn. Pure.
 */
import type { SiteTurn } from "../../../../collect/crawl/sites/site-orders.ts";
import { NO_LIMIT } from "../../../../contract/settings/campaign.ts";
import type { HeldCampaign } from "../definitions/interfaces.ts";
import { crawlSettingsOf, ownTermsOf } from "./own-terms.ts";

/**
 * If the campaign's owner has a quota, a site's files are finished and reported to the owner after each of this many first
 * turns. Later turns do not do that, because an entry for every turn could fill the log of this participant's reports.
 */
const HANDED_OVER_TURNS = 3;

/**
 * How many more bytes the collection's quota allows at this archive (`own`), and at the campaign's owner (`owner`). A value
 * is infinite if there is no quota. If this archive is the owner, only `own` applies, and `owner` is infinite.
 */
interface QuotasLeft {
  readonly own: number;
  readonly owner: number;
}

/**
 * How many pages, bytes and seconds a site may use in one turn, before other sites are crawled. In each of its first two
 * turns, a site gets half of an equal share of the limits: with 10 sites and 1,000 pages, that is 50 pages. It is only half
 * because the last response of a turn can exceed the budget. Each later turn doubles the budget, so that a large site needs
 * few turns.
 *
 * The quota of the campaign's owner does not stop a participant's crawl, but the owner refuses each file that does not fit.
 * So if the owner has a quota, a site's files are finished and reported after each early turn (`handsOver`), and the owner
 * can take the first pages of every site. Sites then take turns even if this archive could crawl all of them at once.
 *
 * @param number - how many turns the site has had
 * @returns `undefined` if the site may be crawled to its end without a further pause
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
