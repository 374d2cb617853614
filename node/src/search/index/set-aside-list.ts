/** The reported list of blobs that are set aside, newest first. All files of a volume may be lost at once. Pure. */
import type { SetAside } from "./index-writer.ts";

/** At most this many blobs are reported one by one as set aside. */
export const MAX_SET_ASIDE = 10_000;

/** Adds a blob, or replaces its entry. */
export function withSetAside(list: readonly SetAside[], blob: SetAside): readonly SetAside[] {
  const at = placeOf(list, blob.sequence);
  return list.toSpliced(at, Number(list[at]?.sequence === blob.sequence), blob).slice(0, MAX_SET_ASIDE);
}

/** A blob that is older than all those of a full list may be set aside, too. */
export function reasonSetAside(list: readonly SetAside[], sequence: number): string | undefined {
  const at = placeOf(list, sequence);
  if (at >= MAX_SET_ASIDE) return `this is assumed, because ${MAX_SET_ASIDE} or more newer files were set aside`;
  const blob = list[at];
  return blob?.sequence === sequence ? blob.reason : undefined;
}

/** The number of newer blobs. */
function placeOf(list: readonly SetAside[], sequence: number): number {
  let [low, high] = [0, list.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((list[middle]?.sequence ?? 0) > sequence) low = middle + 1;
    else high = middle;
  }
  return low;
}
