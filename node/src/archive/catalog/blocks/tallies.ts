/** Counts the captures of a block (`block-table.ts`) by what decides whether a reader sees them. Pure. */

/**
 * - `plain`: the key and the time decide, also the key without its tracking parameters.
 * - `post`: the URL without the request body can hide it too.
 * - `other`: only its row in the catalog tells, or it may repeat a record of another collection.
 */
export type CaptureKind = "plain" | "post" | "other";

/** The times are 14 digits as numbers, both inclusive. */
export type Period = readonly [first: number, last: number, captures: number];

export interface CaptureGroup {
  readonly collection: number;
  readonly kind: CaptureKind;
  /** The collections that got the same file earlier. */
  readonly earlier: readonly number[];
}

export interface Tally extends CaptureGroup {
  /** Oldest first. They do not overlap. */
  readonly periods: readonly Period[];
}

export interface GroupTimes extends CaptureGroup {
  /** One for each capture. */
  readonly times: readonly number[];
}

/** For all tallies of a block together. It keeps the row of a block at about 1 kB. */
const MAX_PERIODS = 32;
/** The difference between two timestamps that are a year apart. */
const YEAR = 1e10;

const idOf = ({ collection, kind, earlier }: CaptureGroup): string => `${collection} ${kind} ${earlier.join()}`;

export function sizeOf(tallies: readonly Tally[]): number {
  return tallies.reduce((sum, { periods }) => periods.reduce((part, period) => part + period[2], sum), 0);
}

/** @param sign - -1 removes captures that were added before */
export function changedTallies(
  tallies: readonly Tally[],
  groups: readonly GroupTimes[],
  sign: 1 | -1,
): readonly Tally[] {
  const changed = new Map(tallies.map((tally) => [idOf(tally), tally]));
  for (const { times, ...group } of groups) {
    const added = times.map((time): Period => [time, time, sign]);
    changed.set(idOf(group), { ...group, periods: summed([...(changed.get(idOf(group))?.periods ?? []), ...added]) });
  }
  const left = [...changed.values()].filter(({ periods }) => periods.length > 0);
  const limit = Math.max(2, Math.floor(MAX_PERIODS / left.length));
  return left.map((tally) => ({ ...tally, periods: joined(tally.periods, limit) }));
}

/** Makes one period of those that overlap, and drops the empty ones. */
function summed(periods: readonly Period[]): readonly Period[] {
  const sums: [number, number, number][] = [];
  for (const [first, last, captures] of periods.toSorted((one, other) => one[0] - other[0])) {
    const open = sums.at(-1);
    if (open === undefined || first > open[1]) sums.push([first, last, captures]);
    else [open[1], open[2]] = [Math.max(open[1], last), open[2] + captures];
  }
  return sums.filter((sum) => sum[2] > 0);
}

/** Keeps the widest gaps between periods. Recent gaps count more, because embargoes end there. */
function joined(periods: readonly Period[], limit: number): readonly Period[] {
  if (periods.length <= limit) return periods;
  const newest = periods.at(-1)?.[1] ?? 0;
  const gaps = periods.slice(1).map(([first], at) => {
    const width = first - (periods[at]?.[1] ?? 0);
    return { before: at + 1, weight: width / (newest - first + YEAR) };
  });
  const widest = gaps.sort((one, other) => other.weight - one.weight).slice(0, limit - 1);
  const starts = [0, ...widest.map(({ before }) => before).sort((one, other) => one - other)];
  return starts.map((start, at) =>
    periods.slice(start, starts[at + 1]).reduce((sum, [, last, captures]) => [sum[0], last, sum[2] + captures]),
  );
}
