/**
 * Removes withdrawn blobs from the index. Their pages go before any other work, so that searches no longer find them.
 * Purging their words rewrites whole segments, which can take minutes, so it takes turns with indexing. A withdrawal is
 * reported after both. The files of the database are scrubbed last.
 */
import { setImmediate } from "node:timers/promises";
import { BLOBS_PER_LISTING, type CommitDeps, commit, reportSetAside } from "./commits.ts";
import type { FailureDeps } from "./failed-blobs.ts";

/** Purging pauses after this time, and lets other work run for as long. */
const PURGE_SLICE_MS = 5_000;

/**
 * Takes the next step in removing withdrawn blobs. Call this often, because one call may leave words to purge. It may
 * commit.
 */
export async function removeWithdrawn(deps: CommitDeps, signal: AbortSignal): Promise<void> {
  const { writer, nowMs } = deps;
  if (nowMs() < writer.purges.restsUntilMs) await removePages(deps, signal);
  else await purgeWithdrawn(deps, signal);
  if (signal.aborted || !writer.scrubber.isDue(writer.withdrawn, nowMs)) return;
  commit(deps);
  writer.scrubber.step(writer.withdrawn, nowMs);
}

/**
 * Removes withdrawn blobs before a new thread is ready. If the last thread failed, it completes all withdrawals, because on
 * a full volume indexing would fail again before they get their turn.
 */
export async function removeAtStart(
  deps: CommitDeps & Pick<FailureDeps, "lastEnd">,
  signal: AbortSignal,
): Promise<void> {
  do await purgeWithdrawn(deps, signal);
  while (deps.lastEnd !== undefined && deps.writer.purges.next !== undefined && !signal.aborted);
}

/** Whether words wait to be purged, or the files to be scrubbed. */
export function hasWithdrawnText({ purges, scrubber, withdrawn }: CommitDeps["writer"]): boolean {
  return purges.next !== undefined || !scrubber.isDone(withdrawn);
}

/** Removes all withdrawn pages, and then purges words for one slice of time. */
export async function purgeWithdrawn(deps: CommitDeps, signal: AbortSignal): Promise<void> {
  const { writer, post, nowMs } = deps;
  await removePages(deps, signal);
  if (writer.purges.next === undefined) return;
  commit(deps);
  const endMs = nowMs() + PURGE_SLICE_MS;
  while (!signal.aborted && nowMs() < endMs) {
    const completed = writer.purgeWithdrawn();
    if (completed !== undefined) post({ kind: "withdrawn", ...completed });
    await setImmediate();
    await removePages(deps, signal);
    if (writer.purges.next === undefined) return;
  }
  writer.purges.restsUntilMs = nowMs() + PURGE_SLICE_MS;
}

/** Removes the pages of all withdrawn blobs, and yields to commands and the heartbeat after each step. */
async function removePages(deps: CommitDeps, signal: AbortSignal): Promise<void> {
  const { source, writer } = deps;
  for (;;) {
    const withdrawn = await source.withdrawnAfter(writer.removedUpTo, BLOBS_PER_LISTING);
    if (withdrawn.length === 0) return;
    commit(deps);
    for (const one of withdrawn) {
      for (let isDone = false; !isDone; ) {
        isDone = writer.remove(one);
        await setImmediate();
        if (signal.aborted) return;
      }
    }
    reportSetAside(deps);
    commit(deps);
  }
}
