/**
 * One query to 1, 8 and 50 peers, all healthy or a quarter of them faulty, compared with one index of all their pages. The peers
 * speak the whole protocol and search real indexes, but share one thread: more of them cost more here than on separate machines.
 */
import { join } from "node:path";
import type { FederatedResponse } from "../../../node/src/archive/archive.ts";
import { nodeClient } from "../../testkit/clients/node-client.ts";
import { BAD_RESPONSES, type BadResponse } from "../../testkit/federation/bad-responses.ts";
import { nodeWithPeers } from "../../testkit/federation/node-with-peers.ts";
import { type ScriptedPeer, scriptedPeer } from "../../testkit/federation/scripted-peer.ts";
import { federatedRequest } from "../../testkit/search/federation-in-process.ts";
import { openIndexInProcess } from "../../testkit/search/index-in-process.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";
import { makePage, randomNumbers, usualWords } from "../synthetic-pages.ts";
import { percentile, table } from "../table.ts";
import { entryOf, handleUnlessSearch, leafHandler } from "./index-peers.ts";

const SCENARIOS = [
  { healthy: 1, faulty: 0 },
  { healthy: 8, faulty: 0 },
  { healthy: 6, faulty: 2 },
  { healthy: 50, faulty: 0 },
  { healthy: 38, faulty: 12 },
] as const;
const PAGES = Number(process.env["BENCH_FEDERATION_PAGES"] ?? 2_700);
const QUERIES = Number(process.env["BENCH_FEDERATION_QUERIES"] ?? 100);
const MIN_PEERS = Number(process.env["BENCH_FEDERATION_MIN_PEERS"] ?? 0);
const SHOWN = 10;
const CONNECT_MS = 120_000;

type Scenario = (typeof SCENARIOS)[number];

export async function run(): Promise<void> {
  const rows = [];
  for (const scenario of SCENARIOS.filter(({ healthy }) => healthy >= MIN_PEERS)) rows.push(await measure(scenario));
  const head = [
    "peers",
    "of them faulty",
    "p50 ms",
    "p95 ms",
    "longest ms",
    "requests per query",
    "first ten as one index",
  ];
  console.log(table([...head, "reported as exact", "requests for one page", "found it"], rows));
}

async function measure({ healthy, faulty }: Scenario): Promise<(string | number)[]> {
  await using cleanUp = new AsyncDisposableStack();
  const dir = cleanUp.use(await tempDir("bench-many-peers"));
  const open = (name: string) => cleanUp.use(openIndexInProcess(join(dir.path, name)));
  const entries = Array.from({ length: PAGES }, (_none, n) => entryOf(n));
  const whole = open("whole.db");
  whole.add(entries);
  const peers: ScriptedPeer[] = [];
  for (let n = 0; n < healthy; n += 1) {
    const index = open(`${n}.db`);
    index.add(entries.filter((_entry, at) => at % healthy === n));
    peers.push(cleanUp.use(await scriptedPeer({ answer: leafHandler(index.leaf) })));
  }
  const kinds = Object.keys(BAD_RESPONSES) as BadResponse[];
  for (let n = 0; n < faulty; n += 1) {
    const sendFaulty = BAD_RESPONSES[kinds[n % kinds.length] ?? "silent"];
    peers.push(
      cleanUp.use(
        await scriptedPeer({
          answer: (request, response) => handleUnlessSearch(request, response) || sendFaulty(response),
        }),
      ),
    );
  }
  const node = await nodeWithPeers(peers, cleanUp);
  const client = cleanUp.use(nodeClient(node.url, { ca: node.caPem }));
  const search = async (q: string): Promise<FederatedResponse> => {
    const path = `/api/v1/search?q=${encodeURIComponent(q)}&limit=${SHOWN}`;
    const { status, json, text } = await client.call(path, { headers: { authorization: `Bearer ${node.token}` } });
    if (status !== 200) throw new Error(`search got status ${status}: ${text}`);
    return json as FederatedResponse;
  };
  const isConnected = async (): Promise<boolean> =>
    (await search("first")).peers.filter(({ status }) => status === "ok" || status === "not_needed").length === healthy;
  await waitUntil("all healthy peers to respond", isConnected, { deadlineMs: CONNECT_MS });
  const random = randomNumbers(8);
  const took: number[] = [];
  const counts = { same: 0, exact: 0 };
  const searchesSent = (): number =>
    peers.reduce((sum, { requests }) => sum + requests.filter((path) => path.endsWith("/search")).length, 0);
  const sentBefore = searchesSent();
  for (let n = 0; n < QUERIES; n += 1) {
    const q = usualWords(random, 2);
    const central = await whole.search.search(federatedRequest(q, { limit: SHOWN }), new AbortController().signal);
    const startedMs = performance.now();
    const found = await search(q);
    took.push(performance.now() - startedMs);
    const [expected, actual] = [central, found].map(({ hits }) => hits.map(({ url }) => url).join());
    counts.same += expected === actual ? 1 : 0;
    counts.exact += found.ranking === "exact" ? 1 : 0;
  }
  const sentForWords = searchesSent() - sentBefore;
  let foundPages = 0;
  for (let n = 0; n < QUERIES; n += 1) {
    const { url } = makePage(Math.floor((n * PAGES) / QUERIES));
    const found = await search(`url:${url}`);
    foundPages += found.hits.some((hit) => hit.url === url) ? 1 : 0;
  }
  const share = (count: number): string => `${count} of ${QUERIES}`;
  const times = [percentile(took, 0.5), percentile(took, 0.95), Math.max(...took)];
  const sentForPages = searchesSent() - sentBefore - sentForWords;
  const agreement = [share(counts.same), share(counts.exact)];
  return [
    healthy + faulty,
    faulty,
    ...times,
    sentForWords / QUERIES,
    ...agreement,
    sentForPages / QUERIES,
    share(foundPages),
  ];
}
