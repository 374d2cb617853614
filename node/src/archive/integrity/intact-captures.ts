/** Keeps a missing or damaged file from hiding the same capture in an intact one, such as the file that replaced it. */
import type { CaptureReader, StoredCapture } from "../catalog/stored-capture.ts";
import type { DamageList } from "./damaged-files.ts";

const idOf = ({ url, timestamp, type }: StoredCapture): string => `${timestamp} ${type} ${url}`;

export function preferringIntact(captures: CaptureReader, damaged: Pick<DamageList, "has" | "size">): CaptureReader {
  if (damaged.size === 0) return captures;
  return {
    async *scan(...range) {
      for await (const batch of captures.scan(...range)) {
        const intact = new Set(batch.filter(({ hash }) => !damaged.has(hash)).map(idOf));
        yield batch.filter((capture) => !damaged.has(capture.hash) || !intact.has(idOf(capture)));
      }
    },
  };
}
