/**
 * Applies lists that a person gave to the seed blocks of a campaign. Seeds that stay keep their version. It takes lists and
 * blocks in parts and gives blocks in parts, and has no object for a seed, so that a million fit into a small heap.
 */

import { crawlableUrl, isEndless, siteOf } from "../../../../collect/crawl/scope/scope.ts";
import { messageOf } from "../../../../contract/coded-error.ts";
import { CAMPAIGN_LIMITS } from "../../../../contract/settings/campaign.ts";
import { routeOf } from "../../../../model/captures/page-route.ts";
import { withScheme } from "../../../../model/input/with-scheme.ts";
import { PackedSet } from "../../../../platform/limits/packed-set.ts";
import {
  asWritten,
  entriesOfField,
  entriesOfFile,
  isUrl,
  type ListEntry,
  type ListedUrl,
  printable,
  skippedText,
} from "../../../../platform/url-lists/url-list.ts";
import { type CampaignDefinition, DEFINITION_LIMITS } from "../../../../protocol/campaign.ts";
import {
  isValidLine,
  lineText,
  lineTexts,
  parseLine,
  SEED_BLOCK_BYTES,
  seedBlockHash,
  seedBlocksOf,
} from "../../../../protocol/campaign-seeds.ts";
import type { SeedChange, SeedInput } from "../campaign-service.ts";
import { CampaignError } from "../errors.ts";

export interface SeedJob {
  readonly action: "add" | "remove" | "replace";
  readonly version: number;
  /** The version replaces higher ones, and their seeds move to it. */
  readonly isLowered?: boolean;
}

export interface BuiltSeeds {
  readonly seeds: CampaignDefinition["seeds"];
  readonly change: SeedChange;
}

/** In this order. Each may be called repeatedly, and throws `CampaignError` with `CAMPAIGN_INVALID`. */
export type SeedCalls = {
  readonly read: (list: SeedInput) => void;
  /** Takes blocks of the present definition. */
  readonly merge: (blocks: readonly string[]) => void;
  /** The next blocks of the result, by hash; none after the last. */
  readonly next: () => ReadonlyMap<string, string>;
  readonly result: () => BuiltSeeds;
};

