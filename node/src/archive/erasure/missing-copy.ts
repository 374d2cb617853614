/**
 * The erasure of a page replaces a file, the original, by a copy without the page. This module decides whether a restore or a
 * failover has lost that copy although the original is taken down. Pure.
 */
import type { Withdrawn } from "../history/file-state.ts";

/**
 * Whether the rewritten copy of an original that is taken down was lost by accident. A copy in the trash was put there on
 * purpose in two cases: the erasure was cancelled (`isUndone`) and trashed the copy before somebody took the original down; or
 * the erasure took the original down, and a person trashed the copy afterwards. The opposite order of the two times arises only
 * when a restore or a failover merges two histories of the archive. Then nobody has chosen to lose both files.
 *
 * @param copy - `held` if the collection has the copy, its withdrawal if it has left, and `undefined` if it was never there
 */
export function isCopyMissing(
  {
    isUndone,
    takenDownAt = "",
  }: { readonly isUndone?: boolean | undefined; readonly takenDownAt?: string | undefined },
  copy: "held" | Pick<Withdrawn, "cause" | "at"> | undefined,
): boolean {
  if (copy === undefined) return isUndone !== true;
  if (copy === "held" || copy.cause !== "trashed") return false;
  const [trashedMs, takenDownMs] = [Date.parse(copy.at), Date.parse(takenDownAt)];
  return isUndone === true ? trashedMs > takenDownMs : trashedMs < takenDownMs;
}
