/**
 * Divides hosts into sites, and gives each site its key in `sites.db`. Pure.
 *
 *     example,town)           the host, without the sites below it
 *     example,town) /club/    a prefix
 *
 * The space sorts before the key of any capture. So a range from a host up to one of its captures has all its sites.
 */
import { surt } from "../../archive/captures/surt.ts";
import type { Site } from "../../contract/site-address.ts";

/** A site that has a record. When any of its fields changes, the captures of its host are counted again. */
export interface RecordedSite extends Site {
  /** 14 digits. Later captures may show other content, and do not describe the site. */
  readonly goodUntil?: string | undefined;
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
