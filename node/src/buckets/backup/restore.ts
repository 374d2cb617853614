/**
 * Fills the folder of a new archive from a backup in a bucket, before the archive is opened. The journal comes last: a
 * folder whose journal lists a file is never touched, and an interrupted restore resumes with the missing files.
 */

import { createReadStream } from "node:fs";
import { appendFile, rename, rm } from "node:fs/promises";
import { Readable } from "node:stream";
import { READ_ONLY } from "../../archive/bucket/access.ts";
import { BucketError } from "../../archive/bucket/errors.ts";
import { namedArchive, openBucketOfSecret } from "../../archive/bucket/open-bucket.ts";
import { catalogFiles } from "../../archive/catalog/calls.ts";
import { type Edit, parseLine } from "../../archive/catalog/journal.ts";
import { truncateDigests } from "../../archive/catalog/journal-digests.ts";
import type { JournalPosition } from "../../archive/catalog/journal-page.ts";
import { editKey, finalState } from "../../archive/catalog/journal-state.ts";
import { RESTRICTING_KINDS, restrictedEdits } from "../../archive/edits/merge-edits.ts";
import { type JournalHistory, mergeJournals, readJournal } from "../../archive/history/merge-journal.ts";
import { outcomesOf } from "../../archive/history/merge-outcome.ts";
import { closedIfDisputed } from "../../archive/history/merge-values.ts";
import { requireIntactLines } from "../../archive/journal-fixity/damaged-lines.ts";
import { prepareStoppedJournal } from "../../archive/journal-fixity/inspect-journal.ts";
import { isNameUnknown, type ReplicaSource } from "../../archive/replica/primary-recovery.ts";
import type { SecretStore } from "../../archive/secrets/secret-store.ts";
import { storedRules } from "../../contract/collections/collection-rules.ts";
import type { BackupLocation } from "../../contract/config/bucket-fields.ts";
import type { NodeConfig } from "../../contract/config/config-schema.ts";
import type { CollectionConfig } from "../../contract/settings/collections.ts";
import { COLLECTIONS, DEFAULT_COLLECTION } from "../../contract/settings/collections.ts";
import { dataFiles } from "../../platform/config/data-files.ts";
import { readIfExists, writeDurably } from "../../platform/files/durable-file.ts";
import { syncFolder } from "../../platform/files/folder-sync.ts";
import { anySignal } from "../../platform/lifecycle/any-signal.ts";
import type { LastingWarnings } from "../../platform/lifecycle/lasting-warnings.ts";
import type { NodeState } from "../../platform/lifecycle/node-state.ts";
import type { Logger } from "../../platform/observability/logging.ts";
import type { Identity } from "../offload/own-folder.ts";
import { leftOutMessage } from "./backup-messages.ts";
import { readBackups } from "./backup-reader.ts";
import { checkIntact } from "./check-intact.ts";
import { draftRestore } from "./draft-restore.ts";
import { BackupError } from "./errors.ts";
import { editsIn, namesFiles } from "./journal-lines.ts";
import { recordMissingFiles } from "./missing-files.ts";
import { madeCollections, neededRules, type RestoredRules, requiredRules } from "./required-rules.ts";
import { restoreFiles } from "./restore-files.ts";
import { recordRestoredBackup } from "./restored-backup.ts";
import type { RestoredSecrets } from "./restored-secrets.ts";
import type { RestoredTakedowns } from "./restored-takedowns.ts";
import { selectBackup } from "./select-backup.ts";
import { describeUnrestored } from "./unrestored.ts";

export interface RestoreParts {
  readonly config: NodeConfig;
  readonly from: BackupLocation;
  readonly secrets: Pick<SecretStore, "merge" | "keepDamaged">;
  readonly identity: () => Identity;
  readonly nodeId: () => string;
  /** Opens connections to the pods that may be read replicas. */
  readonly replicas: () => readonly ReplicaSource[];
  /** Whether this archive has made a backup with files. */
  readonly hasBackedUpFiles: () => boolean;
  readonly state: Pick<NodeState, "check">;
  readonly lastingWarnings: Pick<LastingWarnings, "raise">;
  readonly logger: Logger;
}

const REPLICA_RESPONSE_MS = 10_000;

