/**
 * Names the hosts on which archived sites are shown. Each combination of collection, site and time has its own host, so
 * that browsers isolate archived sites as they isolate live ones. The name encodes all three, so every pod can decode
 * it without stored state.
 *
 *     20240506070809---my--site-example                          https://my-site.example in the collection default
 *     20240506070809---town-example---p8080---books              http://town.example:8080 in the collection books
 *
 * The length of a run of hyphens gives its meaning: one for a dot, two for each hyphen, three between the parts. Pure.
 * `replay/sites/in-site-hosts.js` does the same in browsers.
 *
 * A name that would be too long is shortened to the beginning of the site's index key and a digest of collection and origin. A pod finds the
 * site among the captures with such keys (`web/requests/site-request.ts`).
 *
 *     20240506070809---example-minutes--of--t---d3f1c0a9b7e5d2468ace0
 *
 * On the replay host, which all sites share, the beginning of a path names the site instead.
 *
 *     /.archivestream/open/default/20240506070809/https://my-site.example
 */
import { hash } from "node:crypto";
import { archivedPath, isViewOfArchives } from "../../contract/collections/replay-path.ts";

export interface ArchivedSite {
  readonly collection: string;
  /** 14 digits: the time for which the site's resources are looked up. */
  readonly timestamp: string;
  /** Scheme, host and port, in the format of `URL.origin`. */
  readonly origin: string;
}

/** Maximum length of a DNS label. The name is a single label because a wildcard certificate covers only one. */
const MAX_LABEL = 63;
const DEFAULT_COLLECTION = "default";
const SEPARATOR = "---";
/** Exactly three hyphens. */
const SEPARATORS = /(?<!-)---(?!-)/;
/** Letters and digits with single dots or runs of hyphens between them. */
const PLAIN = /^[a-z0-9]+(?:(?:\.|-+)[a-z0-9]+)*$/;
const PLAIN_START = /^[a-z0-9]+(?:(?:\.|-+)[a-z0-9]+)*/;
/** `x` where the host is written in hexadecimal; `s` for https, `p` for http; the port. */
const PLACE = /^(x?)([ps])(\d{1,5})$/;
const DEFAULT_PLACE = "s443";
/** 80 bits: finding another site with the same digest, which would share its storage, is not feasible. */
const DIGEST_LENGTH = 20;
/** What is left of a label beside time and digest. */
const KEY_PREFIX_LENGTH = 22;
const SHORTENED = /^(\d{14})---([a-z0-9](?:[a-z0-9-]{0,20}[a-z0-9])?)---d([0-9a-f]{20})$/;

export interface ShortenedLabel {
  readonly timestamp: string;
  /** The beginning of the SURT keys of the site. */
  readonly keyPrefix: string;
  readonly digest: string;
}

/** @returns `undefined` when the site has no host of its own; it is then shown with rewritten addresses */
export function siteLabel(site: ArchivedSite): string | undefined {
  const url = URL.parse(site.origin);
  if (url === null || !/^\d{14}$/.test(site.timestamp)) return undefined;
  return fullLabel(site, url) ?? shortenedLabel(site, url);
}

/** @returns `undefined` for every name that is not a shortened one */
export function readShortened(label: string): ShortenedLabel | undefined {
  const [, timestamp = "", prefix = "", digest] = SHORTENED.exec(label) ?? [];
  return digest === undefined ? undefined : { timestamp, keyPrefix: readName(prefix).replaceAll(".", ","), digest };
}

export function siteDigest(collection: string, origin: string): string {
  return hash("sha256", `${collection} ${origin}`).slice(0, DIGEST_LENGTH);
}

