/**
 * Re-reads the files with texts whose reader has changed, and those with documents that got too little time or space.
 * Gives written forms to the documents that lack them. Classifies documents from the catalog. Call these when no new files are waiting: they take priority. The index stays
 * searchable throughout.
 */
import { setImmediate } from "node:timers/promises";
import { messageOf } from "../../contract/coded-error.ts";
import { CommitSchedule, commit, reportFailure } from "./commits.ts";
import { type AwaySources, crashReason, pauseAfter, retryMarker, unavailableSource } from "./failed-blobs.ts";
import { afterBlob, type FollowDeps, followBlobs, givingWay, readAgain } from "./follow-blobs.ts";
import { resolveDueRevisits } from "./index-blob.ts";
import { blobAt } from "./source.ts";
import type { Interruptible } from "./time-slices.ts";
import { salvageDocuments, upgradeFromStoredTexts } from "./upgrade-documents.ts";

/** Their new texts usually arrive in the transaction that removes the old ones. */
const BORROWERS_PER_STEP = 16;

export async function renewDocuments(deps: FollowDeps, signal: AbortSignal): Promise<void> {
  const { writer, post } = deps;
  const { renewal } = writer;
  if (renewal.isDone) return;
  let files = Math.max(1, renewal.filesLeft);
  post({ kind: "renewing", files });
  const away: AwaySources = new Set();
  for (let sequence = renewal.next(); sequence !== undefined; sequence = renewal.next()) {
    const failure = await renewFile(deps, sequence, signal);
    if (signal.aborted) return void renewal.countAttempt(-1);
    renewal.noteDone(sequence);
    files = Math.max(1, files - 1);
    post({ kind: "renewed", files });
    await pauseAfter(failure, deps, away);
    away.add(unavailableSource(failure));
    await purgeIfDue(deps, signal);
    if (!(await yieldToNewFiles(deps, signal))) return;
  }
  if (!(await renewRest(deps, signal)) || !(await purge(deps, signal))) return;
  renewal.end();
  post({ kind: "renewing", files: 0 });
}

/** Reads a file only if the stored texts are not enough. @returns why the file was set aside */
async function renewFile(deps: FollowDeps, sequence: number, signal: AbortSignal): Promise<unknown> {
  const { renewal, stemOnly } = deps.writer;
  const countAttempt = (step: 1 | -1): number => renewal.countAttempt(step);
  const crashes = countAttempt(1) - 1;
  await upgradeFromStoredTexts(deps, sequence, givingWay(deps, signal, { countAttempt }), signal);
  const isOutdated = stemOnly.hasPayloadIn(sequence) || renewal.isFileOutdated(sequence);
  return isOutdated && !signal.aborted ? renewBlob(deps, sequence, { crashes, countAttempt }, signal) : setImmediate();
}

/** Renews borrowed texts, and then the documents without written forms that are left. @returns false if it was interrupted */
async function renewRest(deps: FollowDeps, signal: AbortSignal): Promise<boolean> {
  while (deps.writer.dropOutdatedBorrowers(BORROWERS_PER_STEP)) {
    await resolveDueRevisits(deps, { pace: new CommitSchedule(deps.nowMs), giveWay: givingWay(deps, signal) }, signal);
    commit(deps);
    if (!(await yieldToNewFiles(deps, signal))) return false;
  }
  for (let done: number | undefined = 0; ;) {
    done = await salvageDocuments(deps, done, signal);
    if (done === undefined) return true;
    await purgeIfDue(deps, signal);
    if (!(await yieldToNewFiles(deps, signal))) return false;
  }
}

/** See `document-classes.ts`. */
export async function classifyDocuments(deps: FollowDeps, signal: AbortSignal): Promise<void> {
  const { writer, source } = deps;
  if (signal.aborted || source.recordsAt === undefined || !writer.classify(source.recordsAt)) return;
  do {
    commit(deps);
    if (!(await yieldToNewFiles(deps, signal))) return;
  } while (writer.classify(source.recordsAt));
  if (writer.renewal.isDone) await purge(deps, signal);
}

export async function retryOmissions(deps: FollowDeps, signal: AbortSignal): Promise<void> {
  const claim = () => (signal.aborted ? undefined : deps.writer.omissions.claim(Date.now()));
  let sequence = claim();
  if (sequence === undefined) return;
  for (; sequence !== undefined; sequence = claim()) {
    await renewBlob(deps, sequence, { crashes: 0 }, signal);
    await purgeIfDue(deps, signal);
    await yieldToNewFiles(deps, signal);
  }
  // Not after each file, because it reads whole segments. A renewal purges when it ends.
  if (deps.writer.renewal.isDone) await purge(deps, signal);
}

/**
 * A renewal can take days. Files that have no text yet must not wait for it.
 *
 * @returns whether to go on
 */
async function yieldToNewFiles(deps: FollowDeps, signal: AbortSignal): Promise<boolean> {
  await afterBlob(deps, signal);
  await followBlobs(deps, signal);
  return !signal.aborted;
}

/** Removes the words of the replaced documents. @returns whether none is left */
function purge(deps: FollowDeps, signal: AbortSignal): Promise<boolean> {
  return inSteps(() => deps.writer.purge(), deps, signal);
}

async function purgeIfDue(deps: FollowDeps, signal: AbortSignal): Promise<void> {
  if (deps.writer.isPurgeDue) await purge(deps, signal);
}

/** See `attribute-blocks.ts`. */
export async function packAttributes(deps: FollowDeps, signal: AbortSignal): Promise<void> {
  await inSteps(() => deps.writer.packAttributes(), deps, signal);
}

/** Repeats a step until it reports that it is done. @returns false if it was interrupted */
async function inSteps(step: () => boolean, deps: FollowDeps, signal: AbortSignal): Promise<boolean> {
  while (!signal.aborted) {
    commit(deps);
    if (step()) return true;
    await yieldToNewFiles(deps, signal);
  }
  return false;
}

interface Attempts extends Pick<Interruptible, "countAttempt"> {
  /** Earlier attempts that did not end. */
  readonly crashes: number;
}

/** @returns why the file was set aside */
async function renewBlob(
  deps: FollowDeps,
  sequence: number,
  attempts: Attempts,
  signal: AbortSignal,
): Promise<unknown> {
  const blob = await blobAt(deps.source, sequence);
  if (blob === undefined) return undefined;
  const giveWay = givingWay(deps, signal, { ...attempts, size: blob.size });
  const refusal = crashReason(deps, attempts.crashes);
  const failure =
    refusal === undefined
      ? await readAgain(deps, { blob, pace: new CommitSchedule(deps.nowMs), giveWay }, signal)
      : { error: new Error(refusal) };
  if (failure === undefined || signal.aborted) return undefined;
  // Its documents stay unchanged until a retry succeeds.
  deps.writer.fail(blob, messageOf(failure.error), retryMarker(deps, failure.error));
  reportFailure(deps, blob.sequence);
  return failure.error;
}
