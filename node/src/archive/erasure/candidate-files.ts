/** Narrows the search of an erasure down to the files that can have its pages, without a pass over all files. */
import type { AddressInTime } from "../../model/takedowns/address-in-time.ts";
import type { CaptureIndex } from "../catalog/capture-index.ts";
import type { HiddenCaptures } from "../withdrawals/hidden-captures.ts";
import { variantsOf } from "../withdrawals/hidden-preview.ts";
import { erasedCaptures } from "./page-scope.ts";

type Index = Pick<CaptureIndex, "read" | "scan">;

interface Candidates {
  /** Sorted. They include each file up to `last` that has one of the pages. */
  readonly sequences: readonly number[];
  /** The last file that the takedown index covers. The caller must search all later ones. */
  readonly last: number;
}

/** @param only - limits the search to one collection, without its trash and quarantine */
export async function candidateFiles(
  index: Index,
  pages: readonly AddressInTime[],
  only: string | undefined,
  signal: AbortSignal,
): Promise<Candidates> {
  const { file: before } = await index.read("takedownPosition", undefined as never, signal);
  if (before === 1) return { sequences: [], last: 0 };
  // First, so that a file whose attached records are stored meanwhile is found in one of the two ways.
  const found = new Set(await index.read("untracedFiles", { before, only }, signal));
  for (const ranges of pages.map(erasedCaptures)) {
    const { collections, files } = await index.read("pageTraces", { ranges, only }, signal);
    for (const sequence of files) found.add(sequence);
    for (const collection of collections)
      for (const hash of await filesWithKeys(index, collection, ranges, signal))
        found.add((await index.read("sequenceOf", { collection, hash }, signal)) ?? before);
  }
  return { sequences: [...found].filter((one) => one < before).sort((a, b) => a - b), last: before - 1 };
}

async function filesWithKeys(index: Index, collection: string, ranges: readonly HiddenCaptures[], signal: AbortSignal) {
  const hashes = new Set<string>();
  for (const range of [...ranges, ...(await variantsOf(index, { collection, ranges }, signal))])
    for await (const batch of index.scan(collection, { ...range, descending: false, withRepeated: true }, signal))
      for (const { hash } of batch) hashes.add(hash);
  return hashes;
}
