/** Reads which archived site a browser asks for: from the header `Host`, or on the replay host from the URL. */

import type { IncomingMessage } from "node:http";
import type { ReaderFor } from "../../archive/reader.ts";
import type { NodeConfig } from "../../contract/config/config-schema.ts";
import { type ReplayMode, replayModeOf } from "../../contract/config/replay-mode.ts";
import {
  type ArchivedSite,
  linkRoot,
  OPEN_PATH,
  policySource,
  readShortened,
  readSiteName,
  type ShortenedLabel,
  type SiteSpace,
  siteDigest,
  siteLabel,
  siteOfLabel,
} from "../../model/replay/site-host.ts";
import { HttpProblem } from "../responses/problem.ts";

/** Reserved path prefix that no archived site uses. */
export const SITE_PATH = "/.archivestream/";

export interface ShownSite {
  readonly site: ArchivedSite;
  readonly space: SiteSpace;
}

/** A request to a site's own host. */
export interface SiteRequest extends ShownSite {
  /** First label of the host. */
  readonly label: string;
}

/** Chromium and Firefox resolve all subdomains of localhost to the local machine, regardless of DNS. */
const LOCAL_DOMAIN = /^localhost(?::\d{1,5})?$/;

/** Hosts at which a browser reaches its own machine. */
const LOCAL_HOST = /^(?:localhost|127\.0\.0\.1|\[::1\])(?::\d+)?$/i;

export function isLocalHost(host: string | undefined): boolean {
  return LOCAL_HOST.test(host ?? "");
}

/** Sites with shortened names that are kept in memory. */
const CACHED_SITES = 10_000;

/** The hosts on which a node shows archived sites: below `localhost`, below the configured name, and the replay host. */
export class SiteHosts {
  /** The configured domain, for remote readers. */
  readonly configured: SiteSpace | undefined;
  /** The replay host. */
  readonly shared: SiteSpace | undefined;
  /** Why configured hosts are not used. */
  readonly problems: readonly string[];
  /** By digest, oldest first. */
  readonly #shortened = new Map<string, Omit<ArchivedSite, "timestamp">>();
  readonly #pathPrefix: string;

  /** @param pathPrefix - of the archive's own pages */
  constructor(
    configured?: NodeConfig["archivedSites"],
    pathPrefix = "",
    shared?: { readonly url: string; readonly archive: string },
    problems: readonly string[] = [],
  ) {
    this.shared = shared && { ...spaceOf(shared), pathPrefix, isShared: true };
    this.problems = problems;
    this.configured = configured && { ...spaceOf(configured), pathPrefix };
    this.#pathPrefix = pathPrefix;
  }

  /** The mode of readers on other machines. */
  modeOf(isPublic: boolean): ReplayMode {
    return replayModeOf({ archivedSites: this.configured, replayHost: this.shared }, isPublic);
  }

  /**
   * Whether this is a top-level navigation in a browser that can show the page on one of these hosts. Other clients do
   * not send `Sec-Fetch-Dest`.
   */
  areFor({ headers }: Pick<IncomingMessage, "headers">): boolean {
    if (headers["sec-fetch-dest"] !== "document") return false;
    return this.modeOf(true) !== "Rewriting" || isLocalHost(headers.host);
  }

  /** All these hosts, as sources of a content security policy. */
  get policySources(): readonly string[] {
    return [
      "http://*.localhost:*",
      ...[this.configured, this.shared].flatMap((space) => (space ? policySource(space) : [])),
    ];
  }

  /** Whether the host is in a domain for archived sites, even if its label is invalid. */
  includes(host: string | undefined): boolean {
    return this.spaceOf(host) !== undefined;
  }

  spaceOf(host: string | undefined): SiteSpace | undefined {
    const isShared = this.shared !== undefined && hostnameOf(host) === hostnameOf(this.shared.domain);
    return isShared ? this.shared : this.#spaceBelow(domainOf(host));
  }

  /**
   * @param name - of the site; only the replay host needs it
   * @throws {HttpProblem} `not-found` if the request names no site
   */
  shown(host: string | undefined, name = ""): ShownSite {
    const space = this.spaceOf(host);
    const site = space?.isShared && readSiteName(name)?.site;
    return space && site ? { site, space } : this.required(host);
  }

  /** Call it before `requested`, which knows a shortened name only after this look-up. Other names need none. */
  async resolve(host: string | undefined, index: SiteIndex, signal: () => AbortSignal): Promise<void> {
    if (this.includes(host)) await this.#lookUp(firstLabel(host), index, signal);
  }

  /** @returns `undefined` for a site without a host, and for one whose shortened name a pod could not resolve */
  async labelOf(site: ArchivedSite, index: SiteIndex, signal: AbortSignal): Promise<string | undefined> {
    const label = siteLabel(site);
    if (label === undefined || readShortened(label) === undefined) return label;
    await this.#lookUp(label, index, () => signal);
    return this.#resolved(label) && label;
  }

