/** Keeps a capture of an index file, which needs a holder, from hiding the same capture in a file of this archive. */
import type { CaptureReader, StoredCapture } from "../archive/catalog/stored-capture.ts";
import type { DamageList } from "../archive/integrity/damaged-files.ts";

/** Captures of one key and second that may wait for the next batch. */
const MAX_WAITING = 1_000;

const isIndexed = ({ original }: StoredCapture): boolean => original !== undefined;
const idOf = ({ urlkey, url, timestamp, type, status }: StoredCapture): string =>
  `${timestamp} ${type} ${status} ${urlkey} ${url}`;

type Batch = readonly StoredCapture[];
type Damaged = Pick<DamageList, "has">;

export function preferringCopies(captures: CaptureReader, damaged: Damaged): CaptureReader {
  return { scan: (...range) => preferred(captures.scan(...range), damaged) };
}

/** Not a closure: creating a generator function for each request is slow. */
async function* preferred(batches: AsyncIterable<Batch>, damaged: Damaged): AsyncGenerator<Batch, void> {
  let waiting: Batch = [];
  for await (const next of batches) {
    if (waiting.length === 0 && !next.some(isIndexed)) {
      yield next;
      continue;
    }
    const batch = [...waiting, ...next];
    const end = settledEnd(batch);
    waiting = batch.slice(end);
    if (end > 0) yield withoutCopied(batch.slice(0, end), damaged);
  }
  if (waiting.length > 0) yield withoutCopied(waiting, damaged);
}

function withoutCopied(batch: Batch, damaged: Damaged): Batch {
  const copied = new Set(batch.filter((one) => !isIndexed(one) && !damaged.has(one.hash)).map(idOf));
  return batch.filter((one) => !isIndexed(one) || !copied.has(idOf(one)));
}

/** The copy of a capture at the end of a batch may be in the next one. */
function settledEnd(batch: readonly StoredCapture[]): number {
  const last = batch.at(-1);
  const start = batch.findLastIndex((one) => one.timestamp !== last?.timestamp || one.urlkey !== last?.urlkey) + 1;
  return batch.length - start > MAX_WAITING ? batch.length : start;
}
