/** Reads the captures of a key once. The pages of a site ask for the same resources again and again, each at its own time. */
import type { CaptureRange, CaptureReader, StoredCapture } from "../../archive/catalog/stored-capture.ts";

/** A key with more captures is looked up in the index each time. */
const MAX_ROWS_OF_KEY = 60;
const MAX_ROWS = 20_000;

/** For one collection. */
export function rememberingKeys(index: CaptureReader): CaptureReader {
  const known = new Map<string, readonly StoredCapture[]>();
  let rows = 0;

  async function rowsOf(collection: string, range: CaptureRange, signal: AbortSignal) {
    const remembered = known.get(range.keyFrom);
    if (remembered !== undefined) return remembered;
    const found: StoredCapture[] = [];
    const all = { ...range, timeFrom: undefined, timeTo: undefined, descending: false };
    for await (const batch of index.scan(collection, all, signal)) if (found.push(...batch) > MAX_ROWS_OF_KEY) break;
    if (rows > MAX_ROWS) {
      known.clear();
      rows = 0;
    }
    rows += 1 + found.length;
    known.set(range.keyFrom, found);
    return found;
  }

  return {
    async *scan(collection, range, signal) {
      const all = range.keyTo === undefined ? await rowsOf(collection, range, signal) : undefined;
      if (all === undefined || all.length > MAX_ROWS_OF_KEY) {
        yield* index.scan(collection, range, signal);
        return;
      }
      const { timeFrom = "", timeTo = ":" } = range;
      const found = all.filter(({ timestamp }) => timestamp >= timeFrom && timestamp <= timeTo);
      if (found.length > 0) yield range.descending ? found.reverse() : found;
    },
  };
}
