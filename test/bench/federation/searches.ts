/**
 * One query to nine archives with disjoint parts of a corpus, compared with the same query to one node that holds all of it.
 * Then many queries per second. At the end two of the eight peers are killed and their ports taken by listeners that accept
 * and never respond.
 */
import { once } from "node:events";
import { createServer, type Socket } from "node:net";
import { setInterval } from "node:timers/promises";
import { type NodeClient, nodeClient } from "../../testkit/clients/node-client.ts";
import { runNodeCommand } from "../../testkit/clients/node-command.ts";
import { NodeArchive, sha256Of } from "../../testkit/clients/uploads.ts";
import { type ArchiveNodeProcess, startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { gzipEach, httpResponse, warcinfo, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { waitUntil } from "../../testkit/wait-until.ts";
import { htmlOf, makePage, randomNumbers, usualWords } from "../synthetic-pages.ts";
import { percentile, table } from "../table.ts";

const PEERS = 8;
const HOLES = 2;
const PAGES = Number(process.env["BENCH_FEDERATION_PAGES"] ?? 2_700);
const QUERIES = Number(process.env["BENCH_FEDERATION_QUERIES"] ?? 100);
const WARM_UP = 10;
const CONNECT_MS = 90_000;
const SHOWN = 20;
/** Queries per second. A node accepts fifty from each peer, and some queries need two requests. */
const RATES = [5, 10, 20, 40] as const;

interface Timed {
  readonly ms: number;
  /** Peers that were queried. */
  readonly selected: number;
  readonly answered: number;
}

interface SearchResponse {
  readonly coverage: { readonly peers: { readonly selected: number; readonly answered: number } };
}

interface Archives {
  readonly whole: ArchiveNodeProcess;
  readonly first: ArchiveNodeProcess;
  readonly peers: readonly ArchiveNodeProcess[];
}

export async function run(): Promise<void> {
  await using cleanUp = new AsyncDisposableStack();
  const archives = await startAll(cleanUp);
  const { whole, first, peers } = archives;
  await fillAll(archives);
  await Promise.all(peers.map((peer) => introduce(first, peer)));
  const isAlive = async () => (await gauge(first, 'gossip_peers{state="alive"}')) === PEERS;
  await waitUntil(`${PEERS} peers to be alive`, isAlive, { deadlineMs: CONNECT_MS, everyMs: 500 });
  const toWhole = client(whole, cleanUp);
  const toFirst = client(first, cleanUp);
  const random = randomNumbers(8);
  const queries = Array.from({ length: WARM_UP + QUERIES }, () => usualWords(random, 2));

  const alone: Timed[] = [];
  const together: Timed[] = [];
  for (const q of queries) {
    alone.push(await search(toWhole, q, "local"));
    together.push(await search(toFirst, q, "federation"));
  }
  const rows = [row("one index with everything", alone.slice(WARM_UP))];
  rows.push(row(`${PEERS} peers, all healthy`, together.slice(WARM_UP)));
  const states = [`all healthy: ${await breakers(first)}`];

  const rateRows = [];
  for (const rate of RATES) rateRows.push(await atRate(rate, queries, (q) => search(toFirst, q, "federation")));

  for (const peer of peers.slice(0, HOLES)) await becomeBlackHole(peer, cleanUp);
  const withHoles: Timed[] = [];
  for (const q of queries) withHoles.push(await search(toFirst, q, "federation"));
  const tried = withHoles.map(({ selected }) => selected > PEERS - HOLES);
  const opened = tried.indexOf(false);
  states.push(
    `after ${queries.length} queries with black holes: ${await breakers(first)}`,
    `of the ${withHoles.length - opened} queries after the breakers opened, ${tried.slice(opened).filter(Boolean).length} tried a black hole again`,
  );
  rows.push(row(`${HOLES} of ${PEERS} black holes, until breakers open`, withHoles.slice(0, opened)));
  rows.push(row(`${HOLES} of ${PEERS} black holes, from then on`, withHoles.slice(opened)));
  console.log(table(["two words, 20 hits", "queries", "p50 ms", "p95 ms", "longest ms", "peers answered"], rows));
  const head = [`queries per second to ${PEERS + 1} archives`, "p50 ms", "p95 ms", "p99 ms", "peers answered"];
  console.log(`\n${table(head, rateRows)}`);
  console.log(`\n${states.map((state) => `- ${state}`).join("\n")}`);
}

async function startAll(cleanUp: AsyncDisposableStack): Promise<Archives> {
  const started = await Promise.all(
    Array.from({ length: PEERS + 2 }, async () => cleanUp.use(await startArchiveNode({ metrics: true }))),
  );
  const [whole, first, ...peers] = started;
  if (whole === undefined || first === undefined) throw new Error("no nodes were started");
  return { whole, first, peers };
}

async function fillAll({ whole, first, peers }: Archives): Promise<void> {
  const parts = [first, ...peers];
  const records = Array.from({ length: PAGES }, (_, n) => {
    const page = makePage(n);
    const { url: uri } = page;
    return warcRecord({ uri, block: httpResponse({ body: htmlOf(page) }), digest: false });
  });
  await Promise.all(
    parts.map((node, part) =>
      fill(
        node,
        records.filter((_record, n) => n % parts.length === part),
      ),
    ),
  );
  await fill(whole, records);
}

async function fill(node: ArchiveNodeProcess, records: readonly Buffer[]): Promise<void> {
  await using archive = new NodeArchive(node);
  const file = gzipEach([warcinfo(), ...records]);
  const { status, text } = await archive.upload(file);
  if (status !== 201) throw new Error(`upload got status ${status}: ${text}`);
  await archive.searchable(sha256Of(file));
}

/** Adds each as a peer of the other. */
async function introduce(one: ArchiveNodeProcess, other: ArchiveNodeProcess): Promise<void> {
  for (const [here, there] of [
    [one, other],
    [other, one],
  ] as const) {
    const added = await runNodeCommand("peer", "add", there.url, "--node-id", there.nodeId, "--data", here.dataDir);
    if (added.exitCode !== 0) throw new Error(added.stderr);
  }
}

/** Kills a peer, and replaces it with a listener that accepts connections and never responds. */
async function becomeBlackHole(peer: ArchiveNodeProcess, cleanUp: AsyncDisposableStack): Promise<void> {
  const sockets = new Set<Socket>();
  const server = createServer((socket) => {
    sockets.add(socket.on("error", () => undefined));
  });
  await peer.kill();
  server.listen(Number(new URL(peer.url).port), "127.0.0.1");
  await once(server, "listening");
  cleanUp.defer(() => {
    for (const socket of sockets) socket.destroy();
    server.close();
  });
}

function client(node: ArchiveNodeProcess, cleanUp: AsyncDisposableStack) {
  return { calls: cleanUp.use(nodeClient(node.url, { ca: node.caPem })), token: node.token };
}

async function search(
  { calls, token }: { readonly calls: NodeClient; readonly token: string },
  q: string,
  scope: "local" | "federation",
): Promise<Timed> {
  const startedMs = performance.now();
  const path = `/api/v1/search?q=${encodeURIComponent(q)}&limit=${SHOWN}&scope=${scope}`;
  const { status, json, text } = await calls.call(path, { headers: { authorization: `Bearer ${token}` } });
  const ms = performance.now() - startedMs;
  if (status !== 200) throw new Error(`search got status ${status}: ${text}`);
  const { selected, answered } = (json as SearchResponse).coverage.peers;
  return { ms, selected, answered };
}

/** Starts queries at a fixed rate, independently of the responses. */
async function atRate(
  perSecond: number,
  queries: readonly string[],
  searchOne: (q: string) => Promise<Timed>,
): Promise<(string | number)[]> {
  const started: Promise<Timed>[] = [];
  for await (const _tick of setInterval(1_000 / perSecond)) {
    const q = queries[started.length];
    if (q === undefined) break;
    started.push(searchOne(q));
  }
  const results = await Promise.all(started);
  const times = results.map(({ ms }) => ms);
  const answered = results.reduce((sum, each) => sum + each.answered, 0) / results.length;
  return [perSecond, percentile(times, 0.5), percentile(times, 0.95), percentile(times, 0.99), answered];
}

function row(name: string, results: readonly Timed[]): (string | number)[] {
  const times = results.map(({ ms }) => ms);
  const answered = results.reduce((sum, each) => sum + each.answered, 0) / results.length;
  return [name, results.length, percentile(times, 0.5), percentile(times, 0.95), Math.max(...times), answered];
}

async function gauge({ metricsUrl }: ArchiveNodeProcess, series: string): Promise<number> {
  const text = await (await fetch(`${metricsUrl}/metrics`)).text();
  const line = text.split("\n").find((each) => each.startsWith(`archivestream_${series} `));
  return Number(line?.split(" ").at(-1) ?? Number.NaN);
}

async function breakers(node: ArchiveNodeProcess): Promise<string> {
  const of = (series: string) => gauge(node, series);
  const calls = [await of('peer_breakers{state="open"}'), await of('peer_breakers{state="half_open"}')];
  const states = await Promise.all(["alive", "suspect", "dead"].map((state) => of(`gossip_peers{state="${state}"}`)));
  return (
    `breakers of queries open ${await of("search_breakers_open")}, of calls open ${calls[0]}, half open ${calls[1]}; ` +
    `peers alive ${states[0]}, suspect ${states[1]}, dead ${states[2]}`
  );
}
