/**
 * Local search under load: throughput and latency of one archive with 1, 4 and 16 clients
 * that search without a pause. Each response has 20 hits with snippets, the total and facets. `BENCH_SEARCH_PAGES` and `BENCH_SEARCH_DIR` are
 * those of the bench `search`, whose indexes are reused if they exist. Tantivy answers the same queries for one client.
 */
import { join } from "node:path";
import { describeCorpus } from "./search-corpus.ts";
import { openSearcher, openSearchFolder } from "./search-index.ts";
import type { QueryKind } from "./search-queries.ts";
import { randomNumbers } from "./synthetic-pages.ts";
import { percentile, table } from "./table.ts";
import { openKeptTantivy, TANTIVY_VERSION } from "./tantivy.ts";

/** As many as a node has. */
const READERS = 2;
const WARM_UP_MS = 3_000;
const LOAD_MS = 1_000 * Number(process.env["BENCH_SEARCH_SECONDS"] ?? 15);
/** How many of ten queries are of each kind. */
const TYPICAL = { "two words": 5, "three words": 2, "one common word": 1, phrase: 1, "word and host": 1 };
/** Half of all pages match, and all of them are counted for the facets. */
const COMMON = { "one common word": 1 };

const LOADS = [
  { name: "1 client", clients: 1, shares: TYPICAL },
  { name: "4 clients", clients: 4, shares: TYPICAL },
  { name: "16 clients", clients: 16, shares: TYPICAL },
  { name: "1 client, common words only", clients: 1, shares: COMMON },
] as const;

/** Each kind as often as its share says, so that one of them can be drawn. */
function drawnKinds(kinds: readonly QueryKind[], shares: Readonly<Record<string, number>>): readonly QueryKind[] {
  return kinds.flatMap((kind) => Array<QueryKind>(shares[kind.name] ?? 0).fill(kind));
}

interface Load {
  readonly name: string;
  readonly clients: number;
  readonly kinds: readonly QueryKind[];
}

type Search = (query: string) => Promise<unknown>;

/** @returns how long each query took, milliseconds */
async function load(search: Search, { clients, kinds }: Load, forMs: number): Promise<readonly number[]> {
  const tookMs: number[] = [];
  const endMs = performance.now() + forMs;
  const client = async (_none: unknown, seed: number): Promise<void> => {
    const random = randomNumbers(seed + 1);
    while (performance.now() < endMs) {
      const query = kinds[Math.floor(random() * kinds.length)]?.make(random) ?? "";
      const startedMs = performance.now();
      await search(query);
      tookMs.push(performance.now() - startedMs);
    }
  };
  await Promise.all(Array.from({ length: clients }, client));
  return tookMs;
}

async function measure(search: Search, one: Load): Promise<(string | number)[]> {
  await load(search, one, WARM_UP_MS);
  const cpu = process.cpuUsage();
  const tookMs = await load(search, one, LOAD_MS);
  const { user, system } = process.cpuUsage(cpu);
  const times = [0.5, 0.95, 0.99, 1].map((share) => percentile(tookMs, share));
  return [one.name, tookMs.length / (LOAD_MS / 1_000), ...times, (user + system) / 1_000 / tookMs.length];
}

export async function run(): Promise<void> {
  await using folder = await openSearchFolder();
  await using searcher = openSearcher(folder.index, READERS);
  const loads = LOADS.map((one) => ({ ...one, kinds: drawnKinds(folder.corpus.queryKinds, one.shares) }));
  const rows: (string | number)[][] = [];
  for (const one of loads) rows.push(["archive node", ...(await measure(searcher.search, one))]);
  const tantivy = await openKeptTantivy(join(folder.path, "tantivy"), folder.corpus);
  // Its binding blocks the calling thread, so more clients would only wait.
  for (const one of loads.filter(({ clients }) => clients === 1)) {
    rows.push([`Tantivy ${TANTIVY_VERSION}`, ...(await measure(async (query) => tantivy.search(query), one))]);
  }
  console.log(`${describeCorpus(folder.corpus)}\n`);
  const head = ["engine", "clients", "queries/s", "p50 ms", "p95 ms", "p99 ms", "longest ms", "CPU ms per query"];
  console.log(table(head, rows));
}
