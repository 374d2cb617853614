/** Known-answer queries from the books' own indexes, run against our index and against plain FTS5 over the same texts. */
import { createHash } from "node:crypto";
import { readFile } from "node:fs/promises";
import { DatabaseSync } from "node:sqlite";
import { toEntry } from "../../../node/src/search/index/index-batch.ts";
import type { BatchEntry } from "../../../node/src/search/index/index-writer.ts";
import type { Corpus, CorpusPage, KnownAnswer } from "./documentation-corpus.ts";
import { federatedRequest } from "./federation-in-process.ts";
import { NOTHING_INDEXED } from "./idle-thread.ts";
import { openIndexInProcess } from "./index-in-process.ts";
import { listedKey } from "./listed-captures.ts";

/** An entry with more answers is too ambiguous. */
const MAX_ANSWERS = 3;
const RANKS = 10;

/** The same queries on every machine: entries ordered by a hash of their text, equally many from each book. */
export function chooseQueries(corpus: Corpus, count: number): KnownAnswer[] {
  const order = ({ query }: KnownAnswer): string => createHash("sha256").update(query).digest("hex");
  return corpus.answers.flatMap((answers) =>
    answers
      // Subentries such as "method", or a single symbol, are not meaningful queries.
      .filter(({ query, urls }) => urls.length <= MAX_ANSWERS && /[\p{L}\p{N}]{4}/u.test(query))
      .toSorted((a, b) => order(a).localeCompare(order(b)))
      .slice(0, count / corpus.answers.length),
  );
}

/** 1 / rank of the first correct page among the first ten, else 0. */
function reciprocalRank(urls: readonly string[], right: readonly string[]): number {
  const rank = urls.slice(0, RANKS).findIndex((url) => right.includes(url));
  return rank < 0 ? 0 : 1 / (rank + 1);
}

interface PlainEngine extends Disposable {
  readonly search: (query: string) => string[];
}

/** SQLite's own engine as its manual shows it: porter stemming, title and body, any word, `ORDER BY bm25()`. */
function plainBm25(entries: readonly BatchEntry[]): PlainEngine {
  const database = new DatabaseSync(":memory:");
  database.exec("CREATE VIRTUAL TABLE pages USING fts5(url UNINDEXED, title, body, tokenize='porter unicode61')");
  const insert = database.prepare("INSERT INTO pages VALUES (?, ?, ?)");
  for (const { document } of entries) {
    if (document === undefined) continue;
    const { url, title, passages } = document;
    insert.run(url, title, passages.map(({ text }) => text).join(" "));
  }
  const select = database.prepare(`SELECT url FROM pages WHERE pages MATCH ? ORDER BY bm25(pages) LIMIT ${RANKS}`);
  return {
    search: (query) => {
      const words = query.match(/[\p{L}\p{N}]+/gu) ?? [];
      return select.all(words.map((word) => `"${word}"`).join(" OR ")).map((row) => String(row["url"]));
    },
    [Symbol.dispose]: () => database.close(),
  };
}

/** Reciprocal rank of the first correct result for each query. */
export interface Ranks {
  readonly ours: readonly number[];
  readonly plain: readonly number[];
}

/** The index entry of each page. @param pageBytes - maximum, from its beginning */
export async function entriesOf(pages: readonly CorpusPage[], pageBytes = Infinity): Promise<BatchEntry[]> {
  return Promise.all(
    pages.map(async ({ url, file }) => {
      const capture = {
        url,
        urlkey: listedKey(url),
        digest: `sha1:${url}`,
        timestamp: "20240101000000",
        mime: "text/html",
        revisit: false,
        payload: async () => ({ contentType: undefined, body: (await readFile(file)).subarray(0, pageBytes) }),
      };
      const entry = await toEntry(capture, { sequence: 1, hash: "", collection: "web" }, NOTHING_INDEXED);
      if (entry === undefined) throw new Error(`${url} is not indexed`);
      return entry;
    }),
  );
}

/** Indexes the pages and runs the queries. @param file - the index file to create */
export async function measureRelevance(
  pages: readonly CorpusPage[],
  questions: readonly KnownAnswer[],
  file: string,
): Promise<Ranks> {
  const entries = await entriesOf(pages);
  using index = openIndexInProcess(file);
  index.add(entries);
  using plain = plainBm25(entries);
  const ours: number[] = [];
  const theirs: number[] = [];
  for (const { query, urls } of questions) {
    const { hits } = await index.search.search(federatedRequest(query, { limit: RANKS }), AbortSignal.timeout(60_000));
    const found = hits.map(({ url }) => url);
    ours.push(reciprocalRank(found, urls));
    theirs.push(reciprocalRank(plain.search(query), urls));
  }
  return { ours, plain: theirs };
}

export const mean = (values: readonly number[]): number =>
  values.reduce((sum, value) => sum + value, 0) / values.length;
