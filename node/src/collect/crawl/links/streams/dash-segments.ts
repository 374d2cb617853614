/** Computes the numbers and times of the segments that a `SegmentTemplate` describes (ISO/IEC 23009-1, 5.3.9). Pure. */
import { LIVE_SECONDS, type StreamLinks } from "./stream-links.ts";
import type { XmlElement } from "./xml-tree.ts";

export interface PeriodTimes {
  /** Its length in seconds; infinite if unknown. */
  readonly seconds: number;
  /** For a live stream: the part that the server offers, in seconds since the start of the period. */
  readonly live?: { readonly from: number; readonly to: number } | undefined;
}

export interface Segment {
  readonly number: bigint;
  /** In units of the timescale. Live streams exceed 2^53. */
  readonly time: bigint;
}

/** Consecutive segments of one duration. */
interface Series extends Segment {
  readonly duration: bigint;
  readonly count: bigint;
}

type Attributes = XmlElement["attributes"];

const integerOf = (text = ""): bigint | undefined => (/^\s?-?\d{1,20}\s?$/.test(text) ? BigInt(text) : undefined);
const positive = (value: bigint): bigint => (value > 0n ? value : 0n);
const dividedUp = (value: bigint, by: bigint): bigint => positive((value + by - 1n) / by);

/** @param timeline - its `S` elements, if it has any */
export function* segmentsOf(
  template: Attributes,
  timeline: readonly XmlElement[],
  times: PeriodTimes,
  links: StreamLinks,
): Generator<Segment, void> {
  const clock = clockOf(template, times);
  const all = timeline.length === 0 ? evenSeries(template, clock) : listedSeries(timeline, clock, links);
  const last = all.at(-1);
  if (last === undefined) return links.leaveOut();
  // A timeline says itself where the stream is, whatever the clock of this machine says.
  const listedFrom = last.time + last.count * last.duration - clock.liveLength;
  const from = clock.liveFrom !== undefined && timeline.length > 0 ? listedFrom : clock.liveFrom;
  const lastNumber = integerOf(template["endNumber"]);
  for (const series of all) yield* expanded(series, from, lastNumber, links);
}

function* expanded(
  { number, time, duration, count }: Series,
  from: bigint | undefined,
  lastNumber: bigint | undefined,
  links: StreamLinks,
): Generator<Segment, void> {
  const first = from === undefined ? 0n : positive((from - time) / duration);
  if (first > 0n) links.leaveOut();
  for (let at = first; at < count && links.step(); at += 1n) {
    if (lastNumber !== undefined && number + at > lastNumber) return;
    yield { number: number + at, time: time + at * duration };
  }
}

/** The times of a period in units of the timescale. */
interface Clock {
  readonly firstNumber: bigint;
  readonly start: bigint;
  /** `undefined` if unknown. */
  readonly end: bigint | undefined;
  /** The segment at the end is still being produced. */
  readonly isGrowing: boolean;
  readonly liveFrom: bigint | undefined;
  readonly liveLength: bigint;
}

function clockOf(template: Attributes, { seconds, live }: PeriodTimes): Clock {
  const scale = Number(integerOf(template["timescale"]) ?? 1n);
  const start = integerOf(template["presentationTimeOffset"]) ?? 0n;
  const at = (time: number) => (Number.isFinite(time * scale) ? start + BigInt(Math.round(time * scale)) : undefined);
  const liveEnd = live?.to ?? Number.POSITIVE_INFINITY;
  return {
    firstNumber: integerOf(template["startNumber"]) ?? 1n,
    start,
    end: at(Math.min(seconds, liveEnd)),
    isGrowing: liveEnd < seconds,
    liveFrom: live && (at(live.from) ?? start),
    liveLength: BigInt(LIVE_SECONDS * scale),
  };
}

function countUntil(time: bigint, duration: bigint, { end, isGrowing }: Clock): bigint | undefined {
  if (end === undefined) return undefined;
  return isGrowing ? positive((end - time) / duration) : dividedUp(end - time, duration);
}

function evenSeries(template: Attributes, clock: Clock): readonly Series[] {
  const { firstNumber: number, start: time } = clock;
  // Some packagers write fractions.
  const duration = integerOf(template["duration"]?.split(".", 1)[0]) ?? 0n;
  if (duration <= 0n) return [{ number, time, duration: 1n, count: 1n }];
  const lastNumber = integerOf(template["endNumber"]);
  const count = countUntil(time, duration, clock) ?? (lastNumber === undefined ? undefined : lastNumber - number + 1n);
  return count === undefined ? [] : [{ number, time, duration, count }];
}

function listedSeries(timeline: readonly XmlElement[], clock: Clock, links: StreamLinks): readonly Series[] {
  const all: Series[] = [];
  let next: Segment = { number: clock.firstNumber, time: 0n };
  for (const [at, { attributes }] of timeline.entries()) {
    if (!links.step()) break;
    const series = seriesOf(attributes, next, integerOf(timeline[at + 1]?.attributes["t"]), clock);
    if (series === undefined) continue;
    all.push(series);
    next = { number: series.number + series.count, time: series.time + series.count * series.duration };
  }
  return all;
}

/** A negative `r` repeats up to the next element, or else to the end. */
function seriesOf({ t, d, r, n }: Attributes, first: Segment, nextTime: bigint | undefined, clock: Clock) {
  const duration = integerOf(d) ?? 0n;
  if (duration <= 0n) return undefined;
  const time = integerOf(t) ?? first.time;
  const repeats = integerOf(r) ?? 0n;
  const open = nextTime === undefined ? countUntil(time, duration, clock) : dividedUp(nextTime - time, duration);
  return { number: integerOf(n) ?? first.number, time, duration, count: repeats >= 0n ? repeats + 1n : (open ?? 1n) };
}
