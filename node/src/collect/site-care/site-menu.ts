/**
 * Notices that a site's address is narrower than the site, as when `/home` was copied from a browser, and finds the address that
 * would cover its menu. Pure.
 */
import { plainHost, type Site, siteFinder } from "../../contract/collections/site-address.ts";

/** The links of a start page to pages of its host that lie outside the site. */
export interface OutsideMenu {
  /** The URL of the nearest folder that has most of them. It is a part of the site's own address. */
  readonly folder: string;
  readonly pages: number;
  /** The address says that this is a front page. */
  readonly isFront: boolean;
}

const MIN_PAGES = 2;
const FRONT =
  /[/=](?:home|home-?page|index|default|main|start|startseite|welcome|willkommen|accueil|inicio|front-?page)(?:-?\d)?(?:\.\w+)?\/?(?:$|[?&])/i;
const FILE = /\.(?:pdf|docx?|jpe?g|png|gif|zip|xml|rss|ics)$|\/feed\/?$/i;

const placeOf = ({ pathname, search }: URL): string =>
  search === "" ? pathname.replace(/\/$/, "") : pathname + search;

/**
 * @returns `undefined` unless the menu seems to be the site's own: the page is named like a front page, or is itself an item of
 *   the menu. A club's page under the menu of its town is neither.
 */
export function outsideMenu(site: Site, startUrl: string, links: readonly string[]): OutsideMenu | undefined {
  const siteOf = siteFinder([site]);
  if (site.path === undefined || siteOf(startUrl) === undefined) return undefined;
  const start = new URL(startUrl);
  const onHost = links
    .flatMap((link) => URL.parse(link) ?? [])
    .filter(({ host, pathname }) => plainHost(host) === plainHost(start.host) && !FILE.test(pathname));
  const outside = [...new Set(onHost.filter(({ href }) => siteOf(href) === undefined).map(placeOf))];
  const isFront = FRONT.test(placeOf(start));
  if (!isFront && !onHost.some((url) => placeOf(url) === placeOf(start))) return undefined;
  const segments = start.pathname.split("/").slice(0, Math.min(site.path.split("/").length, 32));
  for (let length = segments.length - 1; length > 0; length -= 1) {
    const path = `${segments.slice(0, length).join("/")}/`;
    const pages = outside.filter((place) => place.startsWith(path)).length;
    if (pages >= Math.max(MIN_PAGES, outside.length / 2)) return { folder: `${start.origin}${path}`, pages, isFront };
  }
  return undefined;
}

/** Whether a run has left out the site's own menu. A folder with pages of its own is a site, whatever menu stands above it. */
export const isLeftOut = ({ pages, isFront }: OutsideMenu, capturedPages: number): boolean =>
  capturedPages <= (isFront ? pages : 1);
