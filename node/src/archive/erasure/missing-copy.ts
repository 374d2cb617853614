/** Decides whether a restore or a failover has lost the copy of an original that is taken down. Pure. */
import type { Withdrawn } from "../history/file-state.ts";

/**
 * In one history, an ended erasure trashes its copy before any takedown of the original, and a person can trash the copy that
 * replaced an original only afterwards. The opposite order comes from two histories, and nobody has wanted to lose both files.
 *
 * @param copy - its withdrawal; `undefined` if the collection has never had it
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
