import { expect, test } from "vitest";
import { exitCodeOf, type MemorySample, memoryVerdicts } from "../bench/soak/verdict.ts";
import { randomFrom } from "../testkit/seeded-random.ts";

const SEEDS = Array.from({ length: 50 }, (_none, at) => at + 1);
type Megabytes = (minute: number) => number;

interface Run {
  readonly minutes?: number;
  /** Added to the figures of a healthy archive. */
  readonly anonymous?: Megabytes;
  readonly heap?: Megabytes;
  readonly buffers?: Megabytes;
}

/** A healthy archive as in `test/bench/results/archive.md`: warm-up, slow growth with its files, garbage and noise. */
function samplesOf(seed: number, { minutes = 120, anonymous, heap, buffers }: Run): MemorySample[] {
  const random = randomFrom(seed);
  const [cycleMinutes, phase] = [1 + 9 * random(), random()];
  return Array.from({ length: minutes * 2 }, (_none, at) => {
    const minute = at / 2;
    const garbage = (minute / cycleMinutes + phase) % 1;
    const settled = 320 - 110 * Math.exp(-minute / 11) + 0.15 * minute;
    return {
      archive: 1,
      minute,
      anonymousBytes: 1e6 * (settled + 50 * garbage + 8 * random() + (anonymous?.(minute) ?? 0)),
      heapBytes: 1e6 * (50 + 25 * garbage + 8 * random() + (heap?.(minute) ?? 0)),
      bufferBytes: 1e6 * (10 + 20 * garbage + (buffers?.(minute) ?? 0)),
      disk: { archived: 0.58e6 * minute },
    };
  });
}

const resultsOf = (seed: number, run: Run) => memoryVerdicts(samplesOf(seed, run)).map(({ result }) => result);

test.each<[string, Run]>([
  ["warm-up and garbage", {}],
  ["a day in which the archive grows", { minutes: 1_440 }],
  ["a warm-up that takes most of the run", { anonymous: (minute) => 2 * Math.min(minute, 60) }],
  ["threads that start late", { anonymous: (minute) => (minute > 100 ? 60 : 0) }],
  ["a peak at the end", { anonymous: (minute) => (minute > 112 ? 120 : 0) }],
  ["a rise that is released again", { anonymous: (minute) => (minute > 50 && minute < 100 ? 3 * (minute - 50) : 0) }],
])("memory levels off with %s", (_name, run) => {
  for (const seed of SEEDS) expect(resultsOf(seed, run), `seed ${seed}`).toEqual(["level", "level", "level"]);
});

test.each<[string, Run]>([
  ["1 MB a minute", { anonymous: (minute) => minute }],
  ["10 MB an hour, in a day", { minutes: 1_440, anonymous: (minute) => minute / 6 }],
  ["20 MB every quarter of an hour", { anonymous: (minute) => 20 * Math.floor(minute / 15) }],
  ["2 MB a minute in the second half", { anonymous: (minute) => 2 * Math.max(0, minute - 60) }],
])("memory keeps growing with a leak of %s", (_name, run) => {
  for (const seed of SEEDS) expect(resultsOf(seed, run), `seed ${seed}`).toEqual(["growing", "level", "level"]);
});

test("a leak of buffers is found while the total stays level", () => {
  expect(resultsOf(1, { buffers: (minute) => minute })).toEqual(["level", "level", "growing"]);
});

test("the message names the archive, the figure and its values", () => {
  const leaking = samplesOf(2, { heap: (minute) => minute }).map((sample) => ({ ...sample, archive: 2 }));
  const growing = memoryVerdicts([...samplesOf(1, {}), ...leaking]).filter(({ result }) => result === "growing");
  expect(growing.map(({ message }) => message)).toEqual([
    expect.stringMatching(/^archive 2: the main heap keeps growing: (?:\d+, ){3}\d+ MB .* \d+ MB, allowed: 27 MB$/),
  ]);
});

test.each([0, 1, 10])("%i minutes of samples give no verdict", (minutes) => {
  expect(resultsOf(1, { minutes })).toEqual(["unknown"]);
});

test.each([0, Number.NaN])("a figure that is always %d gives no verdict", (bufferBytes) => {
  const samples = samplesOf(1, {}).map((sample) => ({ ...sample, bufferBytes }));
  expect(memoryVerdicts(samples).map(({ result }) => result)).toEqual(["level", "level", "unknown"]);
});

test.each([
  [["level", "level"], 0],
  [["level", "unknown"], 2],
  [["unknown", "growing"], 1],
] as const)("the verdicts %j give the exit code %i", (results, code) => {
  expect(exitCodeOf(results.map((result) => ({ result })))).toBe(code);
});
