/**
 * Tells from the tallies of a block (`block-table.ts`) how many of its captures `isVisible` accepts, where it treats all
 * captures of a period alike. Pure.
 */

import { TRACKING_STARTS } from "../../captures/tracking-parameters.ts";
import { ALL_TIMES, type HiddenCaptures } from "../../withdrawals/hidden-captures.ts";
import type { AccessScope } from "../access.ts";
import { commonLength, type KeyRange, keysBeginning } from "../key-ranges.ts";
import type { CaptureRange, Span } from "../stored-capture.ts";
import { trackingPositions } from "../tracked-keys.ts";
import type { Block, Times } from "./block-reads.ts";
import type { CaptureKind, Period } from "./tallies.ts";

type Share = "all" | "none" | "unknown";

/** How much of a period lies between two times, both inclusive. */
function shareOf([first, last]: Period, from: number, to: number): Share {
  if (last < from || first > to) return "none";
  return first >= from && last <= to ? "all" : "unknown";
}

const hiddenShare = (period: Period, { timeFrom, timeTo }: HiddenCaptures): Share =>
  shareOf(period, Number(timeFrom), Number(timeTo));

/** Finds the ranges that overlap a span. The spans must come in ascending order. */
function sweep<R extends KeyRange>(ranges: readonly R[]): (span: Span) => readonly R[] {
  const waiting = ranges.toSorted(
    (one, other) => Number(one.keyFrom < other.keyFrom) - Number(one.keyFrom > other.keyFrom),
  );
  let open: R[] = [];
  return ({ from, to }) => {
    for (let next = waiting.at(-1); next !== undefined && next.keyFrom <= to.urlkey; next = waiting.at(-1)) {
      open.push(next);
      waiting.pop();
    }
    open = open.filter(({ keyTo }) => keyTo > from.urlkey);
    return open;
  };
}

/** The hidden ranges that can affect a range of keys. A key with a query is also hidden by other keys of its path. */
function rangesNear({ hidings = [] }: AccessScope, { keyFrom, keyTo = keyFrom }: CaptureRange): HiddenCaptures[] {
  const near = keysBeginning(keyFrom.slice(0, commonLength(keyFrom, keyTo)).replace(/\?.*/s, ""));
  return hidings.flatMap((hiding) =>
    hiding.ranges().filter((one) => one.keyFrom < near.keyTo && one.keyTo > near.keyFrom),
  );
}

/** What one collection shows of a range. */
export class ScopeShares {
  readonly #hasHidings: boolean;
  readonly #first: number;
  readonly #last: number;
  readonly #hidden: (span: Span) => readonly HiddenCaptures[];
  /** Finds the beginnings of keys after which a tracking parameter or a request body may lead out of a hidden range. */
  readonly #queries: (span: Span) => readonly KeyRange[];

  constructor(scope: AccessScope, range: CaptureRange) {
    const hidden = rangesNear(scope, range);
    this.#hasHidings = (scope.hidings ?? []).length > 0;
    this.#first = Number(range.timeFrom ?? 0);
    this.#last = Math.min(Number(range.timeTo ?? ALL_TIMES.timeTo), Number(scope.cutoff ?? ALL_TIMES.timeTo));
    this.#hidden = sweep(hidden);
    this.#queries = sweep(Array.from(trackingPositions(hidden), keysBeginning));
  }

  /** The blocks must come in ascending order. */
  in(block: Block): (kind: CaptureKind, period: Period) => Share {
    const { from, to } = block;
    const [hidden, queries] = [this.#hidden(block), this.#queries(block)];
    const overlaps = ({ keyFrom, keyTo }: KeyRange) => keyFrom <= to.urlkey && keyTo > from.urlkey;
    const isTracked = queries.some(({ keyFrom }) =>
      TRACKING_STARTS.some((name) => overlaps(keysBeginning(keyFrom + name))),
    );
    const whole = hidden.filter(({ keyFrom, keyTo }) => keyFrom <= from.urlkey && keyTo > to.urlkey);
    const isUncertain = isTracked || (block.hasAttached && this.#hasHidings);
    return (kind, period) => {
      const ofTime = shareOf(period, this.#first, this.#last);
      if (ofTime === "none") return "none";
      if (kind === "other" && this.#hasHidings) return "unknown";
      if (whole.some((range) => hiddenShare(period, range) === "all")) return "none";
      const mayBeHidden = isUncertain || (kind === "post" && queries.length > 0);
      return mayBeHidden || hidden.some((range) => hiddenShare(period, range) !== "none") ? "unknown" : ofTime;
    };
  }
}

/** The share that a collection shows and none of those that got the same file earlier. */
function unrepeatedShare(kind: CaptureKind, own: Share, earlier: readonly Share[]): Share {
  if (own === "none" || earlier.length === 0) return own;
  if (kind === "other") return "unknown";
  if (earlier.includes("all")) return "none";
  return earlier.includes("unknown") ? "unknown" : own;
}

export interface VisibleCount {
  /** Without the captures of the uncertain times. */
  readonly visible: number;
  /** The captures of these times have to be checked one by one. */
  readonly uncertain?: Times;
}

/** @param scopes - by the id of the collection */
export function visibleIn(block: Block, scopes: ReadonlyMap<number, ScopeShares>): VisibleCount {
  const shares = new Map(block.tallies.map(({ collection }) => [collection, scopes.get(collection)?.in(block)]));
  const rated = block.tallies.flatMap(({ collection, kind, earlier, periods }) =>
    periods.map((period) => {
      const ofEarlier = earlier.flatMap((other) => shares.get(other)?.(kind, period) ?? []);
      return { period, share: unrepeatedShare(kind, shares.get(collection)?.(kind, period) ?? "none", ofEarlier) };
    }),
  );
  const shown = rated.filter(({ share }) => share !== "none");
  const sumOf = (some: typeof shown): number => some.reduce((sum, { period }) => sum + period[2], 0);
  let inside = shown.filter(({ share }) => share === "unknown" || block.isPartial);
  if (inside.length === 0) return { visible: sumOf(shown) };
  // The periods of different tallies overlap, and none may lie partly within the uncertain times.
  for (;;) {
    const first = Math.min(...inside.map(({ period }) => period[0]));
    const last = Math.max(...inside.map(({ period }) => period[1]));
    const touched = shown.filter(({ period }) => shareOf(period, first, last) !== "none");
    if (touched.length === inside.length) return { visible: sumOf(shown) - sumOf(inside), uncertain: { first, last } };
    inside = touched;
  }
}
