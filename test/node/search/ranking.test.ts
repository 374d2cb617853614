/**
 * Ranking, checked against the indexes of real books: their entries are queries, and the pages that they name are the
 * correct results. One archive must be clearly better than SQLite's plain `bm25()` over the same texts. Several that
 * hold parts of the books must rank like one that holds everything, which simpler merge strategies do not.
 *
 * @module-tag system
 */
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { BatchEntry } from "../../../node/src/search/index/index-writer.ts";
import { ALL_BOOKS, type Corpus, openCorpus } from "../../testkit/search/documentation-corpus.ts";
import { federatedRequest, federationOf, leafPeer } from "../../testkit/search/federation-in-process.ts";
import { type IndexInProcess, openIndexInProcess } from "../../testkit/search/index-in-process.ts";
import { listedKey } from "../../testkit/search/listed-captures.ts";
import { MergeStrategies } from "../../testkit/search/merge-strategies.ts";
import { failingPeer } from "../../testkit/search/one-page-archives.ts";
import { chooseQueries, entriesOf, mean, measureRelevance } from "../../testkit/search/relevance.ts";
import { randomFrom } from "../../testkit/seeded-random.ts";
import { type TempDir, tempDir } from "../../testkit/temp-dir.ts";

const FULL = process.env["ARCHIVE_TEST_FULL"] === "1";
const TEST_MS = 900_000;
const SHOWN = 10;
/** Results must not depend on machine load. */
const SEARCH_MS = 60_000;

const cleanUp = new AsyncDisposableStack();
let folder: TempDir;
let corpus: Corpus;
const signal = new AbortController().signal;

beforeAll(async () => {
  folder = cleanUp.use(await tempDir("ranking"));
  corpus = await openCorpus(["postgresql", "python"]);
});
afterAll(() => cleanUp.disposeAsync());

function open(name: string, entries: readonly BatchEntry[]): IndexInProcess {
  const index = cleanUp.use(openIndexInProcess(join(folder.path, `${name}.db`)));
  index.add(entries);
  return index;
}

/** Words of an entry, without query syntax characters. */
const plain = (entry: string): string => (entry.match(/[\p{L}\p{N}]+/gu) ?? []).join(" ");
const questions = (count: number): string[] => [
  ...new Set(chooseQueries(corpus, count).map(({ query }) => plain(query))),
];

/** The required lead of one archive, in mean reciprocal rank. */
const MARGIN = 0.05;
/** Mean reciprocal rank; 0.80 was seen, less a margin for newer editions of the books. */
const FLOOR = 0.6;
const KNOWN_ANSWERS = FULL ? 200 : 100;

test("finds the pages that the books' own indexes name, better than plain bm25()", { timeout: TEST_MS }, async () => {
  const books = FULL ? await openCorpus(ALL_BOOKS) : corpus;
  expect(books.pages.length).toBeGreaterThanOrEqual(FULL ? 3_000 : 1_500);
  const chosen = chooseQueries(books, KNOWN_ANSWERS);
  expect(chosen).toHaveLength(KNOWN_ANSWERS);
  const ranks = await measureRelevance(books.pages, chosen, join(folder.path, "relevance.db"));
  console.log(
    `MRR@10 of ${KNOWN_ANSWERS} queries: ours ${mean(ranks.ours).toFixed(3)}, bm25() ${mean(ranks.plain).toFixed(3)}`,
  );
  expect(mean(ranks.ours)).toBeGreaterThanOrEqual(mean(ranks.plain) + MARGIN);
  expect(mean(ranks.ours)).toBeGreaterThanOrEqual(FLOOR);
});

const NODES = 8;
const ASKED = FULL ? 400 : 100;
/** Per page: the beginning of a chapter has enough words, and makes snippets cheaper. */
const PAGE_BYTES = 6_000;
/** Queries that run without one of the archives; after more consecutive failures it would be skipped. */
const INCOMPLETE = 3;
/** Merge strategies with less information than the real one; the others vary one aspect of it. */
const SIMPLER_WAYS = 5;

/** Each page is assigned to an archive by its position in the book; every third is also held by others, some by all. */
function holdersOf(at: number, pages: number, random: () => number): ReadonlySet<number> {
  const home = Math.floor((at / pages) ** 2 * NODES);
  const copies = at % 3 === 0 ? Math.floor(random() ** 3 * NODES) + 1 : 0;
  return new Set([home, ...Array.from({ length: copies }, () => Math.floor(random() * NODES))]);
}

function expectSimplerIsWorse({ likeness }: MergeStrategies): void {
  for (const [name, { identical, overlap }] of likeness) {
    console.log(`${name}: ${identical} of ${ASKED} identical, ${overlap.toFixed(3)} of the right pages`);
  }
  const best = likeness.get("twenty hits of each archive")?.identical ?? 0;
  expect(best).toBeGreaterThan(0.95 * ASKED);
  const simpler = [...likeness].slice(0, SIMPLER_WAYS).map(([, { identical }]) => identical);
  expect(Math.max(...simpler)).toBeLessThan(best);
}

