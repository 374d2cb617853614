/** The seed URLs of a crawl, from the configuration and from a file, which may list hundreds of thousands. */

import { readFileSync } from "node:fs";
import { messageOf } from "../../../contract/coded-error.ts";
import type { CrawlConfig } from "../../../contract/settings/crawls.ts";
import type { SeedCredentials } from "../../../model/crawls/seed-credentials.ts";
import { formerGuess, inUnicode, unpacked } from "../../../platform/url-lists/list-encoding.ts";
import {
  AS_SEEDS,
  candidatesOf,
  type ListedUrl,
  readUrlFields,
  readUrlFile,
  SKIP_REASONS,
} from "../../../platform/url-lists/url-list.ts";
import { crawlableUrl } from "../scope/scope.ts";

export interface UnusableSeed {
  readonly text: string;
  readonly reason: string;
}

export interface SeedList {
  /** Normalised as crawls store them. */
  readonly urls: readonly string[];
  /** Those of `urls` that were given without a scheme. They have `https`. */
  readonly withoutScheme: ReadonlySet<string>;
  /** The first entries that are not web URLs, or why the file cannot be read. */
  readonly unusable: readonly UnusableSeed[];
  /** Further such entries. */
  readonly moreUnusable: number;
  /** Those in the URLs of the file. */
  readonly credentials?: SeedCredentials | undefined;
}

type Seeds = Pick<CrawlConfig, "seeds" | "seedsFile" | "encoding">;

export function seedListOf({ seeds, seedsFile, encoding }: Seeds): SeedList {
  const lists = [readUrlFields(seeds)];
  const unreadable: UnusableSeed[] = [];
  try {
    const list = seedsFile === undefined ? undefined : unpacked(readFileSync(seedsFile));
    // A crawl whose list needs an encoding and names none runs only if it has inherited one: see `crawl-definitions.ts`.
    if (list !== undefined)
      lists.push(readUrlFile(inUnicode(list, encoding ?? formerGuess(list)), undefined, AS_SEEDS));
  } catch (error) {
    unreadable.push({ text: seedsFile ?? "", reason: messageOf(error) });
  }
  const [listed = [], filed = []] = lists.map((list) => list.urls);
  const { urls, withoutScheme, endless } = joined(listed, filed);
  const skipped = lists.flatMap((list) => list.skipped).filter(({ reason }) => reason !== "header");
  return {
    urls,
    withoutScheme,
    credentials: lists[1]?.credentials,
    unusable: [
      ...unreadable,
      ...skipped.map(({ line, text, reason }) => ({
        text: text || (seedsFile ?? ""),
        reason: `${line === undefined ? "" : `line ${line}: `}${SKIP_REASONS[reason]}`,
      })),
      ...endless.map((url) => ({ text: url, reason: "its path is too deep, or repeats itself" })),
    ],
    moreUnusable: lists.reduce((sum, { problems }) => sum + problems, 0) - skipped.length,
  };
}

/** Each list has a URL only once. The second may be long, so it is not copied. */
function joined(first: readonly ListedUrl[], second: readonly ListedUrl[]) {
  const inFirst = new Set(first.map(({ url }) => url));
  const all = { urls: [] as string[], withoutScheme: new Set<string>(), endless: [] as string[] };
  const take = ({ url, hasScheme }: ListedUrl) => {
    const isUsable = crawlableUrl(url) !== undefined;
    (isUsable ? all.urls : all.endless).push(url);
    if (isUsable && !hasScheme) all.withoutScheme.add(url);
  };
  first.forEach(take);
  for (const one of second) {
    if (!inFirst.has(one.url)) take(one);
    else if (one.hasScheme) all.withoutScheme.delete(one.url);
  }
  return all;
}

/** The URLs at which the first seed of the configuration may be captured, in the order in which they are tried. */
export function firstSeedUrls({ seeds }: Seeds): readonly string[] {
  const [first] = readUrlFields(seeds.slice(0, 1)).urls;
  return first === undefined ? [] : candidatesOf(first);
}
