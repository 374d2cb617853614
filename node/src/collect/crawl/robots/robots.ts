/**
 * Obeys the robots.txt of each site (RFC 9309). A site whose robots.txt cannot be fetched is not crawled meanwhile; one
 * that has none may be crawled.
 */
import robotsParser from "robots-parser";
import { siteOf } from "../../../platform/outgoing/web-client.ts";
import { LinkSet } from "../links/link-set.ts";
import type { Omission } from "../report/omissions.ts";

/** The token that robots.txt files name this crawler by. */
export const ROBOT_NAME = "archive-node";
/** RFC 9309, 2.4: not to be used for longer. */
const FRESH_MS = 24 * 3_600_000;
/** RFC 9309, 2.5 requires at least 500 KiB. */
export const MAX_ROBOTS_BYTES = 500 * 1024;
/** Longer crawl delays are capped at this. */
const MAX_DELAY_MS = 60_000;

/**
 * Limit for the rules of all sites together. A page can link to thousands of sites, each with a long robots.txt; the
 * oldest are evicted and fetched again when needed.
 */
const MAX_KEPT_CHARS = 16 * 1024 ** 2;
/** Memory used by a site without rules. */
const MIN_CHARS = 500;

const MAX_SITEMAPS = 1_000;

export interface RobotsText {
  /** Final URL after redirects; absent if there were none. */
  readonly url?: string;
  readonly status: number;
  readonly text: string;
}

/** @throws if the file cannot be fetched */
export type FetchRobots = (url: string) => Promise<RobotsText>;

interface Rules {
  readonly allows: (url: string) => boolean;
  /** The delay that the site requests. */
  readonly delayMs: number;
  /** Sitemaps that it names; `undefined`: there is no robots.txt. */
  readonly sitemaps: readonly string[] | undefined;
  /** Sitemaps that it names beyond those. */
  readonly omissions?: readonly Omission[];
  /** Final URL of the robots.txt, or the URL tried on another host; `undefined` if the site has none. */
  readonly finalUrl: string | undefined;
  readonly fetchedMs: number;
  /** Approximate memory use. */
  readonly chars: number;
}

export interface RobotsOptions {
  /** The crawler's name in the rules; lower case. */
  readonly name: string;
  /** Whether the rules of a host are not obeyed. */
  readonly isIgnored: (host: string) => boolean;
}

export class SiteRules {
  readonly #options: RobotsOptions;
  readonly #fetch: FetchRobots;
  readonly #nowMs: () => number;
  /** Oldest first. */
  readonly #rules = new Map<string, Rules>();
  readonly #pending = new Map<string, Promise<Rules>>();
  #chars = 0;

  constructor(
    fetch: FetchRobots,
    nowMs: () => number,
    options: RobotsOptions = { name: ROBOT_NAME, isIgnored: () => false },
  ) {
    this.#options = options;
    this.#fetch = fetch;
    this.#nowMs = nowMs;
  }

  /** `undefined`: they have to be fetched first. */
  known(url: string): Rules | undefined {
    const rules = this.#rules.get(siteUrl(url));
    return rules !== undefined && this.#nowMs() - rules.fetchedMs < FRESH_MS ? rules : undefined;
  }

  /** @throws when the site's robots.txt cannot be fetched now */
  async fetch(url: string): Promise<Rules> {
    const site = siteUrl(url);
    const pending = this.#pending.get(site) ?? this.#read(new URL("/robots.txt", url).href);
    this.#pending.set(site, pending);
    try {
      const rules = await pending;
      this.#keep(site, rules);
      return rules;
    } finally {
      this.#pending.delete(site);
    }
  }

  #keep(site: string, rules: Rules): void {
    this.#forget(site);
    this.#rules.set(site, rules);
    this.#chars += rules.chars;
    for (const oldest of this.#rules.keys()) {
      if (this.#chars <= MAX_KEPT_CHARS || oldest === site) return;
      this.#forget(oldest);
    }
  }

