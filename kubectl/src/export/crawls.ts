/** Turns the scheduled crawls of users into Crawls. */
import { type CrawlConfig, DEFAULT_CRAWL_LIMITS, DEFAULT_POLITENESS, hostMatcher } from "@archivestream/node/contract";
import { amountsOf } from "../crawl-amounts.ts";
import type { Draft, Valued } from "./draft.ts";
import { looksSecret, setOf } from "./values.ts";

const CAMPAIGN = "a Crawl would be another campaign, which starts again";

export function exportCrawls(draft: Draft): void {
  const once = draft.open("crawls").filter(({ value }) => (value.schedule ?? value.campaign) === undefined);
  draft.done(...once);
  if (once.length > 0) draft.omissions.push("crawls without a schedule: a Crawl would run them again");
  for (const setting of draft.open("crawls")) {
    const reason = obstacleOf(draft, setting.value);
    if (reason === undefined) exportCrawl(draft, setting);
    else draft.omit(setting, reason);
  }
  for (const setting of draft.open("participations")) draft.omit(setting, CAMPAIGN);
}

function obstacleOf({ archive: { spec } }: Draft, crawl: CrawlConfig): string | undefined {
  const { campaign, proxy, seeds, networks = "private" } = crawl;
  if (campaign !== undefined) return CAMPAIGN;
  if ("trial" in crawl) return "it is on trial; keep its trial first";
  if (proxy !== undefined) return "it uses a proxy, which the ArchiveNode would have to allow for all Crawls";
  if (crawl.ignoreRobots?.every(hostMatcher(spec.allowInCrawls?.ignoreRobots ?? [])) === false) {
    return "it ignores robots.txt; list its hosts in spec.allowInCrawls.ignoreRobots";
  }
  if (seeds.some(looksSecret)) return "a seed may have a secret";
  if (spec.capabilities?.includes("crawl") === false) return "spec.capabilities of the ArchiveNode lacks crawl";
  // A Crawl cannot choose its networks. A contributor may have entered a private address that the crawl cannot reach.
  const hasNetworks = (spec.allowInCrawls?.networks ?? []).length > 0;
  if (networks !== "private")
    return hasNetworks
      ? "it is limited to public addresses, and a Crawl would get spec.allowInCrawls.networks"
      : undefined;
  return hasNetworks
    ? undefined
    : "it may fetch from all private networks; list those that it needs in spec.allowInCrawls.networks";
}

function exportCrawl(draft: Draft, setting: Valued<"crawls">): void {
  const {
    name,
    collection,
    seeds,
    exclude,
    browser,
    networks: _networks,
    limits,
    hostLimits,
    delayMs,
    perHost,
    ...others
  } = setting.value;
  const unlessDefault = (value: number, usual: number) => (value === usual ? undefined : value);
  const hasScheme = (seed: string) => /^https?:\/\//.test(seed);
  const isAdded = draft.add(setting, {
    kind: "Crawl",
    // By this name, the archive hands the schedule and the history over to the Crawl.
    name,
    spec: {
      nodes: [{ name: draft.name }],
      collection,
      seeds: setOf(seeds.map((seed) => (hasScheme(seed) ? seed : `https://${seed}`))),
      ...others,
      exclude: setOf(exclude),
      browser: browser || undefined,
      ...amountsOf({
        limits: {
          pages: unlessDefault(limits.pages, DEFAULT_CRAWL_LIMITS.pages),
          bytes: unlessDefault(limits.bytes, DEFAULT_CRAWL_LIMITS.bytes),
          seconds: unlessDefault(limits.seconds, DEFAULT_CRAWL_LIMITS.seconds),
        },
        hostLimits,
        delayMs: unlessDefault(delayMs, DEFAULT_POLITENESS.delayMs),
        perHost: unlessDefault(perHost, DEFAULT_POLITENESS.perHost),
      }),
      ...(setting.state === "paused" && { suspend: true }),
    },
    notes: [
      "Keep this name when you first apply it: it replaces the crawl with this id, which would otherwise run too.",
      !seeds.every(hasScheme) && "https:// was added to its seeds. Unlike the crawl, it does not fall back to HTTP.",
    ],
  });
  if (!isAdded) return;
  draft.extend("allowInCrawls.collections", [collection]);
  draft.extend("allowInCrawls.sessions", others.session === undefined ? [] : [others.session]);
}
