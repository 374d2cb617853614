/** Applies a list that a person gave to the seed blocks of a campaign. Seeds that stay keep their version. Pure. */

import { crawlableUrl, siteOf } from "../../../collect/crawl/scope/scope.ts";
import { messageOf } from "../../../contract/coded-error.ts";
import { routeOf } from "../../../contract/page-route.ts";
import { CAMPAIGN_LIMITS } from "../../../contract/settings/campaign.ts";
import { withScheme } from "../../../contract/with-scheme.ts";
import {
  asWritten,
  type ListedUrl,
  readUrlFields,
  readUrlFile,
  skippedText,
  type UrlList,
} from "../../../platform/url-lists/url-list.ts";
import { type CampaignDefinition, DEFINITION_LIMITS } from "../../../protocol/campaign.ts";
import {
  isValidLine,
  lineText,
  lineTexts,
  parseLine,
  seedBlockHash,
  seedBlocksOf,
} from "../../../protocol/campaign-seeds.ts";
import type { SeedChange, SeedInput } from "../campaign-service.ts";
import { CampaignError } from "../errors.ts";

export interface SeedEdit {
  readonly action: "add" | "remove" | "replace";
  readonly lists: readonly SeedInput[];
}

export interface SeedJob extends SeedEdit {
  readonly blocks: readonly string[];
  readonly version: number;
}

export interface BuiltSeeds {
  readonly seeds: CampaignDefinition["seeds"];
  /** By hash: those that the job did not have. */
  readonly newBlocks: ReadonlyMap<string, string>;
  readonly change: SeedChange;
}

const EXAMPLES = 10;
const invalid = (reason: string) => new CampaignError("CAMPAIGN_INVALID", { reason });

/** @throws {CampaignError} `CAMPAIGN_INVALID` */
export function applySeedJob({ action, lists, blocks, version }: SeedJob): BuiltSeeds {
  const read = lists.map(readList);
  const listed = read.flatMap(({ urls }) => urls);
  const before = new Map(blocks.flatMap(lineTexts).map((line) => [parseLine(line).url, line]));
  const { lines, unusable } =
    action === "remove" ? without(before, listed) : withListed(before, listed, action === "add", version);
  const added = [...lines.keys()].filter((url) => !before.has(url)).length;
  const examples = read.flatMap(({ skipped }) => skipped.filter(({ reason }) => reason !== "header").map(skippedText));
  const change = {
    added,
    removed: before.size + added - lines.size,
    skipped: read.reduce((sum, { problems }) => sum + problems, unusable.length),
    skippedExamples: [...examples, ...unusable.map((url) => `"${url.slice(0, 200)}" (cannot be crawled)`)].slice(
      0,
      EXAMPLES,
    ),
  };
  return { ...built(lines, blocks), change };
}

function built(lines: ReadonlyMap<string, string>, known: readonly string[]): Omit<BuiltSeeds, "change"> {
  const { seeds, seedBytes } = CAMPAIGN_LIMITS;
  if (lines.size > seeds) throw invalid(`a campaign has at most ${seeds.toLocaleString("en")} seeds: split the list`);
  const sites = Map.groupBy(lines.values(), (line) => line.slice(0, line.indexOf(" ")));
  const blocks = seedBlocksOf(sites);
  if (blocks.reduce((sum, { length }) => sum + length, 0) > seedBytes || blocks.length > DEFINITION_LIMITS.blocks)
    throw invalid(`the seeds of a campaign take at most ${seedBytes / 1024 ** 2} MiB: split the list`);
  const newBlocks = new Map(blocks.map((block) => [seedBlockHash(block), block]));
  const hashes = [...newBlocks.keys()];
  for (const block of known) newBlocks.delete(seedBlockHash(block));
  return { seeds: { count: lines.size, sites: sites.size, blocks: hashes }, newBlocks };
}

function readList(list: SeedInput): UrlList {
  try {
    return list instanceof Uint8Array ? readUrlFile(list) : readUrlFields(list);
  } catch (error) {
    throw invalid(`the list cannot be read: ${messageOf(error)}`);
  }
}

interface Outcome {
  /** By URL. */
  readonly lines: ReadonlyMap<string, string>;
  readonly unusable: readonly string[];
}

function seedUrl(listed: string): string | undefined {
  const url = crawlableUrl(listed);
  return url && `${url}${routeOf(listed)}`;
}

function withListed(
  before: Outcome["lines"],
  listed: readonly ListedUrl[],
  keepsOthers: boolean,
  since: number,
): Outcome {
  const lines = new Map(keepsOthers ? before : []);
  const unusable: string[] = [];
  for (const one of listed) {
    const crawlable = seedUrl(one.url);
    const url = asWritten({ ...one, url: crawlable ?? one.url });
    const known = before.get(url);
    const line = known ?? (crawlable && lineText({ site: siteOf(crawlable), since, url }));
    if (line !== undefined && (line === known || isValidLine(line))) lines.set(url, line);
    else unusable.push(url);
  }
  return { lines, unusable };
}

/** Without a scheme, an item stands for both schemes, and the name of a site for all its seeds. */
function without(before: Outcome["lines"], listed: readonly ListedUrl[]): Outcome {
  const urls = new Set<string>();
  const sites = new Set<string>();
  for (const one of listed) {
    const url = seedUrl(one.url) ?? one.url;
    const written = asWritten({ ...one, url });
    urls.add(url);
    if (one.hasScheme) continue;
    urls.add(`http://${written}`);
    sites.add(written.replace(/\/$/, ""));
  }
  const kept = [...before].filter(([url, line]) => !urls.has(withScheme(url)) && !sites.has(parseLine(line).site));
  return { lines: new Map(kept), unusable: [] };
}
