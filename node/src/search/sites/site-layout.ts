/**
 * Divides hosts into sites, and gives each site its key in `sites.db`. A site is a whole host, or a path that curators have
 * defined as a site. Pure. For the host `town.example`, the keys are:
 *
 *     example,town)           the host, without the paths that are sites of their own
 *     example,town) /club/    the site at /club/
 *
 * The key of a capture is its normalised URL, such as `example,town)/club/news`, and the space sorts before its slash. So the
 * range from a host's key to the key of any of its captures includes all sites of that host.
 */
import { surt } from "../../archive/captures/surt.ts";
import { type KeyRange, KeyRanges, keysBeginning, onlyKey } from "../../archive/catalog/key-ranges.ts";
import { rangesOfSite } from "../../archive/catalog/sites/site-keys.ts";
import { addressOfSite, isInSite, parseSite, type Site, siteFinder } from "../../contract/collections/site-address.ts";
import type { SiteNote } from "../../contract/settings/sites.ts";
import type { CardDoubt } from "../../model/sites/site-status.ts";

/**
 * A site that needs special handling when its captures are counted. Either curators have made a record for it, or it is a
 * host whose captures may give a wrong title and picture for the list of sites.
 */
export interface RecordedSite extends Site {
  /**
   * YYYYMMDDhhmmss. Captures after this time may show something other than the site, so its title and picture are taken from
   * earlier ones.
   */
  readonly goodUntil?: string | undefined;
  /** YYYYMMDDhhmmss. When another crawled site first redirected to this host, which is not crawled as a site itself. */
  readonly detourSince?: string | undefined;
  readonly lacksRecord?: true;
}

/** Whether a part of a host continues at a site that contains it, as `/home/` does at its host. It is then no site of its own. */
function isWidened({ host, path, continuesAt: next }: Site & SiteNote): boolean {
  const wider = path && next && next.collection === undefined ? parseSite(next.address).site : undefined;
  return wider !== undefined && isInSite(wider, `http://${host}${path}`);
}

/** @param records - a site may occur twice, with and without its public fields */
export function laidOutSites(
  records: readonly (Site & SiteNote)[],
  doubts: ReadonlyMap<string, CardDoubt>,
): readonly RecordedSite[] {
  const sites = new Map<string, RecordedSite>();
  for (const { host, path } of records) {
    const address = addressOfSite({ host, ...(path && { path }) });
    sites.set(address, { host, ...(path && { path }), goodUntil: doubts.get(address)?.goodUntil });
  }
  for (const record of records) if (isWidened(record)) sites.delete(addressOfSite(record));
  for (const [host, { goodUntil, isReplaced, detourSince }] of doubts) {
    const applies = isReplaced === true || detourSince !== undefined;
    if (applies && !sites.has(host) && !host.includes("/"))
      sites.set(host, { host, goodUntil, detourSince, lacksRecord: true });
  }
  return [...sites.values()];
}

/** Cuts a key after its host: `example,town) /club/` gives `example,town)`. */
export const hostPart = (key: string): string => key.replace(/\).*/s, ")");

export const rowKeyOf = ({ host, path }: Site): string =>
  hostPart(surt(`http://${host}/`)) + (path === undefined ? "" : ` ${path}`);

/**
 * An SQL condition for the rows of all sites on the host with the key `:site`: the host itself, and the sites at its paths.
 * Their keys continue with a space, and `!` is the next character after the space.
 */
export const ON_HOST = "collection = :collection AND site >= :site AND site < :site || '!'";

/** The sites of a collection, grouped by the key of their host, such as `example,town)`. */
export type SiteLayout = ReadonlyMap<string, readonly RecordedSite[]>;

export const layoutOf = (sites: readonly RecordedSite[]): SiteLayout =>
  Map.groupBy(sites, ({ host }) => rowKeyOf({ host }));

/** A site with its key. A host that needs no special handling has no `laidOut`. */
export interface KeyedSite {
  readonly key: string;
  readonly laidOut?: RecordedSite | undefined;
}

export const hasRecord = ({ laidOut }: KeyedSite): boolean => laidOut !== undefined && laidOut.lacksRecord !== true;

