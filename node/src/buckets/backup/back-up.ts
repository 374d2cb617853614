/**
 * Copies the archive into a bucket: first the files that are not there yet, then the journal. Files are stored by their
 * hash and never change, so each is sent once. Keys and the access token are excluded.
 */

import { Readable } from "node:stream";
import type { StoredFiles } from "../../archive/archive.ts";
import { fencedAccess } from "../../archive/bucket/access.ts";
import type { Bucket } from "../../archive/bucket/bucket.ts";
import { copyConcurrently } from "../../archive/bucket/copy-concurrently.ts";
import { BucketError } from "../../archive/bucket/errors.ts";
import { openBucketOfSecret } from "../../archive/bucket/open-bucket.ts";
import { inParts, PART_BYTES, sendStoredFile } from "../../archive/bucket/send-file.ts";
import { journalPart } from "../../archive/catalog/journal-state.ts";
import { keyOf } from "../../archive/catalog/superseded-lines.ts";
import { withdrawalLine } from "../../archive/history/encode.ts";
import type { FileName } from "../../archive/history/file-state.ts";
import { requireIntactLines } from "../../archive/journal-fixity/damaged-lines.ts";
import type { SealedSecret } from "../../archive/secrets/sealed-secrets.ts";
import type { SecretStore } from "../../archive/secrets/secret-store.ts";
import { StorageError } from "../../archive/storage/errors.ts";
import { messageOf } from "../../contract/coded-error.ts";
import { storedRules } from "../../contract/collections/collection-rules.ts";
import type { CollectionConfig } from "../../contract/settings/collections.ts";
import { wholeSeconds } from "../../model/whole-seconds.ts";
import { readBackups, withLines } from "./backup-reader.ts";
import { fileKey, filesFolder, journalKey, type StoredBackup, secretsKey, settingsKey } from "./bucket-layout.ts";
import type { ExpiryStep } from "./expiry-guard.ts";
import {
  type BucketFindings,
  type Comparison,
  compareWithBucket,
  findingsOf,
  type Inspected,
} from "./inspect-bucket.ts";
import { firstFileAt, heldFiles, journalOfBackup, namesFiles, replacingFiles } from "./journal-lines.ts";
import { sendLists } from "./lists/bucket-lists.ts";
import type { Survey } from "./lists/survey.ts";
import type { OwnJournal } from "./own-journal.ts";
import { removeOldBackups } from "./remove-old.ts";
import { reportedMessage } from "./requests.ts";
import { type BackupOrigin, writeSummary } from "./summary.ts";

export interface BackupParts extends Inspected {
  /** Those of other owners than users, which are not in the journal. */
  readonly collections: readonly CollectionConfig[];
  readonly stored: Pick<StoredFiles, "read" | "sizeOf" | "sourceOf">;
  readonly secrets: Pick<SecretStore, "all">;
  readonly survey: Survey;
  /** Files in the trash that another history has erased. The backup records them as gone. */
  readonly erasedElsewhere?: readonly FileName[];
  /** RFC 3339, whole seconds. */
  readonly at: string;
  /** Names of the backups to supersede even if the archive does not continue them. */
  readonly supersede: readonly string[];
  readonly sent: (bytes: number) => void;
  /** Called before the files are sent, and again when the backup is complete. */
  readonly onFindings: (findings: BucketFindings) => void;
  readonly onComplete: () => void;
  /** Called if it supersedes a backup whose files or key the archive lacks. */
  readonly onLossAccepted: () => Promise<unknown>;
  readonly expire: ExpiryStep;
}

interface Omissions {
  /** Hashes of stored files that are not in the backup because they are damaged. */
  readonly damaged: readonly string[];
  /** Number of files that are not in it because they stay at a source: by the settings, or it was unreachable. */
  readonly leftAtSources: number;
  /** Why it has no plain lists. */
  readonly listsProblem: string | undefined;
}

interface MadeBackup extends Omissions {
  readonly name: string;
}

interface Sending extends BackupParts {
  readonly bucket: Bucket;
  /** Length of the journal when the backup began. Every file that it listed then was on the volume. */
  readonly end: number;
  /** The secrets at that time. */
  readonly sealed: readonly SealedSecret[];
  readonly origin: BackupOrigin;
  readonly ownJournal: OwnJournal;
  readonly previous: StoredBackup | undefined;
}

interface Sent extends Omissions {
  /** Hashes of the files that the bucket had, and that the archive did not hold when the backup began. */
  readonly unheld: readonly string[];
}

