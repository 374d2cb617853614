/**
 * Counts the visible captures of a range, and finds the n-th, from the tallies of blocks (`block-table.ts`). It reads the index
 * entries of a block only if the range or a restriction divides it. Hidden captures have no effect on the results.
 */

import { type AccessScope, isVisible } from "../access.ts";
import type { CaptureIndex } from "../capture-index.ts";
import type { CaptureCounter, CaptureRange, Excerpt, Moment, Span } from "../stored-capture.ts";
import type { Block, BlockEntry, BlockList, Times } from "./block-reads.ts";
import { isSameMoment } from "./block-table.ts";
import { ScopeShares, visibleIn } from "./visible-tallies.ts";

interface Counting {
  readonly index: Pick<CaptureIndex, "read">;
  readonly scopes: readonly AccessScope[];
  readonly range: CaptureRange;
  readonly signal: AbortSignal;
}

interface CountedBlock extends Span {
  readonly visible: number;
  /** One for each visible capture, in any order. */
  readonly moments: () => Promise<readonly Moment[]>;
}

/** Greater than any of 14 digits. */
const AFTER_ALL_TIMES = 1e14;

function spanOf({ keyFrom, keyTo, timeFrom, timeTo }: CaptureRange): Span {
  if (keyTo !== undefined) return { from: { urlkey: keyFrom, timestamp: 0 }, to: { urlkey: keyTo, timestamp: 0 } };
  const end = timeTo === undefined ? AFTER_ALL_TIMES : Number(timeTo) + 1;
  return { from: { urlkey: keyFrom, timestamp: Number(timeFrom ?? 0) }, to: { urlkey: keyFrom, timestamp: end } };
}

async function visibleMoments(
  { index, range: { timeFrom, timeTo }, signal }: Counting,
  { from, to, tallies }: Block,
  scopes: ReadonlyMap<number, AccessScope>,
  times: Times = { first: 0, last: AFTER_ALL_TIMES },
): Promise<readonly Moment[]> {
  const collections = [...new Set(tallies.map(({ collection }) => collection))];
  const entries = await index.read("blockEntries", { from, to, ...times, collections }, signal);
  const records = new Set<string>();
  const isFirst = ({ record, urlkey, timestamp }: BlockEntry): boolean =>
    record === undefined || records.size < records.add(`${record} ${timestamp} ${urlkey}`).size;
  return entries
    .filter(({ timestamp }) => timestamp >= (timeFrom ?? timestamp) && timestamp <= (timeTo ?? timestamp))
    .filter((entry) => {
      const scope = scopes.get(entry.collection);
      return scope !== undefined && isVisible(scope, entry) && isFirst(entry);
    })
    .map(({ urlkey, timestamp }) => ({ urlkey, timestamp: Number(timestamp) }));
}

/** Ends with `undefined` at a block that has not been counted yet. */
async function* countedBlocks(counting: Counting): AsyncGenerator<CountedBlock | undefined, void> {
  const { index, scopes, range, signal } = counting;
  const names = scopes.map(({ name }) => name);
  const allShares = scopes.map((scope) => new ScopeShares(scope, range));
  const span = spanOf(range);
  for (let from: Moment | undefined = span.from; from !== undefined;) {
    const list: BlockList | undefined = await index.read("captureBlocks", { names, from, to: span.to }, signal);
    if (list === undefined) {
      yield undefined;
      return;
    }
    const byId = <T>(all: readonly T[]) => new Map(all.map((one, at) => [list.collections[at] ?? 0, one]));
    const [shares, scopesById] = [byId(allShares), byId(scopes)];
    for (const block of list.blocks) {
      const { visible, uncertain } = visibleIn(block, shares);
      const checked = uncertain === undefined ? [] : await visibleMoments(counting, block, scopesById, uncertain);
      const moments = async () => (visible === 0 ? checked : visibleMoments(counting, block, scopesById));
      yield { from: block.from, to: block.to, visible: visible + checked.length, moments };
    }
    from = list.next;
  }
}

async function count(counting: Counting): Promise<number | undefined> {
  let sum = 0;
  for await (const block of countedBlocks(counting)) {
    if (block === undefined) return undefined;
    sum += block.visible;
  }
  return sum;
}

const inOrder = (one: Moment, other: Moment): number =>
  Number(one.urlkey > other.urlkey) - Number(one.urlkey < other.urlkey) || one.timestamp - other.timestamp;

/** The moment of the n-th visible capture of a block, and how many captures of that moment come before it. */
async function nthOf(block: CountedBlock, n: number): Promise<{ readonly from: Moment; readonly skip: number }> {
  const moments = (await block.moments()).toSorted(inOrder);
  const from = moments[n];
  // A file was withdrawn after the block was counted.
  if (from === undefined) return { from: block.to, skip: 0 };
  return { from, skip: n - moments.findIndex((one) => isSameMoment(one, from)) };
}

function append(spans: Span[], { from, to }: Span): void {
  const last = spans.at(-1);
  if (last !== undefined && isSameMoment(last.to, from)) spans[spans.length - 1] = { from: last.from, to };
  else spans.push({ from, to });
}

async function excerpt(counting: Counting, start: number, end: number): Promise<Excerpt | undefined> {
  const spans: Span[] = [];
  let [passed, skip] = [0, 0];
  for await (const block of countedBlocks(counting)) {
    if (block === undefined) return undefined;
    const before = passed;
    passed += block.visible;
    if (block.visible === 0 || passed <= start) continue;
    let { from } = block;
    if (before < start) ({ from, skip } = await nthOf(block, start - before));
    append(spans, { from, to: block.to });
    if (passed >= end) break;
  }
  return { spans, skip };
}

/** Counts what `joinCaptures` lists of these collections. The scopes must have no `requestedKeys`. */
export function captureCounter(index: Pick<CaptureIndex, "read">, scopes: readonly AccessScope[]): CaptureCounter {
  return {
    count: (range, signal) => count({ index, scopes, range, signal }),
    excerpt: (range, start, end, signal) => excerpt({ index, scopes, range, signal }, start, end),
  };
}
