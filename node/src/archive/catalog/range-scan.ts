/**
 * Reads a range of captures in batches. The index is sorted by key, so a scan for a period passes the entries of all other
 * times. Once that has cost as much as reading the files of the period would, it takes the rest from these files.
 */
import type { CatalogReads, ScanBatch, ScanInput, ScanPosition } from "./calls.ts";
import type { CaptureRange, StoredCapture } from "./stored-capture.ts";

/** Rows per call. Batches grow slowly, because most callers stop early, and each row can cost a page of the database. */
const FIRST_BATCH = 64;
const GROWTH = 1.5;
const BATCH = 1_000;

export interface ScanSource {
  readonly read: <N extends keyof CatalogReads>(
    name: N,
    input: Parameters<CatalogReads[N]>[0],
    signal?: AbortSignal,
  ) => Promise<ReturnType<CatalogReads[N]>>;
  readonly batch: (input: ScanInput) => Promise<ScanBatch>;
}

export async function* scanRange(
  source: ScanSource,
  { collection, range }: { readonly collection: string; readonly range: CaptureRange },
  signal: AbortSignal,
): AsyncGenerator<readonly StoredCapture[], void> {
  let after: ScanPosition | undefined = range.start && { ...range.start, id: 0 };
  let [shortBatches, nextAttempt] = [0, 1];
  for (let limit = FIRST_BATCH; ; limit = Math.min(BATCH, Math.floor(limit * GROWTH))) {
    signal.throwIfAborted();
    const { captures, next }: ScanBatch = await source.batch({ collection, range, after, limit });
    if (captures.length > 0) yield captures;
    after = next;
    if (captures.length < limit) shortBatches += 1;
    if (after !== undefined && shortBatches === nextAttempt) {
      nextAttempt *= 2;
      after = yield* fromFiles(source, { collection, range, after }, shortBatches, signal);
    }
    if (after === undefined) return;
  }
}

/** @returns where the index has to continue; `undefined` at the end of the range */
async function* fromFiles(
  source: ScanSource,
  rest: Omit<ScanInput, "limit">,
  calls: number,
  signal: AbortSignal,
): AsyncGenerator<readonly StoredCapture[], ScanPosition | undefined> {
  let { collection, after } = rest;
  const found = await source.read("periodIds", { ...rest, calls }, signal);
  if (found === undefined) return after;
  for (let at = 0; at < found.ids.length; at += BATCH) {
    const ids = Array.from(found.ids.subarray(at, at + BATCH));
    const captures = await source.read("capturesOf", { collection, ids, lastFile: found.lastFile }, signal);
    const last = captures[ids.length - 1];
    // A file has left in the meantime, and another may have its captures now.
    if (last === undefined) return after;
    yield captures;
    after = { urlkey: last.urlkey, timestamp: Number(last.timestamp), id: ids.at(-1) ?? 0 };
  }
  return undefined;
}
