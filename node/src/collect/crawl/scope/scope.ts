/** Decides which links a crawl follows. Pure except for the list of public suffixes. */

import { type Site, siteFinder } from "../../../contract/collections/site-address.ts";
import type { CrawlConfig } from "../../../contract/settings/crawls.ts";
import { PackedSet } from "../../../platform/limits/packed-set.ts";
import { publicSuffixes } from "../../../protocol/public-suffixes.ts";

export type CrawlScope = CrawlConfig["scope"];

/** Longer URLs almost always come from link generators that never stop. */
const MAX_URL_CHARS = 2_048;
const MAX_SEGMENTS = 20;
/** Broken relative links produce ever longer paths like `/a/b/a/b/a/b`. */
const MAX_REPETITIONS = 3;

/**
 * The URL in the form in which a crawl remembers it, without fragment.
 *
 * @param mayRepeat - parts of its path may repeat
 * @returns `undefined` when it is not a web URL, or looks like one of an endless series
 */
export function crawlableUrl(link: string, base?: string, mayRepeat = false): string | undefined {
  const url = URL.parse(link, base);
  if (url === null || !/^https?:$/.test(url.protocol) || url.username !== "" || url.password !== "") return undefined;
  url.hash = "";
  const isRefused = mayRepeat
    ? isTooLong(url.href, url.href)
    : url.href.length > MAX_URL_CHARS || isEndless(url.pathname);
  return isRefused ? undefined : url.href;
}

/** The URL of a link that `crawlableUrl` refuses because parts of its path repeat. */
export function repeatingUrl(link: string, base: string): string | undefined {
  const url = URL.parse(link, base);
  return url !== null && /^https?:$/.test(url.protocol) && isEndless(url.pathname) ? url.href : undefined;
}

/** Whether `crawlableUrl` refuses a link because of its length or the depth of its path. */
export function isTooLong(link: string, base: string): boolean {
  const url = URL.parse(link, base);
  if (url === null || !/^https?:$/.test(url.protocol)) return false;
  url.hash = "";
  return url.href.length > MAX_URL_CHARS || url.pathname.split("/").filter(Boolean).length > MAX_SEGMENTS;
}

/** Whether a path is too deep, or repeats itself. */
export function isEndless(path: string): boolean {
  const segments = path.split("/").filter((segment) => segment !== "");
  if (segments.length > MAX_SEGMENTS) return true;
  if (segments.length <= MAX_REPETITIONS) return false;
  const counts = new Map<string, number>();
  for (const segment of segments) counts.set(segment, (counts.get(segment) ?? 0) + 1);
  return Math.max(0, ...counts.values()) > MAX_REPETITIONS;
}

export type LinkScope = Pick<Scope, "includes" | "add">;

/** The scope of a site's record, which no redirect widens. */
export function scopeOfSite(site: Site): LinkScope {
  const find = siteFinder([site]);
  return { includes: (link) => find(link) !== undefined, add: () => {} };
}

/** Which links a crawl follows: those near its seeds, of which there may be hundreds of thousands. */
export class Scope {
  readonly #scope: CrawlScope;
  /** Domains, sites or folders of the seeds. */
  readonly #places = new PackedSet();
  /** For `Prefix`: by folder, the seeds such as `/choir` that stand for it unless they turn out to be folders. */
  readonly #pages = new Map<string, Set<string>>();

  constructor(scope: CrawlScope, seeds: readonly string[]) {
    this.#scope = scope;
    for (const seed of seeds) this.add(seed);
  }

  add(seed: string): void {
    const url = new URL(seed);
    if (this.#scope === "Domain") this.#places.add(registeredDomain(url));
    if (this.#scope === "Host") this.#places.add(siteNameOf(url));
    if (this.#scope === "Prefix") this.#addPrefix(`${siteNameOf(url)}${url.pathname}`);
  }

  /** The result does not depend on the order of the seeds. */
  #addPrefix(path: string): void {
    const folder = folderOf(path);
    if (path === folder) {
      this.#places.add(folder);
      this.#pages.get(folderOf(folder.slice(0, -1)))?.delete(folder);
    } else if (!this.#places.has(`${path}/`)) {
      this.#pages.set(folder, (this.#pages.get(folder) ?? new Set<string>()).add(`${path}/`));
    }
  }

  readonly includes = (link: string): boolean => {
    const url = new URL(link);
    if (this.#scope === "Page") return false;
    if (this.#scope === "Domain") return this.#places.has(registeredDomain(url));
    const site = siteNameOf(url);
    if (this.#scope === "Host") return this.#places.has(site);
    for (let folder = folderOf(url.pathname); folder !== ""; folder = folderOf(folder.slice(0, -1))) {
      const place = `${site}${folder}`;
      if (this.#places.has(place) || (this.#pages.get(place)?.size ?? 0) > 0) return true;
    }
    return false;
  };
}

/**
 * A host without a registered domain, such as an IP address, stands for itself. Each subdomain of `github.io` has its
 * own owner.
 */
const registeredDomain = ({ hostname }: URL): string =>
  publicSuffixes().getDomain(hostname, { allowPrivateDomains: true }) ?? hostname;

/**
 * The unit by which a shared crawl is divided: everything of one owner, so that a single node controls the load on it.
 */
export const siteOf = (url: string): string => registeredDomain(new URL(url));

/** The same site is often linked by http and https, with and without `www.`. Another port is another site. */
export const siteNameOf = ({ hostname, port }: URL): string => `${hostname.replace(/^www\./, "")}:${port}`;

const folderOf = (path: string): string => path.slice(0, path.lastIndexOf("/") + 1);
