/** Removes the last fragments of withdrawn text from the databases of this member. */

import type { JournalService } from "../archive.ts";
import type { OffloadService } from "../services/offload-service.ts";
import type { SiteListService } from "../services/site-list.ts";
import type { WithdrawalService } from "../services/withdrawal-service.ts";

export interface TextServices {
  readonly offloads: Pick<OffloadService, "lastSequence" | "withdrawnAfter">;
  readonly withdrawals: Pick<WithdrawalService, "textIndex" | "textScrubbedUpTo">;
  readonly siteList: Pick<SiteListService, "rewrite">;
  readonly journal: Pick<JournalService, "place">;
}

/**
 * Takes the next step. Repeat it until it returns true.
 *
 * @param awaited - the sequence up to which the text of withdrawn files must be gone
 * @param cleanUpTo - the sequence up to which it has left the places outside this volume
 */
export async function removeText(
  { offloads, siteList, withdrawals }: TextServices,
  { awaited, cleanUpTo }: { readonly awaited: number; readonly cleanUpTo: number },
  signal: AbortSignal,
): Promise<boolean> {
  const firstAfter = async (done: number): Promise<number> =>
    (await offloads.withdrawnAfter(done, 1, signal))[0]?.sequence ?? Number.POSITIVE_INFINITY;
  if ((await firstAfter(Math.min(withdrawals.textScrubbedUpTo(), cleanUpTo))) <= awaited) return false;
  // One after the other, because each needs free space.
  if (!(await siteList.rewrite(signal))) return false;
  const unwritten = await firstAfter(withdrawals.textIndex.rewrittenUpTo());
  if (unwritten <= awaited) withdrawals.textIndex.rewrite(unwritten);
  return unwritten > awaited;
}

/** `removeText` for a read replica, whose sequence numbers differ from the primary's. The length of the journal is the same. */
export function textRemover(services: TextServices): (journalBytes: number, signal: AbortSignal) => Promise<boolean> {
  const sequences = new Map<number, number>();
  return async (journalBytes, signal) => {
    if ((await services.journal.place(signal)).bytes < journalBytes) return false;
    const awaited = sequences.getOrInsert(journalBytes, await services.offloads.lastSequence(signal));
    return removeText(services, { awaited, cleanUpTo: awaited }, signal);
  };
}
