/**
 * Adds each new restriction to the newest backup, so that a restore does not undo it. A whole backup for each would take
 * long, and displace the older ones.
 */

import { createReadStream } from "node:fs";
import { stat } from "node:fs/promises";
import { Readable } from "node:stream";
import { fencedAccess, READ_ONLY } from "../../archive/bucket/access.ts";
import type { Bucket } from "../../archive/bucket/bucket.ts";
import { openBucketOfSecret } from "../../archive/bucket/open-bucket.ts";
import { inParts, PART_BYTES } from "../../archive/bucket/send-file.ts";
import type { Edit, JournalLine } from "../../archive/catalog/journal.ts";
import { editKey, journalPart, lineText, type ParsedLine, parsedLines } from "../../archive/catalog/journal-state.ts";
import { lineSelector, ONLY_FILES } from "../../archive/catalog/selected-lines.ts";
import { keyOf } from "../../archive/catalog/superseded-lines.ts";
import { editStateOf } from "../../archive/edits/edit-states.ts";
import { RESTRICTING_KINDS } from "../../archive/edits/merge-edits.ts";
import { mergeJournals, readJournal } from "../../archive/history/merge-journal.ts";
import { outcomesOf } from "../../archive/history/merge-outcome.ts";
import { closedIfDisputed } from "../../archive/history/merge-values.ts";
import { maskDamage } from "../../archive/journal-fixity/damaged-lines.ts";
import { decodeEntry } from "../../archive/lifecycle/stored-entry.ts";
import type { BackupLocation } from "../../contract/config/bucket-fields.ts";
import type { WriteFence } from "../../platform/lifecycle/write-fence.ts";
import { type BackupReader, readBackups, readCurrent, withLines } from "./backup-reader.ts";
import { restrictionsKey, type StoredBackup, storedBackups, successorKey } from "./bucket-layout.ts";
import { knownFacts } from "./continuity.ts";
import { type ArchiveName, readHistory } from "./history.ts";
import { namesFiles } from "./journal-lines.ts";
import { laterRecords, recordChanges, recordsNamedBy } from "./mirror-records.ts";
import { OwnJournal } from "./own-journal.ts";
import { RestrictingLines } from "./restricting-lines.ts";
import { withDigest } from "./restriction-digests.ts";

interface Parts {
  /** Path of the journal. */
  readonly journal: string;
  readonly destination: BackupLocation;
  /** The node id of the archive, and its former ones. */
  readonly ownIds: () => readonly string[];
  readonly own: ArchiveName;
}

interface StoredRestrictions {
  readonly lines: string;
  /** The journal lacks a part of the backup itself. */
  readonly isBehind: boolean;
}

interface Reading {
  /** The name of the last backup that was made from this volume. */
  readonly lastMade: string | undefined;
  /** Limits the wait for the bucket's first answers. Once they show a loss, the rest is read however long that takes. */
  readonly within: AbortSignal;
}

/**
 * The restrictions in the archive's newest backup that the journal may lack, and in those before the loss of its volume if it
 * was made while the archive was empty. `undefined` if the archive is still empty.
 *
 * @throws {BucketError} {PeerError}
 */
export async function storedRestrictions(
  parts: Parts,
  { lastMade, within }: Reading,
  signal: AbortSignal,
): Promise<StoredRestrictions | undefined> {
  const { journal, destination, ownIds } = parts;
  await using bucket = await openBucketOfSecret(destination, READ_ONLY);
  const reader = await readBackups(bucket, within);
  const newest = newestOwnBackup(reader.backups, ownIds());
  if (newest === undefined) {
    const inherited = await inheritedBackup(reader, parts);
    const lines = inherited === undefined ? "" : await reader.restrictions({ ...inherited, restrictions: undefined });
    return { lines, isBehind: false };
  }
  const lost = (await namesFiles(reader.journal(newest))) ? [] : ((await reader.origin(newest))?.uncontinued ?? []);
  const isLost = ({ archive, at }: StoredBackup) =>
    ownIds().includes(archive) && lost.some((one) => one.archive === archive && one.at === at);
  const isEmpty = !(await namesFiles(createReadStream(journal)));
  let [lines, isBehind] = ["", false];
  for (const backup of [...reader.backups.filter(isLost), newest]) {
    // A lost volume has to stay empty, or neither a restore nor a read replica could fill it.
    if (isEmpty && (await namesFiles(reader.journal(backup)))) return undefined;
    // A copy under another node id decides nothing about a running archive.
    const added = await reader.restrictions({ ...backup, successor: undefined });
    const isKnown = isEmpty || backup.at === lastMade;
    const known = isKnown ? backup.journal.sizeBytes : await new OwnJournal(journal).sharedBytes(reader, backup);
    isBehind ||= known === undefined;
    lines += await restrictionsIn(bucket, backup, known, signal);
    lines += added;
  }
  return { lines, isBehind };
}

