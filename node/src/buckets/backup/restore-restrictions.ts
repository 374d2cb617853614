/**
 * The part of a restore into a running archive that comes before the files: settings, withdrawals and the rules of
 * collections. Where the archive and the backup differ, the stricter one wins.
 */

import type { ArchiveServices } from "../../archive/archive.ts";
import { copyConcurrently } from "../../archive/bucket/copy-concurrently.ts";
import type { Edit } from "../../archive/catalog/journal.ts";
import { editKey, journalPart, parsedLines } from "../../archive/catalog/journal-state.ts";
import type { RequiredCollection } from "../../archive/collections/collection-history.ts";
import { kindsWhere } from "../../archive/edits/edit-states.ts";
import { IDENTITY_KINDS } from "../../archive/edits/identity-edits.ts";
import { restrictedEdits } from "../../archive/edits/merge-edits.ts";
import { subjectKey } from "../../archive/history/merge.ts";
import { decisionFor, type Removal, withoutOtherVersions } from "../../archive/history/merge-difference.ts";
import type { JournalHistory } from "../../archive/history/merge-journal.ts";
import { closedInsteadOfDeleted } from "../../archive/history/merge-values.ts";
import { decodeEntry } from "../../archive/lifecycle/stored-entry.ts";
import type { CollectionConfig } from "../../contract/settings/collections.ts";
import { BackupError } from "./errors.ts";
import { reportedMessage } from "./requests.ts";
import { madeCollections, neededRules } from "./required-rules.ts";

export interface RestoreTarget {
  /** Path of the archive's journal. */
  readonly journal: string;
  readonly services: Pick<
    ArchiveServices,
    | "uploads"
    | "history"
    | "edits"
    | "settings"
    | "collectionList"
    | "trials"
    | "collections"
    | "withdrawals"
    | "mirrorStates"
    | "inheritedRules"
  >;
}

export interface RestoredEdits {
  /** The final values of the backup. */
  readonly restored: readonly Edit[];
  /** Those of later backups, of which only the restrictions apply. */
  readonly later: readonly Edit[];
  /** Whether this archive made the backup. Peers, tokens and the like belong to the archive that did. */
  readonly isOwn: boolean;
}

const PER_CALL = 1_000;

/**
 * Adds the values that the archive never had, and the restrictions of those that it has not seen. A value that it has
 * seen and replaced was changed on purpose.
 *
 * @returns the rules of collections that it had not seen
 */
export async function restoreSettings(
  { journal, services }: RestoreTarget,
  { restored, later, isOwn }: RestoredEdits,
): Promise<readonly CollectionConfig[]> {
  const kinds = kindsWhere(({ liveRestore }) => (isOwn ? liveRestore !== "skipped" : liveRestore === "content"));
  const addedKinds = kindsWhere(({ liveRestore }) => liveRestore === "content" || liveRestore === "settings");
  const offered = [...restored, ...later].filter(({ kind }) => kinds.has(kind));
  const { own, seen } = await ownValues(journal, offered);
  const isUnseen = (edit: Edit) => kinds.has(edit.kind) && !seen.has(version(edit));
  // A restore deletes no file, so a collection that this archive has is closed instead.
  const filled = (await services.collections.totals()).keys();
  const live = new Set([...filled, ...services.collectionList.all().map(({ name }) => name)]);
  const withoutDeletion = (edit: Edit): Edit => (live.has(edit.key) ? closedInsteadOfDeleted(edit) : edit);
  const isAdded = (edit: Edit) =>
    isUnseen(edit) && addedKinds.has(edit.kind) && edit.value !== null && !own.has(editKey(edit));
  const added = restored.filter(isAdded).map(withoutDeletion);
  const unseen = offered.filter(isUnseen).map(withoutDeletion).filter(isUnseen);
  const changes = [...added, ...restrictedEdits([...own.values(), ...added], unseen)];
  // Only the last value of each, so that no collection is open in between.
  const values = new Map(changes.map((edit) => [editKey(edit), edit]));
  await writeEdits(services, [...values.values()]);
  return madeCollections(unseen);
}

const moment = (edit: Edit): string => `${editKey(edit)} ${edit.editedAt}`;
const version = (edit: Edit): string => `${moment(edit)} ${JSON.stringify(edit.value)}`;

