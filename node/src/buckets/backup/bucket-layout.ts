/**
 * The layout of a backup bucket. Each archive, by node id, has one copy of its files, and a summary, the encrypted secrets
 * and a journal per backup. The journal is written last, so a backup that has one is complete. Restrictions
 * are added to the newest backup until the next one is made.
 */
import type { Bucket, StoredObject } from "../../archive/bucket/bucket.ts";

const BACKUP = /^backups\/([0-9a-f]{64})\/(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ)\/journal\.ndjson$/;

export interface BackupId {
  /** Node id. */
  readonly archive: string;
  /** When it began, RFC 3339 in whole seconds; also its name. */
  readonly at: string;
}

export interface StoredBackup extends BackupId {
  readonly journal: StoredObject;
  /** Earlier versions wrote none. */
  readonly summary?: StoredObject | undefined;
  /** Absent if the archive had none, and in the backups of earlier versions. */
  readonly secrets?: StoredObject | undefined;
  /** Journal lines with the restrictions that were made after it. */
  readonly restrictions?: StoredObject | undefined;
  /** The same from an archive that was restored under another node id, until its own first backup. */
  readonly successor?: StoredObject | undefined;
  /** For people, with `collectionsKey` beside it. Earlier versions wrote none. */
  readonly readme?: StoredObject | undefined;
}

export const hasRestrictions = (backup: StoredBackup): boolean =>
  (backup.restrictions ?? backup.successor) !== undefined;

export const filesFolder = (archive: string): string => `files/${archive}/`;
export const fileKey = (archive: string, hash: string): string => `${filesFolder(archive)}${hash}`;
export const journalKey = (archive: string, at: string): string => `backups/${archive}/${at}/journal.ndjson`;
export const summaryKey = (archive: string, at: string): string => `backups/${archive}/${at}/summary.json`;
export const secretsKey = (archive: string, at: string): string => `backups/${archive}/${at}/secrets.json`;
export const restrictionsKey = (archive: string, at: string): string => `backups/${archive}/${at}/restrictions.ndjson`;
export const successorKey = (archive: string, at: string): string => `backups/${archive}/${at}/successor.ndjson`;
export const readmeKey = (archive: string, at: string): string => `backups/${archive}/${at}/README.txt`;
export const collectionsKey = (archive: string, at: string): string => `backups/${archive}/${at}/collections.tsv`;
export const listsFolder = (archive: string): string => `lists/${archive}/`;
/** The journal of an archive that never had a file. The object at `journalKey` is empty then. */
export const settingsKey = (archive: string, at: string): string => `backups/${archive}/${at}/settings.ndjson`;
/** The digests of the index snapshot in the bucket of the files. It serves all backups of the archive. */
export const snapshotRecordKey = (archive: string): string => `backups/${archive}/index-snapshot.json`;
/** Written and deleted again to check the permissions. */
export const probeKey = (archive: string): string => `checks/${archive}`;

/** Oldest first, even if the service lists in another order. */
export async function storedBackups(
  bucket: Pick<Bucket, "list">,
  signal: AbortSignal,
): Promise<readonly StoredBackup[]> {
  const objects = new Map<string, StoredObject>();
  for await (const object of bucket.list("backups/", signal)) objects.set(object.key, object);
  const found = [...objects.values()].flatMap((journal) => {
    const [, archive, at] = BACKUP.exec(journal.key) ?? [];
    if (archive === undefined || at === undefined) return [];
    return {
      archive,
      at,
      journal: objects.get(settingsKey(archive, at)) ?? journal,
      restrictions: objects.get(restrictionsKey(archive, at)),
      successor: objects.get(successorKey(archive, at)),
      readme: objects.get(readmeKey(archive, at)),
      summary: objects.get(summaryKey(archive, at)),
      secrets: objects.get(secretsKey(archive, at)),
    };
  });
  return found.sort((a, b) => Date.parse(a.at) - Date.parse(b.at));
}
