/**
 * Indexes all blobs that the index lacks, in the order that `turns.ts` chooses: reads each, extracts text, commits and
 * reports. After a restart it resumes in the middle of a blob. A blob that cannot be read, or that repeatedly crashed the
 * thread, is set aside, so that it does not stop the others.
 *
 * Long work gives way to new blobs every few seconds. An interrupted blob stays open meanwhile, because finding a
 * position again means reading everything before it.
 */

import { setImmediate } from "node:timers/promises";
import { messageOf } from "../../contract/coded-error.ts";
import { isStall } from "../../platform/threads/errors.ts";
import type { WaitingBlob } from "./backlog.ts";
import { BLOBS_PER_LISTING, CommitSchedule, commit, commitIfDue, reportFailure, reportSetAside } from "./commits.ts";
import {
  ATTEMPTS,
  type AwaySources,
  bucketTurn,
  crashReason,
  dayTurn,
  type FailureDeps,
  pauseAfter,
  retryMarker,
  unavailableSource,
} from "./failed-blobs.ts";
import { type BlobDeps, indexBlob, type Work } from "./index-blob.ts";
import { loadExtraction } from "./load-extraction.ts";
import { ReadAhead } from "./read-ahead.ts";
import { purgeWithdrawn, removeWithdrawn } from "./remove-withdrawn.ts";
import { isDatabaseError } from "./schema.ts";
import { blobAt, blobsAt, type SourceBlob } from "./source.ts";
import type { StoredWords } from "./stored-texts.ts";
import { type Interruptible, SLICE_MS, TimeSlices } from "./time-slices.ts";
import { SMALL_BYTES } from "./turns.ts";

/** Each interrupted blob holds the pages and documents that were read ahead in memory. */
const MAX_INTERRUPTED = 3;
/** After a crash, this many blobs are read and committed one by one, so that the next crash identifies its blob. */
const CAREFUL_BLOBS = 1_000;

export interface FollowDeps extends BlobDeps, FailureDeps {
  /** Reads documents back from OpenSearch; `undefined` while it is unavailable. Absent for the embedded index. */
  readonly exportedWords?:
    | ((docs: readonly number[]) => Promise<ReadonlyMap<number, StoredWords> | undefined>)
    | undefined;
}

/** What all work shares, also that which interrupts other work. */
interface Pass {
  readonly deps: FollowDeps;
  readonly signal: AbortSignal;
  readonly away: AwaySources;
  /** The blobs that are being read. All but the last are interrupted. */
  readonly open: number[];
  carefulBlobs: number;
}

/** The ordinary work, or one interruption of it. */
interface Lane {
  readonly slices: TimeSlices;
  readonly pace: CommitSchedule;
  readonly isUrgent: boolean;
}

function beginPass(deps: FollowDeps, signal: AbortSignal): Pass {
  return { deps, signal, away: new Set(), open: [], carefulBlobs: 0 };
}

/**
 * Indexes until no blob is left. Between the turns, it retries blobs that another version set aside and, periodically,
 * those that could not be read. Returns early when aborted; what was read until then is committed.
 */
export async function followBlobs(deps: FollowDeps, signal: AbortSignal): Promise<void> {
  const { writer, source, isOff } = deps;
  const pass = beginPass(deps, signal);
  const slices = slicesOf(pass, 0);
  const lane = { slices, pace: new CommitSchedule(deps.nowMs), isUrgent: false };
  for (let retried = 0; !signal.aborted;) {
    await listNewBlobs(pass);
    if (source.isLoading?.() === true) {
      await indexArrivals(pass, { after: 0, maxSize: SMALL_BYTES });
      break;
    }
    const turn = writer.turns.next(isOff);
    await indexTurn(pass, turn, lane);
    // The files of a collection that is complete need not wait for the batch of another to fill.
    if (turn.some(({ collection }) => !writer.backlog.has(collection))) commit(deps);
    retried = await retryNext(pass, retried, lane);
    if (turn.length > 0 || retried > 0) continue;
    if (writer.purges.next === undefined) break;
    await purgeWithdrawn(deps, signal);
  }
  commit(deps);
}

/** Call it once per thread. The order and the estimate of the backlog need the sizes of its files. */
export async function measureBacklog({ source, writer }: FollowDeps, signal: AbortSignal): Promise<void> {
  const sequences = writer.backlog.unmeasured();
  for (let at = 0; at < sequences.length && !signal.aborted; at += BLOBS_PER_LISTING) {
    writer.measure([...(await blobsAt(source, sequences.slice(at, at + BLOBS_PER_LISTING))).values()]);
    await setImmediate();
  }
}

