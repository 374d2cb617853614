/** Merges the journal with the restrictions in its newest backup, and applies those that it has lost. */

import { stat } from "node:fs/promises";
import { Readable } from "node:stream";
import { journalPart } from "../../archive/catalog/journal-state.ts";
import { RESTRICTING_KINDS } from "../../archive/edits/merge-edits.ts";
import type { FileName } from "../../archive/history/file-state.ts";
import { hideFile } from "../../archive/history/hide-file.ts";
import { type HistoryEvent, historyOf, mergeHistory, onlyRestrictions } from "../../archive/history/merge.ts";
import {
  decisionFor,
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

/** Unlike a restore, this hides files that the archive has. @returns those whose withdrawal was repeated */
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
  const removals = withoutOtherVersions(removalsFor(ours, outcomesOf(merged))).filter((removal) => {
    const { before, decision, state } = removal;
    const isAddedAgain = ours.eventsOf(removal).some((event) => isArrival(event) && cameAfter(event, sent));
    return before.isShown || state !== "erased" || !(isAddedAgain || (before.hasBytes && decision.cause === "trashed"));
  });
  await beforeErasing?.(
    removals.flatMap(({ state, hash, before }) => (state === "erased" && !before.hasBytes ? hash : [])),
  );
  const repeated: FileName[] = [];
  for (const removal of removals) if (await repeat(services, removal)) repeated.push(removal);
  return repeated.map(({ collection, hash }) => ({ collection, hash }));
}

async function repeat(services: RestoreTarget["services"], removal: Removal): Promise<boolean> {
  const { collection, hash, state, decision, isInMirror, before } = removal;
  const withVersions = state === "replaced" ? undefined : "returned";
  if (state !== "replaced" && (before.isShown || (before.hasBytes && state === "erased"))) {
    const { cause, by, isDateUnknown } = decision;
    return hideFile(services, removal, {
      cause,
      by,
      isDateUnknown,
      isInMirror,
      withVersions,
      isErased: state === "erased",
    });
  }
  // No bytes are at stake.
  await services.withdrawals.withdraw(collection, hash, AbortSignal.abort(), { ...decisionFor(removal), withVersions });
  return true;
}

const isArrival = ({ type, hash }: HistoryEvent): boolean =>
  hash !== undefined && (type === "added" || type === "readmitted");

/**
 * The lines lack the uploads, so only times can tell whether a withdrawal knew of one. They never decide whether
 * the file is shown.
 */
function cameAfter({ collection, hash = "", at }: HistoryEvent, sent: JournalHistory): boolean {
  const seconds = (time = ""): number => Math.floor(Date.parse(time) / 1_000);
  return seconds(at) > seconds(sent.stateOf({ collection, hash }).withdrawal?.at);
}
