/**
 * Reads several collections as one: their visible captures in a single order. A record that is in more than one
 * collection is returned once.
 */
import { type AccessScope, isVisible } from "../../archive/catalog/access.ts";
import type { CaptureRange, CaptureReader, StoredCapture } from "../../archive/catalog/stored-capture.ts";
import { compareLines } from "./cdxj.ts";

/** A scope that hides nothing, because each collection's own rules have already been applied. */
export function openScope(name: string): AccessScope {
  return { name, cutoff: undefined };
}

/** The collection name passed to the resulting reader is ignored. */
export function joinCaptures(captures: CaptureReader, scopes: readonly AccessScope[]): CaptureReader {
  return {
    scan: (_name, range, signal) => {
      const parts = scopes.map((scope) => visible(captures.scan(scope.name, range, signal), scope));
      return mergeCaptures(parts, range);
    },
  };
}

type Batches = AsyncGenerator<readonly StoredCapture[], void>;
type Part = AsyncIterator<readonly StoredCapture[]>;

/** @param parts - scans of the same range, without empty batches. Of equal records, that of the first part is kept. */
export function mergeCaptures(
  parts: readonly AsyncIterable<readonly StoredCapture[]>[],
  { descending }: Pick<CaptureRange, "descending">,
): AsyncIterable<readonly StoredCapture[]> {
  const [only] = parts;
  if (only !== undefined && parts.length === 1) return only;
  const started = parts.map((part) => part[Symbol.asyncIterator]());
  return merged(started, descending ? -1 : 1);
}

async function* visible(batches: AsyncIterable<readonly StoredCapture[]>, scope: AccessScope): Batches {
  for await (const batch of batches) {
    const shown = batch.filter((capture) => isVisible(scope, capture));
    if (shown.length > 0) yield shown.map((capture) => ({ ...capture, collection: scope.name }));
  }
}

interface Cursor {
  readonly batches: Part;
  readonly batch: readonly StoredCapture[];
  at: number;
}

async function* merged(parts: readonly Part[], direction: 1 | -1): Batches {
  const isRepeated = repetitions();
  try {
    let open = (await Promise.all(parts.map(nextBatch))).filter((cursor) => cursor !== undefined);
    while (open.length > 0) {
      const { taken, ended } = takeUntilOneEnds(open, direction);
      const fresh = taken.filter((capture) => !isRepeated(capture));
      if (fresh.length > 0) yield fresh;
      const next = await nextBatch(ended.batches);
      open = open.flatMap((cursor) => (cursor === ended ? (next ?? []) : cursor));
    }
  } finally {
    await Promise.all(parts.map(async (part) => part.return?.()));
  }
}

/** The next capture can be chosen only while every collection has one buffered. */
function takeUntilOneEnds(open: readonly Cursor[], direction: 1 | -1) {
  const taken: StoredCapture[] = [];
  for (;;) {
    const first = firstOf(open, direction);
    taken.push(headOf(first));
    first.at += 1;
    if (first.at === first.batch.length) return { taken, ended: first };
  }
}

async function nextBatch(batches: Part): Promise<Cursor | undefined> {
  const next = await batches.next();
  return next.done === true ? undefined : { batches, batch: next.value, at: 0 };
}

function firstOf(cursors: readonly Cursor[], direction: 1 | -1): Cursor {
  return cursors.reduce((first, cursor) => (direction * compare(headOf(cursor), headOf(first)) < 0 ? cursor : first));
}

function headOf({ batch, at }: Cursor): StoredCapture {
  return batch[at] as StoredCapture;
}

function compare(a: StoredCapture, b: StoredCapture): number {
  return compareLines(a.urlkey, b.urlkey) || Number(a.timestamp) - Number(b.timestamp);
}

/** Detects repeated records. Copies of a record have the same key and time, so they are adjacent. */
function repetitions(): (capture: StoredCapture) => boolean {
  let moment = "";
  const records = new Set<string>();
  return ({ urlkey, timestamp, hash, place }) => {
    const current = `${timestamp} ${urlkey}`;
    if (current !== moment) records.clear();
    moment = current;
    const record = `${hash} ${place.offset} ${place.skip}`;
    if (records.has(record)) return true;
    records.add(record);
    return false;
  };
}
