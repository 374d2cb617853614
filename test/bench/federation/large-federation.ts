/**
 * Bench `large-federation`: a real node searches 200 archives without copies, next to one index of all their pages. Each
 * archive has its own keys, TLS listener and index, but all of them run in this thread, so they answer one after another.
 */
import { join } from "node:path";
import type { FederatedResponse, SearchResult, SearchService } from "../../../node/src/archive/archive.ts";
import { SEARCH_LIMITS } from "../../../node/src/protocol/search-messages.ts";
import { NodeArchive } from "../../testkit/clients/uploads.ts";
import { nodeWithPeers } from "../../testkit/federation/node-with-peers.ts";
import { type ScriptedPeer, scriptedPeer } from "../../testkit/federation/scripted-peer.ts";
import { federatedRequest } from "../../testkit/search/federation-in-process.ts";
import { openIndexInProcess } from "../../testkit/search/index-in-process.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";
import { processorMs } from "../processes.ts";
import { randomNumbers, usualWords, wordOf } from "../synthetic-pages.ts";
import { percentile, table } from "../table.ts";
import { entryOf, handleUnlessSearch, leafHandler } from "./index-peers.ts";

const ARCHIVES = 200;
/** With 150 each, a common word makes every archive send as many hits as an archive of any size would. */
const PAGES = Number(process.env["BENCH_FEDERATION_PAGES"] ?? 150 * ARCHIVES);
/** Further pages in the first four archives, which must then cut their lists of hits. */
const LARGE = { archives: 4, pages: 4_000 };
const QUERIES = Number(process.env["BENCH_FEDERATION_QUERIES"] ?? 32);
const SOON = { deadlineMs: 120_000, everyMs: 500 };

interface Federation {
  readonly whole: SearchService;
  readonly pid: number;
  readonly search: (q: string, timeoutMs?: number, offset?: number) => Promise<FederatedResponse>;
  /** Numbers of the archives that accept searches and never respond. */
  readonly silent: Set<number>;
}

export async function run(): Promise<void> {
  await using cleanUp = new AsyncDisposableStack();
  const federation = await start(cleanUp);
  const random = randomNumbers(8);
  const typical = Array.from({ length: QUERIES }, () => usualWords(random, 2));
  const common = Array.from({ length: QUERIES / 4 }, (_none, n) => `${wordOf(1 + n)} ${wordOf(2 + n)}`);
  const rows = [
    ["typical", 0, ...(await measure(federation, typical, false))],
    ["in nearly every page", 0, ...(await measure(federation, common, false))],
    ["typical", 1, ...(await measure(federation, typical.slice(0, QUERIES / 8), true))],
    ["in nearly every page", 1, ...(await measure(federation, common.slice(0, QUERIES / 8), true))],
  ];
  const head = ["two words", "silent", "queries", "p50 ms", "longest ms", "node's CPU ms"];
  console.log(table([...head, "fewest archives covered", "first ten as one index"], rows));
  for (const timeoutMs of [SEARCH_LIMITS.maxTimeoutMs, SEARCH_LIMITS.defaultTimeoutMs]) {
    const found = await federation.search(common[0] ?? "", timeoutMs, SEARCH_LIMITS.depth - 10);
    console.log(
      `Last page within ${timeoutMs} ms: ${found.hits.length} hits, ${coveredIn(found)} archives, ${found.tookMs} ms.`,
    );
  }
}

async function start(cleanUp: AsyncDisposableStack): Promise<Federation> {
  const dir = cleanUp.use(await tempDir("bench-large-federation"));
  const open = (name: string) => cleanUp.use(openIndexInProcess(join(dir.path, `${name}.db`)));
  const entries = Array.from({ length: PAGES + LARGE.pages }, (_none, n) => entryOf(n));
  const whole = open("whole");
  whole.add(entries);
  const silent = new Set<number>();
  const peers: ScriptedPeer[] = [];
  for (let n = 0; n < ARCHIVES; n += 1) {
    const index = open(`${n}`);
    index.add(entries.filter((_entry, at) => at % (at < PAGES ? ARCHIVES : LARGE.archives) === n));
    const respond = leafHandler(index.leaf);
    const peer = await scriptedPeer({
      answer: (request, response) =>
        silent.has(n) && request.method === "POST" ? handleUnlessSearch(request, response) : respond(request, response),
    });
    peers.push(cleanUp.use(peer));
  }
  const node = await nodeWithPeers(peers, cleanUp);
  const archive = cleanUp.use(new NodeArchive(node));
  const search: Federation["search"] = async (q, timeoutMs = SEARCH_LIMITS.defaultTimeoutMs, offset = 0) => {
    const path = `/api/v1/search?q=${encodeURIComponent(q)}&limit=10&offset=${offset}&timeout_ms=${timeoutMs}`;
    const { status, json, text } = await archive.get(path);
    if (status !== 200) throw new Error(`search got status ${status}: ${text}`);
    return json as FederatedResponse;
  };
  // Only a summary rules out this host.
  const hasSummaries = async () => {
    const found = await search("host:absent.test", SEARCH_LIMITS.maxTimeoutMs);
    return coveredIn(found) === ARCHIVES && found.coverage.peers.selected < ARCHIVES / 10;
  };
  const startedMs = performance.now();
  await waitUntil("the summaries of the archives", hasSummaries, SOON);
  console.log(
    `All were connected ${Math.round((performance.now() - startedMs) / 1_000)} s after the start of the node.\n`,
  );
  return { whole: whole.search, pid: node.pid, search, silent };
}

async function measure(
  { whole, pid, search, silent }: Federation,
  queries: readonly string[],
  isOneSilent: boolean,
): Promise<number[]> {
  const runs: { tookMs: number; usedMs: number; covered: number; isSame: boolean }[] = [];
  const isComplete = async () => coveredIn(await search(wordOf(200), SEARCH_LIMITS.maxTimeoutMs)) === ARCHIVES;
  for (const [n, q] of queries.entries()) {
    // The node does not wait for an archive that missed the last search.
    if (isOneSilent || n === 0) await waitUntil("all archives to respond", isComplete, SOON);
    const expected = await whole.search(federatedRequest(q), new AbortController().signal);
    if (isOneSilent) silent.add(n);
    const beforeMs = await processorMs(pid);
    const startedMs = performance.now();
    const found = await search(q);
    const tookMs = performance.now() - startedMs;
    const usedMs = (await processorMs(pid)) - beforeMs;
    runs.push({ tookMs, usedMs, covered: coveredIn(found), isSame: urlsOf(found) === urlsOf(expected) });
    silent.clear();
  }
  const times = runs.map(({ tookMs }) => tookMs);
  return [
    runs.length,
    percentile(times, 0.5),
    Math.max(...times),
    runs.reduce((sum, { usedMs }) => sum + usedMs, 0) / runs.length,
    Math.min(...runs.map(({ covered }) => covered)),
    runs.filter(({ isSame }) => isSame).length,
  ];
}

const coveredIn = ({ peers }: FederatedResponse): number =>
  peers.filter(({ status }) => status === "ok" || status === "not_needed").length;

const urlsOf = ({ hits }: Pick<SearchResult, "hits">): string => hits.map(({ url }) => url).join();
