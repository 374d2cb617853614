/**
 * The fuzzing loop, in a worker thread. The current input is in shared memory, so the main thread still has it after a
 * hang.
 */
import crypto from "node:crypto";
import { syncBuiltinESMExports } from "node:module";
import { setImmediate } from "node:timers/promises";
import { parentPort, workerData } from "node:worker_threads";
import { crc32 } from "node:zlib";
import { threadCpuMs } from "../../node/src/search/index/thread-time.ts";
import { startCoverage } from "./coverage.ts";
import type { FuzzShare, FuzzWorkerMessage } from "./fuzz-run.ts";
import { type FuzzInput, MAX_INPUT_BYTES, type MutationSource, mutateBytes, mutateInput, wrapped } from "./mutate.ts";
import { seededRandom } from "./random.ts";
import { TARGETS } from "./targets.ts";

/** An input is slow only if it is slow every time: a virtual machine that is paused charges the pause to the running thread. */
const MEASUREMENTS = 3;

const share = workerData as FuzzShare;
const state = new Int32Array(share.state);
const current = new Uint8Array(share.input);
// Parsers that work in time slices would take other paths on a busy machine, and other inputs would be kept.
Date.now = () => Date.UTC(2026, 0, 2);
performance.now = () => 0;
// So would hash tables with random seeds.
const hashSeeds = seededRandom(share.seed);
crypto.randomInt = (limit: number) => hashSeeds.below(limit);
syncBuiltinESMExports();
const coverage = startCoverage();
const target = await TARGETS[share.target].load();
let checksum = 0;

async function run(bytes: Buffer): Promise<void> {
  checksum = crc32(bytes, checksum);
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

async function cpuMsOf(bytes: Buffer): Promise<number> {
  const before = threadCpuMs();
  await target.exercise(bytes, share.folder);
  // An unhandled error ends the thread only after that, while the input that caused it is still the current one.
  await setImmediate();
  return Math.round(threadCpuMs() - before);
}

/** Inputs kept last have been mutated least: half of the picks are among them. */
const LATEST = 8;

/** Longer inputs are slow, and a mutation rarely hits their relevant bytes. */
const LONG_BYTES = 4_096;

/** Draws again, once, if the input is long. */
function pickInput({ corpus, random }: MutationSource): FuzzInput {
  const input = random.pick(random.below(2) === 0 ? corpus : corpus.slice(-LATEST));
  const isLong = input.pieces.reduce((sum, { length }) => sum + length, 0) > LONG_BYTES;
  return isLong ? random.pick(corpus) : input;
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
  const corpus = [...target.seeds()];
  const words = target.words.map((word) => (typeof word === "string" ? Buffer.from(word) : word));
  const source: MutationSource = { corpus, words, random: seededRandom(share.seed) };
  for (const input of corpus) {
    await run(wrapped(input));
    coverage.foundNew(target.watched);
  }
  const started = coverage.seen;
  const { length } = share;
  const startMs = threadCpuMs();
  const goesOn = (done: number) =>
    "mutants" in length ? done < length.mutants : threadCpuMs() - startMs < length.cpuMs;
  for (let done = 0; goesOn(done); done++) {
    const { input, bytes } = nextInput(source);
    await run(bytes);
    if (coverage.foundNew(target.watched)) corpus.push(input);
  }
  coverage.close();
  return {
    runs: Atomics.load(state, 0),
    checksum,
    corpus: corpus.length,
    coverageAtStart: started,
    coverage: coverage.seen,
  };
}

parentPort?.postMessage(await fuzz());
