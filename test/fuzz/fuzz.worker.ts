/**
 * The fuzzing loop, in a worker thread. The current input is in shared memory, so the main thread still has it after a
 * hang.
 */
import { setImmediate } from "node:timers/promises";
import { parentPort, workerData } from "node:worker_threads";
import { startCoverage } from "./coverage.ts";
import type { FuzzShare, FuzzWorkerMessage } from "./fuzz-run.ts";
import { type FuzzInput, MAX_INPUT_BYTES, type MutationSource, mutateBytes, mutateInput, wrapped } from "./mutate.ts";
import { seededRandom } from "./random.ts";
import { TARGETS } from "./targets.ts";

/** However busy the machine is. */
const MIN_MUTANTS = 300;
/** An input is slow only if it is slow every time: a virtual machine that is paused charges the pause to the running thread. */
const MEASUREMENTS = 3;

const share = workerData as FuzzShare;
const state = new Int32Array(share.state);
const current = new Uint8Array(share.input);
const target = await TARGETS[share.target].load();

async function run(bytes: Buffer): Promise<void> {
  current.set(bytes);
  state[1] = bytes.length;
  Atomics.add(state, 0, 1);
  const timesMs = [];
  while (timesMs.length < MEASUREMENTS) {
    const cpuMs = await cpuMsOf(bytes);
    if (cpuMs <= target.maxCpuMs) return;
    timesMs.push(cpuMs);
  }
  throw new Error(`took ${timesMs.join(", ")} ms of processor time in ${MEASUREMENTS} runs`);
}

/** Measures this thread's CPU time: wall time depends on machine load. */
async function cpuMsOf(bytes: Buffer): Promise<number> {
  const before = process.threadCpuUsage();
  await target.exercise(bytes, share.folder);
  // An unhandled error ends the thread only after that, while the input that caused it is still the current one.
  await setImmediate();
  const { user, system } = process.threadCpuUsage(before);
  return Math.round((user + system) / 1_000);
}

/** Inputs kept last have been mutated least: half of the picks are among them. */
const LATEST = 8;

function pickInput({ corpus, random }: MutationSource): FuzzInput {
  return random.pick(random.below(2) === 0 ? corpus : corpus.slice(-LATEST));
}

/** Half of the wrapped inputs are damaged once more; those cannot be mutated further below their wrapping. */
function nextInput(source: MutationSource): { readonly input: FuzzInput; readonly bytes: Buffer } {
  const { corpus, random } = source;
  const input = mutateInput(pickInput(source), source);
  const bytes = wrapped(input).subarray(0, MAX_INPUT_BYTES);
  if (input.wrapping === "plain" || random.below(2) === 0) return { input, bytes };
  const damaged = mutateBytes(bytes, wrapped(random.pick(corpus)), source);
  return { input: { wrapping: "plain", pieces: [damaged] }, bytes: damaged };
}

async function fuzz(): Promise<FuzzWorkerMessage> {
  // NOTE: the clock of a worker starts with the process.
  const endMs = performance.now() + share.durationMs;
  const coverage = startCoverage(target.watched);
  const corpus = [...target.seeds()];
  const words = target.words.map((word) => (typeof word === "string" ? Buffer.from(word) : word));
  const source: MutationSource = { corpus, words, random: seededRandom(share.seed) };
  for (const input of corpus) {
    await run(wrapped(input));
    coverage.foundNew();
  }
  const started = coverage.seen;
  let runs = corpus.length;
  const least = runs + MIN_MUTANTS;
  for (; performance.now() < endMs || runs < least; runs++) {
    const { input, bytes } = nextInput(source);
    await run(bytes);
    if (coverage.foundNew()) corpus.push(input);
  }
  coverage.close();
  return { runs, corpus: corpus.length, coverageAtStart: started, coverage: coverage.seen };
}

parentPort?.postMessage(await fuzz());
