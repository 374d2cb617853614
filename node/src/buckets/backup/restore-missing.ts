/**
 * Restores a backup into a running archive: adds the files, settings and restrictions that the archive lacks, through
 * the upload path. It removes no file, and can be repeated after an interruption.
 */

import { createReadStream } from "node:fs";
import type { Readable } from "node:stream";
import { READ_ONLY } from "../../archive/bucket/access.ts";
import type { Bucket, StoredObject } from "../../archive/bucket/bucket.ts";
import { copyConcurrently } from "../../archive/bucket/copy-concurrently.ts";
import { namedArchive, openBucketOfSecret } from "../../archive/bucket/open-bucket.ts";
import { kindsWhere } from "../../archive/edits/edit-states.ts";
import type { Added, FileName, Kept } from "../../archive/history/file-state.ts";
import { mergeHistory, subjectKey } from "../../archive/history/merge.ts";
import { removalsFor } from "../../archive/history/merge-difference.ts";
import { type JournalHistory, readJournal, withdrawnSubjects } from "../../archive/history/merge-journal.ts";
import { isOtherVersion, type Outcomes, outcomesOf } from "../../archive/history/merge-outcome.ts";
import { standingValues } from "../../archive/history/merge-values.ts";
import { IngestError } from "../../archive/ingest/errors.ts";
import { lockedSecretsMessage } from "../../archive/secrets/locked-secrets.ts";
import type { SecretStore } from "../../archive/secrets/secret-store.ts";
import type { RestoreReport, RestoreRequest } from "../../contract/admin/backup-requests.ts";
import type { BackupLocation } from "../../contract/config/bucket-fields.ts";
import type { LastingWarnings } from "../../platform/lifecycle/lasting-warnings.ts";
import { type BackupReader, readBackups } from "./backup-reader.ts";
import { filesFolder, type StoredBackup } from "./bucket-layout.ts";
import { checkIntact } from "./check-intact.ts";
import type { ArchiveIdentity } from "./history.ts";
import { type LaterRestrictions, laterHistories, laterRestrictions } from "./later-restrictions.ts";
import { leftOutOf } from "./left-out.ts";
import { laterRecords } from "./mirror-records.ts";
import { mismatchedCollections, mismatchMessage } from "./mismatched-mirrors.ts";
import { reportedMessage } from "./requests.ts";
import { requiredRules } from "./required-rules.ts";
import {
  prepareCollection,
  type RestoreTarget,
  restoreSettings,
  restoreWithdrawals,
  writeEdits,
} from "./restore-restrictions.ts";
import { restoredOrigin } from "./restored-origin.ts";
import { restoredSecrets } from "./restored-secrets.ts";
import { reportTakedowns } from "./restored-takedowns.ts";
import { type SelectedBackup, selectBackup } from "./select-backup.ts";

export type RestoreProgress = Omit<RestoreReport, "request" | "state">;

export interface RestoreMissingParts extends Omit<RestoreRequest, "request">, RestoreTarget {
  readonly from: BackupLocation;
  readonly secrets: SecretStore;
  readonly lastingWarnings: Pick<LastingWarnings, "raise" | "dismiss">;
  readonly own: ArchiveIdentity;
  /** The node id of the archive, and its former ones. */
  readonly ownIds: readonly string[];
  /** Whether it is no error if the archive has no backup. */
  readonly ifPresent?: boolean;
  /** Recording a withdrawal deletes the object of that file in the archive's bucket. */
  readonly beforeWithdrawals?: ((restored: JournalHistory, signal: AbortSignal) => Promise<void>) | undefined;
  readonly onProgress: (progress: RestoreProgress) => void;
}

type MissingFile = (Added | Kept) & {
  /** It is a version of a file that was taken down, and goes into the trash. */
  readonly isGrown?: boolean;
};

interface RestorePlan extends Pick<RestoreReport, "leftOut"> {
  readonly missing: readonly MissingFile[];
  readonly withdrawn: number;
  /** The files that were withdrawn after the backup, here or in a later one. */
  readonly takedowns: readonly FileName[];
  /** Files that the archive has although its own backup records them as withdrawn. */
  readonly kept: readonly FileName[];
  readonly secretsProblem: string | undefined;
  /** Why later restrictions may be missing. */
  readonly doubt: string | undefined;
  /** By collection: why no files may be added to it. */
  readonly refusals: ReadonlyMap<string, string | undefined>;
}