async function listNewBlobs({ deps, signal }: Pass): Promise<void> {
  const { source, writer } = deps;
  while (!signal.aborted) {
    const blobs = await source.blobsAfter(writer.backlog.listed, BLOBS_PER_LISTING);
    if (blobs.length > 0) writer.list(blobs);
    if (blobs.length < BLOBS_PER_LISTING) break;
    await setImmediate();
  }
  writer.turns.noteListed();
  if (!writer.hasBatch) commit(deps);
}

/** @param after - only blobs after this sequence number interrupt */
function slicesOf(pass: Pass, after: number): TimeSlices {
  const { writer, nowMs, isOff } = pass.deps;
  return new TimeSlices({
    nowMs,
    mayInterrupt: () => pass.open.length <= MAX_INTERRUPTED,
    listNewBlobs: () => listNewBlobs(pass),
    isBacklogShort: () => writer.turns.shortBacklog(isOff) !== undefined,
    interrupt: (maxSize, { countAttempt }) => indexArrivals(pass, { after, maxSize, countAttempt }),
  });
}

/** For long work outside of {@link followBlobs}. Call the result often. It may commit, and apply withdrawals. */
export function givingWay(deps: FollowDeps, signal: AbortSignal, work: Interruptible = {}): () => Promise<void> {
  const slices = slicesOf(beginPass(deps, signal), 0);
  return () => slices.giveWay(work);
}

interface Interruption {
  readonly after: number;
  readonly maxSize: number;
  readonly countAttempt?: Interruptible["countAttempt"] | undefined;
}

/** Indexes and commits new blobs for one slice of time. */
async function indexArrivals(pass: Pass, { countAttempt, ...filter }: Interruption): Promise<void> {
  const { deps, signal, open } = pass;
  const { writer, source, nowMs, isOff } = deps;
  const beganMs = nowMs();
  // The files of a source that is being loaded wait until that has ended.
  const withSources = source.isLoading?.() !== true;
  const pace = new CommitSchedule(nowMs);
  let hasInterrupted = false;
  for (const group of writer.turns.arrivals({ ...filter, withSources, isOff, nowMs: beganMs })) {
    const turn = group.filter(({ sequence }) => !open.includes(sequence));
    if (turn.length === 0) continue;
    if (!hasInterrupted) {
      commit(deps);
      countAttempt?.(-1);
      hasInterrupted = true;
    }
    await indexTurn(pass, turn, { slices: slicesOf(pass, writer.backlog.listed), pace, isUrgent: true });
    if (signal.aborted || nowMs() - beganMs >= SLICE_MS) break;
  }
  if (!hasInterrupted) return;
  commit(deps);
  countAttempt?.(1);
}

async function indexTurn(pass: Pass, turn: readonly WaitingBlob[], lane: Lane): Promise<void> {
  const { deps, signal } = pass;
  const { slices, pace, isUrgent } = lane;
  const { writer } = deps;
  if (turn.length === 0) return;
  // The libraries are loaded before the attempt is counted: a node that is killed meanwhile has not tried the blob.
  await loadExtraction();
  const sequences = turn.map(({ sequence }) => sequence);
  const blobs = await blobsAt(deps.source, sequences);
  const isUnread = (sequence: number): boolean => {
    const waiting = writer.backlog.get(sequence);
    return waiting?.ordinal === 0 && waiting.renews === 0;
  };
  await using reader = new ReadAhead(deps);
  for (const [at, sequence] of sequences.entries()) {
    if (signal.aborted) return;
    const following = () => sequences.slice(at + 1).flatMap((next) => (isUnread(next) && blobs.get(next)) || []);
    const blob = blobs.get(sequence);
    if (blob === undefined) writer.forget(sequence);
    else await indexNext(pass, { blob, ahead: { reader, following } }, lane);
    commitIfDue(deps, pace);
    await afterBlob(deps, signal);
    if (!isUrgent) await slices.giveWay({});
  }
}

/** Yields to commands and the heartbeat, which a blob with few captures does not do, and applies withdrawals. */
export async function afterBlob(deps: FollowDeps, signal: AbortSignal): Promise<void> {
  await setImmediate();
  if (!signal.aborted) await removeWithdrawn(deps, signal);
}

