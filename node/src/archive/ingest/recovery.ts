/**
 * Crash recovery at startup. Replays the journal lines that are not in the catalog yet: indexes or withdraws their
 * file, or stores their value. Then completes or rolls back files that were being stored or deleted. Afterwards, files,
 * journal and catalog are consistent.
 */
import type { UnappliedLine } from "../catalog/calls.ts";
import type { Edit, JournalEntry, Withdrawal } from "../catalog/journal.ts";
import type { ReceivedBlob } from "../storage/blob-store.ts";

export interface JournaledFile {
  readonly entry: JournalEntry;
  /** The offset after its line. */
  readonly journalEnd: number;
}

export interface RecoveryDeps {
  readonly unsettled: () => Promise<readonly ReceivedBlob[]>;
  readonly holds: (hash: string) => Promise<boolean>;
  /** Journal lines that have no row, oldest first, a few at a time. */
  readonly unread: () => Promise<readonly UnappliedLine[]>;
  /** Indexes all or none. @returns for each file, why its content is unavailable; `undefined` if it is available */
  readonly restore: (files: readonly JournaledFile[]) => Promise<readonly (string | undefined)[]>;
  readonly withdraw: (withdrawal: Withdrawal, journalEnd: number) => Promise<void>;
  readonly edit: (edits: readonly Edit[], journalEnd: number) => Promise<void>;
  readonly skip: (journalEnd: number) => Promise<void>;
  /** Whether the catalog has the file under this name already, as one from an index snapshot does. */
  readonly lists: (entry: JournalEntry) => Promise<boolean>;
  readonly exists: (hash: string) => Promise<boolean>;
  readonly report: (event: RecoveryEvent) => void;
}

export type RecoveryEvent =
  | { readonly kind: "restored"; readonly hash: string }
  /** The file's content is unavailable, so its captures are missing. */
  | { readonly kind: "lost"; readonly hash: string; readonly reason: string }
  /** The journal lists a file that does not exist. */
  | { readonly kind: "missing"; readonly hash: string }
  | { readonly kind: "withdrawn"; readonly hash: string }
  /** No collection holds the file, so it was deleted from the volume. */
  | { readonly kind: "removed"; readonly hash: string }
  /** A journal line is unreadable; `rebuild` ingests its file again. */
  | { readonly kind: "unreadable"; readonly journalEnd: number };

/** @returns how many files were indexed */
export async function recover(deps: RecoveryDeps, signal: AbortSignal): Promise<number> {
  let restored = 0;
  for (let lines = await deps.unread(); lines.length > 0; lines = await deps.unread()) {
    for (const run of runsOf(lines)) {
      signal.throwIfAborted();
      restored += await replayRun(run, deps, run.at(-1) !== lines.at(-1));
    }
  }
  for (const blob of await deps.unsettled()) {
    if (await deps.holds(blob.hash)) {
      await blob.settle();
      continue;
    }
    await blob.discard({ named: true });
    deps.report({ kind: "removed", hash: blob.hash });
  }
  return restored;
}

/** A transaction for each small file would cost more than reading it, here and in the search index. */
const RUN_LIMITS = { files: 64, fileBytes: 8 * 1024 ** 2 } as const;

/** Lines that are stored in one transaction: consecutive values, consecutive small files, or a single line. */
function* runsOf(lines: readonly UnappliedLine[]): Generator<readonly UnappliedLine[], void> {
  let [from, fileBytes] = [0, 0];
  for (const [at, line] of lines.entries()) {
    const next = lines[at + 1];
    fileBytes += line.entry?.size ?? 0;
    const hasRoom = at + 1 - from < RUN_LIMITS.files && fileBytes + (next?.entry?.size ?? 0) <= RUN_LIMITS.fileBytes;
    if (line.edit !== undefined && next?.edit !== undefined) continue;
    if (line.entry !== undefined && next?.entry !== undefined && hasRoom) continue;
    yield lines.slice(from, at + 1);
    [from, fileBytes] = [at + 1, 0];
  }
}

/** @param hasNext - another run follows, whose transaction can record the offset @returns how many files were indexed */
async function replayRun(run: readonly UnappliedLine[], deps: RecoveryDeps, hasNext: boolean): Promise<number> {
  const { entry, withdrawal, edit, end } = run.at(-1) as UnappliedLine;
  if (entry !== undefined) return replayFiles(run, end, deps, hasNext);
  if (edit !== undefined) {
    const edits = run.flatMap((line) => line.edit ?? []);
    await deps.edit(edits, end);
  } else if (withdrawal !== undefined) {
    await deps.withdraw(withdrawal, end);
    deps.report({ kind: "withdrawn", hash: withdrawal.hash });
  } else {
    await deps.skip(end);
    deps.report({ kind: "unreadable", journalEnd: end });
  }
  return 0;
}

async function replayFiles(
  run: readonly UnappliedLine[],
  runEnd: number,
  deps: RecoveryDeps,
  hasNext = false,
): Promise<number> {
  const { found, missing } = await filesOf(run, deps);
  // With a catalog from a snapshot, there would be a flushed transaction for each large file.
  if (hasNext && found.length + missing.length === 0 && !run.some((line) => line.isSuperseded)) return 0;
  let reasons: readonly (string | undefined)[] = [];
  try {
    if (found.length > 0) reasons = await deps.restore(found);
  } catch (error) {
    if (found.length === 1) throw error;
    return replaySingly(run, deps);
  }
  for (const [at, { entry }] of found.entries()) deps.report(outcomeOf(entry, reasons[at]));
  if (found.at(-1)?.journalEnd !== runEnd) await deps.skip(runEnd);
  for (const hash of missing) deps.report({ kind: "missing", hash });
  return found.length;
}

/** Leaves out those that a later line withdraws, and those that are indexed. */
async function filesOf(
  run: readonly UnappliedLine[],
  deps: RecoveryDeps,
): Promise<{ readonly found: readonly JournaledFile[]; readonly missing: readonly string[] }> {
  const found: JournaledFile[] = [];
  const missing: string[] = [];
  for (const { entry, isSuperseded, end } of run) {
    if (entry === undefined || isSuperseded) continue;
    const mayBeRenamed = found.some((file) => file.entry.hash === entry.hash);
    if (!mayBeRenamed && (await deps.lists(entry))) continue;
    if (await deps.exists(entry.hash)) found.push({ entry, journalEnd: end });
    else missing.push(entry.hash);
  }
  return { found, missing };
}

/** Keeps the files before one that fails. Otherwise, with a bucket that often fails, no attempt would get any further. */
async function replaySingly(run: readonly UnappliedLine[], deps: RecoveryDeps): Promise<number> {
  let restored = 0;
  for (const line of run) restored += await replayFiles([line], line.end, deps);
  return restored;
}

function outcomeOf({ hash }: JournalEntry, reason: string | undefined): RecoveryEvent {
  return reason === undefined ? { kind: "restored", hash } : { kind: "lost", hash, reason };
}
