/** Orders hits by the time of their capture, in the same way in every index and across archives. Pure. */
import type { DateOrder } from "../../protocol/search-messages.ts";
import type { DocColumns } from "./doc-columns.ts";
import { compareKeys, type HitKey } from "./ranking.ts";

export interface Dated extends HitKey {
  /** 14 digits as a number. */
  readonly timestamp: number;
}

const SIGN: Readonly<Record<DateOrder, number>> = { newest: -1, oldest: 1 };

export function byDate(order: DateOrder): (a: Dated, b: Dated) => number {
  return (a, b) => SIGN[order] * (a.timestamp - b.timestamp) || compareKeys(a, b);
}

interface DateSelection {
  readonly order: DateOrder;
  /** Number of pages. */
  readonly limit: number;
  readonly columns: Pick<DocColumns, "hitPages" | "tie">;
  /** Orders the documents of one page and time. */
  readonly compareTexts: (doc: number, other: number) => number;
  /** The time by which the match at an index is ordered; 0 leaves it out. */
  readonly timeAt: (at: number) => number;
}

interface Entry {
  readonly doc: number;
  readonly position: number;
  readonly tie: number;
}

/**
 * The first pages in the order, each with its first document. Matches are collected until there are twice as many as
 * needed, and then cut back. Most are rejected by one comparison with the last one that was kept.
 *
 * @param docs - highest id first
 */
export function firstByDate(docs: Uint32Array, selection: DateSelection): number[] {
  const { order, limit, columns, timeAt, compareTexts } = selection;
  const sign = SIGN[order];
  // Ids mostly rise with time, so the first hits are met early.
  const indexAt = (step: number): number => (order === "newest" ? step : docs.length - 1 - step);
  let kept: Entry[] = [];
  let last: Omit<Entry, "doc"> = { position: Number.POSITIVE_INFINITY, tie: 0 };
  const cutBack = (): void => {
    const pages = new Set<number | undefined>();
    kept = kept
      .sort((a, b) => a.position - b.position || a.tie - b.tie || compareTexts(a.doc, b.doc))
      .filter(({ doc }) => !pages.has(columns.hitPages.ids[doc]) && pages.add(columns.hitPages.ids[doc]))
      .slice(0, limit);
    last = kept[limit - 1] ?? last;
  };
  for (let step = 0; step < docs.length; step += 1) {
    const at = indexAt(step);
    const position = sign * timeAt(at);
    if (position === 0 || position > last.position) continue;
    const doc = docs[at] ?? 0;
    const tie = columns.tie[doc] ?? 0;
    if (position === last.position && tie > last.tie) continue;
    if (kept.push({ doc, position, tie }) >= 2 * limit) cutBack();
  }
  cutBack();
  return kept.map(({ doc }) => doc);
}
