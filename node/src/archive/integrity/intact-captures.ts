/** Keeps a missing or damaged file from hiding the same capture in an intact one, such as the file that replaced it. */
import type { CaptureRange, CaptureReader, StoredCapture } from "../catalog/stored-capture.ts";
import type { DamageList } from "./damaged-files.ts";

const idOf = ({ url, timestamp, type }: StoredCapture): string => `${timestamp} ${type} ${url}`;
const recordOf = (capture: StoredCapture): string => `${capture.status} ${capture.digest} ${idOf(capture)}`;

export function preferringIntact(captures: CaptureReader, damaged: Pick<DamageList, "has" | "size">): CaptureReader {
  if (damaged.size === 0) return captures;
  const isIntact = ({ hash }: StoredCapture): boolean => !damaged.has(hash);
  return {
    async *scan(collection, range, signal) {
      for await (const batch of captures.scan(collection, range, signal)) {
        const intact = new Set(batch.filter(isIntact).map(idOf));
        const kept = batch.filter((capture) => isIntact(capture) || !intact.has(idOf(capture)));
        const lost = kept.filter((capture) => !isIntact(capture));
        const again = rangeInCopies(range, lost);
        const byRecord = await intactByRecord(again && captures.scan(collection, again, signal), isIntact);
        yield kept.map((capture) => (isIntact(capture) ? capture : (byRecord.get(recordOf(capture)) ?? capture)));
      }
    },
  };
}

/** The catalog leaves out a copy while its original is stored, even a damaged one. Only the lookup of one URL asks again. */
function rangeInCopies(range: CaptureRange, lost: readonly StoredCapture[]): CaptureRange | undefined {
  if (lost.length === 0 || range.keyTo !== undefined) return undefined;
  const times = lost.map(({ timestamp }) => timestamp).sort();
  return { ...range, timeFrom: times[0], timeTo: times.at(-1), withRepeated: true };
}

async function intactByRecord(
  batches: AsyncIterable<readonly StoredCapture[]> | undefined,
  isIntact: (capture: StoredCapture) => boolean,
): Promise<ReadonlyMap<string, StoredCapture>> {
  const found = new Map<string, StoredCapture>();
  for await (const batch of batches ?? []) for (const one of batch.filter(isIntact)) found.set(recordOf(one), one);
  return found;
}