/** @returns the journal's last values of the offered kinds by `editKey`, and its versions from the moments of the offered ones */
async function ownValues(journal: string, offered: readonly Edit[]) {
  const moments = new Set(offered.map(moment));
  const kinds = new Set([...offered.map(({ kind }) => kind), ...IDENTITY_KINDS]);
  const own = new Map<string, Edit>();
  const seen = new Set<string>();
  for await (const { edit } of parsedLines(journalPart(journal), kinds)) {
    if (edit === undefined) continue;
    own.set(editKey(edit), edit);
    if (moments.has(moment(edit))) seen.add(version(edit));
  }
  return { own, seen };
}

/**
 * Records the withdrawals that the archive never had, so that no peer brings the files back. A file that it has is not
 * removed: it may have been uploaded on purpose, and be the only copy. The same holds for a longer version of the file.
 *
 * @returns such files
 */
export async function restoreWithdrawals(
  { services: { withdrawals } }: RestoreTarget,
  live: JournalHistory,
  removals: readonly Removal[],
  signal: AbortSignal,
): Promise<readonly Removal[]> {
  // The journal also lists lost files, which may still be repaired.
  const held = removals.filter(({ before }) => before.isHeld);
  const shown = new Set(held.map(({ decision }) => subjectKey(decision)));
  const wasWithdrawn = (file: Removal) =>
    live
      .eventsOf(file)
      .some(
        (event) =>
          event.type === "withdrawn" && event.cause !== "freed" && (event.cause !== "replaced" || file.replacement),
      );
  const kept: Removal[] = [];
  const unknown = withoutOtherVersions(removals).filter((one) => !(one.before.isShown && wasWithdrawn(one)));
  await copyConcurrently(unknown, async (removal) => {
    signal.throwIfAborted();
    const { collection, hash, before } = removal;
    const isHere = before.isShown || (before.cause === "replaced" && shown.has(subjectKey(removal)));
    // `unlessHeld` spares the trash, and files that arrive meanwhile.
    const options = { ...decisionFor(removal), unlessHeld: true };
    if (isHere || (await withdrawals.withdraw(collection, hash, signal, options)) === undefined) kept.push(removal);
  });
  return kept;
}

/**
 * Makes a collection as strict as it was in the backup, before files are added to it.
 *
 * @param edits - of the backup and of later ones
 * @returns why no files may be added; `undefined` if they may
 */
export async function prepareCollection(
  { services: { collectionList, inheritedRules } }: RestoreTarget,
  name: string,
  required: readonly RequiredCollection[],
  edits: readonly Edit[],
): Promise<string | undefined> {
  if (collectionList.isTrashed(name)) {
    // `restoreSettings` has added the restrictions to those that it gets back.
    if (edits.some(({ key, value }) => key === name && decodeEntry(value).is === "trashed")) return undefined;
    // The files would be erased with it, although nobody has deleted them.
    return `the collection "${name}" is in the trash: take it out and restore again`;
  }
  const current = collectionList.allAsWritten().find((collection) => collection.name === name);
  if (collectionList.isErased(name)) return `the collection "${name}" was deleted, so it is not restored`;
  if (current === undefined) return `the archive has no collection "${name}": add it and restore again`;
  const rules = neededRules(current, required);
  const isDeclared = collectionList.isDeclared(name);
  const custody = required.some(({ isInDoubt }) => isInDoubt) ? rules : undefined;
  if (rules !== undefined && !isDeclared) await collectionList.save(name, rules, "", custody);
  // Also if it is strict enough, which it may be only while its declaration is invalid, or until it gets one.
  await inheritedRules.keep(name, required);
  if (rules === undefined || !isDeclared) return undefined;
  // A mirror inherits none.
  if (inheritedRules.of(name) !== undefined) return undefined;
  return reportedMessage(new BackupError("LESS_RESTRICTED", { collection: name, rules }));
}

export async function writeEdits({ edits }: RestoreTarget["services"], values: readonly Edit[]): Promise<void> {
  for (let at = 0; at < values.length; at += PER_CALL) await edits.write(...values.slice(at, at + PER_CALL));
}