/** @throws {BackupError} {BucketError} {PeerError} {StorageError} the files added so far stay */
export async function restoreMissing(parts: RestoreMissingParts, signal: AbortSignal): Promise<RestoreProgress> {
  await using bucket = await openBucketOfSecret(parts.from, READ_ONLY);
  const named = parts.archive ?? (await namedArchive(parts.from));
  const reader = await readBackups(bucket, signal);
  const { own, backup: at } = parts;
  // Unlike the setting of the bucket, an archive that the request names is meant exactly.
  const ifPresent = parts.ifPresent === true && (parts.archive === undefined || reader.backups.length === 0);
  const selected = await selectBackup(reader, { own, named, at, ifPresent }, bucket.name);
  if (selected === undefined) return { missing: 0, added: 0, withdrawn: 0, failed: 0 };
  const { backup } = selected;
  const {
    missing: lacking,
    withdrawn,
    leftOut,
    takedowns,
    refusals,
    kept,
    secretsProblem,
    doubt,
  } = await prepare(parts, reader, selected, signal);
  const objects = await objectsOf(bucket, backup, lacking, signal);
  const hasLeftFiles = (await reader.summary(backup)).leftAtSources !== undefined;
  const missing = lacking.filter(({ hash, origin }) => !hasLeftFiles || objects.has(hash) || origin?.kind !== "source");
  let progress: RestoreProgress = {
    backup: backup.at,
    archive: backup.archive,
    missing: missing.length,
    added: 0,
    withdrawn,
    ...(leftOut && { leftOut }),
    ...keptFiles(kept),
    ...(missing.length < lacking.length && { leftAtSources: lacking.length - missing.length }),
  };
  parts.onProgress(progress);
  await copyConcurrently(missing, async (entry) => {
    const object = objects.get(entry.hash);
    const problem = refusals.get(entry.collection);
    const open = object && (() => bucket.read(object, signal));
    const file = { ...entry, origin: restoredOrigin(entry.origin, backup.archive, parts.ownIds) };
    const outcome = problem === undefined ? await restoreFile(parts, file, open, signal) : { problem };
    progress =
      typeof outcome === "string"
        ? { ...progress, [outcome]: progress[outcome] + 1 }
        : { ...progress, failed: progress.failed + 1, message: progress.message ?? outcome.problem };
    parts.onProgress(progress);
  });
  await reportTakedowns(parts.services, { from: parts.from, archive: backup.archive, files: takedowns }, signal);
  if (progress.failed === 0) await parts.lastingWarnings.dismiss("volume-lost");
  const locked = lockedSecretsMessage(parts.secrets, parts.services.settings);
  const messages = [doubt, progress.message, secretsProblem, locked].filter((message) => message !== undefined);
  if (messages.length === 0) return progress;
  const failed = progress.failed + (secretsProblem === undefined ? 0 : 1);
  return { ...progress, failed, message: reportedMessage(messages.join("; ")) };
}

/** Restrictions are restored before any file, so that nothing is visible in between. */
async function prepare(
  parts: RestoreMissingParts,
  reader: BackupReader,
  selected: SelectedBackup,
  signal: AbortSignal,
): Promise<RestorePlan> {
  const { backup } = selected;
  const kinds = kindsWhere(({ liveRestore }) => liveRestore !== "skipped");
  const doubt = await checkIntact(reader, selected, () => reader.journal(selected.backup));
  if (doubt !== undefined) await parts.lastingWarnings.raise("restore-in-doubt", doubt);
  const later = await laterRestrictions(reader, selected, kinds);
  await parts.beforeWithdrawals?.(later.restored, signal);
  const live = await readJournal(createReadStream(parts.journal));
  const subjects = new Set([...later.subjects, ...withdrawnSubjects(live, later.restored)]);
  const merged = [later.merged, later.restored.history(subjects)].reduce(mergeHistory, live.history(subjects));
  const outcomes = outcomesOf(merged);
  const edits = later.restored.values;
  const mismatched = await mismatchedCollections(parts.services, edits);
  const isRestored = ({ collection = "" }: { readonly collection?: string | undefined }) => !mismatched.has(collection);
  const { name = parts.own.name, namespace } = (await reader.origin(backup)) ?? {};
  const isNamesake = name === parts.own.name;
  // Outside of Kubernetes, many archives have the same name.
  const isSameObject = isNamesake && namespace !== undefined && namespace === parts.own.namespace;
  const isOwn = isSameObject || parts.ownIds.includes(backup.archive);
  const found = isOwn ? await restoreOwn(parts, reader, selected) : undefined;
  const made = await restoreSettings(parts, {
    restored: standingValues(merged, edits).filter(isRestored),
    later: standingValues(merged, later.edits).filter(isRestored),
    isOwn,
  });
  const kept = await restoreWithdrawals(parts, live, removalsFor(live, outcomes).filter(isRestored), signal);
  const { missing, withdrawn } = await missingFiles(parts, { live, later, outcomes }, signal);
  const required = await requiredRules(reader, selected, made, doubt !== undefined);
  const refusals = new Map<string, string | undefined>();
  for (const name of new Set(missing.map((entry) => entry.collection))) {
    const ruling = parts.services.trials.parentOf(name);
    const mismatch = mismatched.has(ruling) ? mismatchMessage(ruling) : undefined;
    refusals.set(name, mismatch ?? (await prepareCollection(parts, ruling, required, [...edits, ...later.edits])));
  }
  return {
    missing,
    withdrawn: withdrawn.length,
    ...leftOutOf(outcomes, withdrawn),
    takedowns: [...later.files, ...withdrawn],
    refusals,
    kept: isOwn || isNamesake ? kept : [],
    doubt,
    secretsProblem: found?.damaged?.message,
  };
}

