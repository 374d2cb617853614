/** Merges the journal with the lines that this archive has added to its backup, and applies those that it has lost. */
import { stat } from "node:fs/promises";
import { Readable } from "node:stream";
import { journalPart } from "../../archive/catalog/journal-state.ts";
import { RESTRICTING_KINDS } from "../../archive/edits/merge-edits.ts";
import type { FileName } from "../../archive/history/file-state.ts";
import { type HistoryEvent, historyOf, mergeHistory, onlyRestrictions } from "../../archive/history/merge.ts";
import {
  decisionFor,
  marksFor,
  type Removal,
  removalsFor,
  withoutOtherVersions,
} from "../../archive/history/merge-difference.ts";
import { type JournalHistory, readJournal } from "../../archive/history/merge-journal.ts";
import { outcomesOf } from "../../archive/history/merge-outcome.ts";
import { standingValues } from "../../archive/history/merge-values.ts";
import { MIRROR_STATE } from "../../archive/lifecycle/stored-flags.ts";
import { hasLines } from "./own-journal.ts";
import { type RestoreTarget, restoreSettings } from "./restore-restrictions.ts";

/** Usually more than was written since the last backup. */
const RECENT_BYTES = 8 * 1024 ** 2;

/** Unlike a restore, this removes files. @returns those whose withdrawal was repeated */
export async function applyRestrictions(
  target: RestoreTarget,
  lines: string,
  beforeErasing?: (hashes: readonly string[]) => Promise<void>,
): Promise<readonly FileName[]> {
  const { journal, services } = target;
  // This runs at each start, and nothing is lost as a rule.
  const recent = Math.max(0, (await stat(journal)).size - RECENT_BYTES);
  if (await hasLines(lines, () => journalPart(journal, recent))) return [];
  const { hashes, values } = await readJournal(Readable.from([lines]), { kinds: RESTRICTING_KINDS });
  const ours = await readJournal(journalPart(journal), { hashes: hashes() });
  // The lines do not say which collections are mirrors.
  const mirrors = ours.values.flatMap((edit) => (edit.kind === MIRROR_STATE ? `${JSON.stringify(edit)}\n` : []));
  const sent = await readJournal(Readable.from([...mirrors, lines]));
  const seen = ours.events.filter((event) => isArrival(event) && !cameAfter(event, sent));
  const merged = mergeHistory(ours.history(), onlyRestrictions(historyOf([...seen, ...sent.events])));
  await restoreSettings(target, { restored: [], later: standingValues(merged, values), isOwn: true });
  const removals = withoutOtherVersions(removalsFor(ours, outcomesOf(merged))).flatMap((removal): Removal | [] => {
    if (
      removal.state !== "erased" ||
      !ours.eventsOf(removal).some((event) => isArrival(event) && cameAfter(event, sent))
    )
      return removal;
    return removal.before.isShown ? { ...removal, state: "hidden", isDisputed: true } : [];
  });
  await beforeErasing?.(removals.flatMap(({ state, hash }) => (state === "erased" ? hash : [])));
  for (const removal of removals) {
    for (const mark of marksFor(removal, new Date().toISOString())) await services.edits.write(mark);
    // Does not wait for the search index, which may be rebuilding.
    await services.withdrawals.withdraw(removal.collection, removal.hash, AbortSignal.abort(), {
      ...decisionFor(removal),
      withVersions: removal.state === "replaced" ? undefined : "returned",
    });
  }
  return removals.map(({ collection, hash }) => ({ collection, hash }));
}

const isArrival = ({ type, hash }: HistoryEvent): boolean =>
  hash !== undefined && (type === "added" || type === "readmitted");

/**
 * The lines lack the uploads, so only times can tell whether a withdrawal knew of one. They decide between erasing the file
 * and keeping it in the trash, never whether it is shown.
 */
function cameAfter({ collection, hash = "", at }: HistoryEvent, sent: JournalHistory): boolean {
  const seconds = (time = ""): number => Math.floor(Date.parse(time) / 1_000);
  return seconds(at) > seconds(sent.stateOf({ collection, hash }).withdrawal?.at);
}
