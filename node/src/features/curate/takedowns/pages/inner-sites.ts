/** Finds the other sites of a list that the withdrawal of one site hides too. Pure. */
import { addressOfSite, parseSite, siteFinder } from "../../../../contract/collections/site-address.ts";
import { type SiteRecord, startUrlOf } from "../../../../contract/collections/site-record.ts";
import { withdrawnSite } from "../../../../model/takedowns/address-in-time.ts";

export function sitesInside(address: string, records: readonly SiteRecord[]): readonly string[] {
  const { site } = parseSite(withdrawnSite(address.trim()) ?? "");
  if (site === undefined) return [];
  const find = siteFinder([site]);
  return records.flatMap((one) => (one.address !== addressOfSite(site) && find(startUrlOf(one)) ? one.address : []));
}
