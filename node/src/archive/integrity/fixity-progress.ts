/**
 * How far the fixity pass has got, and what follows from that. Pure.
 *
 * A pass goes through the files in the order of their hashes, which a rebuilt or restored catalog has too. A file that
 * arrives behind its place was hashed on arrival, and belongs to the next pass. A pass consists of rounds: the first one
 * covers all hashes, and each further one those of the files that could not be checked.
 */
import Type, { type Static } from "typebox";
import { DAY_MS } from "../../contract/time-units.ts";
import { lazyValidator } from "../../platform/lazy-validator.ts";

/** From the start of one pass to that of the next. */
export const PASS_INTERVAL_MS = 30 * DAY_MS;
export const OVERDUE_DAYS = 60;
/** A node that was stopped for long gets this time to finish a pass before it reports a problem. */
const GRACE_MS = DAY_MS;
/** Beyond this, the last range grows, so that the next round also reads intact files again. */
const MAX_RANGES = 1_000;

const Bound = Type.String({ pattern: "^([0-9a-f]{64}|g|)$" });
/** The hashes that sort after `after`, up to and including `last`. */
const RangeSchema = Type.Object({ after: Bound, last: Bound });
export type HashRange = Static<typeof RangeSchema>;
const ALL_HASHES: HashRange = { after: "", last: "g" };

/** Times are epoch milliseconds. */
const ProgressSchema = Type.Object({
  /** What the current round has yet to check, in order. */
  pending: Type.Array(RangeSchema),
  /** What the current round could not check, in order. */
  skipped: Type.Array(RangeSchema),
  /** The start of the latest pass. Without it, the next one is due. */
  startedMs: Type.Optional(Type.Number()),
  /** The end of the last complete pass. */
  completedMs: Type.Optional(Type.Number()),
  /** The start of the first pass after that one. */
  triedSinceMs: Type.Optional(Type.Number()),
  /** A read replica has checked files, so the copy map lacks these results. */
  isUnrecorded: Type.Optional(Type.Boolean()),
});
export type FixityProgress = Static<typeof ProgressSchema>;
const isProgress = lazyValidator(ProgressSchema);

export const NO_PROGRESS: FixityProgress = { pending: [], skipped: [] };

/** @throws {Error} if the text is damaged */
export function parseProgress(text: string): FixityProgress {
  const value: unknown = JSON.parse(text);
  if (!isProgress(value)) throw new Error("unexpected content");
  return value;
}

/** The time until the next pass is due. A start in the future shows that the clock is or was wrong, and makes it due. */
export function dueInMs({ startedMs }: FixityProgress, intervalMs: number, nowMs: number): number {
  return startedMs === undefined || startedMs > nowMs ? 0 : Math.max(0, startedMs + intervalMs - nowMs);
}

export function withNewPass(progress: FixityProgress, nowMs: number): FixityProgress {
  const triedSinceMs = Math.min(progress.triedSinceMs ?? nowMs, nowMs);
  return { ...progress, pending: [ALL_HASHES], skipped: [], startedMs: nowMs, triedSinceMs };
}

export function withNextRound(progress: FixityProgress): FixityProgress {
  return { ...progress, pending: progress.skipped, skipped: [] };
}

/** Moves past the next file of the first pending range. */
export function pastFile(progress: FixityProgress, hash: string, isChecked: boolean): FixityProgress {
  const [range, ...later] = progress.pending;
  if (range === undefined) return progress;
  const skipped = isChecked ? progress.skipped : withRange(progress.skipped, { after: range.after, last: hash });
  return { ...progress, pending: [{ after: hash, last: range.last }, ...later], skipped };
}

function withRange(ranges: readonly HashRange[], added: HashRange): HashRange[] {
  const previous = ranges.at(-1);
  if (previous === undefined || (previous.last !== added.after && ranges.length < MAX_RANGES))
    return [...ranges, added];
  return ranges.with(-1, { after: previous.after, last: added.last });
}

/** Moves past the first pending range, which has no further file. The pass is complete if nothing is left. */
export function pastRange(progress: FixityProgress, nowMs: number): FixityProgress {
  const pending = progress.pending.slice(1);
  if (pending.length > 0 || progress.skipped.length > 0) return { ...progress, pending };
  const { triedSinceMs: _triedSinceMs, ...rest } = progress;
  return { ...rest, pending, completedMs: nowMs };
}

/** Without a complete pass, as in a new or upgraded archive, the age counts from the start of the first one. */
export function isOverdue({ completedMs, triedSinceMs }: FixityProgress, nowMs: number): boolean {
  if (triedSinceMs === undefined || nowMs - triedSinceMs < GRACE_MS) return false;
  return nowMs - Math.min(completedMs ?? triedSinceMs, triedSinceMs) > OVERDUE_DAYS * DAY_MS;
}

/** Estimates the share of the files that the latest pass has checked. Hashes are spread evenly. */
export function checkedShare({ pending, skipped, completedMs }: FixityProgress): number {
  const left = [...pending, ...skipped];
  if (left.length === 0) return completedMs === undefined ? 0 : 1;
  return 1 - left.reduce((sum, { after, last }) => sum + placeOf(last) - placeOf(after), 0);
}

const placeOf = (bound: string): number =>
  bound === ALL_HASHES.last ? 1 : Number.parseInt(bound.slice(0, 8) || "0", 16) / 16 ** 8;