  #forget(site: string): void {
    this.#chars -= this.#rules.get(site)?.chars ?? 0;
    this.#rules.delete(site);
  }

  async #read(url: string): Promise<Rules> {
    const { name, isIgnored } = this.#options;
    const isObeyed = !isIgnored(new URL(url).hostname);
    const {
      status,
      text,
      url: finalUrl = url,
    } = await this.#fetch(url).catch((error: unknown) => {
      if (isObeyed) throw error;
      return { status: 404, text: "" } as RobotsText;
    });
    const fetchedMs = this.#nowMs();
    if (status >= 300) {
      return {
        allows: () => true,
        delayMs: 0,
        sitemaps: undefined,
        finalUrl: finalUrl === url ? undefined : finalUrl,
        fetchedMs,
        chars: MIN_CHARS,
      };
    }
    const named = sitemapsIn(text, url);
    const listed = { sitemaps: named.list, omissions: named.omissions("list-entries") };
    const listedChars = listed.sitemaps.join("").length;
    if (!isObeyed)
      return { allows: () => true, delayMs: 0, ...listed, finalUrl, fetchedMs, chars: MIN_CHARS + listedChars };
    const robots = robotsParser(url, withoutOthers(text, name));
    return {
      allows: (page) => robots.isAllowed(plain(page), name) !== false,
      delayMs: Math.min(MAX_DELAY_MS, Math.max(0, robots.getCrawlDelay(name) ?? 0) * 1_000),
      ...listed,
      finalUrl,
      fetchedMs,
      chars: MIN_CHARS + listedChars + 2 * text.length,
    };
  }
}

/** Sitemap lines may appear anywhere and point to another host. @param url - of the file */
function sitemapsIn(text: string, url: string): LinkSet {
  const links = new LinkSet(MAX_SITEMAPS);
  for (const [, link = ""] of text.matchAll(/^[ \t]*sitemap[ \t]*:[ \t]*(\S+)/gim)) links.add(link, url);
  return links;
}

function siteUrl(url: string): string {
  const parsed = new URL(url);
  return `${parsed.protocol}//${siteOf(parsed)}`;
}

/** Letters that mean the same with and without an escape (RFC 3986, 2.3), so that `%7E` is `~` in rules and in URLs. */
const ESCAPED = /%(?:2[de]|3\d|4[1-9a-f]|5[0-9af]|6[1-9a-f]|7[0-9ae])/gi;

function plain(text: string): string {
  return text.replace(ESCAPED, decodeURIComponent);
}

/**
 * Lines that belong to a group. All others, such as `Sitemap`, may appear anywhere and do not end a group (RFC 9309,
 * 2.2.4).
 */
const RULES: ReadonlySet<string> = new Set(["allow", "disallow", "crawl-delay"]);

/**
 * Collapses the names of all other robots into one per group. The parser repeats each rule for each name, so 500 KiB of
 * half names and half rules would take gigabytes.
 */
function withoutOthers(text: string, robot: string): string {
  const kept: string[] = [];
  let names: Set<string> | undefined;
  for (const line of text.split(/[\r\n]+/)) {
    const [rule = ""] = line.split("#", 1);
    const colon = rule.indexOf(":");
    const key = rule.slice(0, Math.max(0, colon)).trim().toLowerCase();
    if (RULES.has(key)) {
      names = undefined;
      kept.push(plain(rule));
      // An empty rule ends the group. The parser would otherwise join it with the next, and refuse what that one refuses.
      if (key === "crawl-delay") kept.push("disallow:");
    }
    if (key !== "user-agent") continue;
    names ??= new Set();
    const [name = ""] = rule
      .slice(colon + 1)
      .toLowerCase()
      .split("/", 1);
    const known = [robot, "*"].find((one) => one === name.trim()) ?? "others";
    if (!names.has(known)) kept.push(`user-agent: ${known}`);
    names.add(known);
  }
  return kept.join("\n");
}
