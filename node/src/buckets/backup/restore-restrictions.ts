/**
 * The part of a restore into a running archive that comes before the files: settings, withdrawals and the rules of
 * collections. Where the archive and the backup differ, the stricter one wins.
 */

import { createReadStream } from "node:fs";
import { stat } from "node:fs/promises";
import { Readable } from "node:stream";
import type { ArchiveServices } from "../../archive/archive.ts";
import { copyConcurrently } from "../../archive/bucket/copy-concurrently.ts";
import type { Edit, Withdrawal } from "../../archive/catalog/journal.ts";
import { editKey, finalState, journalPart, parsedLines } from "../../archive/catalog/journal-state.ts";
import { ONLY_FILES } from "../../archive/catalog/selected-lines.ts";
import { keyOf } from "../../archive/catalog/superseded-lines.ts";
import { kindsWhere } from "../../archive/edits/edit-states.ts";
import { IDENTITY_KINDS } from "../../archive/edits/identity-edits.ts";
import { restrictedEdits } from "../../archive/edits/merge-edits.ts";
import { IngestError } from "../../archive/ingest/errors.ts";
import { isFreed, withoutFreeing } from "../../archive/withdrawals/freed-copies.ts";
import { FREED_COPY } from "../../archive/withdrawals/freed-copy-edit.ts";
import { applicable, isReplacement, takedownsAmong } from "../../archive/withdrawals/replacements.ts";
import { trashedIn } from "../../contract/collection-rules.ts";
import type { CollectionConfig } from "../../contract/settings/collections.ts";
import { knownFacts, replacementFact, withdrawalFact } from "./continuity.ts";
import { BackupError } from "./errors.ts";
import { hasLines } from "./own-journal.ts";
import { reportedMessage } from "./requests.ts";
import { closedInsteadOfDeleted, madeCollections, neededRules } from "./required-rules.ts";