function shortenedLabel({ collection, timestamp }: ArchivedSite, { hostname, origin }: URL): string | undefined {
  // A site that only peers have could not be found again.
  if (isViewOfArchives(collection)) return undefined;
  const parts = hostname.replace(/^www\d*\.|^\[/, "").split(".");
  const [key = ""] = PLAIN_START.exec(parts.reverse().join(".")) ?? [];
  const prefix = plainName(key)?.slice(0, KEY_PREFIX_LENGTH).replace(/-+$/, "");
  return prefix && [timestamp, prefix, `d${siteDigest(collection, origin)}`].join(SEPARATOR);
}

function fullLabel({ collection, timestamp }: ArchivedSite, url: URL): string | undefined {
  const name = plainName(collection.replaceAll("_", "."));
  if (name === undefined) return undefined;
  const isSecure = url.protocol === "https:";
  const port = url.port === "" ? (isSecure ? 443 : 80) : url.port;
  const host = plainName(url.hostname);
  const place = `${host === undefined ? "x" : ""}${isSecure ? "s" : "p"}${port}`;
  const parts = [timestamp, host ?? hexOf(url.hostname)];
  if (place !== DEFAULT_PLACE || collection !== DEFAULT_COLLECTION) parts.push(place);
  if (collection !== DEFAULT_COLLECTION) parts.push(name);
  const label = parts.join(SEPARATOR);
  return label.length > MAX_LABEL ? undefined : label;
}

/** @returns `undefined` for a shortened name, and for every name that `siteLabel` does not make */
export function siteOfLabel(label: string): ArchivedSite | undefined {
  const [timestamp = "", host = "", place = DEFAULT_PLACE, name = DEFAULT_COLLECTION] = label.split(SEPARATORS);
  const [, isHex, scheme, port] = PLACE.exec(place) ?? [];
  if (port === undefined) return undefined;
  const hostname = isHex === "x" ? textOf(host) : readName(host);
  const url = URL.parse(`${scheme === "s" ? "https" : "http"}://${hostname}:${port}`);
  if (url === null) return undefined;
  const site = { collection: readName(name).replaceAll(".", "_"), timestamp, origin: url.origin };
  return siteLabel(site) === label ? site : undefined;
}

function plainName(name: string): string | undefined {
  if (!PLAIN.test(name)) return undefined;
  return name.replace(/[.-]/g, (sign) => (sign === "." ? "-" : "--"));
}

function readName(written: string): string {
  return written.replace(/-+/g, (run) => (run.length === 1 ? "." : "-".repeat(run.length / 2)));
}

function hexOf(hostname: string): string {
  return Array.from(hostname, (sign) => sign.charCodeAt(0).toString(16).padStart(2, "0")).join("");
}

function textOf(hex: string): string {
  return hex.replace(/../g, (pair) => String.fromCharCode(Number.parseInt(pair, 16)));
}

/** The public addresses of archived sites, as browsers see them. */
export interface SiteSpace {
  readonly scheme: "http:" | "https:";
  /** What follows the label of each site, with the port: `localhost:8080`. */
  readonly domain: string;
  /** `domain` is the replay host: all sites share it, and have no labels. */
  readonly isShared?: true;
  /** Origin of the archive's own pages: `http://localhost:8080`. */
  readonly archive: string;
  /** Precedes their paths, such as `/wayback`. */
  readonly pathPrefix: string;
}

/** The URL of one of the archive's own pages, for a link from an archived site. */
export function archiveUrl({ archive, pathPrefix }: SiteSpace, path: string): string {
  return archive + pathPrefix + path;
}

/** Context for a page that is shown on its own host. */
export interface SiteView {
  readonly space: SiteSpace;
  /** Timestamp of the host: 14 digits. */
  readonly timestamp: string;
  /** Of the site that the host stands for. */
  readonly origin: string;
}

export function labelOrigin({ scheme, domain }: SiteSpace, label: string): string {
  return `${scheme}//${label}.${domain}`;
}

/** @returns `undefined` for a site whose host cannot be named */
export function siteOrigin(space: SiteSpace, site: ArchivedSite): string | undefined {
  const label = siteLabel(site);
  return label === undefined ? undefined : labelOrigin(space, label);
}

/** All hosts of the space, as a source of a content security policy. */
export function policySource({ scheme, domain, isShared }: SiteSpace): string {
  return `${scheme}//${isShared ? "" : "*."}${domain}`;
}

/** Precedes the name of a site on the replay host. */
export const OPEN_PATH = "/.archivestream/open/";
/** Some proxies merge the slashes after the scheme. */
const SITE_NAME = /^([\w.-]{1,255})\/(\d{14})\/(https?:)\/{1,2}([^/?#\\@]+)(.*)$/s;

/**
 * @param text - collection, time and URL, as they follow `OPEN_PATH`
 * @returns the site, and the path and query in it
 */
export function readSiteName(text: string): { readonly site: ArchivedSite; readonly path: string } | undefined {
  const [, collection, timestamp = "", scheme, host, rest = ""] = SITE_NAME.exec(text) ?? [];
  const origin = URL.parse(`${scheme}//${host}`)?.origin;
  if (collection === undefined || origin === undefined) return undefined;
  return { site: { collection, timestamp, origin }, path: rest.startsWith("/") ? rest : `/${rest}` };
}

/**
 * What precedes the paths of a site in its replay URLs.
 *
 * @returns `undefined` for a site whose host cannot be named
 */
export function siteRoot(space: SiteSpace, site: ArchivedSite): string | undefined {
  if (!space.isShared) return siteOrigin(space, site);
  return `${policySource(space)}${OPEN_PATH}${site.collection}/${site.timestamp}/${site.origin}`;
}

/** What precedes the original URL in links from the replay host to other sites. They can be copied and cited. */
export function linkRoot(space: SiteSpace, when: Pick<ArchivedSite, "collection" | "timestamp">): string {
  return archiveUrl(space, archivedPath(when.collection, `${when.timestamp}mp_`, ""));
}

/**
 * The replay URL of an archived URL. A site whose host cannot be named is shown by the archive itself, with rewritten addresses.
 *
 * @param when - the requested collection and time
 * @param isFramed - the address is for a frame
 */
export function siteAddress(
  space: SiteSpace,
  when: Pick<ArchivedSite, "collection" | "timestamp">,
  { origin, pathname, search, hash, href }: URL,
  isFramed = false,
): string {
  const { collection, timestamp } = when;
  const shown = siteRoot(space, { collection, timestamp, origin });
  if (shown !== undefined) return shown + pathname + search + hash;
  return archiveUrl(space, archivedPath(collection, `${timestamp}${isFramed ? "if_" : ""}`, href));
}
