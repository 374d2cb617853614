/** Fetches single resources from live sites, one at a time per host, and obeys the safety rule and robots.txt. */

import { setTimeout as delay } from "node:timers/promises";
import { storageErrorOf } from "../../../archive/storage/errors.ts";
import { hostMatcher } from "../../../contract/input/host-matcher.ts";
import { fieldOf } from "../../../model/captures/header-field.ts";
import { PeerError } from "../../../platform/outgoing/errors.ts";
import { configuredSites } from "../../../platform/outgoing/web-client.ts";
import { mayRequest, UNSAFE_REQUEST, type UrlCause } from "../../safety/request-rule.ts";
import { decodedBody, isHtml, redirection } from "../links/page-links.ts";
import { MAX_ROBOTS_BYTES, ROBOT_NAME, type RobotsText, SiteRules } from "../robots/robots.ts";
import type { FetchedPage } from "./fetched-page.ts";
import { type FetcherParts, PageFetcher } from "./page-fetcher.ts";
import { crawlHeaders } from "./request-headers.ts";

const MAX_HOSTS = 8;
const MAX_RESOURCE_BYTES = 256 * 1024 ** 2;
/** RFC 9309, 2.3.1.2. */
const MAX_ROBOTS_REDIRECTS = 5;
const NEVER_A_PAGE = /\.(?:avif|css|eot|gif|ico|jpe?g|js|m4a|mjs|mp[34]|ogg|otf|png|svg|ttf|wasm|wav|web[mp]|woff2?)$/i;

export interface LiveSitesParts
  extends Pick<FetcherParts, "folder" | "room" | "nowMs" | "leftBytes" | "networks" | "proxy"> {
  /** The page that the resources belong to. A user specified its site. */
  readonly page: string;
  readonly ignoreRobots?: readonly string[] | undefined;
}

/**
 * Receives the result for one URL: its response, or a human-readable reason why there is none.
 *
 * @param isUnreachable - the reason is that the site cannot be reached
 */
export type Settle = (url: string, response: FetchedPage | string, isUnreachable?: boolean) => Promise<void>;

interface HostState {
  /** Before the next request. */
  pauseMs: number;
  /** Why no more requests are sent to the host. */
  refusal: string | undefined;
  isUnreachable: boolean;
}

export class LiveSites {
  readonly #folder: string;
  readonly #fetcher: PageFetcher;
  readonly #rules: SiteRules;

  constructor({ page, ignoreRobots = [], ...parts }: LiveSitesParts) {
    const named = configuredSites(new URL(page));
    this.#folder = parts.folder;
    this.#fetcher = new PageFetcher({
      ...parts,
      isNamed: (site) => named.includes(site),
      headersFor: crawlHeaders({}, []),
    });
    this.#rules = new SiteRules((url) => this.#robots(url, AbortSignal.timeout(60_000)), parts.nowMs, {
      name: ROBOT_NAME,
      isIgnored: hostMatcher(ignoreRobots),
    });
  }

  /** @throws {StorageError}; what `settle` throws; the signal's reason */
  async fetchAll(
    { urls, cause }: { readonly urls: readonly string[]; readonly cause: UrlCause },
    settle: Settle,
    signal: AbortSignal,
  ): Promise<void> {
    const { safe = [], unsafe = [] } = Object.groupBy(urls, (url) => (mayRequest(url, cause) ? "safe" : "unsafe"));
    for (const url of unsafe) await settle(url, UNSAFE_REQUEST);
    const hosts = [...Map.groupBy(safe, (url) => new URL(url).host).values()];
    const takeHosts = async () => {
      for (let next = hosts.shift(); next !== undefined; next = hosts.shift()) {
        await this.#fetchFromHost(next, settle, signal);
      }
    };
    await Promise.all(Array.from({ length: MAX_HOSTS }, takeHosts));
  }

  /** Whether the robots.txt of a site that was requested before excludes a URL. */
  isDisallowed(url: string): boolean {
    return this.#rules.known(url)?.allows(url) === false;
  }

  /** Where the robots.txt of a site that was requested before was found. */
  robotsUrl(url: string): string | undefined {
    return this.#rules.known(url)?.finalUrl;
  }

  get cookies(): PageFetcher["cookies"] {
    return this.#fetcher.cookies;
  }

  /** Aborts running requests. */
  close(): Promise<void> {
    return this.#fetcher.close();
  }

  async #fetchFromHost(urls: readonly string[], settle: Settle, signal: AbortSignal): Promise<void> {
    const host: HostState = { pauseMs: 0, refusal: undefined, isUnreachable: false };
    for (const url of urls) {
      signal.throwIfAborted();
      if (host.refusal === undefined) await this.#fetch(url, host, settle, signal);
      else await settle(url, host.refusal, host.isUnreachable);
    }
  }

  async #fetch(url: string, host: HostState, settle: Settle, signal: AbortSignal): Promise<void> {
    try {
      const rules = this.#rules.known(url) ?? (await this.#rules.fetch(url));
      if (!rules.allows(url)) {
        await settle(url, "the robots.txt of the site excludes it");
        return;
      }
      await delay(host.pauseMs, undefined, { signal });
      host.pauseMs = rules.delayMs;
      await using response = await this.#fetcher.get(url, MAX_RESOURCE_BYTES, signal);
      if (response.status === 429 || response.status === 503) {
        host.refusal = `the site is overloaded (status ${response.status}): try again later`;
      }
      await settle(url, host.refusal ?? unusable(response) ?? response);
    } catch (error) {
      signal.throwIfAborted();
      if (!(error instanceof PeerError)) throw storageErrorOf(error, this.#folder) ?? error;
      host.refusal = refusalOf(error);
      host.isUnreachable = true;
      await settle(url, host.refusal, host.isUnreachable);
    }
  }

  async #robots(url: string, signal: AbortSignal): Promise<RobotsText> {
    let at = url;
    for (let redirects = 0; redirects <= MAX_ROBOTS_REDIRECTS; redirects += 1) {
      await using response = await this.#fetcher.get(at, MAX_ROBOTS_BYTES, signal);
      const { status } = response;
      if (status >= 500 || status === 429) {
        throw new PeerError("UNREACHABLE", { endpoint: at, reason: `its robots.txt returned status ${status}` });
      }
      const moved = redirection(response);
      if (moved === undefined) {
        return { url: at, status, text: (await decodedBody(response, MAX_ROBOTS_BYTES)).toString() };
      }
      if (!mayRequest(moved, "link")) break;
      at = moved;
    }
    return { url: at, status: 404, text: "" };
  }
}

function refusalOf(error: PeerError): string {
  const isKnown = error.code === "ADDRESS_FORBIDDEN" || error.code === "UNREACHABLE";
  return `the site cannot be reached: ${isKnown ? error.details.reason : error.message}`;
}

/** Why a response is not kept. In the archive it would pass for what the site had when the page was captured. */
function unusable(response: FetchedPage): string | undefined {
  const { status, headers, isCut, url } = response;
  if (status === 404 || status === 410) return "the site no longer has it";
  if (status < 200 || status >= 400) return `the site responded with status ${status}`;
  if (isCut) return "it is too large";
  const isPage = status === 200 && isHtml(response) && NEVER_A_PAGE.test(new URL(url).pathname);
  return isPage ? `the site sent an HTML page instead (${fieldOf(headers, "content-type")})` : undefined;
}
