/**
 * Finds out whether a mirror lacks files of its owner, so that an export of it is not complete. It compares files, not
 * settings: a mirror may be limited, divided, suspended, not a custodian, or still copying.
 */
import type { CaptureIndex } from "../catalog/capture-index.ts";
import { sumWith } from "./file-sum.ts";
import { isMirror, type MirrorStates } from "./mirror-states.ts";

interface Parts {
  readonly index: Pick<CaptureIndex, "read">;
  readonly mirrorStates: Pick<MirrorStates, "all">;
}

/** False for a collection of this archive. An index file stands for its original. @throws {StorageError} */
export type LacksFiles = (collection: string) => Promise<boolean>;

const PAGE = 1_000;

export function createLacksFiles({ index, mirrorStates }: Parts): LacksFiles {
  const known = new Map<string, { readonly version: string; readonly sum: number }>();
  return async (collection) => {
    const state = mirrorStates.all.get(collection);
    if (!isMirror(state)) return false;
    const [newest] = await index.read("blobs", { collection, before: undefined, limit: 1 });
    const version = `${newest?.sequence} ${(await index.read("lastWithdrawn", collection))?.sequence}`;
    const before = known.get(collection);
    const sum = before?.version === version ? before.sum : await sumOfFiles(index, collection);
    known.set(collection, { version, sum });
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