/** @throws {BucketError} {PeerError} no backup was created */
export async function backUp(parts: BackupParts, signal: AbortSignal): Promise<MadeBackup> {
  const { place, own, collections, supersede, onFindings } = parts;
  const archive = own.nodeId;
  await using bucket = await openBucketOfSecret(place.destination, fencedAccess(parts.fence));
  const compared = await compareWithBucket(bucket, parts, signal);
  const sealed = await parts.secrets.all();
  onFindings(await findingsOf(compared, archive));
  await addSummaries(bucket, compared, archive, signal);
  const { backups, predecessors, firstBackup } = compared.history;
  const at = nameOf(parts.at, backups.at(-1)?.at);
  const uncontinued = compared.uncontinued.filter((backup) => !supersede.includes(backup.at));
  const missingKey = supersede.includes(compared.missingKey?.backup ?? "") ? undefined : compared.missingKey;
  const { lastUnchecked, end, ownJournal } = compared;
  const origin = {
    name: own.name,
    ...(own.namespace === undefined ? {} : { namespace: own.namespace }),
    firstBackup: firstBackup ?? at,
    collections: collections.map((one) => ({ name: one.name, ...storedRules(one) })),
    predecessors: [...predecessors],
    ...(missingKey && { missingKey }),
    uncontinued: uncontinued.map((backup) => ({ archive: backup.archive, at: backup.at })),
    ...(lastUnchecked === undefined ? {} : { lastUnchecked }),
  };
  const sending = { ...parts, at, bucket, end, sealed, origin, ownJournal, previous: backups.at(-1) };
  const { unheld, ...omissions } = await sendArchive(sending, signal);
  parts.onComplete();
  if (uncontinued.length < compared.uncontinued.length || missingKey !== compared.missingKey)
    await parts.onLossAccepted();
  // No backup expires for one whose journal was damaged while it was sent.
  await requireIntactLines(parts.journal, signal);
  await removeOldBackups(
    { bucket, archive, keep: place, at, ownJournal, unheld, expire: parts.expire, nowMs: Date.parse(parts.at) },
    signal,
  );
  onFindings(
    await findingsOf({ reader: await readBackups(bucket, signal), uncontinued, missingKey, lastUnchecked }, archive),
  );
  return { name: at, ...omissions };
}

/** For the backups of earlier versions, so that their files are counted only once. */
async function addSummaries(bucket: Bucket, { reader }: Comparison, archive: string, signal: AbortSignal) {
  for (const backup of reader.backups.filter((one) => one.archive === archive && one.summary === undefined)) {
    await writeSummary(bucket, backup, await reader.summary(backup), signal);
  }
}

/**
 * Backups are ordered by name. If the newest is dated in the future, later ones are named one second after it until the
 * clock catches up; otherwise it would keep counting as the newest.
 */
export function nameOf(at: string, newest: string | undefined): string {
  if (newest === undefined || Date.parse(newest) < Date.parse(at)) return at;
  return wholeSeconds(new Date(Date.parse(newest) + 1_000));
}

function discardingLines({ erasedElsewhere = [], at }: Sending): string {
  const lines = erasedElsewhere.map((file) => withdrawalLine({ ...file, type: "discarded", shelf: "trash", at }));
  return lines.map((line) => `${JSON.stringify(line)}\n`).join("");
}

