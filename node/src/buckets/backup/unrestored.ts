/**
 * For the report of an archive that starts without files: lists the backups in its bucket that have other node ids, and so were
 * not restored. One of them may be this archive's own, made with a key that it no longer has.
 */
import type { BackupReader } from "./backup-reader.ts";
import { qualifiedName } from "./summary.ts";

const NAMED = 3;

/**
 * Describes the newest backup with files of each other node id, for at most `NAMED` ids.
 *
 * @returns `undefined` if no other node id has a backup with files
 */
export async function describeUnrestored(reader: BackupReader, ownId: string): Promise<string | undefined> {
  const found = new Map<string, string>();
  for (const backup of reader.backups.toReversed()) {
    if (backup.archive === ownId || found.has(backup.archive)) continue;
    const { files, leftAtSources = 0, origin } = await reader.summary(backup);
    if (files + leftAtSources === 0) continue;
    if (found.size === NAMED) return `${[...found.values()].join(", ")}, and others`;
    const name = origin === undefined ? "an unnamed archive" : JSON.stringify(qualifiedName(origin));
    found.set(backup.archive, `${name} (node ${backup.archive}, ${backup.at}, ${files + leftAtSources} files)`);
  }
  return [...found.values()].join(", ") || undefined;
}
