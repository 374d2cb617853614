/** Merges the withdrawals in a record that a holder has returned with those of this archive. Pure. */
import type { Cause, FileName, FileState } from "../../../archive/history/file-state.ts";
import { type HistoryEvent, historyOf, mergeHistory, subjectKey } from "../../../archive/history/merge.ts";
import { outcomesOf } from "../../../archive/history/merge-outcome.ts";
import { causeOf, type FileWithdrawal } from "../../../protocol/collection-feed.ts";

type OwnFile = FileName & FileState;

/** Feeds have no times, and the merge needs only a name. */
const IN_FEED = "feed";

export interface MergedFiles {
  /** The record's withdrawal wins. */
  readonly withdrawn: readonly (OwnFile & { readonly cause: Cause })[];
  /** The record has brought them back, and they are erased here. Withdrawing them again could erase the last copies. */
  readonly disputed: readonly string[];
}

/** @param ours - the states of the files that the changes name */
export function mergeFiles(
  collection: string,
  ours: readonly OwnFile[],
  changes: readonly FileWithdrawal[],
): MergedFiles {
  const theirs = changes.map((change): HistoryEvent => {
    const file = { collection, hash: change.file, at: IN_FEED };
    return change.withdrawn
      ? { type: "withdrawn", ...file, cause: causeOf(change), by: "owner" }
      : { type: "readmitted", ...file };
  });
  const outcomes = outcomesOf(
    mergeHistory(historyOf(ours.flatMap(({ withdrawal }) => withdrawal ?? [])), historyOf(theirs)),
  );
  return {
    withdrawn: ours.flatMap((file) => {
      const { cause, at } = outcomes.get(subjectKey(file))?.decision ?? {};
      return at === IN_FEED && cause !== undefined && cause !== file.cause ? { ...file, cause } : [];
    }),
    disputed: ours.flatMap((file) => (outcomes.get(subjectKey(file))?.isDisputed && !file.hasBytes ? file.hash : [])),
  };
}
