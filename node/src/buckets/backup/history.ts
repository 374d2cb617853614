/**
 * Finds the backups of one archive in a bucket, including those under other node ids that it had, and those among them
 * that no later backup supersedes. There are several of the latter after a volume was lost or rolled back.
 */
import type { BackupReader } from "./backup-reader.ts";
import type { BackupId, StoredBackup } from "./bucket-layout.ts";
import { continues, finalFacts, type KnownFacts, knownFacts } from "./continuity.ts";
import type { BackupOrigin } from "./summary.ts";

export interface ArchiveIdentity {
  readonly nodeId: string;
  readonly name: string;
}

export interface History {
  /** Oldest first. */
  readonly backups: readonly StoredBackup[];
  /** The backups that are not superseded, oldest first. */
  readonly heads: readonly StoredBackup[];
  /** The last backup of each other node id. */
  readonly predecessors: readonly BackupId[];
  /** Name of the first backup of the node id; `undefined` if it has none. */
  readonly firstBackup: string | undefined;
  /** Other node ids whose backups do not name their archive, if the bucket has more than one archive that could be meant. */
  readonly uncertain: readonly string[];
}

/** The backups of one node id. */
interface Series {
  readonly last: StoredBackup;
  /** From the last backup that has one. */
  readonly origin: (BackupOrigin & BackupId) | undefined;
}

export async function readHistory(reader: BackupReader, identity: ArchiveIdentity): Promise<History> {
  const all: Series[] = [];
  for (const backups of Map.groupBy(reader.backups, ({ archive }) => archive).values()) {
    all.push(...(await seriesOf(reader, backups)));
  }
  const own = all.find(({ last }) => last.archive === identity.nodeId);
  const others = all.filter((series) => series !== own);
  const name = own?.origin?.name ?? identity.name;
  const related = own === undefined ? likelyPredecessors(others, name) : relatedTo(own, others, name);
  const members = own === undefined ? related : [own, ...related];
  const backups = reader.backups.filter(({ archive }) => members.some(({ last }) => last.archive === archive));
  const candidates = backups.filter((backup) => !members.some(({ origin }) => origin && supersedes(origin, backup)));
  const isAmbiguous = others.filter(({ origin }) => origin?.name !== name).length > 1;
  return {
    backups,
    heads: await compareJournals(reader, candidates),
    predecessors: related.map(({ last: { archive, at } }) => ({ archive, at })),
    firstBackup: own?.origin?.firstBackup ?? backups.find(({ archive }) => archive === identity.nodeId)?.at,
    uncertain: related.flatMap(({ origin, last }) => (isAmbiguous && origin === undefined ? last.archive : [])),
  };
}

async function seriesOf(reader: BackupReader, backups: readonly StoredBackup[]): Promise<readonly Series[]> {
  const last = backups.at(-1);
  if (last === undefined) return [];
  for (const backup of backups.toReversed()) {
    const origin = await reader.origin(backup);
    if (origin !== undefined) return [{ last, origin: { ...origin, archive: backup.archive, at: backup.at } }];
  }
  return [{ last, origin: undefined }];
}

/** For a node id without backups: the archives of the same name, or else those whose name is unknown. */
function likelyPredecessors(others: readonly Series[], name: string): readonly Series[] {
  const namesakes = others.filter(({ origin }) => origin?.name === name);
  if (namesakes.length === 0) return others.filter(({ origin }) => origin === undefined);
  return others.filter((series) => namesakes.some((one) => one === series || precedes(series, one)));
}

/** Its predecessors, and the archives that took its place while it made no backups. */
function relatedTo(own: Series, others: readonly Series[], name: string): readonly Series[] {
  const isSuccessor = ({ origin }: Series) => origin?.name === name && origin.firstBackup > own.last.at;
  return others.filter((other) => precedes(other, own) || (isSuccessor(other) && precedes(own, other)));
}

/** An archive that made another backup since it was recorded as a predecessor only shares the bucket. */
function precedes({ last }: Series, { origin }: Series): boolean {
  return origin?.predecessors.some(({ archive, at }) => archive === last.archive && at >= last.at) === true;
}

function supersedes(later: BackupOrigin & BackupId, { archive, at }: BackupId): boolean {
  const wasCompared =
    archive === later.archive
      ? at < later.at
      : later.predecessors.some((one) => one.archive === archive && at <= one.at);
  return wasCompared && !later.uncontinued.some((one) => one.archive === archive && one.at === at);
}

/** Backups of earlier versions do not record what they supersede, so their journals decide. */
async function compareJournals(
  reader: BackupReader,
  candidates: readonly StoredBackup[],
): Promise<readonly StoredBackup[]> {
  const heads: StoredBackup[] = [];
  const later: KnownFacts[] = [];
  for (const backup of candidates.toReversed()) {
    const facts = later.length === 0 ? [] : await finalFacts(reader.journal(backup));
    if (later.some((known) => continues(known, facts))) continue;
    heads.unshift(backup);
    const hasEarlier = backup !== candidates[0];
    if (hasEarlier && (await reader.origin(backup)) === undefined) later.push(await knownFacts(reader.journal(backup)));
  }
  return heads;
}

/** @param known - of the archive's journal */
export async function uncontinuedBackups(
  reader: BackupReader,
  { heads }: History,
  known: KnownFacts,
): Promise<readonly StoredBackup[]> {
  const found: StoredBackup[] = [];
  for (const head of heads) if (!continues(known, await finalFacts(reader.journal(head)))) found.push(head);
  return found;
}

/**
 * Earlier versions made backups after a loss without noticing it.
 *
 * @returns the name of the newest of their backups that has files
 */
export async function lastUncheckedBackup(reader: BackupReader, { backups }: History): Promise<string | undefined> {
  for (const backup of backups.toReversed()) {
    const { origin, files } = await reader.summary(backup);
    if (origin !== undefined) return origin.lastUnchecked;
    if (files > 0) return backup.at;
  }
  return undefined;
}
