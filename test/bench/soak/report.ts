/** Turns the samples of a soak run into a table with one row for each archive and period. Pure. */
import { percentile, table } from "../table.ts";
import type { Counts } from "./load.ts";
import type { Usage } from "./samples.ts";

export interface Sample extends Usage, Readonly<Counts> {
  readonly archive: number;
  readonly minute: number;
}

const PERIODS = 6;
type Value = (sample: Sample) => number;
type Column = (samples: readonly Sample[]) => number;

const most =
  (value: Value): Column =>
  (samples) =>
    Math.max(...samples.map(value));
const median =
  (value: Value): Column =>
  (samples) =>
    percentile(samples.map(value), 0.5);
const mean = (values: readonly number[]): number => values.reduce((sum, one) => sum + one, 0) / values.length;

/** Change per minute, by least squares. */
const slope =
  (value: Value): Column =>
  (samples) => {
    const middle = mean(samples.map(({ minute }) => minute));
    const variance = mean(samples.map(({ minute }) => (minute - middle) ** 2));
    return mean(samples.map((one) => (one.minute - middle) * value(one))) / variance;
  };

const COLUMNS: Readonly<Record<string, Column>> = {
  "to minute": most((one) => one.minute),
  "anonymous MB": median((one) => one.anonymousBytes / 1e6),
  "MB a minute": slope((one) => one.anonymousBytes / 1e6),
  "most anonymous MB": most((one) => one.anonymousBytes / 1e6),
  "most resident MB": most((one) => one.residentBytes / 1e6),
  "main heap MB": median((one) => one.heapBytes / 1e6),
  "open files": median((one) => one.openFiles),
  threads: median((one) => one.threads),
  "WARC MB": most(({ disk }) => disk.archived / 1e6),
  "indexes per WARC byte": median(({ disk }) => disk.databases / Math.max(1, disk.archived)),
  "WAL MB": most(({ disk }) => disk.wal / 1e6),
  "other MB": most(({ disk }) => disk.other / 1e6),
  "% of a core": slope((one) => one.processorMs / 600),
};

/** Divides the samples of one archive into equal parts. */
export function periodsOf<S>(samples: readonly S[]): readonly (readonly S[])[] {
  return [...Map.groupBy(samples, (_sample, at) => Math.floor((at * PERIODS) / samples.length)).values()];
}

export function soakReport(samples: readonly Sample[]): string {
  const archives = [...Map.groupBy(samples, ({ archive }) => archive)];
  const rows = archives.flatMap(([archive, own]) =>
    periodsOf(own).map((period) => [archive, ...Object.values(COLUMNS).map((column) => column(period))]),
  );
  const totals = archives
    .flatMap(([, own]) => own.slice(-1))
    .map((last) => [last.archive, last.uploads, last.copiedFiles, last.searches, last.failures]);
  return [
    table(["archive", ...Object.keys(COLUMNS)], rows),
    table(["archive", "uploads", "files copied", "searches", "failed requests"], totals),
  ].join("\n\n");
}
