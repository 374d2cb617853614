/**
 * Any query ends soon after its deadline, and is marked as partial. The clock of these tests is the CPU time of this
 * thread, so that load on the machine does not matter.
 *
 * @module-tag system
 */
import { expect, test } from "vitest";
import { commonWords, fillDenseIndex } from "../../../../test/testkit/search/dense-index.ts";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import { openReader, openWriter } from "../index/schema.ts";
import { threadCpuMs } from "../index/thread-time.ts";
import { parseQuery } from "../query-parser.ts";
import { Matcher } from "./matcher.ts";

const PAGES = process.env["ARCHIVE_TEST_FULL"] === "1" ? 100_000 : 40_000;
const BUDGET_MS = 10;
/** It takes about 20 ms on an idle machine; the rest is a margin for busy and slower ones. */
const OVER_MS = 100;
const RUNS = 3;
const TEST_MS = 120_000;

const QUERIES = {
  words: commonWords.slice(0, 32).join(" "),
  "words without spaces": commonWords.slice(0, 150).join(".").slice(0, 199),
  phrases: commonWords
    .slice(0, 32)
    .map((word, at) => `"${word} ${commonWords[at + 1]}"`)
    .join(" "),
  prefixes: Array.from({ length: 32 }, (_none, n) => `w${n + 10}*`).join(" "),
};
/** All terms with the same first letter have to be compared. */
const MISSPELT = "prqeabcdef";

test("a query ends soon after its deadline, with a partial result", { timeout: TEST_MS }, async () => {
  await using dir = await tempDir("query-deadline");
  const file = `${dir.path}/fulltext.db`;
  using writer = openWriter(file);
  fillDenseIndex(writer, { pages: PAGES, segments: 4, alike: 50_000 });
  using reader = openReader(file);
  const scopes = [{ name: "web", cutoff: undefined }];
  const ask = (q: string, budgetMs: number) => {
    // A new matcher has no cached lists from other queries.
    const matcher = new Matcher(reader, threadCpuMs);
    matcher.refresh();
    const query = parseQuery(q, {}, scopes);
    const startedMs = threadCpuMs();
    const found = matcher.match(query, { offset: 0, limit: 20 }, startedMs + budgetMs);
    return { tookMs: threadCpuMs() - startedMs, ...found };
  };
  // A garbage collection of what other tests have left in this process can fall into one run.
  const fastest = (q: string) =>
    Array.from({ length: RUNS }, () => ask(q, BUDGET_MS)).reduce((a, b) => (b.tookMs < a.tookMs ? b : a));
  // Warms up the JIT compiler.
  for (const q of Object.values(QUERIES)) ask(q, 100);
  for (const [name, q] of Object.entries(QUERIES)) {
    const { tookMs, isCut, hits } = fastest(q);
    console.log(`${name}: ${tookMs.toFixed(1)} ms, ${hits.length} hits`);
    expect(tookMs, name).toBeLessThan(BUDGET_MS + OVER_MS);
    expect(isCut, name).toBe(true);
  }
  expect(ask(QUERIES.words, BUDGET_MS).hits).not.toHaveLength(0);
  expect(fastest(MISSPELT).tookMs).toBeLessThan(BUDGET_MS + OVER_MS);
});