/** @throws {BackupError} {BucketError} {PeerError} {StorageError} the archive must not start empty then */
export async function restore(parts: RestoreParts, signal: AbortSignal): Promise<void> {
  const { config, from, nodeId, logger } = parts;
  const { dataDir } = config;
  const { journal } = dataFiles(dataDir);
  await using bucket = await openBucketOfSecret(from, READ_ONLY);
  const named = await namedArchive(from);
  const reader = await readBackups(bucket, signal).catch((error: unknown) => {
    if (!(error instanceof BucketError && error.code === "NO_MARKER")) throw error;
    throw new BackupError("NOT_THE_FOLDER", { ...error.details, isClaim: config.namespace !== undefined });
  });
  const { name, namespace, restoreBackup: at, restoreIfPresent: ifPresent } = config;
  const own = { nodeId: nodeId(), name, namespace };
  const selected = await selectBackup(reader, { own, named, at, ifPresent }, bucket.name);
  const hasFiles = selected !== undefined && (await namesFiles(reader.journal(selected.backup)));
  if (!hasFiles) reportEmptyStart(parts, bucket.name, await describeUnrestored(reader, own.nodeId));
  if (selected === undefined) return;
  const { backup } = selected;
  // An archive without files gets here at each start, and its own backup would undo its later changes.
  if ((await readIfExists(journal)) && !hasFiles) return;
  logger.info({ archive: backup.archive, backupOf: backup.at }, "restoring a backup");
  if (await readIfExists(journal)) {
    // The settings in this journal become a part of the restored one.
    prepareStoppedJournal(catalogFiles(dataDir));
    await requireIntactLines(journal, signal);
  }
  const draft = `${journal}.restored`;
  const mayBeContinued = (end: JournalPosition) => mayBeContinuedByReplica(parts, end, signal);
  const drafted = await draftRestore({ bucket, reader, selected, draft, mayBeContinued }, signal);
  const damage = await checkIntact(reader, selected, () => createReadStream(draft));
  const doubt = damage && `${damage}; the backup's personal tokens and roles of groups are revoked`;
  if (doubt !== undefined) {
    logger.warn(doubt);
    await parts.lastingWarnings.raise("restore-in-doubt", doubt);
  }
  const { deferred } = drafted;
  const { edits: later, files: withdrawn, restored } = drafted.later;
  const collections = await editsIn(createReadStream(draft), new Set([COLLECTIONS.editKind]));
  const edits = new Map(collections.map((edit) => [editKey(edit), edit]));
  const required = await requiredRules(
    reader,
    selected,
    madeCollections([...edits.values(), ...later]),
    doubt !== undefined,
  );
  const filled = new Set(restored.copies().flatMap(({ type, collection }) => (type === "added" ? collection : [])));
  const { edits: deferredEdits } = await finalState(Readable.from(deferred, { objectMode: false }));
  const deferredRules = await requiredRules(reader, selected, madeCollections([...deferredEdits.values()]));
  const rules: RestoredRules = { filled: [...filled], required: [...required, ...deferredRules] };
  await writeDurably(dataFiles(dataDir).restoredRules, JSON.stringify(rules));
  const files = await restoreFiles({ ...parts, backups: bucket, selected, draft, drafted }, signal);
  await recordMissingFiles(dataDir, files.missing);
  await appendFile(draft, defaultRulesLine(edits, required));
  if (doubt !== undefined) await revokeAccess(draft);
  await keepOwnValues(dataDir, draft, [...later, ...required.map(rulesEdit)], restored);
  await restoreSecrets(parts, drafted.secrets);
  await writeDurably(dataFiles(dataDir).restoredRestrictions, deferred);
  const takedowns: RestoredTakedowns = { from, archive: backup.archive, files: withdrawn };
  await writeDurably(dataFiles(dataDir).restoredTakedowns, JSON.stringify(takedowns));
  // The backup may be older than the use of an invitation.
  await rm(dataFiles(dataDir).invitationEpoch, { force: true });
  const { report } = drafted.later;
  if (report.leftOut) logger.warn(leftOutMessage(report.leftOut));
  await recordRestoredBackup(dataDir, backup, await reader.summary(backup), report, own);
  truncateDigests(journal, 0);
  await rename(draft, journal);
  await syncFolder(dataDir);
  await files.installIndexes?.();
  logger.info({ files: drafted.held.size, missing: files.missing.length }, "restored the backup; indexing its files");
}

