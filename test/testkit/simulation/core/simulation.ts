/** The state of one simulation. A process has at most one at a time, and without one Node's modules work as usual. */
import { createCipheriv, hash } from "node:crypto";
import { accessSync, appendFileSync, constants, mkdtempSync, realpathSync, rmSync, statfsSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { randomFrom } from "../../seeded-random.ts";
import { EventLoop, type WorkKind } from "./event-loop.ts";
import { Links } from "./links.ts";
import { type Machine, runningThread, SimulatedProcess, type Thread } from "./thread.ts";
import { Trace } from "./trace.ts";

/** Every simulation begins on this Monday morning. */
export const EPOCH_MS = Date.UTC(2027, 0, 4, 9);
/** Above those of Linux, so that no simulated id names a real process. */
const FIRST_PID = 5_000_000;
const KEPT_VARIABLES = /^(?:ARCHIVE_TEST_|ARCHIVE_CACHE$|ARCHIVE_FIXTURES$|VITEST|HOME$)/;
const MEMORY_FOLDER = { path: "/dev/shm", minFreeBytes: 2 * 1024 ** 3 };

/** For files that must outlive a simulation. */
export const MACHINE_TMPDIR = tmpdir();

export class Simulation {
  readonly seed: number;
  /** What `os.tmpdir` returns. It is removed at the end. */
  readonly folder = realpathSync(mkdtempSync(join(fastestFolder(), "archive-sim-")));
  readonly trace: Trace;
  readonly loop: EventLoop;
  readonly links = new Links();
  /** Uses of what is not simulated. They fail the test, even if a node has caught them. */
  readonly refusals: Error[] = [];
  readonly testThread: Thread;
  readonly random: () => number;
  readonly randomBytes: (count: number) => Buffer;
  readonly #machines = new Map<string, Machine>();
  #nextPid = FIRST_PID;

  constructor(seed: number, traceFile: string | undefined) {
    this.seed = seed;
    this.trace = new Trace((lines) => traceFile !== undefined && appendFileSync(traceFile, lines));
    this.loop = new EventLoop(seed, (event) => this.trace.add(event));
    this.random = randomFrom(~seed);
    const keyStream = createCipheriv("aes-256-ctr", hash("sha256", String(seed), "buffer"), Buffer.alloc(16));
    this.randomBytes = (count) => keyStream.update(Buffer.alloc(count));
    this.testThread = this.newProcess({ clockOffsetMs: 0 }, ownEnvironment()).mainThread;
  }

  /** Each data folder is on a machine of its own. */
  machineOf(dataDir: string): Machine {
    const machine = this.#machines.get(resolve(dataDir)) ?? { clockOffsetMs: 0 };
    this.#machines.set(resolve(dataDir), machine);
    return machine;
  }

  newProcess(machine: Machine, env: NodeJS.ProcessEnv): SimulatedProcess {
    return new SimulatedProcess(this.#nextPid++, machine, this.loop.nowMs, env);
  }
}

/** Without the proxies and other settings of the user, which a repetition elsewhere would lack, and without a browser. */
function ownEnvironment(): NodeJS.ProcessEnv {
  const kept = Object.entries(process.env).filter(([name]) => KEPT_VARIABLES.test(name));
  return { ...Object.fromEntries(kept), ARCHIVE_NODE_CHROMIUM: "/dev/null" };
}

function fastestFolder(): string {
  try {
    accessSync(MEMORY_FOLDER.path, constants.W_OK);
    const { bavail, bsize } = statfsSync(MEMORY_FOLDER.path);
    return bavail * bsize >= MEMORY_FOLDER.minFreeBytes ? MEMORY_FOLDER.path : MACHINE_TMPDIR;
  } catch {
    return MACHINE_TMPDIR;
  }
}

let active: Simulation | undefined;

export const isSimulated = (): boolean => active !== undefined;

export function simulation(): Simulation {
  if (active === undefined) throw new Error("no simulation runs: the name of the test file must end in .sim.test.ts");
  return active;
}

/** Replaces the present simulation. No event runs until its loop is started. */
export function beginSimulation(seed: number): Simulation {
  endSimulation();
  active = new Simulation(seed, process.env["ARCHIVE_TEST_TRACE"]);
  return active;
}

export function endSimulation(): void {
  if (active === undefined) return;
  const { testThread, loop, trace, folder } = active;
  testThread.end();
  loop.stop();
  active = undefined;
  trace.flush();
  rmSync(folder, { recursive: true, force: true });
}

export const currentThread = (): Thread => runningThread.getStore() ?? simulation().testThread;

/** Does synchronous work as a later event of the calling thread, and calls back as Node does, with the error or the results. */
export function callBackLater(kind: WorkKind, work: () => unknown[], done: (...args: unknown[]) => unknown): void {
  simulation().loop.soon(kind, currentThread(), () => {
    let outcome: unknown[];
    try {
      outcome = [null, ...work()];
    } catch (error) {
      outcome = [error];
    }
    done(...outcome);
  });
}

/** The same with a promise. */
export function later<T>(kind: WorkKind, work: () => T): Promise<T> {
  return new Promise((succeed, fail) => {
    callBackLater(
      kind,
      () => [work()],
      (error, result) => (error === null ? succeed(result as T) : fail(error)),
    );
  });
}

/** @returns a function that returns the present simulation's value, which it creates at the first call */
export function perSimulation<T extends object>(create: () => T): () => T {
  const values = new WeakMap<Simulation, T>();
  return () => {
    const value = values.get(simulation()) ?? create();
    values.set(simulation(), value);
    return value;
  };
}
