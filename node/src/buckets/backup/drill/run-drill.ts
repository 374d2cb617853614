/** One restore drill: the steps of a restore for the journal and a sample of files. It only reads the bucket. */
import { rm, statfs } from "node:fs/promises";
import { READ_ONLY } from "../../../archive/bucket/access.ts";
import type { Bucket, StoredObject } from "../../../archive/bucket/bucket.ts";
import { openBucketOfSecret } from "../../../archive/bucket/open-bucket.ts";
import { fingerprint } from "../../../archive/bucket/send-file.ts";
import type { BlobStore } from "../../../archive/storage/blob-store.ts";
import { createFileBlobStore } from "../../../archive/storage/file-blob-store.ts";
import type { BackupLocation } from "../../../contract/config/bucket-fields.ts";
import type { DrillEvidence } from "../../../contract/reports/backup-drill.ts";
import { dataFiles } from "../../../platform/config/data-files.ts";
import { type BackupReader, readBackups } from "../backup-reader.ts";
import type { BackupsParts } from "../backups.ts";
import { fileKey, summaryKey } from "../bucket-layout.ts";
import { type DraftRestore, draftRestore } from "../draft-restore.ts";
import { BackupError } from "../errors.ts";
import { fetchFile } from "../restore-files.ts";
import { selectBackup } from "../select-backup.ts";
import { checkJournal } from "./check-journal.ts";
import { DrillError } from "./errors.ts";
import { chooseSample, SAMPLE } from "./plan.ts";
import { type OpenScratch, replaySample } from "./replay-sample.ts";

export interface DrillParts extends Pick<BackupsParts, "config" | "secrets" | "nodeId" | "ownIds" | "stored"> {
  readonly destination: BackupLocation;
  readonly openScratch: OpenScratch;
}

interface Drill extends DrillParts {
  /** Start of the last backup that the archive has made. */
  readonly lastBackup: string | undefined;
  /** Found by an earlier drill. */
  readonly damagedFile: string | undefined;
}

interface Drilling extends Drill {
  readonly bucket: Bucket;
  /** The scratch folder, and its files. */
  readonly dataDir: string;
  readonly blobs: BlobStore;
}

/** `draftRestore` of 100,000 files with a later withdrawal raised the resident size by 235 MB. */
const MEMORY = { baseBytes: 64 * 1024 ** 2, bytesPerFile: 2_400 } as const;

/** The caller removes the scratch folder. @throws {DrillError} {BackupError} {BucketError} {PeerError} {StorageError} */
export async function runDrill(drill: Drill, signal: AbortSignal): Promise<Omit<DrillEvidence, "time">> {
  const dataDir = dataFiles(drill.config.dataDir).drillScratch;
  await using opened = new AsyncDisposableStack();
  const bucket = opened.use(await openBucketOfSecret(drill.destination, READ_ONLY));
  const blobs = createFileBlobStore({ dataDir, reserveBytes: drill.config.limits.reserveBytes });
  opened.defer(() => blobs.stop());
  await blobs.prepare();
  const { restored, oversized, ...checked } = await checkBackup({ ...drill, bucket, dataDir, blobs }, signal);
  const damage = (hash: string, { key }: StoredObject) => new DrillError("DAMAGED_FILE", { key, hash });
  for (const [hash, object] of oversized) {
    const { sha256 } = await fingerprint(bucket.read(object, signal), object.sizeBytes, signal);
    if (sha256 !== hash) throw damage(hash, object);
  }
  for (const [hash, object] of restored) {
    await fetchFile({ bucket, blobs, hash, object }, signal).catch((error: unknown) => {
      throw error instanceof BackupError ? damage(hash, object) : error;
    });
  }
  const sample = [...oversized, ...restored];
  return {
    ...checked,
    sample: sample.map(([hash]) => hash),
    sampledBytes: sample.reduce((sum, [, { sizeBytes }]) => sum + sizeBytes, 0),
    replayedCaptures: await replaySample(drill.openScratch, dataDir, restored, signal),
  };
}

