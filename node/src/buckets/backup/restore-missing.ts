/**
 * Restores a backup into a running archive: adds the files, settings and restrictions that the archive lacks, through
 * the upload path. It removes no file, and can be repeated after an interruption.
 */

import { createReadStream } from "node:fs";
import { Readable } from "node:stream";
import { READ_ONLY } from "../../archive/bucket/access.ts";
import type { Bucket, StoredObject } from "../../archive/bucket/bucket.ts";
import { copyConcurrently } from "../../archive/bucket/copy-concurrently.ts";
import { openBucketOfSecret } from "../../archive/bucket/open-bucket.ts";
import { optionalSetting } from "../../archive/bucket/secret-files.ts";
import type { JournalEntry, Withdrawal } from "../../archive/catalog/journal.ts";
import { finalState, type JournalState } from "../../archive/catalog/journal-state.ts";
import { keyOf } from "../../archive/catalog/superseded-lines.ts";
import { kindsWhere } from "../../archive/edits/edit-states.ts";
import { IngestError } from "../../archive/ingest/errors.ts";
import { lockedSecretsMessage } from "../../archive/secrets/locked-secrets.ts";
import type { SecretStore } from "../../archive/secrets/secret-store.ts";
import { isTrash, withoutTrash } from "../../archive/trash/trashed-files.ts";
import { withoutFreeing } from "../../archive/withdrawals/freed-copies.ts";
import { type FileName, grownFromTakedowns } from "../../archive/withdrawals/known-versions.ts";
import type { RestoreReport, RestoreRequest } from "../../contract/backup-requests.ts";
import { type BackupReader, readBackups } from "./backup-reader.ts";
import { filesFolder, type StoredBackup } from "./bucket-layout.ts";
import type { ArchiveIdentity } from "./history.ts";
import { laterRestrictions } from "./later-restrictions.ts";
import { mismatchedCollections, mismatchMessage } from "./mismatched-mirrors.ts";
import { reportedMessage } from "./requests.ts";
import { requiredRules } from "./required-rules.ts";
import {
  batches,
  prepareCollection,
  type RestoreTarget,
  restoreSettings,
  restoreWithdrawals,
} from "./restore-restrictions.ts";
import { restoredSecrets } from "./restored-secrets.ts";
import { reportTakedowns } from "./restored-takedowns.ts";
import { type SelectedBackup, selectBackup } from "./select-backup.ts";

export type RestoreProgress = Omit<RestoreReport, "request" | "state">;

export interface RestoreMissingParts extends Omit<RestoreRequest, "request">, RestoreTarget {
  /** Folder with the settings of the bucket. */
  readonly from: string;
  readonly secrets: SecretStore;
  readonly own: ArchiveIdentity;
  /** The node id of the archive, and its former ones. */
  readonly ownIds: readonly string[];
  /** Whether it is no error if the archive has no backup. */
  readonly ifPresent?: boolean;
  readonly onProgress: (progress: RestoreProgress) => void;
}

interface RestorePlan {
  readonly missing: readonly JournalEntry[];
  readonly withdrawn: number;
  /** The files that were withdrawn after the backup, here or in a later one. */
  readonly takedowns: readonly FileName[];
  /** By `keyOf`: the files that have grown from one which was taken down here. They go into the trash. */
  readonly grown: ReadonlySet<string>;
  /** Files that the archive has although its own backup records them as withdrawn. */
  readonly kept: readonly Withdrawal[];
  readonly secretsProblem: string | undefined;
  /** By collection: why no files may be added to it. */
  readonly refusals: ReadonlyMap<string, string | undefined>;
}

