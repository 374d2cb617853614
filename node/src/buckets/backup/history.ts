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
  readonly namespace?: string | undefined;
}

export type ArchiveName = Omit<ArchiveIdentity, "nodeId">;

export interface History {
  /** Oldest first. */
  readonly backups: readonly StoredBackup[];
  /** The backups that are not superseded, oldest first. */
  readonly heads: readonly StoredBackup[];
  /** The last backup of each other node id. */
  readonly predecessors: readonly BackupId[];
  /** Name of the first backup of the node id; `undefined` if it has none. */
  readonly firstBackup: string | undefined;
  /** Other node ids whose backups record no namespace, although the archive has one. They may be a namesake's. */
  readonly unconfirmed: readonly string[];
  /** Other node ids that could be meant, if the bucket has more than one such archive. */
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
  const archive = { name, namespace: own?.origin?.namespace ?? identity.namespace };
  const related = own === undefined ? likelyPredecessors(others, archive) : relatedTo(own, others, archive);
  const members = own === undefined ? related : [own, ...related];
  const backups = reader.backups.filter((backup) => members.some(({ last }) => last.archive === backup.archive));
  const candidates = backups.filter((backup) => !members.some(({ origin }) => origin && supersedes(origin, backup)));
  const heads = await compareJournals(reader, candidates);
  const unconfirmed = related.filter(
    ({ origin }) => archive.namespace !== undefined && origin?.namespace === undefined,
  );
  const isNameNeeded = others.filter((series) => !hasName(series, archive)).length > 1;
  const uncertain = [
    ...related.filter(({ origin }) => isNameNeeded && origin === undefined),
    ...ifSeveral(unconfirmed.filter(({ last }) => heads.some((head) => head.archive === last.archive))),
    ...(own === undefined ? ifSeveral(related.filter((one) => !related.some((other) => precedes(one, other)))) : []),
  ];
  return {
    backups,
    heads,
    predecessors: related.map(({ last }) => ({ archive: last.archive, at: last.at })),
    firstBackup: own?.origin?.firstBackup ?? backups.find((backup) => backup.archive === identity.nodeId)?.at,
    unconfirmed: unconfirmed.map(({ last }) => last.archive),
    uncertain: uncertain.map(({ last }) => last.archive),
  };
}

const ifSeveral = (series: readonly Series[]): readonly Series[] => (series.length > 1 ? series : []);

function hasName({ origin }: Series, { name, namespace }: ArchiveName): boolean {
  return origin?.name === name && origin.namespace === namespace;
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

/**
 * For a node id without backups: the archives of the same name and namespace, or else those of the same name that record
 * no namespace, or else those whose name is unknown.
 */
function likelyPredecessors(others: readonly Series[], archive: ArchiveName): readonly Series[] {
  const withPredecessors = (found: readonly Series[]) =>
    others.filter((series) => found.some((one) => one === series || precedes(series, one)));
  const same = others.filter((series) => hasName(series, archive));
  if (same.length > 0) return withPredecessors(same);
  // Backups that an archive of another name or namespace has continued belong to that one.
  const unclaimed = others.filter(
    ({ last }) => !others.some(({ origin }) => origin?.namespace !== undefined && supersedes(origin, last)),
  );
  const namesakes = unclaimed.filter((series) => hasName(series, { name: archive.name }));
  return namesakes.length > 0 ? withPredecessors(namesakes) : unclaimed.filter(({ origin }) => origin === undefined);
}

/** Its predecessors, and the archives that took its place while it made no backups. */
function relatedTo(own: Series, others: readonly Series[], archive: ArchiveName): readonly Series[] {
  const isSuccessor = (other: Series) => hasName(other, archive) && (other.origin?.firstBackup ?? "") > own.last.at;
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
    const facts = later.length === 0 ? [] : await finalFacts(reader, backup);
    if (later.some((known) => continues(known, facts))) continue;
    heads.unshift(backup);
    const hasEarlier = backup !== candidates[0];
    if (hasEarlier && (await reader.origin(backup)) === undefined) later.push(await knownFacts(reader.journal(backup)));
  }
  return heads;
}

/** @returns a function that finds the heads which a journal does not continue */
export async function readHeads(
  reader: BackupReader,
  { heads }: History,
): Promise<(known: KnownFacts) => readonly StoredBackup[]> {
  const read: { readonly head: StoredBackup; readonly facts: readonly string[] }[] = [];
  for (const head of heads) read.push({ head, facts: await finalFacts(reader, head) });
  return (known) => read.flatMap(({ head, facts }) => (continues(known, facts) ? [] : head));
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
