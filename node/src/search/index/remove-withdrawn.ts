/**
 * Removes withdrawn blobs from the full-text index, in three stages:
 *
 * 1. Their pages are removed before any other work, so that searches no longer find them.
 * 2. Their words are purged: deleted from the lists of where each word occurs. That reads large parts of the index, which
 *    can take minutes, so it alternates with indexing. The withdrawal is then reported as done.
 * 3. Leftover bytes of the deleted text are overwritten in the database's files (`scrubber.ts`).
 */
import { setImmediate } from "node:timers/promises";
import { BLOBS_PER_LISTING, type CommitDeps, commit, reportSetAside } from "./commits.ts";
import type { FailureDeps } from "./failed-blobs.ts";

/** Deleting the words of withdrawn files from the index pauses after this time, and lets other work run for as long. */
const PURGE_SLICE_MS = 5_000;

/**
 * Takes the next step in removing withdrawn blobs from the index. Call this often, because one call removes all their pages,
 * but may delete only some of their words. It may commit the open transaction.
 */
export async function removeWithdrawn(deps: CommitDeps, signal: AbortSignal): Promise<void> {
  const { writer, nowMs } = deps;
  if (nowMs() < writer.purges.restsUntilMs) await removePages(deps, signal);
  else await purgeWithdrawn(deps, signal);
  if (!signal.aborted) await rewriteIfWanted(deps, signal);
  if (signal.aborted || !writer.scrubber.isDue(writer.withdrawn, nowMs)) return;
  commit(deps);
  writer.scrubber.step(writer.withdrawn, nowMs);
  reportScrubbed(deps);
}

async function rewriteIfWanted(deps: CommitDeps, signal: AbortSignal): Promise<void> {
  const { writer, rewrites } = deps;
  const wanted = rewrites?.take();
  if (wanted === undefined || wanted > writer.withdrawn) return;
  {
    // Searches are refused if a file is withdrawn within this block, so it begins and ends with their removal.
    using _rewriting = rewrites?.begin();
    await removePages(deps, signal);
    commit(deps);
    writer.scrubber.rewrite(writer.withdrawn, wanted);
    await removePages(deps, signal);
  }
  reportScrubbed(deps);
}

export function reportScrubbed({ writer: { scrubber, withdrawn }, post }: CommitDeps): void {
  if (withdrawn > 0 && scrubber.isDone(withdrawn)) post({ kind: "scrubbed", sequence: withdrawn });
  if (scrubber.rewrittenUpTo > 0) post({ kind: "rewritten", sequence: Math.min(withdrawn, scrubber.rewrittenUpTo) });
}

/**
 * Removes the pages of withdrawn blobs when an indexing thread starts, and begins to delete their words from the index. If
 * the previous thread failed, it deletes all those words first: the cause may be a full volume, on which indexing would fail
 * again before the deletion is continued.
 */
export async function removeAtStart(
  deps: CommitDeps & Pick<FailureDeps, "lastEnd">,
  signal: AbortSignal,
): Promise<void> {
  do await purgeWithdrawn(deps, signal);
  while (deps.lastEnd !== undefined && deps.writer.purges.next !== undefined && !signal.aborted);
}

/**
 * Whether text of withdrawn blobs may still be on disk: as words in the index, or as leftover bytes in the database's files.
 */
export function hasWithdrawnText({ purges, scrubber, withdrawn }: CommitDeps["writer"]): boolean {
  return purges.next !== undefined || !scrubber.isDone(withdrawn);
}

/** Removes the pages of all withdrawn blobs, and then deletes their words from the index for about `PURGE_SLICE_MS` at most. */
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

/**
 * Removes the pages of all withdrawn blobs from the index. It yields to the event loop after each step, so that the thread
 * still handles commands, and signals to its watchdog that it is alive.
 */
async function removePages(deps: CommitDeps, signal: AbortSignal): Promise<void> {
  const { source, writer } = deps;
  for (;;) {
    const withdrawn = await source.withdrawnAfter(writer.removedUpTo, BLOBS_PER_LISTING);
    if (withdrawn.length === 0) return;
    commit(deps);
    for (const one of withdrawn) {
      for (let isDone = false; !isDone;) {
        isDone = writer.remove(one);
        await setImmediate();
        if (signal.aborted) return;
      }
    }
    reportSetAside(deps);
    commit(deps);
  }
}
