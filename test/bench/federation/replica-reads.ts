/** Bench `replica-reads`: the primary's processor time for each request of a peer, with 0, 1 and 2 read replicas. */
import { loadavg } from "node:os";
import { setTimeout as pause } from "node:timers/promises";
import { SEARCH_LIMITS } from "../../../node/src/protocol/search-messages.ts";
import { NodeArchive, sha256Of } from "../../testkit/clients/uploads.ts";
import { answeredBy, PEER_READS, type PeerReadKind } from "../../testkit/federation/peer-reads.ts";
import type { SyncNode } from "../../testkit/federation/sync-nodes.ts";
import { archiveMembers } from "../../testkit/nodes/archive-members.ts";
import type { ArchiveNodeProcess } from "../../testkit/nodes/archive-node-process.ts";
import type { TestNode } from "../../testkit/nodes/test-node.ts";
import { gzipEach, httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { processorMs } from "../processes.ts";
import { htmlOf, makePage, randomNumbers, usualWords } from "../synthetic-pages.ts";
import { percentile, table } from "../table.ts";

const PAGES = Number(process.env["BENCH_PAGES"] ?? 10_000);
const PAGES_PER_FILE = 1_000;
/** One client shows the cost of passing a request on. Several show how the members share the work. */
const LOADS: readonly Load[] = [
  { kind: "search", clients: 1, requests: 180 },
  { kind: "search", clients: 6, requests: 180 },
  { kind: "lookup", clients: 1, requests: 1_000 },
  { kind: "list", clients: 1, requests: 1_000 },
  { kind: "index", clients: 1, requests: 60 },
];

interface Load {
  readonly kind: PeerReadKind;
  readonly clients: number;
  readonly requests: number;
}

export async function run(): Promise<void> {
  await using members = await archiveMembers(3);
  const hashes = await fill(await members.startNewPrimary());
  const running: ArchiveNodeProcess[] = [];
  const rows = LOADS.map((): (string | number)[][] => []);
  for (const place of members.places) {
    await place.start();
    running.push(place.process);
    await using ofMember = new NodeArchive(place.node);
    for (const hash of hashes) await ofMember.searchable(hash);
  }
  await using api = new NodeArchive((members.places[0] as SyncNode).node);
  // The primary alone is measured last, when it is warmest, so that the order does not favour replicas.
  for (; running.length > 0; await running.pop()?.stop()) {
    for (const [at, load] of LOADS.entries()) {
      // Warms up the members, with other queries.
      if (load.clients === 1) await send(api, load, 0);
      rows[at]?.unshift([load.kind, load.clients, running.length - 1, ...(await measure(api, running, load))]);
    }
  }
  const head = ["request", "clients", "replicas", "primary CPU ms", "replicas CPU ms", "by replicas %", "p50 ms"];
  console.log(table(head, rows.flat()));
  console.log(`\n${PAGES} pages, load average ${loadavg()[0]?.toFixed(1)}`);
}

/** Stops the node afterwards. @returns the hashes of the files */
async function fill(node: TestNode): Promise<readonly string[]> {
  await using api = new NodeArchive(node);
  const hashes: string[] = [];
  for (let first = 0; first < PAGES; first += PAGES_PER_FILE) {
    const pages = Array.from({ length: PAGES_PER_FILE }, (_none, at) => makePage(first + at));
    const bytes = gzipEach(
      pages.map((page) => warcRecord({ uri: page.url, block: httpResponse({ body: htmlOf(page) }) })),
    );
    await api.upload(bytes);
    hashes.push(sha256Of(bytes));
  }
  await node.stop();
  return hashes;
}

async function measure(api: NodeArchive, members: readonly ArchiveNodeProcess[], load: Load): Promise<number[]> {
  const sum = async (values: Promise<number>[]) => (await Promise.all(values)).reduce((all, one) => all + one, 0);
  const counters = async () => [
    await sum(members.slice(0, 1).map(({ pid }) => processorMs(pid))),
    await sum(members.slice(1).map(({ pid }) => processorMs(pid))),
    100 * (await sum(members.slice(1).map((replica) => answeredBy(replica, load.kind)))),
  ];
  const before = await counters();
  const timesMs = await send(api, load, load.clients);
  const perRequest = (await counters()).map((value, at) => (value - (before[at] ?? 0)) / load.requests);
  return [...perRequest, percentile(timesMs, 0.5)];
}

/** In rounds of one request for each client. @returns the duration of each request */
async function send(api: NodeArchive, { kind, clients, requests }: Load, seed: number): Promise<number[]> {
  const random = randomNumbers(seed);
  const timesMs: number[] = [];
  const one = async (): Promise<void> => {
    const wanted = { query: usualWords(random, 2), url: makePage(Math.floor(random() * PAGES)).url };
    const startedMs = performance.now();
    const { status, text } = await PEER_READS[kind](api, wanted);
    if (status !== 200) throw new Error(`${kind}: ${text}`);
    timesMs.push(performance.now() - startedMs);
  };
  while (timesMs.length < requests) {
    const rateLimit = kind === "search" ? [pause((1_000 * clients) / SEARCH_LIMITS.trusted.perSecond)] : [];
    await Promise.all([...rateLimit, ...Array.from({ length: clients }, one)]);
  }
  return timesMs;
}