/** @throws {BackupError} {BucketError} {PeerError} {StorageError} the files added so far stay */
export async function restoreMissing(parts: RestoreMissingParts, signal: AbortSignal): Promise<RestoreProgress> {
  await using bucket = await openBucketOfSecret(parts.from, READ_ONLY);
  const named = parts.archive ?? (await optionalSetting(parts.from, "archive"));
  const reader = await readBackups(bucket, signal);
  const { own, backup: at } = parts;
  // Unlike the setting of the bucket, an archive that the request names is meant exactly.
  const ifPresent = parts.ifPresent === true && (parts.archive === undefined || reader.backups.length === 0);
  const selected = await selectBackup(reader, { own, named, at, ifPresent }, bucket.name);
  if (selected === undefined) return { missing: 0, added: 0, withdrawn: 0, failed: 0 };
  const { backup } = selected;
  const {
    missing: lacking,
    grown,
    withdrawn,
    takedowns,
    refusals,
    kept,
    secretsProblem,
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
    ...keptFiles(kept),
    ...(missing.length < lacking.length && { leftAtSources: lacking.length - missing.length }),
  };
  parts.onProgress(progress);
  await copyConcurrently(missing, async (entry) => {
    const object = objects.get(entry.hash);
    const problem = refusals.get(entry.collection);
    const open = object && (() => bucket.read(object, signal));
    const outcome =
      problem === undefined
        ? await restoreFile(parts, { ...entry, isGrown: grown.has(keyOf(entry)) }, open, signal)
        : { problem };
    progress =
      typeof outcome === "string"
        ? { ...progress, [outcome]: progress[outcome] + 1 }
        : { ...progress, failed: progress.failed + 1, message: progress.message ?? outcome.problem };
    parts.onProgress(progress);
  });
  await reportTakedowns(parts.services, { from: parts.from, archive: backup.archive, files: takedowns }, signal);
  const locked = lockedSecretsMessage(parts.secrets, parts.services.settings);
  const messages = [progress.message, secretsProblem, locked].filter((message) => message !== undefined);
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
  const state = withoutFreeing(await finalState(reader.journal(backup), kinds));
  const {
    withdrawals: lines,
    edits: laterEdits,
    files: takedowns,
  } = await laterRestrictions(reader, selected, () => createReadStream(parts.journal));
  const later = await finalState(Readable.from(lines, { objectMode: false }));
  const edits = [...state.edits.values()];
  const mismatched = await mismatchedCollections(parts.services, edits);
  const isRestored = ({ collection = "" }: { readonly collection?: string | undefined }) => !mismatched.has(collection);
  const { name = parts.own.name, namespace } = (await reader.origin(backup)) ?? {};
  const isNamesake = name === parts.own.name;
  // Outside of Kubernetes, many archives have the same name.
  const isSameObject = isNamesake && namespace !== undefined && namespace === parts.own.namespace;
  const isOwn = isSameObject || parts.ownIds.includes(backup.archive);
  const found = isOwn ? await restoredSecrets(reader, selected) : undefined;
  if (found !== undefined) await parts.secrets.merge(found.secrets);
  const made = await restoreSettings(parts, {
    restored: edits.filter(isRestored),
    later: laterEdits.filter(isRestored),
    isOwn,
  });
  const kept = await restoreWithdrawals(
    parts,
    [...new Map([...state.withdrawals, ...later.withdrawals]).values()].filter(isRestored),
    signal,
  );
  const { missing, withdrawn } = await missingFiles(
    parts,
    new Map([...state.files, ...later.files]),
    new Set(later.withdrawals.keys()),
    signal,
  );
  const required = await requiredRules(reader, selected, made);
  const refusals = new Map<string, string | undefined>();
  for (const collection of new Set(missing.map((entry) => entry.collection))) {
    const name = withoutTrash(collection);
    const mismatch = mismatched.has(name) ? mismatchMessage(name) : undefined;
    refusals.set(collection, mismatch ?? (await prepareCollection(parts, name, required, [...edits, ...laterEdits])));
  }
  return {
    missing,
    grown: await grownFromTakedowns(state, parts.services.withdrawals.isTakenDown),
    withdrawn: withdrawn.length,
    takedowns: [...takedowns, ...withdrawn],
    refusals,
    kept: isOwn || isNamesake ? kept : [],
    secretsProblem: found?.damaged?.message,
  };
}

function keptFiles(kept: readonly Withdrawal[]): Pick<RestoreProgress, "failed" | "message"> {
  const [first] = kept;
  if (first === undefined) return { failed: 0 };
  const message = `the archive has ${kept.length} files that the backup records as withdrawn, such as ${first.hash} in "${first.collection}": withdraw them, or supersede the backup to keep them`;
  return { failed: kept.length, message };
}

async function missingFiles(
  { services: { holdings } }: RestoreMissingParts,
  files: JournalState["files"],
  keptOut: ReadonlySet<string>,
  signal: AbortSignal,
): Promise<Readonly<Record<"missing" | "withdrawn", readonly JournalEntry[]>>> {
  const missing: JournalEntry[] = [];
  const withdrawn: JournalEntry[] = [];
  for (const [collection, entries] of Map.groupBy(files.values(), (entry) => entry.collection)) {
    for (const batch of batches(entries)) {
      const hashes = batch.map(({ hash }) => hash);
      const held = await holdings.heldOf(collection, hashes, signal);
      const withdrawnHere = await holdings.withdrawnOf(collection, hashes, signal);
      for (const entry of batch.filter(({ hash }) => !held.has(hash))) {
        if (withdrawnHere.has(entry.hash) || keptOut.has(keyOf(entry))) withdrawn.push(entry);
        else missing.push(entry);
      }
    }
  }
  return { missing, withdrawn };
}

async function objectsOf(
  bucket: Bucket,
  { archive }: StoredBackup,
  entries: readonly JournalEntry[],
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
  { collection, hash, filename, size, origin, receivedAt, isGrown }: JournalEntry & { readonly isGrown: boolean },
  open: (() => Readable) | undefined,
  signal: AbortSignal,
): Promise<"added" | "withdrawn" | { readonly problem: string }> {
  const remedy = "upload it again, or restore it from a peer";
  if (open === undefined) return { problem: `file ${hash} is not in the bucket: ${remedy}` };
  const body = open();
  try {
    const options = { collection, filename, sizeBytes: size, sha256: hash, again: false, origin, isExempt: true };
    if (isGrown) {
      await services.withdrawals.keepInTrash({ collection, hash }, (trash) =>
        services.uploads.upload(body, { ...options, collection: trash }, signal),
      );
      return "withdrawn";
    }
    await services.uploads.upload(body, isTrash(collection) ? { ...options, receivedAt } : options, signal);
    return "added";
  } catch (error) {
    if (!(error instanceof IngestError)) throw error;
    // An interrupted file is not a damaged one.
    signal.throwIfAborted();
    return error.code === "WITHDRAWN" ? "withdrawn" : { problem: `file ${hash} is damaged in the bucket: ${remedy}` };
  } finally {
    body.destroy();
  }
}
