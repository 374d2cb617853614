/** Decides from the samples of a soak run whether the memory of an archive keeps growing. Pure. */
import { percentile } from "../table.ts";
import { periodsOf, type Sample } from "./report.ts";

export interface MemorySample extends Pick<Sample, "archive" | "minute" | keyof typeof FIGURES> {
  readonly disk: Pick<Sample["disk"], "archived">;
}

export interface Verdict {
  readonly result: "level" | "growing" | "unknown";
  readonly message: string;
}

/**
 * What other threads release can hide a leak in the total, so the main thread is also judged by itself. Resident memory
 * is not judged, because it includes the mapped indexes.
 */
const FIGURES = {
  anonymousBytes: "anonymous memory",
  heapBytes: "the main heap",
  bufferBytes: "the memory of the main thread's buffers",
} as const;
/** The periods before these are the warm-up. */
const JUDGED_PERIODS = 4;
const MIN_SAMPLES_PER_PERIOD = 4;
/** Garbage raises most samples of a period, but not the lowest. */
const FLOOR_SHARE = 0.1;
/** Caches with a limit go on filling after the warm-up, and the columns of the full text follow the archive's size. */
const ALLOWED = { mb: 20, perArchivedMb: 0.2 } as const;
/** Memory has levelled off if its last rise is smaller. */
const LEVEL_MB = 2;

/** One verdict for each archive and figure. */
export function memoryVerdicts(samples: readonly MemorySample[]): readonly Verdict[] {
  if (samples.length === 0) return [{ result: "unknown", message: "there are no samples" }];
  return [...Map.groupBy(samples, ({ archive }) => archive)].flatMap(([archive, own]): Verdict[] => {
    const periods = periodsOf(own).slice(-JUDGED_PERIODS);
    if (periods.some(({ length }) => length < MIN_SAMPLES_PER_PERIOD)) {
      return [{ result: "unknown", message: `archive ${archive}: ${own.length} samples are too few for a verdict` }];
    }
    return Object.entries(FIGURES).map(([figure, name]) =>
      verdictOf(`archive ${archive}: ${name}`, periods, (sample) => sample[figure as keyof typeof FIGURES]),
    );
  });
}

export function exitCodeOf(verdicts: readonly Pick<Verdict, "result">[]): number {
  if (verdicts.some(({ result }) => result === "growing")) return 1;
  return verdicts.some(({ result }) => result === "unknown") ? 2 : 0;
}

type Bytes = (sample: MemorySample) => number;

function verdictOf(subject: string, periods: readonly (readonly MemorySample[])[], bytesOf: Bytes): Verdict {
  const floorsOf = (bytes: Bytes) => periods.map((period) => percentile(period.map(bytes), FLOOR_SHARE) / 1e6);
  const floors = floorsOf(bytesOf);
  // A metric that the node does not serve is sampled as 0.
  if (!floors.every((floor) => floor > 0)) return { result: "unknown", message: `${subject} was not measured` };
  const rises = risesOf(floors);
  // A single step is a thread that has started, or the end of the warm-up.
  const growthMb = sum(rises) - Math.max(...rises);
  const allowedMb = ALLOWED.mb + ALLOWED.perArchivedMb * sum(risesOf(floorsOf(({ disk }) => disk.archived)));
  const isGrowing = growthMb > allowedMb && (rises.at(-1) ?? 0) >= LEVEL_MB;
  const message =
    `${subject} ${isGrowing ? "keeps growing" : "shows no steady growth"}: ${floors.map(Math.round).join(", ")} MB ` +
    `in the last ${periods.length} periods; growth without the largest step: ${Math.round(growthMb)} MB, ` +
    `allowed: ${Math.round(allowedMb)} MB`;
  return { result: isGrowing ? "growing" : "level", message };
}

const risesOf = (values: readonly number[]): number[] => values.slice(1).map((value, at) => value - (values[at] ?? 0));
const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);
