/**
 * Relevance of the first hits: queries from the indexes of four books, over the pages of five, compared with SQLite's own
 * `ORDER BY bm25()` over the same texts. `BENCH_RELEVANCE_MISSES` prints each query for which our engine has no correct hit in the first two places.
 */
import { join } from "node:path";
import { ALL_BOOKS, openCorpus } from "../testkit/search/documentation-corpus.ts";
import { chooseQueries, mean, measureRelevance } from "../testkit/search/relevance.ts";
import { tempDir } from "../testkit/temp-dir.ts";
import { table } from "./table.ts";

const QUERIES = 200;

/** Share of queries with a correct hit among the first `first`. */
const success = (ranks: readonly number[], first: number): number =>
  mean(ranks.map((rank) => (rank >= 1 / first ? 1 : 0)));

export async function run(): Promise<void> {
  const corpus = await openCorpus(ALL_BOOKS);
  const queries = chooseQueries(corpus, QUERIES);
  await using dir = await tempDir("bench-relevance");
  const ranks = await measureRelevance(corpus.pages, queries, join(dir.path, "index.db"));
  console.log(`${corpus.pages.length} pages, ${queries.length} queries\n`);
  const row = (name: string, found: readonly number[]) => [name, mean(found), success(found, 1), success(found, 5)];
  const rows = [row("archive node", ranks.ours), row("FTS5 bm25()", ranks.plain)];
  console.log(table(["engine", "MRR@10", "success@1", "success@5"], rows));
  if (process.env["BENCH_RELEVANCE_MISSES"] === undefined) return;
  queries.forEach(({ query, urls }, at) => {
    const [ours = 0, plain = 0] = [ranks.ours[at], ranks.plain[at]];
    if (ours < 0.5) console.log(ours.toFixed(2), plain.toFixed(2), query, urls);
  });
}