async function sendArchive(parts: Sending, signal: AbortSignal): Promise<Sent> {
  const { bucket, journal, at, end, origin } = parts;
  const archive = parts.own.nodeId;
  const leftOut = discardingLines(parts);
  const held = await heldFiles(withLines(journalPart(journal, 0, end), async () => leftOut));
  const missing = new Map(held);
  const folder = filesFolder(archive);
  const unheld: string[] = [];
  for await (const { key, sizeBytes } of bucket.list(folder, signal)) {
    const hash = key.slice(folder.length);
    if (!held.has(hash)) unheld.push(hash);
    if (missing.get(hash) === sizeBytes) missing.delete(hash);
  }
  const damaged: string[] = [];
  const gone = new Set<string>();
  let leftAtSources = 0;
  const absent = new Set<string>();
  const sendOne = async ([hash, size]: readonly [string, number]): Promise<void> => {
    const outcome = await send(parts, { hash, size }, signal);
    if (outcome !== "done") absent.add(hash);
    if (outcome === "damaged") damaged.push(hash);
    if (outcome === "gone") gone.add(hash);
    if (outcome === "left") leftAtSources += 1;
  };
  await copyConcurrently(missing, sendOne);
  const added = await sendLongerFiles(parts, gone, sendOne);
  const first = await firstFileAt(journalPart(journal, 0, end));
  const longer = new Set(added.values());
  const hasFile = (hash: string) => (held.has(hash) || longer.has(hash)) && !absent.has(hash);
  // A replaced primary's backup would become the newest, and its expiry would delete the successor's files as `unheld`.
  await parts.fence.whenConfirmedAgain(signal);
  const { lists, listsProblem } = await trySendingLists(parts, hasFile, signal);
  const summary = {
    files: held.size - damaged.length - leftAtSources,
    ...(leftAtSources > 0 && { leftAtSources }),
    ...(first === undefined ? {} : { firstFileAt: first }),
    copied: { bytes: end, sha256: await parts.ownJournal.digestOf(end) },
    hasSecrets: parts.sealed.length > 0,
    ...(lists && { lists }),
    origin,
  };
  // Sending the files can take hours. The summary must not vouch for damage from that time.
  await requireIntactLines(journal, signal);
  await writeSummary(bucket, { archive, at }, summary, signal);
  if (parts.sealed.length > 0) {
    const body = Readable.from([Buffer.from(JSON.stringify(parts.sealed))]);
    await bucket.write(secretsKey(archive, at), inParts(body, PART_BYTES), signal);
  }
  // A node that lost its volume has no files. If its journal object had the settings made since, earlier versions
  // would restore it instead of the backup before.
  const hasFiles = await namesFiles(journalPart(journal, 0, end));
  if (!hasFiles && end > 0)
    await bucket.write(settingsKey(archive, at), inParts(journalPart(journal, 0, end), PART_BYTES), signal);
  const journalParts = hasFiles
    ? journalOfBackup(journal, end, { gone, added: new Set(added.keys()), leftOut })
    : journalPart(journal, 0, 0);
  await bucket.write(journalKey(archive, at), journalParts, signal, parts.previous?.journal);
  return { damaged, leftAtSources, unheld, listsProblem };
}

/** The lists come from the catalog. A damaged catalog must not prevent the backup. */
async function trySendingLists(
  { bucket, survey, own, at }: Sending,
  hasFile: (hash: string) => boolean,
  signal: AbortSignal,
): Promise<{ readonly lists?: string[]; readonly listsProblem?: string }> {
  try {
    return { lists: await sendLists({ bucket, survey, archive: own.nodeId, name: own.name, at, hasFile }, signal) };
  } catch (error) {
    signal.throwIfAborted();
    return { listsProblem: reportedMessage(`the backup lacks its README and plain lists: ${messageOf(error)}`) };
  }
}

/**
 * Otherwise the backup would have neither version of a file that has grown meanwhile.
 *
 * @param gone - `sendOne` may add to it
 * @returns their hashes by `keyOf`
 */
async function sendLongerFiles(
  { journal, end }: Sending,
  gone: ReadonlySet<string>,
  sendOne: (file: readonly [hash: string, size: number]) => Promise<void>,
): Promise<ReadonlyMap<string, string>> {
  const added = new Map<string, string>();
  for (;;) {
    const longer = (await replacingFiles(journal, end, gone)).filter((entry) => !added.has(keyOf(entry)));
    if (longer.length === 0) return added;
    for (const entry of longer) added.set(keyOf(entry), entry.hash);
    await copyConcurrently(new Map(longer.map(({ hash, size }) => [hash, size])), sendOne);
  }
}

async function send(
  { bucket, own, stored, sent, place }: Sending,
  { hash, size }: { readonly hash: string; readonly size: number },
  signal: AbortSignal,
): Promise<"done" | "gone" | "damaged" | "left"> {
  if (place.includeInPlace !== true && (await stored.sourceOf(hash)) !== undefined) return "left";
  try {
    await sendStoredFile(bucket, { key: fileKey(own.nodeId, hash), hash, size }, stored, signal);
    sent(size);
    return "done";
  } catch (error) {
    // An outage of one source must not keep all other files and the withdrawals out of the backup.
    if (error instanceof StorageError && error.code === "SOURCE_UNAVAILABLE") return "left";
    if (!isOfTheFile(error)) throw error;
    // Withdrawn in the meantime, or a journal line whose file was lost in a crash.
    return (await stored.sizeOf(hash, signal)) === undefined ? "gone" : "damaged";
  }
}

function isOfTheFile(error: unknown): boolean {
  if (error instanceof BucketError) return error.code === "NOT_THE_FILE";
  return error instanceof StorageError && error.code !== "BUCKET_FAILED";
}
