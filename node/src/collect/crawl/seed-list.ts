/** The seed URLs of a crawl, from the configuration and from a file, which may list hundreds of thousands. */
import { hash } from "node:crypto";
import { readFileSync, statSync } from "node:fs";
import { gunzipSync } from "node:zlib";
import type { CrawlConfig } from "../../contract/config-schema.ts";
import { crawlableUrl } from "./scope.ts";

export interface SeedList {
  /** Normalised as crawls store them. */
  readonly urls: readonly string[];
  /** Lines of the file that are not web URLs, or why it cannot be read. */
  readonly unusable: readonly string[];
}

type Seeds = Pick<CrawlConfig, "seeds" | "seedsFile">;

/** Decompressed. A million URLs take a tenth of it. */
const MAX_FILE_BYTES = 512 * 1024 ** 2;
/** Longer lists are represented by their digest in the crawl's definition. */
const LONG_LIST = 1_000;

export function seedListOf({ seeds, seedsFile }: Seeds): SeedList {
  const urls = new Set(seeds.flatMap((seed) => crawlableUrl(seed) ?? []));
  const unusable: string[] = [];
  try {
    for (const line of seedsFile === undefined ? [] : linesOf(readFileSync(seedsFile))) {
      const url = crawlableUrl(withScheme(line));
      if (url === undefined) unusable.push(line);
      else urls.add(url);
    }
  } catch (error) {
    unusable.push(`${seedsFile}: ${error instanceof Error ? error.message : String(error)}`);
  }
  return { urls: [...urls], unusable };
}

/** Lists often contain only hosts. Sites that support HTTPS redirect to it. */
function withScheme(line: string): string {
  const isHost = /^[^\s:/]+\.[^\s:/]+(?::\d+)?(?:\/|$)/.test(line);
  return isHost ? `http://${line}` : line;
}

/** The first one of the configuration. */
export function firstSeed({ seeds }: Seeds): string | undefined {
  const [first = ""] = seeds;
  return crawlableUrl(first);
}

/** The first word of each line; comments may follow it. */
function* linesOf(bytes: Buffer): Generator<string, void> {
  const isCompressed = bytes[0] === 0x1f && bytes[1] === 0x8b;
  const text = (isCompressed ? gunzipSync(bytes, { maxOutputLength: MAX_FILE_BYTES }) : bytes).toString("utf8");
  for (let at = text.startsWith("\ufeff") ? 1 : 0; at < text.length; ) {
    const found = text.indexOf("\n", at);
    const end = found === -1 ? text.length : found;
    const [first = ""] = text.slice(at, end).trim().split(/\s/, 1);
    if (first !== "" && !first.startsWith("#")) yield first;
    at = end + 1;
  }
}

interface Known {
  readonly changed: string;
  readonly digest: string;
}

const files = new Map<string, Known>();

/**
 * Represents the seeds in the crawl's definition, so that it restarts when they change. A missing file counts as
 * unchanged.
 */
export function seedsDefinition({ seeds, seedsFile }: Seeds): Readonly<Record<string, unknown>> {
  const given = seeds.length > LONG_LIST ? hash("sha256", seeds.join("\n")) : seeds;
  return { seeds: given, ...(seedsFile === undefined ? {} : { seedsFile: digestOf(seedsFile) }) };
}

function digestOf(file: string): string {
  const known = files.get(file);
  try {
    const { mtimeMs, size } = statSync(file);
    const changed = `${mtimeMs} ${size}`;
    if (known?.changed === changed) return known.digest;
    const digest = hash("sha256", readFileSync(file));
    files.set(file, { changed, digest });
    return digest;
  } catch {
    return known?.digest ?? "";
  }
}