async function restrictionsIn(
  bucket: Pick<Bucket, "read">,
  { journal }: StoredBackup,
  from: number | undefined,
  signal: AbortSignal,
): Promise<string> {
  if (from === journal.sizeBytes) return "";
  const restricting = new RestrictingLines();
  let lines = "";
  for await (const line of parsedLines(bucket.read(journal, signal, from), RESTRICTING_KINDS))
    if (restricting.isWanted(line)) lines += lineText(line);
  return lines;
}

/**
 * The values that give the archive the later records of its mirrors from the result of `storedRestrictions`. The backup's journal
 * is read too, because a volume that is older than the backup lacks the blocks in between.
 *
 * @throws {BucketError} {PeerError}
 */
export async function storedRecords(parts: Parts, lines: string, signal: AbortSignal): Promise<readonly Edit[]> {
  await using bucket = await openBucketOfSecret(parts.destination, READ_ONLY);
  const reader = await readBackups(bucket, signal);
  const backup = newestOwnBackup(reader.backups, parts.ownIds()) ?? (await inheritedBackup(reader, parts));
  if (backup === undefined) return [];
  const history = () => withLines(reader.journal(backup), async () => lines);
  return await laterRecords(() => journalPart(parts.journal), [history]);
}

/** For one backup. Create another when the archive has made the next. */
export class RestrictionBackup {
  readonly #parts: Parts;
  readonly #fence: WriteFence;
  /** `null` if the archive has none. */
  #backup: StoredBackup | null | undefined;
  /** Whether the journal begins with that of the backup. */
  #isBeginning = false;
  #readBytes = 0;
  readonly #restricting = new RestrictingLines();
  #unsent: JournalLine[] = [];

  constructor(parts: Parts, fence: WriteFence) {
    this.#fence = fence;
    this.#parts = parts;
  }

