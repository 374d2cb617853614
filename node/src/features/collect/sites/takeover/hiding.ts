/**
 * A takeover is foreign content at a site's address, such as that of the domain's next owner. This file finds out whether the
 * captures of a takeover are hidden, and whether a contributor has asked for that.
 */
import type { WithdrawnPage } from "../../../../archive/services/withdrawal-service.ts";
import type { SiteRecord } from "../../../../contract/collections/site-record.ts";
import { timestampOf } from "../../../../model/captures/timestamp.ts";
import type { SiteStatus } from "../../../../model/sites/site-status.ts";
import { firstMoment, siteWithdrawalAddress } from "../../../../model/takedowns/address-in-time.ts";
import type { Services } from "../../../services.ts";

export type HidingNeeds = Pick<Services, "siteHistories" | "withdrawnPages">;

/** Returns a function that finds the withdrawals of a whole site that have no end, and so hide its future captures too. */
export function openWithdrawals({ withdrawnPages }: Pick<HidingNeeds, "withdrawnPages">, collection: string) {
  const open = withdrawnPages.of(collection).filter(({ to }) => to === undefined);
  const byAddress = Map.groupBy(open, ({ address }) => address);
  return (address: string): readonly WithdrawnPage[] => byAddress.get(siteWithdrawalAddress(address)) ?? [];
}

/** Whether one of a site's open withdrawals covers all captures since its present trouble began. */
export const hidesTrouble = (open: readonly WithdrawnPage[], { sinceMs = 0 }: Pick<SiteStatus, "sinceMs">): boolean =>
  open.some(({ from = "" }) => firstMoment(from) <= timestampOf(new Date(sinceMs)));

/**
 * Whether a contributor's request to hide the captures still waits. It ends when they are hidden, and when later crawls no
 * longer find foreign content or a curator accepts it as the site.
 */
export function isHidingAsked(needs: HidingNeeds, site: SiteRecord): boolean {
  const { hidingAskedMs, sinceMs } = needs.siteHistories.of(site);
  if (hidingAskedMs === undefined || hidingAskedMs !== sinceMs) return false;
  const status = needs.siteHistories.statusOf(site);
  return (
    status.remedies.includes("hide") && !hidesTrouble(openWithdrawals(needs, site.collection)(site.address), status)
  );
}