export interface RestoreTarget {
  /** Path of the archive's journal. */
  readonly journal: string;
  readonly services: Pick<
    ArchiveServices,
    "uploads" | "holdings" | "edits" | "settings" | "collectionList" | "collections" | "withdrawals" | "mirrorStates"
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
/** Usually more than was written since the last backup. */
const RECENT_BYTES = 8 * 1024 ** 2;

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
  const withoutDeletion = (edit: Edit): Edit => closedInsteadOfDeleted(edit, live);
  const isAdded = (edit: Edit) =>
    isUnseen(edit) && addedKinds.has(edit.kind) && edit.value !== null && !own.has(editKey(edit));
  const added = restored.filter(isAdded).map(withoutDeletion);
  const unseen = offered.filter(isUnseen).map(withoutDeletion).filter(isUnseen);
  const changes = [...added, ...restrictedEdits([...own.values(), ...added], unseen)];
  // Only the last value of each, so that no collection is open in between.
  const values = new Map(changes.map((edit) => [editKey(edit), edit]));
  for (const batch of batches([...values.values()])) await services.edits.write(...batch);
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
 * @returns the withdrawals of such files
 */
export async function restoreWithdrawals(
  { journal, services: { withdrawals } }: RestoreTarget,
  restored: readonly Withdrawal[],
  signal: AbortSignal,
): Promise<readonly Withdrawal[]> {
  if (restored.length === 0) return [];
  const known = await knownFacts(createReadStream(journal));
  const unknown = restored.filter((withdrawal) => !known.has(withdrawalFact(keyOf(withdrawal))));
  const kept: Withdrawal[] = [];
  await copyConcurrently(unknown, async (withdrawal) => {
    signal.throwIfAborted();
    const { collection, hash, replacedBy } = withdrawal;
    const isReplacedHere = known.has(replacementFact(keyOf(withdrawal)));
    if (isReplacedHere && isReplacement(withdrawal)) return;
    const isHere = isReplacedHere ? await hasLongerVersion(withdrawals, withdrawal) : known.has(keyOf(withdrawal));
    // The journal also lists lost files, which may still be repaired. `unlessHeld` is for those that arrive meanwhile.
    const recorded = isHere
      ? undefined
      : await withdrawals.withdraw(collection, hash, signal, {
          evenIfUnknown: true,
          unlessHeld: true,
          cause: replacedBy ? "replaced" : "takedown",
          successor: replacedBy,
        });
    if (recorded === undefined) kept.push(withdrawal);
  });
  return kept;
}

async function hasLongerVersion(
  withdrawals: ArchiveServices["withdrawals"],
  { collection, hash }: Withdrawal,
): Promise<boolean> {
  try {
    await withdrawals.checkLongest(collection, hash, false);
    return false;
  } catch (error) {
    if (error instanceof IngestError && error.code === "REPLACED") return true;
    throw error;
  }
}

/**
 * Applies the lines that this archive added to its backup, as far as its journal has lost them. Unlike a restore, this
 * removes a file, unless it arrived after its withdrawal.
 *
 * @returns the withdrawals that were repeated
 */
export async function applyRestrictions(target: RestoreTarget, lines: string): Promise<readonly Withdrawal[]> {
  const { journal, services } = target;
  // This runs at each start, and nothing is lost as a rule.
  const recent = Math.max(0, (await stat(journal)).size - RECENT_BYTES);
  if (await hasLines(lines, () => journalPart(journal, recent))) return [];
  const { files, edits, withdrawals } = withoutFreeing(await finalState(Readable.from(lines, { objectMode: false })));
  await restoreSettings(target, { restored: [], later: [...edits.values()], isOwn: true });
  const takedowns = takedownsAmong([...withdrawals.values()], files);
  const repeated: Withdrawal[] = [];
  for (const withdrawal of await applicableTo(journal, await lostWithdrawals(journal, withdrawals))) {
    if ((await isFreed(services.edits, withdrawal)) === true) continue;
    // Does not wait for the search index, which may be rebuilding.
    await services.withdrawals.withdraw(withdrawal.collection, withdrawal.hash, AbortSignal.abort(), {
      evenIfUnknown: true,
      cause: withdrawal.replacedBy ? "replaced" : "takedown",
      successor: withdrawal.replacedBy,
      keepIn: takedowns.get(withdrawal) ? "trash" : undefined,
      keptAt: takedowns.get(withdrawal),
      withVersions: takedowns.has(withdrawal) ? "returned" : undefined,
    });
    repeated.push(withdrawal);
  }
  return repeated;
}

async function applicableTo(journal: string, lost: readonly Withdrawal[]): Promise<readonly Withdrawal[]> {
  if (!lost.some(isReplacement)) return lost;
  const { files, withdrawals } = withoutFreeing(await finalState(journalPart(journal), new Set([FREED_COPY])));
  return applicable(lost, { holds: (key) => files.has(key), withdrawals: withdrawals.values() });
}

/** Those that the journal neither has, nor has overruled with a later line. */
async function lostWithdrawals(
  journal: string,
  withdrawals: ReadonlyMap<string, Withdrawal>,
): Promise<readonly Withdrawal[]> {
  if (withdrawals.size === 0) return [];
  const lost = new Map(withdrawals);
  const seconds = (time: string): number => Math.floor(Date.parse(time) / 1_000);
  const covers = (own: Withdrawal, other: Withdrawal): boolean =>
    seconds(own.withdrawnAt) >= seconds(other.withdrawnAt) && (!isReplacement(own) || isReplacement(other));
  for await (const { entry, withdrawal } of parsedLines(journalPart(journal), ONLY_FILES)) {
    const file = entry ?? withdrawal;
    const other = file && lost.get(keyOf(file));
    if (other === undefined) continue;
    const isKnown = withdrawal !== undefined && covers(withdrawal, other);
    const isOverruled = entry !== undefined && seconds(entry.receivedAt) > seconds(other.withdrawnAt);
    if (isKnown || isOverruled) lost.delete(keyOf(other));
  }
  return [...lost.values()];
}

/**
 * Makes a collection as strict as it was in the backup, before files are added to it.
 *
 * @param edits - of the backup and of later ones
 * @returns why no files may be added; `undefined` if they may
 */
export async function prepareCollection(
  { services: { collectionList } }: RestoreTarget,
  name: string,
  required: readonly CollectionConfig[],
  edits: readonly Edit[],
): Promise<string | undefined> {
  if (collectionList.isTrashed(name)) {
    // `restoreSettings` has added the restrictions to those that it gets back.
    if (edits.some(({ key, value }) => key === name && trashedIn(value) !== undefined)) return undefined;
    // The files would be erased with it, although nobody has deleted them.
    return `the collection "${name}" is in the trash: take it out and restore again`;
  }
  const current = collectionList.allAsWritten().find((collection) => collection.name === name);
  if (collectionList.deleted().includes(name)) return `the collection "${name}" was deleted, so it is not restored`;
  if (current === undefined) return `the archive has no collection "${name}": add it and restore again`;
  const rules = neededRules(current, required);
  if (rules === undefined) return undefined;
  if (!collectionList.isDeclared(name)) {
    await collectionList.save(name, rules, "");
    return undefined;
  }
  return reportedMessage(new BackupError("LESS_RESTRICTED", { collection: name, rules }));
}

export function* batches<T>(items: readonly T[]): Generator<readonly T[], void> {
  for (let at = 0; at < items.length; at += PER_CALL) yield items.slice(at, at + PER_CALL);
}
