/**
 * Divides hosts into sites, and gives each site its key in `sites.db`. Pure.
 *
 *     example,town)           the host, without the sites below it
 *     example,town) /club/    a prefix
 *
 * The space sorts before the key of any capture. So a range from a host up to one of its captures has all its sites.
 */
import { surt } from "../../archive/captures/surt.ts";
import { addressOfSite, type Site } from "../../contract/site-address.ts";
import type { CardDoubt } from "../../contract/site-status.ts";

/** A site that has a record, or a host whose card is in doubt. When a field changes, the host is counted again. */
export interface RecordedSite extends Site {
  /** 14 digits. Later captures may show other content, and do not describe the site. */
  readonly goodUntil?: string | undefined;
  /** 14 digits. From this time on, the host has captures because a site redirects to it. */
  readonly detourSince?: string | undefined;
  readonly lacksRecord?: true;
}

export function laidOutSites(
  records: readonly Site[],
  doubts: ReadonlyMap<string, CardDoubt>,
): readonly RecordedSite[] {
  const sites = new Map<string, RecordedSite>();
  for (const { host, path } of records) {
    const address = addressOfSite({ host, ...(path && { path }) });
    sites.set(address, { host, ...(path && { path }), goodUntil: doubts.get(address)?.goodUntil });
  }
  for (const [host, { goodUntil, isReplaced, detourSince }] of doubts) {
    const applies = isReplaced === true || detourSince !== undefined;
    if (applies && !sites.has(host) && !host.includes("/"))
      sites.set(host, { host, goodUntil, detourSince, lacksRecord: true });
  }
  return [...sites.values()];
}

/** The start of a key, up to the end of its host. */
export const hostPart = (key: string): string => key.replace(/\).*/s, ")");

export const rowKeyOf = ({ host, path }: Site): string =>
  hostPart(surt(`http://${host}/`)) + (path === undefined ? "" : ` ${path}`);

/** Selects the rows of the host `:site` and of its prefixes. */
export const ON_HOST = "collection = :collection AND site >= :site AND site < :site || '!'";

/** By the key of the host. */
export type SiteLayout = ReadonlyMap<string, readonly RecordedSite[]>;

export const layoutOf = (sites: readonly RecordedSite[]): SiteLayout =>
  Map.groupBy(sites, ({ host }) => rowKeyOf({ host }));

/** The keys whose values differ. */
export function changedKeys<T>(before: ReadonlyMap<string, T>, after: ReadonlyMap<string, T>): readonly string[] {
  const keys = new Set([...before.keys(), ...after.keys()]);
  return [...keys].filter((key) => JSON.stringify(before.get(key)) !== JSON.stringify(after.get(key)));
}
