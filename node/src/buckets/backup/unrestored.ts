/**
 * Names the backups of other node ids that an archive has not restored when it starts empty, because one of them may be its
 * own.
 */
import type { BackupReader } from "./backup-reader.ts";
import { qualifiedName } from "./summary.ts";

const NAMED = 3;

/** @returns `undefined` unless another node id has a backup with files */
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
