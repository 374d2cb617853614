/** Decides what happened to the sites of a collection in a period. Pure. */
import type { SiteUsage, StoredAmount } from "../../archive/services/site-list.ts";
import { isLost } from "../../contract/site-history.ts";
import type { SiteRecord } from "../../contract/site-record.ts";
import type { SiteStatus } from "../../contract/site-status.ts";
import type { ReportedSite, SiteReport } from "./schemas.ts";

export interface KnownSite {
  readonly record: Pick<SiteRecord, "address" | "title" | "addedAt" | "frequency">;
  readonly status: Pick<SiteStatus, "state" | "isConfirmed" | "sinceMs">;
}

const NOTHING: StoredAmount = { captures: 0, bytes: 0 };

export function siteFigures(
  known: readonly KnownSite[],
  { sites: amounts, total = NOTHING, isUpdating }: SiteUsage,
  { from, to }: Pick<SiteReport, "from" | "to">,
): Omit<SiteReport, "collection" | "created" | "copies"> {
  const isInPeriod = (day: string): boolean => day >= from && day <= to;
  const sites = known.flatMap(({ record, status }): readonly ReportedSite[] => {
    const { address, title = "", addedAt = "" } = record;
    const [addedOn, goneSince] = [addedAt.slice(0, 10), dayOfLoss({ record, status })];
    const amount = amounts.get(address) ?? NOTHING;
    if (addedOn > to && amount.captures === 0) return [];
    const events = { ...(isInPeriod(addedOn) && { addedOn }), ...(isInPeriod(goneSince) && { goneSince }) };
    return [{ address, title, ...amount, state: status.state, ...events }];
  });
  const rest = (of: keyof StoredAmount) => sites.reduce((left, site) => Math.max(0, left - site[of]), total[of]);
  return {
    from,
    to,
    added: sites.filter(({ addedOn }) => addedOn !== undefined).length,
    gone: sites.filter(({ goneSince }) => goneSince !== undefined).length,
    total,
    sites: sites.sort((one, other) => other.bytes - one.bytes),
    other: { captures: rest("captures"), bytes: rest("bytes") },
    isUpdating,
  };
}

/**
 * The day since which a site is lost. One failed run is no loss, unless the curator has stopped the crawls after it.
 *
 * @returns an empty text if the site is not lost
 */
function dayOfLoss({ record: { frequency = "never" }, status: { state, isConfirmed, sinceMs } }: KnownSite): string {
  const isGone = isLost(state) && (isConfirmed || frequency === "never");
  return isGone && sinceMs !== undefined ? new Date(sinceMs).toISOString().slice(0, 10) : "";
}
