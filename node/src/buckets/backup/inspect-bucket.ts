/** Compares the backups in a bucket with the archive, lists them, and checks that new ones can be written. */

import { stat } from "node:fs/promises";
import { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { fencedAccess, READ_ONLY } from "../../archive/bucket/access.ts";
import type { Bucket } from "../../archive/bucket/bucket.ts";
import { copyConcurrently } from "../../archive/bucket/copy-concurrently.ts";
import { BucketError } from "../../archive/bucket/errors.ts";
import { namedArchive, openBucketOfSecret } from "../../archive/bucket/open-bucket.ts";
import { journalPart } from "../../archive/catalog/journal-state.ts";
import {
  type CountedBackup,
  LISTED_BACKUPS,
  type ListedBackup,
  type MissingKey,
} from "../../contract/admin/backup-requests.ts";
import type { BackupConfig } from "../../contract/config/config-schema.ts";
import type { WriteFence } from "../../platform/lifecycle/write-fence.ts";
import { type BackupReader, readBackups } from "./backup-reader.ts";
import { probeKey, type StoredBackup } from "./bucket-layout.ts";
import { knownFacts } from "./continuity.ts";
import { BackupError } from "./errors.ts";
import { type History, lastUncheckedBackup, readHeads, readHistory } from "./history.ts";
import { findMissingKey, type KeyHolder } from "./missing-key.ts";
import { OwnJournal } from "./own-journal.ts";
import { selectBackup } from "./select-backup.ts";

export interface Inspected extends KeyHolder {
  readonly place: BackupConfig;
  readonly fence: WriteFence;
  /** Path of the journal. */
  readonly journal: string;
}

/** Both lists are newest first, and as long as the status allows. */
export interface BucketFindings {
  /** Of the archive's node id. */
  readonly backups: CountedBackup[];
  readonly uncontinued: CountedBackup[];
  readonly missingKey: MissingKey | undefined;
  readonly lastUnchecked: string | undefined;
}

export interface Comparison {
  readonly reader: BackupReader;
  readonly history: History;
  readonly uncontinued: readonly StoredBackup[];
  readonly missingKey: MissingKey | undefined;
  readonly lastUnchecked: string | undefined;
  /** Length of the journal that was compared. */
  readonly end: number;
  readonly ownJournal: OwnJournal;
}

export async function compareWithBucket(
  bucket: Bucket,
  { journal, ...holder }: Inspected,
  signal: AbortSignal,
): Promise<Comparison> {
  const reader = await readBackups(bucket, signal);
  const history = await readHistory(reader, holder.own);
  const missingKey = await findMissingKey(reader, history, holder);
  const lastUnchecked = await lastUncheckedBackup(reader, history);
  const ownJournal = new OwnJournal(journal);
  const heads: StoredBackup[] = [];
  for (const head of history.heads) if (!(await ownJournal.contains(reader, head))) heads.push(head);
  const uncontinuedBy = await readHeads(reader, { ...history, heads });
  // Only now, because the archive keeps adding restrictions to the newest backup.
  const end = (await stat(journal)).size;
  const uncontinued = heads.length === 0 ? [] : uncontinuedBy(await knownFacts(journalPart(journal, 0, end)));
  return { reader, history, lastUnchecked, uncontinued, missingKey, end, ownJournal };
}

export async function findingsOf(
  { reader, uncontinued, missingKey, lastUnchecked }: Omit<Comparison, "history" | "end" | "ownJournal">,
  nodeId: string,
): Promise<BucketFindings> {
  const own = reader.backups.filter(({ archive }) => archive === nodeId);
  return {
    backups: await counted(reader, own.slice(-LISTED_BACKUPS)),
    uncontinued: await counted(reader, uncontinued.slice(-LISTED_BACKUPS)),
    lastUnchecked,
    missingKey,
  };
}

/** @throws {BucketError} {PeerError} a backup would fail */
export async function checkBucket(inspected: Inspected, signal: AbortSignal): Promise<BucketFindings> {
  await using bucket = await openBucketOfSecret(inspected.place.destination, fencedAccess(inspected.fence));
  await checkPermissions(bucket, inspected, signal);
  return await findingsOf(await compareWithBucket(bucket, inspected, signal), inspected.own.nodeId);
}

async function checkPermissions(bucket: Bucket, { place, own }: Inspected, signal: AbortSignal): Promise<void> {
  const key = probeKey(own.nodeId);
  await bucket.write(key, Readable.from([Buffer.from("permission check\n")]), signal);
  const written = await bucket.find(key, signal);
  if (written !== undefined) await text(bucket.read(written, signal));
  await bucket.delete(key, signal).catch((error: unknown) => {
    const needsDeletion = place.copies !== undefined || place.ageSeconds !== undefined;
    if (needsDeletion || !(error instanceof BucketError)) throw error;
  });
}

/**
 * The backups of all archives, newest first.
 *
 * @throws {BucketError} {PeerError}
 */
export async function listBackups(inspected: Inspected, signal: AbortSignal): Promise<readonly ListedBackup[]> {
  const { place, own } = inspected;
  await using bucket = await openBucketOfSecret(place.destination, READ_ONLY);
  const { reader, uncontinued } = await compareWithBucket(bucket, inspected, signal);
  const named = await namedArchive(place.destination);
  const selected = await selectBackup(reader, { own, named }, bucket.name).catch((error: unknown) => {
    if (error instanceof BackupError) return undefined;
    throw error;
  });
  return (await counted(reader, reader.backups)).map((row) => {
    const isRow = (one: StoredBackup | undefined) => one?.archive === row.archive && one.at === row.backup;
    return { ...row, isDefault: isRow(selected?.backup), isUncontinued: uncontinued.some(isRow) };
  });
}

async function counted(reader: BackupReader, backups: readonly StoredBackup[]): Promise<CountedBackup[]> {
  await copyConcurrently(backups, async (backup) => void (await reader.origin(backup)));
  const rows: CountedBackup[] = [];
  // One at a time, because a backup without a summary is counted in memory.
  for (const backup of backups.toReversed()) {
    const { files, leftAtSources } = await reader.summary(backup);
    rows.push({ backup: backup.at, archive: backup.archive, files, ...(leftAtSources ? { leftAtSources } : {}) });
  }
  return rows;
}
