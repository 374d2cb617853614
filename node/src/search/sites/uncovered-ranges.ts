/** Compares two sets of hidden ranges. Pure. */
import type { HiddenCaptures } from "../../archive/withdrawals/hidden-captures.ts";

/**
 * At least those parts of the ranges that the others do not cover. Of a period that moves with the hour, only that hour
 * remains. Keys are compared piece by piece, because a new rule splits the ranges of the rules around it.
 */
export function uncovered(ranges: readonly HiddenCaptures[], others: readonly HiddenCaptures[]): HiddenCaptures[] {
  const bounds = [...new Set([...ranges, ...others].flatMap(({ keyFrom, keyTo }) => [keyFrom, keyTo]))].sort();
  const positions = new Map(bounds.map((key, at) => [key, at]));
  const piecesOf = (range: HiddenCaptures): HiddenCaptures[] => {
    const [from = 0, to = 0] = [positions.get(range.keyFrom), positions.get(range.keyTo)];
    return bounds.slice(from, to).map((keyFrom, at) => ({ ...range, keyFrom, keyTo: bounds[from + at + 1] ?? "" }));
  };
  const covering = Map.groupBy(others.flatMap(piecesOf), ({ keyFrom }) => keyFrom);
  return ranges.flatMap(piecesOf).flatMap((piece) => withoutTimesOf(piece, covering.get(piece.keyFrom) ?? []) ?? []);
}

function withoutTimesOf(range: HiddenCaptures, others: readonly HiddenCaptures[]): HiddenCaptures | undefined {
  let { timeFrom, timeTo } = range;
  for (const other of others) {
    const covers = (time: string): boolean => other.timeFrom <= time && time <= other.timeTo;
    if (covers(timeFrom) && covers(timeTo)) return undefined;
    if (covers(timeFrom)) timeFrom = other.timeTo;
    else if (covers(timeTo)) timeTo = other.timeFrom;
  }
  return { ...range, timeFrom, timeTo };
}
