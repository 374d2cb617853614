/** What the steps of the bench `opensearch` work with. */
import type { OpenSearchCluster } from "../../testkit/servers/opensearch-server.ts";
import type { Originals } from "../corpus/originals.ts";
import { type RealCapture, realPage } from "../corpus/pages.ts";
import type { BenchArchive } from "../scale/bench-archive.ts";

/** Names of the archive's index, and of the index with the same texts as a user of OpenSearch would make it. */
export const ARCHIVE = "archive";
export const PLAIN = "plain";
export const SHARDS = 3;

export interface Setup {
  /** Can be kept, so that searches are measured again without a load. */
  readonly folder: string;
  readonly pages: number;
  readonly originals: Originals;
  readonly cluster: OpenSearchCluster;
  readonly archive: BenchArchive;
}

export const setting = (name: string, fallback: number): number =>
  Number(process.env[`BENCH_OPENSEARCH_${name}`] ?? fallback);

/** The pages from `from` until before `to`, without their images. */
export const pagesOf = (originals: Originals, from: number, to: number): RealCapture[] =>
  Array.from({ length: to - from }, (_none, at) => realPage(originals, from + at)[0]);

export const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);
