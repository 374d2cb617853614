/**
 * Crash recovery at startup. Replays the journal lines that are not in the catalog yet: indexes or withdraws their
 * file, or stores their value. Then completes or rolls back files that were being stored or deleted. Afterwards, files,
 * journal and catalog are consistent.
 */
import type { UnappliedLine } from "../catalog/calls.ts";
import type { Edit, JournalEntry, Withdrawal } from "../catalog/journal.ts";
import type { ReceivedBlob } from "../storage/blob-store.ts";

export interface RecoveryDeps {
  readonly unsettled: () => Promise<readonly ReceivedBlob[]>;
  readonly holds: (hash: string) => Promise<boolean>;
  /** Journal lines that have no row, oldest first, a few at a time. */
  readonly unread: () => Promise<readonly UnappliedLine[]>;
  /** @returns why the file's content is unavailable; `undefined` if it is available */
  readonly restore: (entry: JournalEntry, journalEnd: number) => Promise<string | undefined>;
  readonly withdraw: (withdrawal: Withdrawal, journalEnd: number) => Promise<void>;
  readonly edit: (edits: readonly Edit[], journalEnd: number) => Promise<void>;
  readonly skip: (journalEnd: number) => Promise<void>;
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
    restored += await replayLines(lines, deps, signal);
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

async function replayLines(lines: readonly UnappliedLine[], deps: RecoveryDeps, signal: AbortSignal): Promise<number> {
  let restored = 0;
  let edits: readonly Edit[] = [];
  for (const [at, line] of lines.entries()) {
    signal.throwIfAborted();
    if (line.edit === undefined) {
      if (await replayLine(line, deps)) restored += 1;
      continue;
    }
    // Consecutive edits are stored in one transaction, because there may be 100,000 of them.
    edits = [...edits, line.edit];
    if (lines[at + 1]?.edit !== undefined) continue;
    await deps.edit(edits, line.end);
    edits = [];
  }
  return restored;
}

/** @returns whether it is a file that was indexed */
async function replayLine(
  { entry, withdrawal, isSuperseded, end }: UnappliedLine,
  deps: RecoveryDeps,
): Promise<boolean> {
  if (withdrawal !== undefined) {
    await deps.withdraw(withdrawal, end);
    deps.report({ kind: "withdrawn", hash: withdrawal.hash });
    return false;
  }
  if (entry !== undefined && !isSuperseded && (await deps.exists(entry.hash))) {
    const { hash } = entry;
    const reason = await deps.restore(entry, end);
    deps.report(reason === undefined ? { kind: "restored", hash } : { kind: "lost", hash, reason });
    return true;
  }
  await deps.skip(end);
  if (entry === undefined) deps.report({ kind: "unreadable", journalEnd: end });
  else if (!isSuperseded) deps.report({ kind: "missing", hash: entry.hash });
  return false;
}
