/** Lists what was deleted from this archive's collections, and whether the trash, backups or holders have it. */
import type { BackedUp, BackedUpFile } from "../../../archive/trash/backup-source.ts";
import type { TrashItem } from "../../../archive/trash/trash.ts";
import type { Recoverable } from "../../../contract/restore-status.ts";

export const MAX_LISTED = 100;

type ListedFile = Recoverable["files"][number];

interface Sources {
  readonly isDeleted: boolean;
  readonly trash: readonly TrashItem[];
  readonly backedUp: BackedUp | undefined;
  /** The withdrawn files in the feed for holders. */
  readonly published: readonly ListedFile[];
}

const listed = ({ hash, filename, withdrawnAt }: BackedUpFile): ListedFile => ({
  hash,
  ...(filename && { filename }),
  ...(withdrawnAt && { withdrawnAt }),
});

/** For one collection. Pure. */
export function recoverableOf({
  isDeleted,
  trash,
  backedUp,
  published,
}: Sources): Pick<Recoverable, "files" | "keptIn" | "keptFiles"> {
  const whole = trash.find(({ hash }) => hash === undefined);
  const inBackups = backedUp?.files ?? [];
  if (whole !== undefined) return { files: [], keptIn: "trash", keptFiles: whole.files };
  if (isDeleted)
    return inBackups.length === 0 ? { files: [] } : { files: [], keptIn: "backups", keptFiles: inBackups.length };
  const files = new Map(published.map((file) => [file.hash, file]));
  for (const file of inBackups) files.set(file.hash, { ...listed(file), keptIn: "backups" });
  for (const { hash = "", filename, deletedAt } of trash)
    files.set(hash, { ...(files.get(hash) ?? listed({ hash, filename, withdrawnAt: deletedAt })), keptIn: "trash" });
  const sorted = [...files.values()].sort((one, other) =>
    (other.withdrawnAt ?? "").localeCompare(one.withdrawnAt ?? ""),
  );
  return { files: sorted.slice(0, MAX_LISTED) };
}
