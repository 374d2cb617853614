/**
 * The plain lists in a backup bucket. Backups share the lists of files that have not changed. A list of restrictions is named
 * after the newest backup at its time, and applies to that one and all earlier ones.
 */
import { Readable } from "node:stream";
import { fencedAccess } from "../../../archive/bucket/access.ts";
import type { Bucket } from "../../../archive/bucket/bucket.ts";
import { openBucketOfSecret } from "../../../archive/bucket/open-bucket.ts";
import type { BackupLocation } from "../../../contract/config/bucket-fields.ts";
import type { WriteFence } from "../../../platform/lifecycle/write-fence.ts";
import type { BackupReader } from "../backup-reader.ts";
import {
  type BackupId,
  collectionsKey,
  fileKey,
  listsFolder,
  readmeKey,
  type StoredBackup,
  storedBackups,
} from "../bucket-layout.ts";
import type { Survey } from "./survey.ts";
import { hiddenRows, quoted, readmeText, ruleRows } from "./texts.ts";
import { writeLists } from "./write-lists.ts";

const stampOf = (at: string): string => at.replaceAll(/\D/g, "");
const hiddenKey = ({ archive, at }: BackupId, version: string): string =>
  `${listsFolder(archive)}hidden-${stampOf(at)}-${version}.tsv`;
const HIDDEN_KEY = /\/hidden-(\d{14})-[0-9a-f]+\.tsv$/;
const LIST_KEY = /\.([0-9a-f]{16})\.sha256$/;

const put = (bucket: Bucket, key: string, text: string, signal: AbortSignal): Promise<void> =>
  bucket.write(key, Readable.from([Buffer.from(text)]), signal);

async function listKeys(bucket: Pick<Bucket, "list">, archive: string, signal: AbortSignal): Promise<Set<string>> {
  const keys = new Set<string>();
  for await (const { key } of bucket.list(listsFolder(archive), signal)) keys.add(key);
  return keys;
}

interface Listing extends BackupId {
  readonly bucket: Bucket;
  readonly survey: Survey;
  /** Of the archive. */
  readonly name: string;
  readonly hasFile: (hash: string) => boolean;
}

/** @returns the versions of the lists that the backup needs @throws {BucketError} {PeerError} {StorageError} */
export async function sendLists(listing: Listing, signal: AbortSignal): Promise<string[]> {
  const { bucket, survey, archive, at, name, hasFile } = listing;
  const write = (key: string, text: string) => put(bucket, key, text, signal);
  const pathOf = (hash: string) => fileKey(archive, hash);
  const existing = await listKeys(bucket, archive, signal);
  const target = { nodeId: archive, folder: listsFolder(archive), hasFile, pathOf, existing, write };
  const collections = await survey.collections();
  const version = await survey.restrictionsVersion(collections, signal);
  const { index, hidden, versions } = await writeLists(survey, collections, target, signal);
  await write(hiddenKey(listing, version), hidden);
  await write(collectionsKey(archive, at), index);
  const readme = readmeText({
    what: `Backup of the web archive ${quoted(name)}, made at ${at}`,
    nodeId: archive,
    root: "a folder with backups/, files/ and all of lists/",
    // Folders, and some tools that copy buckets, replace the colons.
    index: collectionsKey(archive, at).replaceAll(":", "*"),
    hiddenLists: `ls lists/*/hidden-*.tsv | awk -F - '$2 >= ${stampOf(at)}'`,
    later: "This includes later takedowns, also those that the archive made under another node id.",
  });
  await write(readmeKey(archive, at), readme);
  return versions;
}

interface Addition {
  readonly fence: WriteFence;
  readonly destination: BackupLocation;
  readonly survey: Survey;
  readonly archive: string;
  /** The result of the previous call. Lists of earlier runs stay, because the volume may have been rolled back since. */
  readonly previous: string | undefined;
}

/** Adds the present restrictions. @returns the key of a list that the next call replaces */
export async function sendLaterRestrictions(
  { destination, survey, archive, previous, fence }: Addition,
  signal: AbortSignal,
): Promise<string | undefined> {
  await using bucket = await openBucketOfSecret(destination, fencedAccess(fence));
  // Of any archive, because this one may have been restored from it.
  const at = (await storedBackups(bucket, signal)).at(-1)?.at;
  if (at === undefined) return undefined;
  const collections = await survey.collections();
  const key = hiddenKey({ archive, at }, await survey.restrictionsVersion(collections, signal));
  if (key === previous) return key;
  const isNew = (await bucket.find(key, signal)) === undefined;
  if (isNew) {
    let text = collections.map(ruleRows).join("");
    for (const collection of collections)
      for await (const part of survey.parts(collection, signal)) text += hiddenRows(collection.name, part);
    await put(bucket, key, text, signal);
  }
  // Without a retention, the archive needs no permission to delete.
  if (previous !== undefined) await bucket.delete(previous, signal).catch(() => undefined);
  return isNew ? key : undefined;
}

/** @param kept - the remaining backups of one archive, oldest first */
export async function removeOldLists(
  bucket: Pick<Bucket, "list" | "delete">,
  reader: BackupReader,
  kept: readonly StoredBackup[],
  signal: AbortSignal,
): Promise<void> {
  const [oldest] = kept;
  // The newest list of restrictions must have taken the place of the older ones.
  if (oldest === undefined || kept.at(-1)?.readme === undefined) return;
  const needed = new Set<string>();
  for (const backup of kept.filter(({ readme }) => readme !== undefined)) {
    const { lists } = await reader.summary(backup);
    if (lists === undefined) return;
    for (const version of lists) needed.add(version);
  }
  const isOld = (key: string): boolean => {
    const [stamp, version] = [HIDDEN_KEY.exec(key)?.[1], LIST_KEY.exec(key)?.[1]];
    return stamp === undefined ? version !== undefined && !needed.has(version) : stamp < stampOf(oldest.at);
  };
  for (const key of [...(await listKeys(bucket, oldest.archive, signal))].filter(isOld))
    await bucket.delete(key, signal);
}
