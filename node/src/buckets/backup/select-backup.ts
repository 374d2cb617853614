/** Selects the backup to restore. */
import { parseHash } from "../../contract/input/hash-input.ts";
import type { BackupReader } from "./backup-reader.ts";
import type { BackupId, StoredBackup } from "./bucket-layout.ts";
import { BackupError } from "./errors.ts";
import { type ArchiveIdentity, type History, readHistory } from "./history.ts";
import { type BackupSummary, qualifiedName } from "./summary.ts";

export interface Selection {
  readonly own: ArchiveIdentity;
  /** Node id of the archive that the user named. */
  readonly named?: string | undefined;
  /** Name of the backup that the user selected. */
  readonly at?: string | undefined;
  /** Whether the archive may have no backup yet. Then it never takes one that has another archive's name. */
  readonly ifPresent?: boolean | undefined;
}

export interface SelectedBackup {
  readonly backup: StoredBackup;
  readonly history: History;
  /** The user has chosen the backup by its name. */
  readonly isNamed?: boolean;
}

const NAMES_IN_ERROR = 10;

/**
 * @returns `undefined` only with `ifPresent`, if the archive has no backup
 * @throws {BackupError} {BucketError} {PeerError}
 */
export async function selectBackup(
  reader: BackupReader,
  selection: Selection,
  bucket: string,
): Promise<SelectedBackup | undefined> {
  const { own, ifPresent = false } = selection;
  const named = selection.named && (parseHash(selection.named) ?? selection.named);
  const archives = archivesIn(reader);
  if (archives.length === 0 && ifPresent) return undefined;
  if (archives.length === 0) throw new BackupError("NO_BACKUP", { bucket });
  if (named !== undefined && !archives.includes(named)) throw await referenceNeeded(reader, bucket);
  const nodeId = await sourceOf(reader, { ...selection, named });
  const history = await readHistory(reader, { ...own, nodeId });
  if (history.backups.length === 0 && ifPresent) return undefined;
  const backup = await selectFrom(reader, history, { ...selection, named, own: { ...own, nodeId } }, bucket);
  return {
    backup,
    isNamed: selection.at !== undefined,
    history: history.unconfirmed.includes(backup.archive) ? history : withoutNamesakes(history),
  };
}

/** A restore applies the deletions of the whole history. Those of a namesake would remove this archive's collections. */
function withoutNamesakes(history: History): History {
  const { backups, heads, unconfirmed } = history;
  const uncontinued = unconfirmed.filter((nodeId) => heads.some(({ archive }) => archive === nodeId));
  return { ...history, backups: without(backups, uncontinued), heads: without(heads, uncontinued) };
}

const archivesIn = ({ backups }: BackupReader): readonly string[] => [
  ...new Set(backups.map(({ archive }) => archive)),
];

/** @returns the node id in whose history the backup is selected */
async function sourceOf(reader: BackupReader, { own, named, at, ifPresent = false }: Selection): Promise<string> {
  if (named !== undefined) {
    // A reference that stays in place must not replace the backups that a copy of that archive has made since.
    const isOutdated = ifPresent && at === undefined && (await hasSeparateBackups(reader, own, named));
    return isOutdated ? own.nodeId : named;
  }
  // Without namespaces, the name is usually that of the host, which a replacement does not have.
  const last = reader.backups.at(-1);
  if (last === undefined || ifPresent || own.namespace !== undefined || archivesIn(reader).length > 1)
    return own.nodeId;
  return (await reader.origin(last))?.namespace === undefined ? last.archive : own.nodeId;
}

async function hasSeparateBackups(reader: BackupReader, own: ArchiveIdentity, other: string): Promise<boolean> {
  const { backups, heads, unconfirmed, uncertain } = await readHistory(reader, own);
  if (uncertain.length > 0 || backups.some(({ archive }) => archive === other)) return false;
  return haveFiles(reader, without(heads, unconfirmed));
}

function without(backups: readonly StoredBackup[], nodeIds: readonly string[]): readonly StoredBackup[] {
  return backups.filter(({ archive }) => !nodeIds.includes(archive));
}

async function haveFiles(reader: BackupReader, backups: readonly StoredBackup[]): Promise<boolean> {
  const summaries = await Promise.all(backups.map(reader.summary));
  return summaries.some(({ files, leftAtSources = 0 }) => files + leftAtSources > 0);
}

async function referenceNeeded(reader: BackupReader, bucket: string): Promise<BackupError> {
  const archives: string[] = [];
  for (const [nodeId, last] of new Map(reader.backups.map((backup) => [backup.archive, backup]))) {
    const origin = await reader.origin(last);
    archives.push(origin === undefined ? nodeId : `${nodeId} for ${qualifiedName(origin)}`);
  }
  return new BackupError("SEVERAL_ARCHIVES", { bucket, archives });
}

async function selectFrom(
  reader: BackupReader,
  history: History,
  { own, named, at, ifPresent = false }: Selection,
  bucket: string,
): Promise<StoredBackup> {
  // A setting that stays in place must also find the backups that were made after the last restore.
  const isExact = named !== undefined && !ifPresent;
  const eligible = history.backups.filter(({ archive }) => !isExact || archive === named);
  if (eligible.length === 0) throw await referenceNeeded(reader, bucket);
  if (at !== undefined) return namedBackup(reader, eligible, { archive: own.nodeId, at }, bucket);
  const all = history.heads.filter((head) => eligible.includes(head));
  const confirmed = without(all, history.unconfirmed);
  const heads = confirmed.length < all.length && (await haveFiles(reader, confirmed)) ? confirmed : all;
  if (heads.some(({ archive }) => history.uncertain.includes(archive))) throw await referenceNeeded(reader, bucket);
  return defaultBackup(reader, heads.length === 0 ? eligible.slice(-1) : heads, bucket);
}

async function namedBackup(
  reader: BackupReader,
  backups: readonly StoredBackup[],
  { archive, at }: BackupId,
  bucket: string,
): Promise<StoredBackup> {
  const matching = backups.filter((backup) => backup.at === at);
  const own = matching.find((backup) => backup.archive === archive);
  // Archives with the same schedule give their backups the same names.
  if (own === undefined && matching.length > 1) throw await referenceNeeded(reader, bucket);
  const selected = own ?? matching[0];
  if (selected !== undefined) return selected;
  const available = backups.map((backup) => backup.at).slice(-NAMES_IN_ERROR);
  throw new BackupError("BACKUP_UNKNOWN", { bucket, backup: at, available });
}

/**
 * Among backups that do not continue each other, that of the original archive stays the default. Once another has more
 * files, either choice would lose much, so the user has to choose.
 *
 * @param heads - oldest first
 */
async function defaultBackup(
  reader: BackupReader,
  heads: readonly StoredBackup[],
  bucket: string,
): Promise<StoredBackup> {
  const [first, second] = heads;
  if (first !== undefined && second === undefined) return first;
  const described = await Promise.all(heads.map(async (backup) => ({ backup, ...(await reader.summary(backup)) })));
  const startMs = ({ firstFileAt }: BackupSummary) => Date.parse(firstFileAt ?? "") || Number.MAX_SAFE_INTEGER;
  const [original] = described.toSorted((one, other) => startMs(one) - startMs(other));
  if (original !== undefined && described.every(({ files }) => files <= original.files)) return original.backup;
  const backups = described.slice(-NAMES_IN_ERROR).map(({ backup, files }) => `${backup.at} (${files} files)`);
  throw new BackupError("BACKUPS_DIVERGE", { bucket, backups });
}
