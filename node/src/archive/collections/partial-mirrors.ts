/**
 * Finds out whether a mirror lacks files of its owner, so that an export of it is not complete. It compares files, not
 * settings: a mirror may be limited, divided, suspended, not a custodian, or still copying.
 */
import type { CaptureIndex } from "../catalog/capture-index.ts";
import type { FileEvents } from "../storage/file-events.ts";
import { sumWith } from "./file-sum.ts";
import { isMirror, type MirrorStates } from "./mirror-states.ts";

interface Parts {
  readonly index: Pick<CaptureIndex, "read">;
  readonly mirrorStates: Pick<MirrorStates, "all">;
  readonly fileEvents: FileEvents;
}

/** False for a collection of this archive. An index file stands for its original. @throws {StorageError} */
export type LacksFiles = (collection: string) => Promise<boolean>;

const PAGE = 1_000;

export function createLacksFiles({ index, mirrorStates, fileEvents }: Parts): LacksFiles {
  let known = { until: fileEvents.next, sums: new Map<string, number>() };
  return async (collection) => {
    const state = mirrorStates.all.get(collection);
    if (!isMirror(state)) return false;
    if (known.until !== fileEvents.next) known = { until: fileEvents.next, sums: new Map() };
    const { sums } = known;
    const sum = sums.get(collection) ?? (await sumOfFiles(index, collection));
    sums.set(collection, sum);
    return sum !== state.fileSum;
  };
}

async function sumOfFiles(index: Parts["index"], collection: string): Promise<number> {
  let sum = 0;
  let before: number | undefined;
  do {
    const page = await index.read("blobs", { collection, before, limit: PAGE });
    for (const { hash, origin } of page) sum = sumWith(sum, origin?.original ?? hash);
    before = page[PAGE - 1]?.sequence;
  } while (before !== undefined);
  return sum;
}