/** Secrets and the records of mirrors are taken only from the archive's own backups. */
async function restoreOwn(parts: RestoreMissingParts, reader: BackupReader, selected: SelectedBackup) {
  const found = await restoredSecrets(reader, selected);
  await parts.secrets.merge(found.secrets);
  const histories = [() => reader.journal(selected.backup), ...laterHistories(reader, selected)];
  await writeEdits(parts.services, await laterRecords(() => createReadStream(parts.journal), histories));
  return found;
}

function keptFiles(kept: readonly FileName[]): Pick<RestoreProgress, "failed" | "message"> {
  const [first] = kept;
  if (first === undefined) return { failed: 0 };
  const message = `the archive has ${kept.length} files that the backup records as withdrawn, such as ${first.hash} in "${first.collection}": withdraw them, or supersede the backup to keep them`;
  return { failed: kept.length, message };
}

interface Merged {
  readonly live: JournalHistory;
  readonly later: LaterRestrictions;
  readonly outcomes: Outcomes;
}

/** Asks the catalog, because the journal also lists lost files. */
async function missingFiles({ services }: RestoreMissingParts, merged: Merged, signal: AbortSignal) {
  const { live, later } = merged;
  const missing: MissingFile[] = [];
  const withdrawn = later.removed.filter((file) => !live.stateOf(file).isHeld);
  for (const [collection, copies] of Map.groupBy(later.restored.copies(), (copy) => copy.collection)) {
    const states = await services.history.states(
      collection,
      copies.map(({ hash }) => hash),
      signal,
    );
    const isHere = ({ hash, type }: Added | Kept) => states.get(hash)?.[type === "kept" ? "hasBytes" : "isHeld"];
    for (const copy of copies.filter((one) => !isHere(one))) {
      const file = restorable(copy, merged);
      if (file === undefined) withdrawn.push(copy);
      else missing.push(file);
    }
  }
  return { missing, withdrawn };
}

/** A restore ends no withdrawal of the running archive, and brings back nothing that has left its trash. */
function restorable(copy: Added | Kept, { live, outcomes }: Merged): MissingFile | undefined {
  const outcome = outcomes.get(subjectKey(copy));
  const isWithdrawn = live.stateOf(copy).cause !== undefined;
  if (outcome !== undefined && isOtherVersion(copy, outcome))
    return isWithdrawn ? undefined : { ...copy, isGrown: true };
  if (copy.type === "added") return isWithdrawn || outcome !== undefined ? undefined : copy;
  return outcome?.state === "hidden" && !live.eventsOf(copy).some(({ type }) => type === "discarded")
    ? copy
    : undefined;
}

async function objectsOf(
  bucket: Bucket,
  { archive }: StoredBackup,
  entries: readonly MissingFile[],
  signal: AbortSignal,
): Promise<ReadonlyMap<string, StoredObject>> {
  const wanted = new Set(entries.map(({ hash }) => hash));
  const objects = new Map<string, StoredObject>();
  const folder = filesFolder(archive);
  for await (const object of bucket.list(folder, signal)) {
    const hash = object.key.slice(folder.length);
    if (wanted.has(hash)) objects.set(hash, object);
  }
  return objects;
}

/** @param open - `undefined` when the bucket lacks the file */
async function restoreFile(
  { services }: RestoreMissingParts,
  file: MissingFile,
  open: (() => Readable) | undefined,
  signal: AbortSignal,
): Promise<"added" | "withdrawn" | { readonly problem: string }> {
  const { collection, hash, filename, size, origin, at, isGrown } = file;
  const remedy = "upload it again, or restore it from a peer";
  if (open === undefined) return { problem: `file ${hash} is not in the backup: ${remedy}` };
  const body = open();
  try {
    const options = { collection, filename, sizeBytes: size, sha256: hash, again: false, origin, isExempt: true };
    if (isGrown) {
      await services.withdrawals.keepInTrash({ collection, hash }, (trash) =>
        services.uploads.upload(body, { ...options, collection: trash }, signal),
      );
      return "withdrawn";
    }
    if (file.type === "added") await services.uploads.upload(body, options, signal);
    else
      await services.history.keepNew(file, file.shelf, (name) =>
        services.uploads.upload(body, { ...options, collection: name, receivedAt: at }, signal),
      );
    return "added";
  } catch (error) {
    if (!(error instanceof IngestError)) throw error;
    // An interrupted file is not a damaged one.
    signal.throwIfAborted();
    return error.code === "WITHDRAWN" ? "withdrawn" : { problem: `file ${hash} is damaged in the backup: ${remedy}` };
  } finally {
    body.destroy();
  }
}
