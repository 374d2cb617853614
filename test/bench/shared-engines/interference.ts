/**
 * Measures the latency of a small archive while another archive uses the same server. The server has one core to itself.
 * Everything else runs on the second core, where the busy node has the lowest priority, so that the archives compete only
 * for the server.
 */
import { execFile } from "node:child_process";
import { readdir } from "node:fs/promises";
import { setTimeout as delay } from "node:timers/promises";
import { promisify } from "node:util";
import { processorMs } from "../processes.ts";
import type { BenchArchive } from "../scale/bench-archive.ts";
import { PAGES_PER_FILE, pagesFile } from "../scale/files.ts";
import { randomNumbers } from "../synthetic-pages.ts";
import { percentile } from "../table.ts";

export const SCENARIO_MS = 1_000 * Number(process.env["BENCH_SHARED_SECONDS"] ?? 8);
export const PAGES = { small: 2_000, busy: 5_000 };
/** Between the requests to the small archive. */
const PAUSE_MS = 50;
/** The load that the server is sized for, as a share of what it achieves with one client. */
const NORMAL_SHARE = 0.25;
const OVERLOAD_CLIENTS = 32;

const execute = promisify(execFile);
const random = randomNumbers(1);

type Request = () => Promise<unknown>;
/** Runs until it is aborted. @returns the number of requests or pages that it completed */
type Load = (signal: AbortSignal) => Promise<number>;

export interface Neighbours {
  readonly serverPid: number;
  readonly small: BenchArchive;
  readonly busy: BenchArchive;
  /** One request that makes the archive use the server. */
  readonly request: (archive: BenchArchive) => Promise<unknown>;
}

/** @returns for each load: its name and rate, the server's utilization, and two percentiles of the small archive's latency */
export async function interference({ serverPid, small, busy, request }: Neighbours): Promise<(string | number)[][]> {
  await using cleanUp = new AsyncDisposableStack();
  cleanUp.defer(() => pin([process.pid], "0,1"));
  await pin([serverPid], "0");
  await pin([process.pid, small.node.pid, busy.node.pid], "1");
  await execute("renice", ["-n", "19", "-p", ...(await readdir(`/proc/${busy.node.pid}/task`))]);
  const toBusy = () => request(busy);
  const calibrationMs = SCENARIO_MS / 4;
  const requestMs = calibrationMs / (await clients(toBusy, 1)(AbortSignal.timeout(calibrationMs)));
  const scenarios: readonly (readonly [string, Load])[] = [
    ["is idle", async () => 0],
    ["has a normal load", steadily(toBusy, requestMs / NORMAL_SHARE)],
    [`has ${OVERLOAD_CLIENTS} clients without a pause`, clients(toBusy, OVERLOAD_CLIENTS)],
    ["is idle again", async () => 0],
    ["ingests without a pause", uploads(busy)],
  ];
  const rows = [];
  for (const [name, load] of scenarios) rows.push([name, ...(await measure(() => request(small), load, serverPid))]);
  return rows;
}

async function pin(pids: readonly number[], cores: string): Promise<void> {
  for (const pid of pids) await execute("taskset", ["--all-tasks", "--cpu-list", "--pid", cores, String(pid)]);
}

/** @throws when a request to either archive fails */
async function measure(probe: Request, load: Load, serverPid: number): Promise<number[]> {
  const signal = AbortSignal.timeout(SCENARIO_MS);
  const startedMs = performance.now();
  const cpuBeforeMs = await processorMs(serverPid);
  const times: number[] = [];
  const probing = async (): Promise<void> => {
    for (; !signal.aborted; await delay(PAUSE_MS)) {
      const sentMs = performance.now();
      await probe();
      times.push(performance.now() - sentMs);
    }
  };
  const [completed] = await Promise.all([load(signal), probing()]);
  const elapsedMs = performance.now() - startedMs;
  const busyShare = ((await processorMs(serverPid)) - cpuBeforeMs) / elapsedMs;
  return [(1_000 * completed) / elapsedMs, 100 * busyShare, percentile(times, 0.5), percentile(times, 0.95)];
}

function clients(request: Request, count: number): Load {
  return async (signal) => {
    let queries = 0;
    const client = async (): Promise<void> => {
      for (; !signal.aborted; queries += 1) await request();
    };
    await Promise.all(Array.from({ length: count }, client));
    return queries;
  };
}

/** Requests arrive at random times, independently of the responses. */
function steadily(request: Request, meanGapMs: number): Load {
  return async (signal) => {
    const sent: Promise<unknown>[] = [];
    for (; !signal.aborted; await delay(-Math.log(1 - random()) * meanGapMs)) {
      const query = request();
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