  async #lookUp(label: string, index: SiteIndex, signal: () => AbortSignal): Promise<void> {
    const shortened = readShortened(label);
    if (shortened === undefined || this.#shortened.has(shortened.digest)) return;
    const site = await findShortened(shortened, index, signal());
    if (site === undefined) return;
    const [oldest] = this.#shortened.keys();
    if (oldest !== undefined && this.#shortened.size >= CACHED_SITES) this.#shortened.delete(oldest);
    this.#shortened.set(shortened.digest, site);
  }

  /** @returns `undefined` for a host that stands for no site */
  requested(host: string | undefined): SiteRequest | undefined {
    const space = this.#spaceBelow(domainOf(host));
    const label = firstLabel(host);
    const site = siteOfLabel(label) ?? this.#resolved(label);
    return space && site && { label, site, space };
  }

  /** @throws {HttpProblem} `not-found` if the host does not encode a site */
  required(host: string | undefined): SiteRequest {
    const found = this.requested(host);
    if (found === undefined) throw new HttpProblem("not-found", "this site is not in the archive");
    return found;
  }

  /** Converts a URL that a page requests, which may use a site's replay host, back to the archived URL. */
  recordedUrl(address: string, shown: ShownSite): string | undefined {
    const url = URL.parse(address);
    if (url === null) return undefined;
    if (shown.space.isShared) return recordedOnSharedHost(url, shown);
    const site = this.requested(url.host)?.site;
    return (site?.origin ?? url.origin) + url.pathname + url.search;
  }

  #resolved(label: string): ArchivedSite | undefined {
    const shortened = readShortened(label);
    const found = shortened && this.#shortened.get(shortened.digest);
    const site = shortened && found && { ...found, timestamp: shortened.timestamp };
    return site && siteLabel(site) === label ? site : undefined;
  }

  #spaceBelow(domain: string): SiteSpace | undefined {
    if (LOCAL_DOMAIN.test(domain))
      return { scheme: "http:", domain, archive: `http://${domain}`, pathPrefix: this.#pathPrefix };
    return domain === this.configured?.domain ? this.configured : undefined;
  }
}

function recordedOnSharedHost({ origin, pathname, search }: URL, { site, space }: ShownSite): string {
  const path = pathname + search;
  if (origin === policySource(space)) {
    const named = path.startsWith(OPEN_PATH) ? readSiteName(path.slice(OPEN_PATH.length)) : undefined;
    return named === undefined ? site.origin + path : named.site.origin + named.path;
  }
  const root = linkRoot(space, site);
  return (origin + path).startsWith(root) ? (origin + path).slice(root.length) : origin + path;
}

/** No spelling of the replay host may lead to the archive's own pages. */
function hostnameOf(host = ""): string {
  return host.toLowerCase().replace(/\.?(?::\d*)?$/, "");
}

function firstLabel(host: string | undefined): string {
  return host?.toLowerCase().split(".", 1)[0] ?? "";
}

/** What follows the first label. */
function domainOf(host: string | undefined): string {
  return host?.toLowerCase().replace(/^[^.]*\.?/, "") ?? "";
}

function spaceOf({ url, archive }: NonNullable<NodeConfig["archivedSites"]>): Omit<SiteSpace, "pathPrefix"> {
  const { protocol, host } = new URL(url.replace("*.", ""));
  return { scheme: protocol === "http:" ? protocol : "https:", domain: host, archive: new URL(archive).origin };
}

export interface SiteIndex {
  readonly readerFor: ReaderFor;
}

/** Whether the reader may see the site is decided later, as for every other host. */
const EVERY_COLLECTION = { kind: "token" } as const;

/** Resolves a shortened host name by a look-up in the index, so that no pod has to store such names. */
async function findShortened(
  { keyPrefix, digest }: ShortenedLabel,
  { readerFor }: SiteIndex,
  signal: AbortSignal,
): Promise<Omit<ArchivedSite, "timestamp"> | undefined> {
  const view = readerFor(EVERY_COLLECTION).collections([]);
  for await (const captured of view.origins(keyPrefix, signal)) {
    for (const origin of variantsOf(captured)) {
      const collection = view.collections.find((name) => siteDigest(name, origin) === digest);
      if (collection !== undefined) return { collection, origin };
    }
  }
  return undefined;
}

/** The index has the same key for these, so a link to any of them leads to the captures. */
function variantsOf(origin: string): ReadonlySet<string> {
  const host = origin.replace(/^[a-z]+:\/\//, "");
  const bare = host.replace(/^www\d*\./, "");
  return new Set([host, bare, `www.${bare}`].flatMap((name) => [`https://${name}`, `http://${name}`]));
}
