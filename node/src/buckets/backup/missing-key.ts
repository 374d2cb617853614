/**
 * Finds out whether the archive has taken the place of one with its name whose identity key it lacks. Each backup records
 * the finding, so that it lasts until the key is back, or a user has superseded that identity's backup.
 */
import type { MissingKey, RestoredBackup } from "../../contract/admin/backup-requests.ts";
import type { BackupReader } from "./backup-reader.ts";
import type { ArchiveIdentity, History } from "./history.ts";
import { qualifiedName } from "./summary.ts";

export interface KeyHolder {
  readonly own: ArchiveIdentity;
  /** With those that it had before a change of its key. */
  readonly ownIds?: readonly string[];
  /** It may be in another bucket. */
  readonly restored?: RestoredBackup | undefined;
}

export async function findMissingKey(
  reader: BackupReader,
  history: History,
  holder: KeyHolder,
): Promise<MissingKey | undefined> {
  const { own, ownIds = [own.nodeId] } = holder;
  const lastOwn = reader.backups.findLast(({ archive }) => ownIds.includes(archive));
  const found = lastOwn ? (await reader.origin(lastOwn))?.missingKey : await predecessor(reader, history, holder);
  if (found === undefined || ownIds.includes(found.archive)) return undefined;
  // A namesake that still makes backups only shares the bucket.
  const isAlive = reader.backups.some(({ archive, at }) => archive === found.archive && at > found.backup);
  return isAlive ? undefined : found;
}

async function predecessor(
  reader: BackupReader,
  { backups }: History,
  { own, restored }: KeyHolder,
): Promise<MissingKey | undefined> {
  const last = backups.at(-1);
  const origin = last && (await reader.origin(last));
  if (last && origin && qualifiedName(origin) === qualifiedName(own))
    return origin.missingKey ?? { archive: last.archive, backup: last.at };
  return restored?.name === qualifiedName(own) ? { archive: restored.archive, backup: restored.backup } : undefined;
}