function reportEmptyStart(parts: RestoreParts, location: string, others: string | undefined): void {
  const { config, state, logger, hasBackedUpFiles } = parts;
  const empty = `${location} has no backup with files for this archive's key or its name "${config.name}", so it has started empty`;
  if (others === undefined) {
    logger.info(empty);
    return;
  }
  const cause = `${empty}; there are backups of ${others}`;
  logger.warn(cause);
  // In Kubernetes a replacement keeps its name, and the archives of other tenants often share the bucket.
  if (config.namespace === undefined)
    state.check("backup-not-restored", () => (hasBackedUpFiles() ? undefined : cause));
}

/** Tokens and roles also open private collections, and the revocation of any of them may be lost. */
async function revokeAccess(draft: string): Promise<void> {
  const edits = await editsIn(createReadStream(draft), new Set(["token", "login-role"]));
  const last = new Map(edits.map((edit) => [editKey(edit), edit]));
  const editedAt = new Date().toISOString();
  const revocations = [...last.values()]
    .filter(({ value }) => value !== null)
    .map(({ kind, key }): Edit => ({ kind, key, value: null, author: "", editedAt }));
  await appendFile(draft, revocations.map((edit) => `${JSON.stringify(edit)}\n`).join(""));
}

async function restoreSecrets(parts: RestoreParts, { secrets, damaged }: RestoredSecrets): Promise<void> {
  await parts.secrets.merge(secrets);
  if (damaged === undefined) return;
  parts.logger.error(damaged.message);
  await parts.secrets.keepDamaged(damaged.text);
}

/** A replica that does not respond now may do so when the files are restored. */
async function mayBeContinuedByReplica(
  { replicas }: RestoreParts,
  end: JournalPosition,
  signal: AbortSignal,
): Promise<boolean> {
  const within = anySignal([signal, AbortSignal.timeout(REPLICA_RESPONSE_MS)]);
  const responses = replicas().map(async (replica) => {
    try {
      const page = await replica.page(end, false, within);
      return page !== undefined && page.lines.length > 0;
    } catch (error) {
      return !isNameUnknown(error);
    } finally {
      await replica.close();
    }
  });
  return (await Promise.all(responses)).includes(true);
}

/** Without a stored entry, the built-in `default` would be public, although the former configuration restricted it. */
function defaultRulesLine(edits: ReadonlyMap<string, Edit>, required: readonly CollectionConfig[]): string {
  const rules = neededRules(DEFAULT_COLLECTION, required);
  const edit = rules && rulesEdit({ ...rules, name: DEFAULT_COLLECTION.name });
  return edit === undefined || edits.has(editKey(edit)) ? "" : `${JSON.stringify(edit)}\n`;
}

function rulesEdit({ name, ...rules }: CollectionConfig): Edit {
  const value = storedRules(rules);
  return {
    kind: COLLECTIONS.editKind,
    key: name,
    value,
    collection: name,
    author: "",
    editedAt: new Date().toISOString(),
  };
}

/**
 * Settings made before the restore take precedence over those in the backup, unless they are less strict.
 *
 * @param later - of later backups, and of the former configuration
 */
async function keepOwnValues(
  dataDir: string,
  draft: string,
  later: readonly Edit[],
  backedUp: JournalHistory,
): Promise<void> {
  const { journal, catalog } = dataFiles(dataDir);
  const edits = () => editsIn(createReadStream(draft), RESTRICTING_KINDS);
  const restored = new Map((await edits()).map((edit) => [editKey(edit), edit]));
  // Without a line that a crash left incomplete.
  const own = ((await readIfExists(journal)) ?? "").split("\n").slice(0, -1);
  const ours = await readJournal(Readable.from([own.join("\n")]));
  const outcomes = outcomesOf(mergeJournals(backedUp, ours));
  const withoutDeletion = (line: string): string => {
    const { edit } = parseLine(line);
    const kept = edit && closedIfDisputed(edit, outcomes);
    return `${kept === edit ? line : JSON.stringify(kept)}\n`;
  };
  await appendFile(draft, own.map(withoutDeletion).join(""));
  const stricter = restrictedEdits(await edits(), [...restored.values(), ...later]);
  await appendFile(draft, stricter.map((edit) => `${JSON.stringify(edit)}\n`).join(""), { flush: true });
  // Its values came from a different journal.
  for (const suffix of ["", "-wal", "-shm"]) await rm(`${catalog}${suffix}`, { force: true });
}
