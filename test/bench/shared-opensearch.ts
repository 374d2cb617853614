/**
 * Bench `shared-opensearch`: the search latency of a small archive while another archive uses the same OpenSearch. The server has
 * one core to itself. Everything else runs on the second core, where the busy node has the lowest priority, so that the archives
 * compete only for OpenSearch.
 */
import { execFile } from "node:child_process";
import { readdir } from "node:fs/promises";
import { setTimeout as delay } from "node:timers/promises";
import { promisify } from "node:util";
import { startOpenSearch } from "../testkit/opensearch-server.ts";
import { tempDir } from "../testkit/temp-dir.ts";
import { processorMs } from "./processes.ts";
import { type BenchArchive, startBenchArchive } from "./scale/bench-archive.ts";
import { PAGES_PER_FILE, pagesFile } from "./scale/files.ts";
import { pidOf } from "./scale/folders.ts";
import { randomNumbers, usualWords } from "./synthetic-pages.ts";
import { percentile, table } from "./table.ts";

const SCENARIO_MS = 1_000 * Number(process.env["BENCH_SHARED_SECONDS"] ?? 8);
const WARM_UP_MS = 5 * SCENARIO_MS;
const PAGES = { small: 2_000, busy: 5_000 };
/** Between the queries of the small archive. */
const PAUSE_MS = 50;
/** The load that the server is sized for, as a share of what it achieves with one client. */
const NORMAL_SHARE = 0.25;
const OVERLOAD_CLIENTS = 32;

const execute = promisify(execFile);
const random = randomNumbers(1);
const search = async (archive: BenchArchive): Promise<number> => (await archive.search(usualWords(random, 2))).ms;

/** Runs until it is aborted. @returns the number of queries or pages that it completed */
type Load = (signal: AbortSignal) => Promise<number>;

export async function run(): Promise<void> {
  await using folder = await tempDir("bench-shared");
  await using server = await startOpenSearch(2, { heapMb: 1_024 });
  await using small = await startBenchArchive(folder.path, "small", server);
  await using busy = await startBenchArchive(folder.path, "busy", server);
  await Promise.all([small.load(pagesFile, 0, PAGES.small), busy.load(pagesFile, 0, PAGES.busy)]);
  await Promise.all([small, busy].map((archive) => archive.warmUp(() => usualWords(random, 2), WARM_UP_MS)));
  const sharedPids = [process.pid, small.node.pid, busy.node.pid];
  await pin([pidOf(server)], 0);
  await pin(sharedPids, 1);
  await execute("renice", ["-n", "19", "-p", ...(await readdir(`/proc/${busy.node.pid}/task`))]);
  const calibrationMs = SCENARIO_MS / 4;
  const queryMs = calibrationMs / (await clients(busy, 1)(AbortSignal.timeout(calibrationMs)));
  const scenarios: readonly (readonly [string, Load])[] = [
    ["is idle", async () => 0],
    ["is searched at a normal rate", steadily(busy, queryMs / NORMAL_SHARE)],
    [`is searched by ${OVERLOAD_CLIENTS} clients without a pause`, clients(busy, OVERLOAD_CLIENTS)],
    ["is idle again", async () => 0],
    ["indexes without a pause", uploads(busy)],
  ];
  const rows = [];
  for (const [name, load] of scenarios) rows.push([name, ...(await measure(small, load, pidOf(server)))]);
  console.log(table(["the other archive", "its queries or pages/s", "server busy %", "p50 ms", "p95 ms"], rows));
}

async function pin(pids: readonly number[], core: number): Promise<void> {
  for (const pid of pids) await execute("taskset", ["--all-tasks", "--cpu-list", "--pid", String(core), String(pid)]);
}

/** @throws when a search of either archive fails */
async function measure(small: BenchArchive, load: Load, serverPid: number): Promise<number[]> {
  const signal = AbortSignal.timeout(SCENARIO_MS);
  const startedMs = performance.now();
  const cpuBeforeMs = await processorMs(serverPid);
  const times: number[] = [];
  const probe = async (): Promise<void> => {
    for (; !signal.aborted; await delay(PAUSE_MS)) times.push(await search(small));
  };
  const [completed] = await Promise.all([load(signal), probe()]);
  const elapsedMs = performance.now() - startedMs;
  const busyShare = ((await processorMs(serverPid)) - cpuBeforeMs) / elapsedMs;
  return [(1_000 * completed) / elapsedMs, 100 * busyShare, percentile(times, 0.5), percentile(times, 0.95)];
}

function clients(archive: BenchArchive, count: number): Load {
  return async (signal) => {
    let queries = 0;
    const client = async (): Promise<void> => {
      for (; !signal.aborted; queries += 1) await search(archive);
    };
    await Promise.all(Array.from({ length: count }, client));
    return queries;
  };
}

/** Queries arrive at random times, independently of the responses. */
function steadily(archive: BenchArchive, meanGapMs: number): Load {
  return async (signal) => {
    const sent: Promise<number>[] = [];
    for (; !signal.aborted; await delay(-Math.log(1 - random()) * meanGapMs)) {
      const query = search(archive);
      // A failure is thrown below.
      query.catch(() => {});
      sent.push(query);
    }
    return (await Promise.all(sent)).length;
  };
}

function uploads(archive: BenchArchive): Load {
  return async (signal) => {
    let pages = PAGES.busy;
    for (; !signal.aborted; pages += 2 * PAGES_PER_FILE)
      await archive.load(pagesFile, pages, pages + 2 * PAGES_PER_FILE);
    return pages - PAGES.busy;
  };
}