  /**
   * Sends what is new. Calls must not overlap.
   *
   * @returns false if the archive turns out to have a newer backup
   * @throws {BucketError} {PeerError}
   */
  async update(signal: AbortSignal): Promise<boolean> {
    if (this.#backup === null) return true;
    await this.#readJournal();
    if (this.#unsent.length === 0) return true;
    this.#backup ??= await this.#compare(signal);
    const backup = this.#backup;
    const waiting = waitingRemovals(this.#unsent, Date.now());
    if (backup === null || waiting.size === this.#unsent.length) return true;
    await using bucket = await openBucketOfSecret(this.#parts.destination, fencedAccess(this.#fence));
    // The bucket may complete a backup after the archive has given it up.
    const ownIds = this.#parts.ownIds();
    const newest = newestOwnBackup(await storedBackups(bucket, signal), [...ownIds, backup.archive]);
    if (newest?.journal.key !== backup.journal.key) return false;
    const backedUp = () => bucket.read(backup.journal, signal);
    const due = await this.#sparingUnknownFiles(
      this.#unsent.filter((line) => !waiting.has(line)),
      backedUp,
    );
    const key = (ownIds.includes(backup.archive) ? restrictionsKey : successorKey)(backup.archive, backup.at);
    // Read each time, because a former primary may have added lines.
    const stored = await readCurrent(bucket, key, signal);
    const records = await recordChanges(recordsNamedBy(due), {
      // A common beginning need not be compared.
      source: () => journalPart(this.#parts.journal, this.#isBeginning ? backup.journal.sizeBytes : 0, this.#readBytes),
      target: () => withLines(this.#isBeginning ? Readable.from([]) : backedUp(), async () => stored),
    });
    const added = [...records.map((edit) => `${JSON.stringify(edit)}\n`), ...due.map(lineText)];
    const text = stored + added.map(withDigest).join("");
    await bucket.write(key, inParts(Readable.from([Buffer.from(text)]), PART_BYTES), signal);
    this.#unsent = [...waiting];
    return true;
  }

  /** After `update`: whether restrictions were made since this time, and the archive has no backup to add them to. */
  async lacksBackupSince(time: string): Promise<boolean> {
    if (this.#backup !== null) return false;
    await this.#readJournal();
    const isNew = ({ withdrawal, edit }: JournalLine) =>
      Date.parse(withdrawal?.withdrawnAt ?? edit?.editedAt ?? "") >= Date.parse(time);
    this.#unsent = this.#unsent.filter(isNew).slice(0, 1);
    return this.#unsent.length > 0;
  }

  /**
   * A restore takes these lines for the continuation of the backup's journal, which knows all its files. So if the archive
   * has lost files of a collection, a closure follows its deletion and replaces it. The deletion stays for `#compare`.
   */
  async #sparingUnknownFiles(lines: readonly ParsedLine[], backedUp: () => Readable): Promise<readonly ParsedLine[]> {
    if (!lines.some(({ edit }) => decodeEntry(edit?.value).is !== "present")) return lines;
    const ours = await readJournal(createReadStream(this.#parts.journal));
    const outcomes = outcomesOf(mergeJournals(ours, await readJournal(backedUp())));
    return lines.flatMap((line) => {
      const edit = line.edit && closedIfDisputed(line.edit, outcomes);
      return edit === line.edit ? line : [line, { ...line, edit }];
    });
  }

  async #readJournal(): Promise<void> {
    const { journal } = this.#parts;
    if ((await stat(journal)).size <= this.#readBytes) return;
    const select = lineSelector(RESTRICTING_KINDS);
    let rest = Buffer.alloc(0);
    for await (const chunk of journalPart(journal, this.#readBytes) as AsyncIterable<Buffer>) {
      const bytes = Buffer.concat([rest, chunk]);
      maskDamage(journal, bytes, this.#readBytes);
      // The last line may still be incomplete.
      const length = bytes.lastIndexOf("\n") + 1;
      this.#unsent.push(
        ...select(bytes.subarray(0, length), this.#readBytes).filter((line) => this.#restricting.isWanted(line)),
      );
      this.#readBytes += length;
      rest = bytes.subarray(length);
    }
  }

  /** Drops the lines that the bucket has. Positions alone cannot tell, because a restore or a promotion changes the journal. */
  async #compare(signal: AbortSignal): Promise<StoredBackup | null> {
    const { journal, destination, ownIds } = this.#parts;
    await using bucket = await openBucketOfSecret(destination, READ_ONLY);
    const reader = await readBackups(bucket, signal);
    const backup = newestOwnBackup(reader.backups, ownIds()) ?? (await inheritedBackup(reader, this.#parts));
    if (backup === undefined) return null;
    // Each of the two objects is a history of its own, which can end only the restrictions that it has.
    const other = ownIds().includes(backup.archive) ? "successor" : "restrictions";
    const text = await reader.restrictions({ ...backup, [other]: undefined });
    const isBeginning = await new OwnJournal(journal).beginsWith(reader, backup);
    this.#isBeginning = isBeginning;
    const later = this.#unsent.filter(({ end }) => !isBeginning || end > backup.journal.sizeBytes);
    const unsent = new Set(later.map(lineText));
    for (const stored of [Readable.from([text]), ...(isBeginning ? [] : [reader.journal(backup)])])
      for await (const line of parsedLines(stored, RESTRICTING_KINDS)) unsent.delete(lineText(line));
    this.#unsent = later.filter((line) => unsent.has(lineText(line)));
    return backup;
  }
}

function newestOwnBackup(backups: readonly StoredBackup[], ownIds: readonly string[]): StoredBackup | undefined {
  return backups.findLast(({ archive }) => ownIds.includes(archive));
}

/** For a node id without backups: the last backup of the archive of the same name whose files it has restored. */
async function inheritedBackup(reader: BackupReader, { journal, own }: Parts): Promise<StoredBackup | undefined> {
  const { backups, unconfirmed, uncertain } = await readHistory(reader, {
    name: own.name,
    namespace: own.namespace,
    nodeId: "",
  });
  const candidates = backups.filter(({ archive }) => ![...unconfirmed, ...uncertain].includes(archive));
  const lastOfEach = [...new Map(candidates.map((backup) => [backup.archive, backup])).values()];
  if (lastOfEach.length === 0) return undefined;
  const known = await knownFacts(createReadStream(journal));
  for (const backup of lastOfEach.toReversed())
    for await (const { entry } of parsedLines(reader.journal(backup), ONLY_FILES))
      if (entry !== undefined && known.has(keyOf(entry))) return backup;
  return undefined;
}

/** The removals whose delay has not passed, and that no later value has replaced. */
function waitingRemovals(lines: readonly JournalLine[], nowMs: number): ReadonlySet<JournalLine> {
  const waiting = new Map<string, JournalLine>();
  for (const line of lines) {
    const { edit } = line;
    if (edit === undefined) continue;
    const delayMs = edit.value === null ? (editStateOf(edit.kind)?.removalDelayMs ?? 0) : 0;
    if (Math.abs(nowMs - Date.parse(edit.editedAt)) < delayMs) waiting.set(editKey(edit), line);
    else waiting.delete(editKey(edit));
  }
  return new Set(waiting.values());
}
