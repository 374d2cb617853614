/**
 * Reads a range of captures and keeps the rows that a query asks for. The steps run in pywb's order: access rules,
 * revisits, filters, times, collapsing.
 */

import { setImmediate } from "node:timers/promises";
import { type AccessScope, isVisible } from "../../../archive/catalog/access.ts";
import { onlyKey } from "../../../archive/catalog/key-ranges.ts";
import type {
  CaptureCounter,
  CaptureRange,
  CaptureReader,
  Moment,
  Span,
  StoredCapture,
} from "../../../archive/catalog/stored-capture.ts";
import { digestKey } from "../../../archive/warc/digest.ts";
import { createFilters, type RowFilters } from "./filters.ts";
import type { PywbQuery } from "./params.ts";
import { type PywbRow, statusOf } from "./row.ts";

/** At most this many digests are remembered while revisits are resolved. Beyond that, the oldest is evicted. */
const MAX_ORIGINALS = 100_000;
/** Characters that expressions process before yielding to the event loop. The worst expression takes 16 µs for each. */
const WORK_SHARE = 4_096;

type CaptureBatches = AsyncIterable<readonly StoredCapture[]>;
export type RowBatches = AsyncIterable<readonly PywbRow[]>;

export interface Selection {
  /**
   * Rows in the order of the index, or against it.
   *
   * @param times - narrower than the query's, inclusive
   */
  rows(times: { readonly from?: string; readonly to?: string; readonly descending?: boolean }): RowBatches;
  /** True when a row is chosen without looking at others, so that the index may be read in any direction. */
  readonly anyOrder: boolean;
  /** Absent if only reading the rows tells which of them are chosen. */
  readonly counted?: CountedRows;
}

/** The same rows by their numbers. Both results are `undefined` as in `CaptureCounter`. */
interface CountedRows {
  count(): Promise<number | undefined>;
  /** The rows from `start` to `end`, after `skip` earlier ones. Later ones may follow. */
  around(start: number, end: number): Promise<{ readonly rows: RowBatches; readonly skip: number } | undefined>;
}

export interface SelectionContext {
  readonly captures: CaptureReader;
  /** Of the captures that the scope shows. */
  readonly counter?: CaptureCounter | undefined;
  readonly scope: AccessScope;
  readonly query: PywbQuery;
  /** Rows before it may be left out. It must not lie before the range, which must be read in ascending order. */
  readonly start?: Moment | undefined;
  /** What filters without a field are matched against; default: the line of a CDXJ index. */
  readonly lineOf?: (row: PywbRow) => string;
  readonly signal: AbortSignal;
}

/** @throws {CdxError} `BAD_QUERY` for filters */
export function createSelection(context: SelectionContext): Selection {
  const { captures, counter, scope, query, start, lineOf, signal } = context;
  const filters = createFilters(query.filters, lineOf);
  const range = { ...readRange(query), ...(start && { start }) };
  const scan = (part: CaptureRange) => captures.scan(scope.name, part, signal);
  const chosen = (batches: CaptureBatches) =>
    select(batches, { choose: createChooser(scope, query, filters), filters, signal });
  const anyOrder = !query.resolveRevisits && query.collapseTime === undefined;
  const selection: Selection = {
    rows: ({ from, to, descending = false }) =>
      chosen(scan({ ...range, descending, timeFrom: later(range.timeFrom, from), timeTo: earlier(range.timeTo, to) })),
    anyOrder,
  };
  if (counter === undefined || !anyOrder || query.filters.length > 0) return selection;
  const around: CountedRows["around"] = async (from, to) => {
    const excerpt = await counter.excerpt(range, from, to, signal);
    return excerpt && { rows: chosen(inSpans(scan, range, excerpt.spans)), skip: excerpt.skip };
  };
  return { ...selection, counted: { count: () => counter.count(range, signal), around } };
}

