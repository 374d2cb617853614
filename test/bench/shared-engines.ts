/** Bench `shared-engines`: whether a busy archive slows down another one that uses the same OpenSearch, S3 service or Redis. */
import { randomBytes } from "node:crypto";
import type { NodeConfig } from "../../node/src/contract/config/config-schema.ts";
import { sampleFile } from "../testkit/clients/uploads.ts";
import { offloaded } from "../testkit/nodes/archive-with-bucket.ts";
import { type OpenSearchServer, startOpenSearch } from "../testkit/servers/opensearch-server.ts";
import { startRedis } from "../testkit/servers/redis-server.ts";
import { tempDir } from "../testkit/temp-dir.ts";
import { startBenchBucket } from "./bench-bucket.ts";
import { type BenchArchive, startBenchArchive } from "./scale/bench-archive.ts";
import { pagesFile } from "./scale/files.ts";
import { pidOf } from "./scale/folders.ts";
import { interference, type Neighbours, PAGES, SCENARIO_MS } from "./shared-engines/interference.ts";
import { randomNumbers, usualWords } from "./synthetic-pages.ts";
import { table } from "./table.ts";

const ENGINES = (process.env["BENCH_SHARED_ENGINES"] ?? "OpenSearch,S3,Redis").split(",");
const WARM_UP_REQUESTS = 1_000;
/** Six times the memory in which a node keeps ranges of the bucket, so that most reads reach the service. */
const FILE_BYTES = 192 * 1024 ** 2;
const RANGE_BYTES = 16 * 1024;
const random = randomNumbers(1);
const query = (): string => usualWords(random, 2);

type Setup = (folder: string, resources: AsyncDisposableStack) => Promise<Neighbours>;

export async function run(): Promise<void> {
  const setups: Readonly<Record<string, Setup>> = { OpenSearch: withOpenSearch, S3: withBucket, Redis: withRedis };
  const rows = [];
  for (const [engine, setup] of Object.entries(setups).filter(([name]) => ENGINES.includes(name))) {
    await using folder = await tempDir("bench-shared");
    await using resources = new AsyncDisposableStack();
    const neighbours = await setup(folder.path, resources);
    for (let sent = 0; sent < WARM_UP_REQUESTS; sent += 1) {
      await Promise.all([neighbours.small, neighbours.busy].map(neighbours.request));
    }
    rows.push(...(await interference(neighbours)).map((row) => [engine, ...row]));
  }
  console.log(
    table(["engine", "the other archive", "its requests or pages/s", "server busy %", "p50 ms", "p95 ms"], rows),
  );
}

interface Engine {
  readonly server?: OpenSearchServer;
  readonly settings?: (name: string) => Partial<NodeConfig>;
}

async function loadedArchives(folder: string, resources: AsyncDisposableStack, { server, settings }: Engine) {
  const start = async (name: keyof typeof PAGES): Promise<BenchArchive> => {
    const archive = resources.use(await startBenchArchive(folder, name, server, settings?.(name)));
    await archive.load(pagesFile, 0, PAGES[name]);
    return archive;
  };
  return { small: await start("small"), busy: await start("busy") };
}

/** Searches. */
async function withOpenSearch(folder: string, resources: AsyncDisposableStack): Promise<Neighbours> {
  const server = resources.use(await startOpenSearch(2, { heapMb: 1_024 }));
  const archives = await loadedArchives(folder, resources, { server });
  await Promise.all(Object.values(archives).map((archive) => archive.warmUp(query, 5 * SCENARIO_MS)));
  return { ...archives, serverPid: pidOf(server), request: (archive) => archive.search(query()) };
}

/** Reads of random ranges of a file that is only in the bucket. */
async function withBucket(folder: string, resources: AsyncDisposableStack): Promise<Neighbours> {
  const s3 = resources.use(await startBenchBucket(folder));
  const settings = (name: string) => ({ objectStore: { ...s3.settings, freePercent: 100, prefix: `${name}/` } });
  const archives = await loadedArchives(folder, resources, { settings });
  const file = sampleFile({ name: "large", pages: 1, padding: randomBytes(FILE_BYTES) });
  for (const { api, node } of Object.values(archives)) {
    await api.upload(file.bytes);
    await offloaded(node.dataDir, file);
  }
  const request = async ({ api }: BenchArchive): Promise<void> => {
    const start = Math.floor(random() * (FILE_BYTES - RANGE_BYTES));
    const { status } = await api.content(file.sha256, "default", {
      range: `bytes=${start}-${start + RANGE_BYTES - 1}`,
    });
    if (status !== 206) throw new Error(`a range got status ${status}`);
  };
  return { ...archives, serverPid: s3.pid, request };
}

/** Searches without a token, which are counted in Redis. Those of the overloaded archive exceed the rate limit. */
async function withRedis(folder: string, resources: AsyncDisposableStack): Promise<Neighbours> {
  const redis = resources.use(await startRedis({ rights: "+incr" }));
  const settings = () => ({ coordination: { redis: { urlFile: redis.urlFile, caFile: redis.caFile } } });
  const archives = await loadedArchives(folder, resources, { settings });
  const request = async (archive: BenchArchive): Promise<void> => {
    const { status } = await archive.anonymous.call(`/api/v1/search?q=${encodeURIComponent(query())}`);
    if (status !== 200 && archive === archives.small) throw new Error(`a search got status ${status}`);
  };
  return { ...archives, serverPid: redis.server.pid, request };
}