const EXAMPLES = 10;
const BLOCKS_AT_ONCE = 8;
/** A URL without anything that needs a closer look, and its path. */
const ORDINARY = /^https?:\/\/[-a-z0-9.]{1,253}(\/[^?#,;]*)(?:\?[^#]*)?$/;
/** The same with a path that is too short to be endless. */
const SHORT = /^https?:\/\/[-a-z0-9.]{1,253}(?:\/[^/?#,;]*){1,3}$/;
/** Flags of a listed URL. */
const HAS_SCHEME = 1;
const IS_KNOWN = 2;

const invalid = (reason: string) => new CampaignError("CAMPAIGN_INVALID", { reason });
const tooMany = () =>
  invalid(`a campaign has at most ${CAMPAIGN_LIMITS.seeds.toLocaleString("en")} seeds: split the list`);
const tooLarge = () =>
  invalid(`the seeds of a campaign take at most ${CAMPAIGN_LIMITS.seedBytes / 1024 ** 2} MiB: split the list`);

export class SeedChanges implements SeedCalls {
  readonly #job: SeedJob;
  /** Each with a scheme. */
  readonly #listed = new PackedSet();
  readonly #flags: number[] = [];
  #listedChars = 0;
  readonly #oldBlocks: Buffer[] = [];
  /** The places of the lines that stay. */
  readonly #kept: number[] = [];
  /** The site of each listed URL that is new, as its start and its length in the URL. */
  readonly #added = { urls: [] as number[], sites: [] as number[] };
  #blocks: IteratorObject<string> | undefined;
  readonly #hashes: string[] = [];
  readonly #counts = { removed: 0, skipped: 0, sites: 0 };
  readonly #examples: string[] = [];
  #lastSite = "";

  constructor(job: SeedJob) {
    this.#job = job;
  }

  readonly read = (list: SeedInput): void => {
    try {
      if (list instanceof Uint8Array) for (const entry of entriesOfFile(list)) this.#take(entry);
      else for (const field of list) for (const entry of entriesOfField(field)) this.#take(entry);
    } catch (error) {
      throw error instanceof CampaignError ? error : invalid(`the list cannot be read: ${messageOf(error)}`);
    }
  };

  readonly merge = (blocks: readonly string[]): void => {
    for (const stored of blocks) {
      const block = this.#job.isLowered === true ? redatedBlock(stored, this.#job.version) : stored;
      let place = this.#oldBlocks.length * SEED_BLOCK_BYTES;
      const before = this.#kept.length;
      for (const line of lineTexts(block)) {
        if (this.#stays(line)) this.#kept.push(place);
        else this.#counts.removed += 1;
        place += line.length + 1;
      }
      if (this.#kept.length > before) this.#oldBlocks.push(Buffer.from(block, "latin1"));
    }
  };

  readonly next = (): ReadonlyMap<string, string> => {
    this.#blocks ??= this.#divide();
    const blocks = new Map<string, string>();
    while (blocks.size < BLOCKS_AT_ONCE) {
      const { done, value: block } = this.#blocks.next();
      if (done === true) break;
      blocks.set(seedBlockHash(block), block);
      this.#countSites(block);
    }
    if (this.#hashes.push(...blocks.keys()) > DEFINITION_LIMITS.blocks) throw tooLarge();
    return blocks;
  };

  readonly result = (): BuiltSeeds => {
    const { removed, skipped, sites } = this.#counts;
    const added = this.#added.urls.length;
    return {
      seeds: { count: this.#kept.length + added, sites, blocks: this.#hashes },
      change: { added, removed, skipped, skippedExamples: this.#examples },
    };
  };

  #take(entry: ListEntry): void {
    if (!isUrl(entry)) {
      if (entry.reason !== "header") this.#skip(() => skippedText(printable(entry)));
    } else if (this.#job.action === "remove" || isUsable(entry)) this.#list(entry);
    else this.#skipUnusable(asWritten(entry));
  }

  #list(entry: ListedUrl): void {
    const index = this.#listed.add(entry.url);
    if (index === this.#flags.length) this.#listedChars += entry.url.length;
    this.#flags[index] = (this.#flags[index] ?? 0) | (entry.hasScheme ? HAS_SCHEME : 0);
    if (this.#job.action === "remove") return;
    if (this.#listed.size > CAMPAIGN_LIMITS.seeds) throw tooMany();
    if (this.#listedChars > CAMPAIGN_LIMITS.seedBytes) throw tooLarge();
  }

  #skip(example: () => string): void {
    this.#counts.skipped += 1;
    if (this.#examples.length < EXAMPLES) this.#examples.push(example());
  }

  #skipUnusable(url: string): void {
    this.#skip(() => `"${url.slice(0, 200)}" (cannot be crawled)`);
  }

  #stays(line: string): boolean {
    const url = line.slice(line.indexOf(" ", line.indexOf(" ") + 1) + 1);
    const full = withScheme(url);
    const index = this.#listed.indexOf(full);
    if (this.#job.action === "remove") return index === -1 && !this.#isRemovedWithoutScheme(parseLine(line).site, url);
    const isListed = index !== -1 && this.#hasScheme(index) === (full === url);
    if (isListed) this.#flags[index] = (this.#flags[index] ?? 0) | IS_KNOWN;
    return isListed || this.#job.action === "add";
  }

  /** Without a scheme, an item stands for both schemes, and the name of a site for all its seeds. */
  #isRemovedWithoutScheme(site: string, url: string): boolean {
    const isListed = (written: string) => {
      const index = this.#listed.indexOf(`https://${written}`);
      return index !== -1 && !this.#hasScheme(index);
    };
    return isListed(`${site}/`) || (url.startsWith("http://") && isListed(url.slice("http://".length)));
  }

  #hasScheme(index: number): boolean {
    return ((this.#flags[index] ?? 0) & HAS_SCHEME) !== 0;
  }

  /** The limits are checked before the first block is given, and that of the number before any site is looked up. */
  #divide(): IteratorObject<string> {
    const isNew = (flags: number) => this.#job.action !== "remove" && (flags & IS_KNOWN) === 0;
    const newCount = this.#flags.reduce((sum, flags) => sum + Number(isNew(flags)), 0);
    if (this.#kept.length + newCount > CAMPAIGN_LIMITS.seeds) throw tooMany();
    for (const [index, flags] of this.#flags.entries()) if (isNew(flags)) this.#addListed(index);
    const count = this.#kept.length + this.#added.urls.length;
    const { bytes, blocks } = seedBlocksOf(count, (at) => this.#lineAt(at));
    if (bytes > CAMPAIGN_LIMITS.seedBytes) throw tooLarge();
    return blocks;
  }

  #addListed(index: number): void {
    const url = this.#written(index);
    const site = siteOf(withScheme(url));
    if (isValidLine(lineText({ site, since: this.#job.version, url }))) {
      this.#added.urls.push(index);
      this.#added.sites.push(url.indexOf(site) * 256 + site.length);
    } else this.#skipUnusable(url);
  }

  #written(index: number): string {
    return asWritten({ url: this.#listed.at(index), hasScheme: this.#hasScheme(index) });
  }

  #lineAt(at: number): string {
    const place = this.#kept[at];
    if (place !== undefined) {
      const [block, start] = [this.#oldBlocks[Math.floor(place / SEED_BLOCK_BYTES)], place % SEED_BLOCK_BYTES];
      return block?.toString("latin1", start, block.indexOf(10, start)) ?? "";
    }
    const url = this.#written(this.#added.urls[at - this.#kept.length] ?? 0);
    const site = this.#added.sites[at - this.#kept.length] ?? 0;
    return lineText({ site: url.slice(site >>> 8, (site >>> 8) + (site & 255)), since: this.#job.version, url });
  }

  /** The lines of a site follow each other. */
  #countSites(block: string): void {
    for (const line of lineTexts(block)) {
      const site = line.slice(0, line.indexOf(" "));
      if (site !== this.#lastSite) this.#counts.sites += 1;
      this.#lastSite = site;
    }
  }
}

function redatedBlock(block: string, version: number): string {
  const lines = lineTexts(block).map(parseLine);
  return lines.map((line) => `${lineText({ ...line, since: Math.min(line.since, version) })}\n`).join("");
}

function isUsable(listed: ListedUrl): boolean {
  if (SHORT.test(listed.url)) return true;
  const path = ORDINARY.exec(listed.url)?.[1];
  if (path !== undefined) return !isEndless(path);
  const crawlable = crawlableUrl(listed.url);
  if (crawlable === undefined || `${crawlable}${routeOf(listed.url)}` !== listed.url) return false;
  return isValidLine(lineText({ site: siteOf(crawlable), since: 1, url: asWritten(listed) }));
}