/** @param spans - within the range */
async function* inSpans(
  scan: (range: CaptureRange) => CaptureBatches,
  range: CaptureRange,
  spans: readonly Span[],
): CaptureBatches {
  for (const { from, to } of spans) {
    const isInside = ({ urlkey, timestamp }: StoredCapture) => urlkey !== to.urlkey || Number(timestamp) < to.timestamp;
    const keyTo = range.keyTo === undefined || range.keyTo === to.urlkey ? range.keyTo : onlyKey(to.urlkey).keyTo;
    for await (const batch of scan({ ...range, keyTo, start: from })) {
      const inside = batch.filter(isInside);
      yield inside;
      if (inside.length < batch.length) break;
    }
  }
}

/** The range that has to be read. Originals may lie before `from`, and in a range of several keys also after `to`. */
function readRange(query: PywbQuery): CaptureRange {
  const { keyFrom, keyTo } = query.range;
  const { resolveRevisits, from, to } = query;
  return {
    keyFrom,
    keyTo,
    timeFrom: resolveRevisits ? undefined : from,
    timeTo: resolveRevisits && keyTo !== undefined ? undefined : to,
    descending: false,
  };
}

function later(a: string | undefined, b: string | undefined): string | undefined {
  return a === undefined || (b !== undefined && b > a) ? b : a;
}

function earlier(a: string | undefined, b: string | undefined): string | undefined {
  return a === undefined || (b !== undefined && b < a) ? b : a;
}

type Chooser = (capture: StoredCapture) => PywbRow | undefined;

interface Steps {
  readonly choose: Chooser;
  readonly filters: RowFilters;
  readonly signal: AbortSignal;
}

async function* select(batches: CaptureBatches, steps: Steps): RowBatches {
  const { choose, filters, signal } = steps;
  let pauseAt = filters.worked + WORK_SHARE;
  for await (const batch of batches) {
    const rows: PywbRow[] = [];
    for (const capture of batch) {
      const row = choose(capture);
      if (row !== undefined) rows.push(row);
      if (filters.worked < pauseAt) continue;
      await setImmediate();
      signal.throwIfAborted();
      pauseAt = filters.worked + WORK_SHARE;
    }
    signal.throwIfAborted();
    if (rows.length > 0) yield rows;
  }
}

function createChooser(scope: AccessScope, query: PywbQuery, filters: RowFilters): Chooser {
  const resolve = query.resolveRevisits ? createResolver() : undefined;
  const isRepeated = query.collapseTime === undefined ? undefined : createCollapse(query.collapseTime);
  return (capture) => {
    if (!isVisible(scope, capture)) return undefined;
    const row: PywbRow = { capture, original: resolve?.(capture) };
    if (!isInTime(query, capture.timestamp) || !filters.keeps(row)) return undefined;
    return isRepeated?.(row) === true ? undefined : row;
  };
}

function isInTime({ from, to }: PywbQuery, timestamp: string): boolean {
  return (from === undefined || timestamp >= from) && (to === undefined || timestamp <= to);
}

/** Resolves a revisit to the first earlier response with the same digest. */
function createResolver(): (capture: StoredCapture) => StoredCapture | "none" {
  const originals = new Map<string, StoredCapture>();
  return (capture) => {
    const digest = digestKey(capture.digest);
    if (capture.mime === "warc/revisit") return originals.get(digest) ?? "none";
    if (digest === "-" || originals.has(digest)) return "none";
    for (const first of originals.keys()) {
      if (originals.size < MAX_ORIGINALS) break;
      originals.delete(first);
    }
    originals.set(digest, capture);
    return "none";
  };
}

/** True for a row whose status and first `digits` timestamp digits equal those of the previous row. */
function createCollapse(digits: number): (row: PywbRow) => boolean {
  let last: string | undefined;
  return (row) => {
    const token = `${row.capture.timestamp.slice(0, digits)} ${statusOf(row) ?? ""}`;
    const same = token === last;
    last = token;
    return same;
  };
}
