/**
 * Reads what the journal and the backups know about withdrawn files. The journal usually contains every backup, and none is
 * downloaded then.
 */

import { addAbortSignal, type Readable } from "node:stream";
import type { Bucket } from "../../../archive/bucket/bucket.ts";
import type { Edit } from "../../../archive/catalog/journal.ts";
import { journalPart, parsedLines } from "../../../archive/catalog/journal-state.ts";
import { ONLY_FILES } from "../../../archive/catalog/selected-lines.ts";
import { type History, historyOf, mergeHistory } from "../../../archive/history/merge.ts";
import { type JournalHistory, readJournal } from "../../../archive/history/merge-journal.ts";
import { requireIntactLines } from "../../../archive/journal-fixity/damaged-lines.ts";
import type { NodeConfig } from "../../../contract/config/config-schema.ts";
import { dataFiles } from "../../../platform/config/data-files.ts";
import { type BackupReader, readBackups, withRestrictions } from "../backup-reader.ts";
import { readHistory } from "../history.ts";
import { branchesOf } from "../later-restrictions.ts";
import { OwnJournal } from "../own-journal.ts";
import type { RestoreTarget } from "../restore-restrictions.ts";
import { readRestoredBackup } from "../restored-backup.ts";
import { collectionOfValue, RECOVERED_KINDS } from "./erased-collection.ts";

export interface SourceParts extends Pick<RestoreTarget, "services"> {
  readonly config: NodeConfig;
  readonly from: NonNullable<NodeConfig["restoreFrom"]>;
  readonly nodeId: () => string;
  /** The node id of the archive, and its former ones. */
  readonly ownIds: () => readonly string[];
}

export interface BackedUpHistory {
  /** The node ids under which the archive has backups, the latest first. */
  readonly archives: readonly string[];
  readonly live: JournalHistory;
  readonly merged: History;
  /** All values of `RECOVERED_KINDS` in the journal, in order, for each erased collection. */
  readonly edits: ReadonlyMap<string, readonly Edit[]>;
  /** Those of all wanted collections in each backup that has lines which the journal lacks, oldest first. */
  readonly otherEdits: readonly ReadonlyMap<string, readonly Edit[]>[];
  /** When the volume was filled from a backup. */
  readonly restoredAt: string | undefined;
}

export async function readBackedUpHistory(
  parts: SourceParts,
  bucket: Bucket,
  { collections, hashes: named = [] }: { readonly collections: readonly string[]; readonly hashes?: readonly string[] },
  signal: AbortSignal,
): Promise<BackedUpHistory> {
  const { journal } = dataFiles(parts.config.dataDir);
  await requireIntactLines(journal, signal);
  const restored = await readRestoredBackup(parts.config.dataDir);
  const reader = await readBackups(bucket, signal);
  const backups = await ownBackups(parts, reader, restored?.archive);
  const [ownJournal, names] = [new OwnJournal(journal), new Set(collections)];
  const ownLines = () => addAbortSignal(signal, journalPart(journal));
  const erased = new Set(collections.filter((name) => parts.services.collectionList.isErased(name)));
  const hashes = new Set([...named, ...(await leavingFiles(parts, ownLines()))]);
  const otherEdits = [];
  let others = historyOf([]);
  for (const backup of backups.flatMap(branchesOf)) {
    if (await ownJournal.contains(reader, backup)) continue;
    const other = await readJournal(withRestrictions(reader, backup));
    others = mergeHistory(others, other.history());
    for (const hash of other.hashes()) hashes.add(hash);
    otherEdits.push(await editsOf(names, withRestrictions(reader, backup)));
  }
  const live = await readJournal(ownLines(), { hashes });
  return {
    archives: [...new Set(backups.map(({ archive }) => archive).reverse())],
    live,
    merged: mergeHistory(live.history(), others),
    edits: erased.size === 0 ? new Map() : await editsOf(erased, ownLines()),
    otherEdits,
    restoredAt: restored?.time,
  };
}

async function ownBackups({ config, nodeId, ownIds }: SourceParts, reader: BackupReader, restoredFrom?: string) {
  const history = await readHistory(reader, { nodeId: nodeId(), name: config.name, namespace: config.namespace });
  const namesakes = [...history.unconfirmed, ...history.uncertain];
  const related = history.backups.flatMap(({ archive }) => (namesakes.includes(archive) ? [] : archive));
  const archives = new Set([...ownIds(), restoredFrom, ...related]);
  return reader.backups.filter(({ archive }) => archives.has(archive));
}

/** The withdrawn files, and those that are still being erased. Leaving out the others saves memory. */
async function leavingFiles({ services }: SourceParts, journal: Readable): Promise<ReadonlySet<string>> {
  const deleted = new Set(services.collectionList.deleted());
  const hashes = new Set<string>();
  for await (const { entry, withdrawal } of parsedLines(journal, ONLY_FILES)) {
    if (withdrawal !== undefined) hashes.add(withdrawal.hash);
    if (entry !== undefined && deleted.has(entry.collection)) hashes.add(entry.hash);
  }
  return hashes;
}

async function editsOf(collections: ReadonlySet<string>, journal: Readable) {
  const edits: Edit[] = [];
  for await (const { edit } of parsedLines(journal, RECOVERED_KINDS))
    if (edit !== undefined && collections.has(collectionOfValue(edit))) edits.push(edit);
  return Map.groupBy(edits, collectionOfValue);
}
