/**
 * Archives with distinct pages publish summaries of their holdings. A query for one page goes to few of them and misses
 * nothing, even if all have pages of the same site; a query of common words finds the top ten pages of a single
 * combined index.
 *
 * @module-tag system
 */
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { FederatedResponse, FederatedSearchService } from "../../../node/src/archive/archive.ts";
import { makePage, randomNumbers, type SyntheticPage, usualWords } from "../../bench/synthetic-pages.ts";
import { federatedRequest, federationOf, leafPeer, leafProfile } from "../../testkit/search/federation-in-process.ts";
import { type IndexInProcess, openIndexInProcess } from "../../testkit/search/index-in-process.ts";
import { pageEntry } from "../../testkit/search/page-entry.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const PEERS = 50;
const PAGES = 900;
const QUESTIONS = 30;
/** Of the peers, for a query that targets one page. */
const MAX_ASKED = 0.25;
const SIGNAL = new AbortController().signal;

const cleanUp = new AsyncDisposableStack();
const pages: SyntheticPage[] = Array.from({ length: PAGES }, (_none, n) => makePage(n));
let whole: IndexInProcess;
let federation: FederatedSearchService;

beforeAll(async () => {
  const dir = cleanUp.use(await tempDir("federated-holdings"));
  const open = (name: string, some: readonly SyntheticPage[]) => {
    const index = cleanUp.use(openIndexInProcess(join(dir.path, name)));
    index.add(some.map(({ url, ...text }) => pageEntry(url, text)));
    return index;
  };
  whole = open("whole.db", pages);
  const own = open("own.db", pages.slice(0, 1));
  const parts = Array.from({ length: PEERS }, (_none, peer) =>
    open(
      `${peer}.db`,
      pages.slice(1).filter((_page, at) => at % PEERS === peer),
    ),
  );
  const named = <T>(of: (index: IndexInProcess) => T) =>
    Object.fromEntries(parts.map((index, at) => [`peer-${at}`, of(index)]));
  federation = federationOf(own, {
    peers: named(({ leaf }) => leafPeer(leaf)),
    profiles: named(({ leaf }) => leafProfile(leaf)),
  });
  // From the first query on, the archive learns what the others hold. A few hosts are false positives.
  const isLearnt = async () => selectedBy(await ask("host:nowhere.example")) < PEERS / 10;
  await waitUntil("the summaries of the peers", isLearnt, { deadlineMs: 30_000 });
}, 120_000);
afterAll(() => cleanUp.disposeAsync());

const ask = (q: string): Promise<FederatedResponse> =>
  federation.search(federatedRequest(q, { timeoutMs: 10_000 }), SIGNAL);
const urlsOf = ({ hits }: Pick<FederatedResponse, "hits">): readonly string[] => hits.map(({ url }) => url);
const selectedBy = ({ coverage }: FederatedResponse): number => coverage.peers.selected;

test("a query for one page goes to at most a quarter of the peers, and always finds it", async () => {
  for (const { url } of pages.filter((_page, at) => at % 9 === 0)) {
    const found = await ask(`url:${url}`);
    expect(urlsOf(found)).toEqual([url]);
    expect(selectedBy(found)).toBeLessThanOrEqual(MAX_ASKED * PEERS);
    // Summaries lack the pages of the last minutes, so the result is not guaranteed to be complete.
    expect([found.coverage.documents, found.ranking]).toEqual([1, "approximate"]);
  }
});

test.each([8, 50])("a query for one page goes to at most a quarter of %i archives of one site", async (count) => {
  await using stack = new AsyncDisposableStack();
  const dir = stack.use(await tempDir("federated-site"));
  const urls = Array.from({ length: 400 }, (_none, n) => `https://site.example/page/${n}`);
  const parts = Array.from({ length: count }, (_none, peer) => {
    const index = stack.use(openIndexInProcess(join(dir.path, `${peer}.db`)));
    index.add(urls.filter((_url, at) => at % count === peer).map((url) => pageEntry(url, { body: "page of a site" })));
    return index;
  });
  const own = stack.use(openIndexInProcess(join(dir.path, "own.db")));
  const named = <T>(of: (index: IndexInProcess) => T) =>
    Object.fromEntries(parts.map((index, at) => [`peer-${at}`, of(index)]));
  const site = federationOf(own, {
    peers: named(({ leaf }) => leafPeer(leaf)),
    profiles: named(({ leaf }) => leafProfile(leaf)),
  });
  const askSite = (url: string) => site.search(federatedRequest(`url:${url}`), SIGNAL);
  const isLearnt = async () => selectedBy(await askSite("https://site.example/nowhere")) < MAX_ASKED * count;
  await waitUntil("the page summaries of the archives", isLearnt, { deadlineMs: 30_000 });
  for (const url of urls.filter((_url, at) => at % 7 === 0)) {
    const found = await askSite(url);
    expect(urlsOf(found)).toEqual([url]);
    expect(selectedBy(found)).toBeLessThanOrEqual(MAX_ASKED * count);
  }
});

test("common words find the top ten pages of a combined index", async () => {
  const random = randomNumbers(8);
  const wrong: unknown[] = [];
  for (let n = 0; n < QUESTIONS; n += 1) {
    const q = usualWords(random, 2);
    const central = await whole.search.search(federatedRequest(q), SIGNAL);
    const found = await ask(q);
    if (urlsOf(found).join() !== central.hits.map(({ url }) => url).join())
      wrong.push([q, urlsOf(found), central.hits]);
    expect(found.coverage.documents).toBe(1);
  }
  expect(wrong).toEqual([]);
});
