/** Runs the fuzzing worker under a watchdog: hangs, crashes and growth become findings with the input that caused them. */
import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { Worker } from "node:worker_threads";
import { tempDir } from "../testkit/temp-dir.ts";
import { MAX_INPUT_BYTES } from "./mutate.ts";
import type { TargetName } from "./targets.ts";

export interface FuzzShare extends FuzzOptions {
  /** Two int32: number of inputs started, length of the current one. */
  readonly state: SharedArrayBuffer;
  readonly input: SharedArrayBuffer;
  /** For files of the target. */
  readonly folder: string;
}

export interface FuzzWorkerMessage {
  readonly runs: number;
  readonly corpus: number;
  /** Of all inputs in their order. */
  readonly checksum: number;
  /** Parts of the code reached by the seeds alone, and at the end. */
  readonly coverageAtStart: number;
  readonly coverage: number;
}

export interface FuzzResult extends FuzzWorkerMessage {
  readonly seed: number;
}

export interface FuzzOptions {
  readonly target: TargetName;
  readonly seed: number;
  /** A number of mutated inputs, or processor time. The seed alone decides which inputs come, and in what order. */
  readonly length: { readonly mutants: number } | { readonly cpuMs: number };
  /** Processor time after which an input counts as a hang. */
  readonly hangCpuMs?: number;
}

/** Far more than a 64 KiB input takes, so it catches only hangs; `maxCpuMs` catches slow inputs. */
const HANG_CPU_MS = 60_000;
/** How long one input may wait for events. It is longer than the deadlines of the parsers themselves. */
const HANG_IDLE_MS = 180_000;
/** Growth of the whole process that no input of 64 KiB may cause, bytes. */
const MAX_GROWTH_BYTES = 1 << 30;
const WATCH_MS = 250;

/** A parser violated an invariant. The message names target, seed, file and cause. */
export class FuzzFinding extends Error {
  override readonly name = "FuzzFinding";
  /** The input. */
  readonly path: string;

  constructor(message: string, path: string, cause: unknown) {
    super(message, { cause });
    this.path = path;
  }
}

/** @throws {FuzzFinding} the first one; the input is saved in the temporary folder */
export async function fuzz(options: FuzzOptions): Promise<FuzzResult> {
  await using folder = await tempDir("fuzz");
  const share: FuzzShare = {
    ...options,
    folder: folder.path,
    state: new SharedArrayBuffer(8),
    input: new SharedArrayBuffer(2 * MAX_INPUT_BYTES),
  };
  const worker = new Worker(new URL("./fuzz.worker.ts", import.meta.url), {
    workerData: share,
    resourceLimits: { maxOldGenerationSizeMb: 512 },
  });
  const stop = new AbortController();
  try {
    const message = once(worker, "message", { signal: stop.signal }) as Promise<[FuzzWorkerMessage]>;
    const [summary] = await Promise.race([
      message,
      watch(worker, share, stop.signal),
      unexpectedExit(worker, stop.signal),
    ]);
    return { ...summary, seed: options.seed };
  } catch (error) {
    throw await findingOf(error, share);
  } finally {
    stop.abort();
    await worker.terminate();
  }
}

/** A thread exits without an error when it awaits a promise that nothing can settle. */
async function unexpectedExit(worker: Worker, signal: AbortSignal): Promise<never> {
  await once(worker, "exit", { signal });
  throw new Error("waits for a promise that never settles");
}

/** Never resolves: throws when an input hangs or memory grows without bound. Waiting for a processor does not count. */
async function watch(worker: Worker, share: FuzzShare, signal: AbortSignal): Promise<never> {
  const { hangCpuMs = HANG_CPU_MS } = share;
  const state = new Int32Array(share.state);
  const startBytes = process.memoryUsage.rss();
  let since = { input: 0, cpuMs: 0, idleMs: 0 };
  for (;;) {
    await delay(WATCH_MS, undefined, { signal });
    const usage = await worker.cpuUsage().catch(() => undefined);
    // The thread is starting or has just ended.
    if (usage === undefined) continue;
    const input = Atomics.load(state, 0);
    const cpuMs = (usage.user + usage.system) / 1_000;
    const idleMs = worker.performance.eventLoopUtilization().idle;
    if (input !== since.input) since = { input, cpuMs, idleMs };
    if (input > 0 && cpuMs - since.cpuMs > hangCpuMs) throw new Error(`no end after ${hangCpuMs} ms of processor time`);
    if (idleMs - since.idleMs > HANG_IDLE_MS) throw new Error(`no end after waiting for ${HANG_IDLE_MS} ms`);
    const grown = process.memoryUsage.rss() - startBytes;
    if (grown > MAX_GROWTH_BYTES) throw new Error(`memory grew by ${Math.round(grown / 1e6)} MB`);
  }
}

async function findingOf(error: unknown, share: FuzzShare): Promise<FuzzFinding> {
  const [count = 0, length = 0] = new Int32Array(share.state);
  const path = join(tmpdir(), `archive-fuzz-${share.target}-${share.seed}-${count}.bin`);
  await writeFile(path, Buffer.from(share.input).subarray(0, length));
  const cause = error instanceof Error ? error.message : String(error);
  return new FuzzFinding(
    `${share.target}: seed ${share.seed}, input ${count}, saved as ${path}: ${cause}`,
    path,
    error,
  );
}
