/** What the steps of the bench `opensearch` work with. */
import { statSync } from "node:fs";
import type { OpenSearchCluster } from "../../testkit/servers/opensearch-server.ts";
import { type Original, openOriginals } from "../corpus/originals.ts";
import { pageAmong, type RealCapture } from "../corpus/pages.ts";
import type { BenchArchive } from "../scale/bench-archive.ts";

/** Names of the archive's index, and of the index with the same texts as a user of OpenSearch would make it. */
export const ARCHIVE = "archive";
export const PLAIN = "plain";
export const SHARDS = 3;

export interface Setup {
  /** Can be kept, so that searches are measured again without a load. */
  readonly folder: string;
  readonly pages: number;
  readonly originals: readonly Original[];
  readonly cluster: OpenSearchCluster;
  readonly archive: BenchArchive;
}

export const setting = (name: string, fallback: number): number =>
  Number(process.env[`BENCH_OPENSEARCH_${name}`] ?? fallback);

/** The HTML pages of the corpus up to a size. The few larger ones have much of its text, and would lengthen the load. */
export async function chooseOriginals(): Promise<readonly Original[]> {
  const { article, manual } = await openOriginals();
  return [...article, ...manual].filter(({ file }) => statSync(file).size <= setting("MAX_PAGE_KB", 64) * 1_000);
}

/** The pages from `from` until before `to`, without their images. */
export const pagesOf = (originals: readonly Original[], from: number, to: number): RealCapture[] =>
  Array.from({ length: to - from }, (_none, at) => pageAmong(originals, from + at)[0]);

export const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);