test("several archives rank as one that holds everything", { timeout: TEST_MS }, async () => {
  const entries = await entriesOf(corpus.pages, PAGE_BYTES);
  const whole = open("whole", entries);
  const random = randomFrom(13);
  const holders = entries.map((_entry, at) => holdersOf(at, entries.length, random));
  const overlapping = Array.from({ length: NODES }, (_none, node) =>
    open(
      `overlapping-${node}`,
      entries.filter((_entry, at) => holders[at]?.has(node)),
    ),
  );
  await expectSameRanking(whole, overlapping);

  // By book and by position: shards of different sizes and word frequencies.
  const shareOf = (at: number): number => (at % 5 < 2 ? 0 : at < entries.length / 2 ? 1 : 2);
  const disjoint = [0, 1, 2].map((share) =>
    open(
      `disjoint-${share}`,
      entries.filter((_entry, at) => shareOf(at) === share),
    ),
  );
  await expectSameTotals(whole, disjoint);
});

/** The top ten pages are the same, in the same order; and a response that lacks one of the archives reports it. */
async function expectSameRanking(whole: IndexInProcess, nodes: readonly IndexInProcess[]): Promise<void> {
  const [first, ...others] = nodes;
  if (first === undefined) throw new Error("no archives");
  const strategies = new MergeStrategies();
  const peers = Object.fromEntries(
    others.map(({ leaf }, at) => [`peer-${at}`, leafPeer(strategies.listening(`peer-${at}`, leaf))]),
  );
  // It knows nothing of its peers yet.
  const newFederation = () => federationOf({ ...first, leaf: strategies.listening("own", first.leaf) }, { peers });
  const federation = newFederation();
  const chosen = questions(2 * ASKED);
  expect(chosen.length).toBeGreaterThanOrEqual(ASKED);
  const wrong: unknown[] = [];
  let exact = 0;
  for (const [number, q] of chosen.slice(0, ASKED).entries()) {
    const central = await whole.search.search(federatedRequest(q, { limit: SHOWN }), signal);
    const asker = number % 2 === 0 ? federation : newFederation();
    const found = await asker.search(federatedRequest(q, { limit: SHOWN, timeoutMs: SEARCH_MS }), signal);
    const [right, given] = [central, found].map(({ hits }) => hits.map(({ url }) => url));
    if (found.ranking === "exact") exact += 1;
    if (JSON.stringify(right) !== JSON.stringify(given)) wrong.push([q, found.ranking, central.total, right, given]);
    strategies.compare(q, right?.map(listedKey) ?? []);
  }
  expectSimplerIsWorse(strategies);
  console.log(`${ASKED - wrong.length} of ${ASKED} equal, ${exact} reported as exact`);
  expect(wrong).toEqual([]);
  // For a few, the archives' responses are not enough to decide.
  expect(exact).toBeGreaterThan(0.95 * ASKED);

  const without = federationOf(first, { peers: { ...peers, "peer-0": failingPeer(new Error("gone")) } });
  for (const q of chosen.slice(0, INCOMPLETE)) {
    const found = await without.search(federatedRequest(q, { limit: SHOWN, timeoutMs: SEARCH_MS }), signal);
    expect(found).toMatchObject({ ranking: "approximate", coverage: { peers: { selected: NODES - 1, failed: 1 } } });
  }
}

/** Archives without a page in common find as many pages as the whole does, and the same top ten if they report an exact ranking. */
async function expectSameTotals(whole: IndexInProcess, [first, ...others]: readonly IndexInProcess[]): Promise<void> {
  if (first === undefined) throw new Error("no archives");
  const peers = Object.fromEntries(others.map(({ leaf }, at) => [`peer-${at}`, leafPeer(leaf)]));
  const federation = federationOf(first, { peers });
  const chosen = questions(ASKED);
  let exact = 0;
  for (const q of chosen) {
    const central = await whole.search.search(federatedRequest(q, { limit: SHOWN }), signal);
    const found = await federation.search(federatedRequest(q, { limit: SHOWN, timeoutMs: SEARCH_MS }), signal);
    expect(found.peers.map(({ status }) => status)).toEqual(["ok", "ok"]);
    expect(found.totalEstimate ?? found.total, q).toBe(central.total);
    expect(found.total, q).toBeLessThanOrEqual(central.total);
    if (found.ranking !== "exact") continue;
    exact += 1;
    expect(
      found.hits.map(({ url }) => url),
      q,
    ).toEqual(central.hits.map(({ url }) => url));
  }
  expect(exact).toBeGreaterThan(0.95 * chosen.length);
}
