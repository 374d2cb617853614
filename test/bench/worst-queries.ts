/**
 * What the worst queries cost an index of a million pages: hundreds of words that are on most pages, and prefixes that expand
 * to a hundred thousand words. The index is written directly, without pages; `BENCH_WORST_PAGES` sets its size.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { Worker } from "node:worker_threads";
import { openReader, openWriter } from "../../node/src/search/index/schema.ts";
import { Matcher } from "../../node/src/search/query/matcher.ts";
import { parseQuery } from "../../node/src/search/query-parser.ts";
import { commonWords, fillDenseIndex } from "../testkit/search/dense-index.ts";
import { tempDir } from "../testkit/temp-dir.ts";
import { table } from "./table.ts";

const PAGES = Number(process.env["BENCH_WORST_PAGES"] ?? 1_000_000);
const SEGMENTS = 25;
const ALIKE = 100_000;
/** A node's default time limit, and a short one. */
const BUDGETS_MS = [1_200, 100];

/** A string of words that the parser treats as one; it has to be short. */
const joined = (from: number): string => commonWords.slice(from).join(".").slice(0, 199);
const QUERIES: Readonly<Record<string, string>> = {
  "two common words": commonWords.slice(0, 2).join(" "),
  "32 common words": commonWords.slice(0, 32).join(" "),
  "200 common words without spaces": [0, 40, 80, 120].map(joined).join(" "),
  "32 phrases of common words": commonWords
    .slice(0, 32)
    .map((word, at) => `"${word} ${commonWords[at + 32]}"`)
    .join(" "),
  "a prefix of 100,000 words": "pre*",
  "32 prefixes of common words": Array.from({ length: 32 }, (_none, n) => `w${n + 10}*`).join(" "),
};

export async function run(): Promise<void> {
  await using dir = await tempDir("bench-worst-queries");
  const file = join(dir.path, "fulltext.db");
  const database = openWriter(file);
  fillDenseIndex(database, { pages: PAGES, segments: SEGMENTS, alike: ALIKE });
  database.close();
  // In a new process, so that the memory of indexing does not count.
  const child = spawn(process.execPath, [import.meta.filename, file], { stdio: "inherit" });
  await once(child, "exit");
}

async function runQueries(file: string): Promise<void> {
  using reader = openReader(file);
  const matcher = new Matcher(reader, () => performance.now());
  matcher.refresh();
  const rows = [];
  for (const [name, q] of Object.entries(QUERIES)) {
    for (const budgetMs of BUDGETS_MS) rows.push([name, budgetMs, ...(await measure(matcher, q, budgetMs))]);
  }
  console.log(`${PAGES} pages\n`);
  console.log(table(["query", "limit ms", "ms", "CPU ms", "peak MB", "total", "left out", "cut"], rows));
}

/** Memory of this process excluding files, sampled by another thread while the query blocks this one. */
async function measure(matcher: Matcher, q: string, budgetMs: number): Promise<(string | number)[]> {
  const watcher = new Worker(WATCHER, { eval: true });
  const next = () => new Promise<number>((resolve) => watcher.once("message", resolve));
  await next();
  const scopes = [{ name: "web", cutoff: undefined }];
  const query = parseQuery(q, {}, scopes);
  const cpu = process.threadCpuUsage();
  const startedMs = performance.now();
  const found = matcher.match(query, { offset: 0, limit: 20 }, startedMs + budgetMs);
  const tookMs = performance.now() - startedMs;
  const { user, system } = process.threadCpuUsage(cpu);
  watcher.postMessage("end");
  const peak = await next();
  await watcher.terminate();
  return [tookMs, (user + system) / 1_000, peak / 1_024, found.total, found.leftOut.length, found.isCut ? "yes" : ""];
}

const WATCHER = `
const { parentPort } = require("node:worker_threads");
const { readFileSync } = require("node:fs");
const anonymous = () => Number(/RssAnon:\\s+(\\d+)/.exec(readFileSync("/proc/self/status", "utf8"))[1]);
let peak = anonymous();
parentPort.postMessage(peak);
setInterval(() => { peak = Math.max(peak, anonymous()); }, 5);
parentPort.on("message", () => parentPort.postMessage(peak));
`;

const [, program, file] = process.argv;
if (program === import.meta.filename && file !== undefined) await runQueries(file);