async function indexNext(pass: Pass, { blob, ahead }: Pick<Work, "blob" | "ahead">, lane: Lane): Promise<void> {
  const { deps, signal, open } = pass;
  const { slices, pace, isUrgent } = lane;
  // An interruption or a withdrawal may have ended its wait.
  const waiting = deps.writer.backlog.get(blob.sequence);
  if (waiting === undefined || deps.isOff(waiting.collection)) return;
  const countAttempt = (step: 1 | -1): number => deps.writer.backlog.countAttempt(blob.sequence, step);
  const crashes = countAttempt(1) - 1;
  const refusal = crashReason(deps, crashes);
  if (refusal !== undefined) return setAside(deps, blob, refusal, deps.program);
  // A crash undoes the counts in an open batch, so it may have been caused by any blob of the batch that began here.
  pass.carefulBlobs = crashes > 0 ? CAREFUL_BLOBS : Math.max(0, pass.carefulBlobs - 1);
  const isCareful = pass.carefulBlobs > 0;
  const giveWay = () => slices.giveWay({ size: blob.size, countAttempt });
  open.push(blob.sequence);
  await indexWithRetries(pass, {
    blob,
    isUrgent,
    pace,
    giveWay,
    ahead: isCareful || waiting.renews === 1 ? undefined : ahead,
  });
  open.pop();
  if (isCareful || signal.aborted) commit(deps);
  if (signal.aborted) countAttempt(-1);
}

async function indexWithRetries({ deps, signal, away }: Pass, work: Work): Promise<void> {
  const { blob } = work;
  let failure: unknown;
  for (let attempt = 1; ; attempt += 1) {
    // A withdrawn blob's bytes can be deleted while they are being read.
    const waiting = deps.writer.backlog.get(blob.sequence);
    if (waiting === undefined || signal.aborted) return;
    if (attempt > ATTEMPTS || isStall(failure)) break;
    try {
      return await indexBlob(deps, work, { skip: waiting.ordinal, isRenewed: waiting.renews === 1 }, signal);
    } catch (error) {
      throwIfDatabaseFailed(error, signal);
      commit(deps);
      await pauseAfter(error, deps, away);
      await afterBlob(deps, signal);
      await work.giveWay();
      failure = error;
    }
  }
  away.add(unavailableSource(failure));
  setAside(deps, blob, messageOf(failure), retryMarker(deps, failure));
}

/** A database failure is not the blob's fault. The thread exits, and the next one resumes here. */
function throwIfDatabaseFailed(error: unknown, signal: AbortSignal): void {
  if (isDatabaseError(error) && !signal.aborted) throw error;
}

function setAside(deps: FollowDeps, blob: SourceBlob, reason: string, marker: string): void {
  commit(deps);
  deps.writer.fail(blob, reason, marker);
  reportFailure(deps, blob.sequence);
  deps.post({ kind: "failed", sequence: blob.sequence, hash: blob.hash, reason });
  commit(deps);
}

/** @returns the sequence number of the blob that was due for a retry; 0 if there is none after `after` */
async function retryNext(pass: Pass, after: number, lane: Lane): Promise<number> {
  const { deps, signal } = pass;
  const claimed = signal.aborted
    ? undefined
    : deps.writer.claimFailed(deps.program, bucketTurn(deps), dayTurn(), after);
  if (claimed !== undefined) await retry(pass, claimed, lane);
  return claimed ?? 0;
}

/** Reads a blob that is set aside once more. */
async function retry({ deps, signal }: Pass, sequence: number, { slices, pace }: Lane): Promise<void> {
  const { writer } = deps;
  // Makes the claim survive a crash.
  commit(deps);
  const blob = await blobAt(deps.source, sequence);
  if (blob === undefined) return;
  const failure = await readAgain(deps, { blob, pace, giveWay: () => slices.giveWay({ size: blob.size }) }, signal);
  if (failure === undefined) {
    writer.recovered(sequence);
    reportSetAside(deps);
  } else if (signal.aborted) writer.releaseFailed(sequence);
  else {
    const { error } = failure;
    // A document that stalls again may be made to do so, and each attempt takes minutes.
    writer.recordFailure(sequence, messageOf(error), isStall(error) ? dayTurn() : retryMarker(deps, error));
    reportFailure(deps, sequence);
  }
  // A bucket request may be slow to fail. Withdrawals must not wait for the next retry.
  await afterBlob(deps, signal);
}

/**
 * Reads a blob that has had its turn from its start, and commits. While the full text of its collection is switched off,
 * it goes back to the backlog instead.
 *
 * @returns why it was not read to its end
 */
export async function readAgain(
  deps: FollowDeps,
  work: Work,
  signal: AbortSignal,
): Promise<{ readonly error: unknown } | undefined> {
  let failure: { readonly error: unknown } | undefined;
  try {
    if (deps.isOff(work.blob.collection)) deps.writer.putBack(work.blob);
    else await indexBlob(deps, work, { skip: 0, isRenewed: true }, signal);
  } catch (error) {
    if (isDatabaseError(error)) throw error;
    failure = { error };
  }
  commit(deps);
  return failure;
}
