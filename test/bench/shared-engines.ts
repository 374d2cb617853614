/** Bench `shared-engines`: whether a busy archive slows down another one that uses the same OpenSearch, S3 service or Redis. */
import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { NodeConfig } from "../../node/src/contract/config-schema.ts";
import { offloaded } from "../testkit/archive-with-bucket.ts";
import { type OpenSearchServer, startOpenSearch } from "../testkit/opensearch-server.ts";
import { startRedis } from "../testkit/redis-server.ts";
import { callFiler, startService } from "../testkit/s3-service.ts";
import { tempDir } from "../testkit/temp-dir.ts";
import { sha256Of } from "../testkit/uploads.ts";
import { type BenchArchive, startBenchArchive } from "./scale/bench-archive.ts";
import { PAGES_PER_FILE, pagesFile } from "./scale/files.ts";
import { pidOf } from "./scale/folders.ts";
import { interference, type Neighbours, PAGES, SCENARIO_MS } from "./shared-engines/interference.ts";
import { makePage, randomNumbers, usualWords } from "./synthetic-pages.ts";
import { table } from "./table.ts";

const WARM_UP_REQUESTS = 300;
const random = randomNumbers(1);
const query = (): string => usualWords(random, 2);

type Setup = (folder: string, resources: AsyncDisposableStack) => Promise<Neighbours>;

export async function run(): Promise<void> {
  const setups: Readonly<Record<string, Setup>> = { OpenSearch: withOpenSearch, S3: withBucket, Redis: withRedis };
  const rows = [];
  for (const [engine, setup] of Object.entries(setups)) {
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

/** Reads of captures whose files are only in the bucket. */
async function withBucket(folder: string, resources: AsyncDisposableStack): Promise<Neighbours> {
  const s3 = resources.adopt(await startService(), (service) => service.stop());
  await callFiler(s3.ports.filer, "PUT", "bench/created", Buffer.of());
  const credentials = join(folder, "s3");
  await mkdir(credentials);
  await writeFile(join(credentials, "access-key-id"), "archive");
  await writeFile(join(credentials, "secret-access-key"), "archive+/secret");
  const bucket = { endpoint: `http://127.0.0.1:${s3.ports.s3}`, bucket: "bench", credentials, freePercent: 100 };
  const settings = (name: string) => ({ objectStore: { ...bucket, prefix: `${name}/` } });
  const archives = await loadedArchives(folder, resources, { settings });
  for (let first = 0; first < PAGES.small; first += PAGES_PER_FILE) {
    const file = { sha256: sha256Of(pagesFile(first)), word: `page ${first}` };
    for (const { node } of Object.values(archives)) await offloaded(node.dataDir, file);
  }
  const request = async ({ api }: BenchArchive): Promise<void> => {
    const { url, timestamp } = makePage(Math.floor(random() * PAGES.small));
    const { status } = await api.get(`/default/${timestamp}id_/${url}`);
    if (status !== 200) throw new Error(`a capture got status ${status}`);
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
