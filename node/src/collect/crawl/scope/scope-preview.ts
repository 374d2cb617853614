/** Shows what a crawl would do with the links on its first seeds. Nothing is stored, no script runs, and no saved session is used. */

import type { CrawlConfig } from "../../../contract/settings/crawls.ts";
import { urlMatcher } from "../../../platform/config/url-patterns.ts";
import { unlessAborted } from "../../../platform/lifecycle/unless-aborted.ts";
import { mayRequest } from "../../safety/request-rule.ts";
import { type CrawlRoute, ownProxyOf } from "../fetch/crawl-proxy.ts";
import { LiveSites } from "../fetch/live-sites.ts";
import { hasSecrets } from "../fetch/request-headers.ts";
import { seedListOf } from "../frontier/seed-list.ts";
import { causeOf, type Target } from "../frontier/targets.ts";
import { linksOf, type PageAnalysis } from "../links/page-links.ts";
import { FreeSpace } from "../run/free-space.ts";
import { seedsAfter } from "./moved-site.ts";
import { Scope } from "./scope.ts";

/** `resources` are fetched regardless of scope. */
export type LinkGroup = "followed" | "resources" | "outside" | "pattern" | "robots";

export interface SeedPreview {
  readonly seed: string;
  /** Where its redirects ended; the seed if there were none. */
  readonly url: string;
  /** Why it was not read. */
  readonly failure?: string;
  readonly problem?: PageAnalysis["problem"];
  /** Groups without links are left out. */
  readonly groups: readonly {
    readonly group: LinkGroup;
    readonly count: number;
    readonly examples: readonly string[];
  }[];
}

export interface PreviewInput {
  readonly settings: CrawlConfig & CrawlRoute;
  /** For response bodies. */
  readonly folder: string;
  readonly reserveBytes: number;
}

/** Why a page was not read. */
interface Unread {
  readonly failure: string;
  readonly isUnreachable: boolean;
}

const GROUPS: readonly LinkGroup[] = ["followed", "resources", "outside", "pattern", "robots"];
const LIMITS = { seeds: 3, examples: 15, redirects: 10, bytes: 16 * 1024 ** 2, ms: 20_000 } as const;
/** Finds all links, so that those outside the scope can be shown. */
const EVERYTHING = { isInScope: () => true, maxDepth: Number.POSITIVE_INFINITY };

export function previewScope(input: PreviewInput): Promise<readonly SeedPreview[]> {
  const { urls, withoutScheme } = seedListOf(input.settings);
  const previews = urls.slice(0, LIMITS.seeds).map(async (seed) => {
    const { isUnreachable, ...first } = await previewSeed(seed, urls, input);
    const isSilent = first.url === seed && isUnreachable === true;
    if (!isSilent || !withoutScheme.has(seed) || hasSecrets(input.settings)) return first;
    const { isUnreachable: _, ...second } = await previewSeed(seed.replace(/^https:/, "http:"), urls, input);
    return second;
  });
  return Promise.all(previews);
}

async function previewSeed(
  seed: string,
  seeds: readonly string[],
  { settings, folder, reserveBytes }: PreviewInput,
): Promise<SeedPreview & Partial<Unread>> {
  const isExcluded = urlMatcher(settings.exclude ?? []);
  if (isExcluded(seed)) return { seed, url: seed, groups: [{ group: "pattern", count: 1, examples: [seed] }] };
  const sites = new LiveSites({
    page: seed,
    folder,
    room: new FreeSpace(folder, reserveBytes),
    nowMs: () => Date.now(),
    leftBytes: () => LIMITS.bytes,
    networks: settings.networks,
    ignoreRobots: settings.ignoreRobots,
    proxy: ownProxyOf(settings),
  });
  try {
    const { url, found } = await followRedirects(sites, seed);
    if ("failure" in found) return { seed, url, ...found, groups: [] };
    const scope = new Scope(settings.scope, seeds);
    for (const added of seedsAfter({ from: seed, to: url, robots: sites.robotsUrl(seed) })) scope.add(added);
    const isTaken = (link: string) => (scope.includes(link) ? settings.depth !== 0 : settings.linkedPages === true);
    const groupOf = (target: Target): LinkGroup => {
      const { url: link, level, origin } = target;
      const isFollowed = origin === "entry" || isTaken(link);
      if (level === 0 && !isFollowed) return "outside";
      if (isExcluded(link) || !mayRequest(link, causeOf(target), hasSecrets(settings))) return "pattern";
      if (sites.isDisallowed(link)) return "robots";
      return level === 0 ? "followed" : "resources";
    };
    const byGroup = Map.groupBy(found.links, groupOf);
    const groups = GROUPS.flatMap((group) => {
      const links = byGroup.get(group)?.map((link) => link.url) ?? [];
      return links.length === 0 ? [] : [{ group, count: links.length, examples: links.slice(0, LIMITS.examples) }];
    });
    return { seed, url, problem: found.problem, groups };
  } finally {
    await sites.close();
  }
}

/** @returns the last page, or why it could not be read */
async function followRedirects(sites: LiveSites, seed: string): Promise<{ url: string; found: PageAnalysis | Unread }> {
  const signal = AbortSignal.timeout(LIMITS.ms);
  let target: Target = { url: seed, depth: 0, level: 0, hops: 0 };
  while (target.hops <= LIMITS.redirects) {
    const found = await read(sites, target, signal);
    if ("failure" in found || found.redirect?.target === undefined) return { url: target.url, found };
    for (const cookie of found.redirect.cookies) sites.cookies.set(target.url, cookie);
    target = found.redirect.target;
  }
  return { url: target.url, found: { failure: `more than ${LIMITS.redirects} redirects`, isUnreachable: false } };
}

async function read(sites: LiveSites, target: Target, signal: AbortSignal): Promise<PageAnalysis | Unread> {
  let found: PageAnalysis | Unread = { failure: `no response within ${LIMITS.ms / 1_000} s`, isUnreachable: true };
  const fetched = sites.fetchAll(
    { urls: [target.url], cause: causeOf(target) },
    async (_url, page, isUnreachable = false) => {
      found = typeof page === "string" ? { failure: page, isUnreachable } : await linksOf(page, target, EVERYTHING);
    },
    signal,
  );
  await unlessAborted(fetched, signal).catch((error: unknown) => {
    if (!signal.aborted) throw error;
  });
  return found;
}