/** Checks all but the contents of files, and chooses the sample. */
async function checkBackup(drilling: Drilling, signal: AbortSignal) {
  const { bucket, blobs, config, dataDir, damagedFile } = drilling;
  const reader = await readBackups(bucket, signal);
  await checkNewest(drilling, reader);
  const own = { nodeId: drilling.nodeId(), name: config.name, namespace: config.namespace };
  const selected = await selectBackup(reader, { own, ifPresent: true }, bucket.name);
  if (selected === undefined) throw new DrillError("NO_BACKUP", {});
  const { backup } = selected;
  const { files, leftAtSources = 0, hasSecrets } = await reader.summary(backup);
  checkMemory(files + leftAtSources);
  await blobs.checkRoom(backup.journal.sizeBytes);
  const draft = dataFiles(dataDir).journal;
  const drafted = await draftRestore({ bucket, reader, selected, draft }, signal);
  await checkJournal(reader, backup, draft, signal);
  await rm(draft);
  if (hasSecrets && backup.secrets === undefined) throw new DrillError("DAMAGED_SECRETS", { backup: backup.at });
  const secrets = await openSecrets(drilling, drafted, backup.at);
  const missing = await missingFiles(drilling, drafted, leftAtSources, signal);
  if (missing[0] !== undefined)
    throw new DrillError("MISSING_FILES", { files: missing.length, key: fileKey(backup.archive, missing[0]) });
  const { bavail, bsize } = await statfs(dataDir);
  // The rest is for the index of the sample, and for the archive.
  const budgetBytes = Math.min(SAMPLE.bytes, (bavail * bsize - config.limits.reserveBytes) / 4);
  const sample = chooseSample(drafted.objects, { budgetBytes, first: damagedFile, random: Math.random });
  return { backup: backup.at, files: drafted.objects.size, secrets, ...sample };
}

/** Without the journal or the summary of the newest backup, a restore may silently take an older one. */
async function checkNewest({ ownIds, lastBackup }: Drill, reader: BackupReader): Promise<void> {
  const newest = reader.backups.findLast(({ archive }) => ownIds().includes(archive));
  if (lastBackup !== undefined && (newest?.at ?? "") < lastBackup)
    throw new DrillError("BACKUP_GONE", { begun: lastBackup });
  // Only the versions that wrote no README made backups without a digest.
  if (newest?.readme && (await reader.copied(newest)) === undefined)
    throw new DrillError("DAMAGED_OBJECT", { key: summaryKey(newest.archive, newest.at) });
}

/** A test must not get the serving archive killed. */
function checkMemory(files: number): void {
  const [limitBytes, neededBytes] = [process.constrainedMemory(), MEMORY.baseBytes + files * MEMORY.bytesPerFile];
  if (limitBytes > 0 && limitBytes - process.memoryUsage.rss() < neededBytes)
    throw new DrillError("NO_MEMORY", { neededMiB: Math.ceil(neededBytes / 1024 ** 2) });
}

/** @returns how many were decrypted. Those that the archive itself cannot open are a problem of their own */
async function openSecrets({ secrets: store }: Drill, { secrets }: DraftRestore, backup: string): Promise<number> {
  const own = new Set((await store.all()).map(({ sealed }) => sealed));
  const present = secrets.secrets.filter(({ sealed }) => sealed !== undefined);
  const locked = present.filter((secret) => store.open(secret) === undefined);
  if (secrets.damaged !== undefined || locked.some(({ sealed }) => !own.has(sealed)))
    throw new DrillError("DAMAGED_SECRETS", { backup });
  return present.length - locked.length;
}

/** The summary only counts the files that were left at their sources, so the archive says which they are. */
async function missingFiles(
  { stored }: Drill,
  { held, objects }: DraftRestore,
  leftAtSources: number,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const missing: string[] = [];
  // A file at a source may have been replaced by a longer one since the backup.
  const hasOwnCopy = async (hash: string): Promise<boolean> =>
    (await stored.sourceOf(hash)) === undefined && (await stored.sizeOf(hash, signal)) !== undefined;
  let excused = 0;
  for (const [hash, size] of held) {
    signal.throwIfAborted();
    if (objects.get(hash)?.sizeBytes === size) continue;
    const mayBeLeft = excused < leftAtSources && !objects.has(hash);
    if (mayBeLeft && !(await hasOwnCopy(hash))) excused += 1;
    else missing.push(hash);
  }
  return missing;
}