/** The host as a whole, and then its sites with a path. */
export function sitesOn(layout: SiteLayout, host: string): readonly [KeyedSite, ...KeyedSite[]] {
  const all = layout.get(host) ?? [];
  const prefixes = all.flatMap((laidOut) => (laidOut.path ? { key: rowKeyOf(laidOut), laidOut } : []));
  return [{ key: host, laidOut: all.find(({ path }) => path === undefined) }, ...prefixes];
}

const keyOfPage = ({ host, path = "/" }: Site): string => surt(`http://${host}${path.replace(/\?.*/s, "")}`);

/** The keys that the captures of a site can have. */
export function keysOf({ key, laidOut }: KeyedSite): readonly KeyRange[] {
  if (laidOut?.path === undefined) return [keysBeginning(key)];
  const page = keyOfPage(laidOut);
  // An escaped question mark in a path is a plain one in its key.
  if (page.includes("?")) return [keysBeginning(page)];
  // A site with a query is one page. Its key may lack the query, such as a session id.
  return laidOut.path.includes("?") ? [onlyKey(page), keysBeginning(`${page}?`)] : rangesOfSite(page);
}

/** What a change of the layout means for one host. */
export interface LayoutChange {
  /** The sites that have lost their record. */
  readonly removed: readonly KeyedSite[];
  /** The sites whose pages may count differently. A record for a whole host changes no page. */
  readonly recounted: readonly KeyedSite[];
  /** The sites that have gained or lost a record, and the paths that contain them. */
  readonly measured: readonly KeyedSite[];
}

export function changeOn(host: string, before: SiteLayout, after: SiteLayout): LayoutChange {
  const [had, has] = [sitesOn(before, host), sitesOn(after, host)];
  const sites = new Map([...had, ...has].map((site) => [site.key, site]));
  const differing = (aspect: (site: KeyedSite) => unknown): readonly KeyedSite[] => {
    const of = (all: readonly KeyedSite[]) => new Map(all.map((site) => [site.key, aspect(site)]));
    return changedKeys(of(had), of(has)).flatMap((key) => sites.get(key) ?? []);
  };
  const recorded = differing(hasRecord);
  const paths = new KeyRanges(has.slice(1).flatMap((site) => keysOf(site).map((keys) => ({ ...keys, site }))));
  const around = recorded.flatMap(({ laidOut }) => (laidOut?.path ? paths.containing(keyOfPage(laidOut)) : []));
  const kept = new Set(has.filter(hasRecord).map(({ key }) => key));
  return {
    removed: recorded.filter(({ key }) => !kept.has(key)),
    recounted: differing(({ laidOut }) => [laidOut?.goodUntil, laidOut?.lacksRecord]),
    measured: [...new Set([...recorded, ...around.map(({ site }) => site)])],
  };
}

const finders = new WeakMap<readonly RecordedSite[], (urlkey: string, url: string) => KeyedSite>();

/** A capture belongs to the site with the longest path that matches its URL, or else to the host as a whole. */
export function siteOf(
  layout: SiteLayout,
  { urlkey, url }: { readonly urlkey: string; readonly url: string },
): KeyedSite {
  const host = hostPart(urlkey);
  const all = layout.get(host);
  if (all === undefined) return { key: host };
  let finder = finders.get(all);
  if (finder === undefined) {
    const [whole, ...prefixes] = sitesOn(layout, host);
    const find = siteFinder(
      prefixes.flatMap((site) => (site.laidOut ? { ...site.laidOut, site, keys: keysOf(site) } : [])),
    );
    finder = (key, text) => {
      const found = prefixes.length === 0 ? undefined : find(text);
      // Escaped dots can lead a key out of the path, where a change of the record would not look for it.
      return found?.keys.some(({ keyFrom, keyTo }) => keyFrom <= key && key < keyTo) ? found.site : whole;
    };
    finders.set(all, finder);
  }
  return finder(urlkey, url);
}

/** The keys that only one of the two maps has, or whose values differ when they are compared as JSON. */
export function changedKeys<T>(before: ReadonlyMap<string, T>, after: ReadonlyMap<string, T>): readonly string[] {
  const keys = new Set([...before.keys(), ...after.keys()]);
  return [...keys].filter((key) => JSON.stringify(before.get(key)) !== JSON.stringify(after.get(key)));
}
