/**
 * Computes the figures of the report about a collection's sites: which sites were added or lost in a period, and how many
 * captures and bytes each site got. Pure.
 */

import type { SiteUsage, StoredAmount } from "../../../../archive/services/site-list.ts";
import { continuationText } from "../../../../contract/collections/site-continuation.ts";
import type { SiteRecord } from "../../../../contract/collections/site-record.ts";
import { type Loss, lossOf } from "../../../../model/sites/reported-losses.ts";
import { isLost } from "../../../../model/sites/site-history.ts";
import type { SiteStatus } from "../../../../model/sites/site-status.ts";
import type { ReportedSite, SiteReport } from "./schemas.ts";

export interface KnownSite {
  readonly record: Pick<SiteRecord, "address" | "title" | "addedAt" | "frequency" | "continuesAt">;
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
    const relation = record.continuesAt && { continuesAt: continuationText(record.continuesAt) };
    return [{ address, title, ...relation, ...amount, state: status.state, ...events }];
  });
  const rest = (of: keyof StoredAmount) => sites.reduce((left, site) => Math.max(0, left - site[of]), total[of]);
  const count = (loss: Loss) => sites.filter((site) => lossOf(site) === loss).length;
  return {
    from,
    to,
    added: sites.filter(({ addedOn }) => addedOn !== undefined).length,
    gone: sites.filter(({ goneSince }) => goneSince !== undefined).length,
    disappeared: count("disappeared"),
    moved: count("moved"),
    blocked: count("blocked"),
    total,
    sites: sites.sort((one, other) => other.bytes - one.bytes),
    other: { captures: rest("captures"), bytes: rest("bytes") },
    isUpdating,
  };
}

/**
 * The day (`YYYY-MM-DD`) since which crawls no longer get a site, because it is unreachable, blocked, moved or replaced by
 * other content. A site counts as lost after two such crawls in a row. One is enough if the site's frequency is `never`, as
 * after a curator has stopped its crawls, because no second crawl is planned then.
 *
 * @returns an empty text if the site is not lost
 */
function dayOfLoss({ record: { frequency = "never" }, status: { state, isConfirmed, sinceMs } }: KnownSite): string {
  const isGone = isLost(state) && (isConfirmed || frequency === "never");
  return isGone && sinceMs !== undefined ? new Date(sinceMs).toISOString().slice(0, 10) : "";
}
