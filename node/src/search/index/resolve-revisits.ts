/**
 * Gives revisits of another URL their text, by reading the original's payload as if it had been recorded at the
 * revisit's URL. As in replay, the original must be in the same collection.
 */

import { setImmediate } from "node:timers/promises";
import { messageOf } from "../../contract/coded-error.ts";
import { DAY_MS } from "../../contract/time-units.ts";
import { isStall } from "../../platform/threads/errors.ts";
import type { DueRevisit, ResolvedRevisit } from "./borrowed-texts.ts";
import { type CommitDeps, type CommitSchedule, commitIfDue } from "./commits.ts";
import type { BatchDeps } from "./index-batch.ts";
import type { WritableEntry } from "./index-writer.ts";
import { loadExtraction } from "./load-extraction.ts";
import type { PagePool } from "./page-pool.ts";
import type { ReadCapture } from "./read-capture.ts";
import { removeWithdrawn } from "./remove-withdrawn.ts";
import { isDatabaseError } from "./schema.ts";
import type { SourceBlob } from "./source.ts";

/** Retry interval for an original that could not be read. Its bucket may recover, or the file may be repaired. */
const RETRY_MS = 15 * 60_000;
/** After this many revisits, yield to commands and the heartbeat, and check for withdrawals. */
const REVISITS_PER_YIELD = 16;
/** Limits for the originals that are read before the first of them is added, so that other threads can prepare them. */
const GROUP = { revisits: 256, bytes: 4 * 1024 ** 2, ms: 500 };

export interface RevisitWork {
  readonly pace: CommitSchedule;
  /** See `Work`. */
  readonly giveWay: () => Promise<void>;
  /** A blob that interrupts other work. After its own revisits, only a few others are resolved. */
  readonly urgentBlob?: number | undefined;
}

export interface RevisitDeps extends CommitDeps, RevisitWork {
  /** How the captures of a blob are read. */
  readonly extractionOf: (blob: SourceBlob) => BatchDeps;
  readonly pages: PagePool;
}

interface ReadRevisit {
  readonly revisit: DueRevisit;
  readonly resolved: ResolvedRevisit | undefined;
  /** `undefined` if the original could not be read, or its file was just withdrawn. */
  readonly read: ReadCapture | undefined;
}

/** Resolves the revisits that are due. The caller commits. */
export async function resolveRevisits(deps: RevisitDeps, signal: AbortSignal): Promise<void> {
  await using _originals = { [Symbol.asyncDispose]: async () => deps.source.release?.() };
  const { urgentBlob } = deps;
  if (urgentBlob === undefined) return await resolveUpTo(deps, Number.POSITIVE_INFINITY, undefined, signal);
  await resolveUpTo(deps, Number.POSITIVE_INFINITY, urgentBlob, signal);
  await resolveUpTo(deps, GROUP.revisits, undefined, signal);
}

/** @param blob - leaves out the revisits of other blobs */
async function resolveUpTo(
  deps: RevisitDeps,
  most: number,
  blob: number | undefined,
  signal: AbortSignal,
): Promise<void> {
  for (let [count, yielded] = [0, 0]; count < most && !signal.aborted;) {
    const group = await readGroup(deps, blob, signal);
    if (group.length === 0) return;
    for (const one of group) await addRevisit(deps, one, signal);
    commitIfDue(deps, deps.pace);
    count += group.length;
    if (count < yielded + REVISITS_PER_YIELD) continue;
    yielded = count;
    await setImmediate();
    await removeWithdrawn(deps, signal);
    await deps.giveWay();
  }
}

async function readGroup(
  deps: RevisitDeps,
  blob: number | undefined,
  signal: AbortSignal,
): Promise<readonly ReadRevisit[]> {
  const { revisits } = deps.writer;
  const group: ReadRevisit[] = [];
  const endMs = performance.now() + GROUP.ms;
  const limit = deps.pages.extraThreads > 0 ? GROUP.revisits : 1;
  let bytes = 0;
  for (const revisit of revisits.due(Date.now(), limit, blob)) {
    const resolved = revisits.resolve(revisit);
    const read =
      resolved &&
      (await readOriginal(deps, revisit, resolved, signal).catch(reportUnread(deps, revisit, resolved, signal)));
    group.push({ revisit, resolved, read });
    bytes += read?.bytes ?? 0;
    // A PDF may take seconds, for which withdrawals have to wait.
    const isSlow = read !== undefined && read.job === undefined;
    if (isSlow || bytes >= GROUP.bytes || performance.now() >= endMs || signal.aborted) break;
  }
  return group;
}

async function readOriginal(
  { source, pages }: RevisitDeps,
  { url, urlkey, digest }: DueRevisit,
  { original, timestamp }: ResolvedRevisit,
  signal: AbortSignal,
): Promise<ReadCapture | undefined> {
  const { readCapture } = await loadExtraction();
  for await (const capture of source.captures(original.blob, signal, original)) {
    if (capture.revisit || capture.urlkey !== original.urlkey || capture.digest !== digest) continue;
    // Leaving the loop closes the record.
    const read = await readCapture({ ...capture, url, urlkey, timestamp }, pages);
    return read;
  }
  return undefined;
}

async function addRevisit(
  deps: RevisitDeps,
  { revisit, resolved, read }: ReadRevisit,
  signal: AbortSignal,
): Promise<void> {
  const { writer } = deps;
  await using _long = read?.long;
  if (signal.aborted) return;
  // An earlier revisit of the group may have brought the same text.
  if (resolved === undefined || writer.revisits.resolve(revisit) === undefined) {
    return writer.postponeRevisit(revisit, undefined);
  }
  let retryMs = RETRY_MS;
  const noteFailure = (error: unknown): undefined => {
    // Each such attempt takes minutes.
    if (isStall(error)) retryMs = DAY_MS;
    return reportUnread(deps, revisit, resolved, signal)(error);
  };
  const entry = read && (await entryOf(deps, read, resolved, signal).catch(noteFailure));
  if (signal.aborted) return;
  if (entry !== undefined) writer.addBorrowed(resolved, entry);
  writer.postponeRevisit(revisit, entry === undefined ? Date.now() + retryMs : undefined);
}

async function entryOf(
  { extractionOf }: RevisitDeps,
  read: ReadCapture,
  { original }: ResolvedRevisit,
  signal: AbortSignal,
): Promise<WritableEntry | undefined> {
  const { beginReadEntry } = await loadExtraction();
  const asIfNew = { ...extractionOf(original.blob), holds: () => false };
  const begun = await beginReadEntry(read, original.blob, asIfNew, signal);
  return begun.later ?? begun.entry;
}

function reportUnread({ post }: RevisitDeps, { url }: DueRevisit, { original }: ResolvedRevisit, signal: AbortSignal) {
  return (error: unknown): undefined => {
    if (isDatabaseError(error)) throw error;
    if (!signal.aborted) post({ kind: "unread", hash: original.blob.hash, url, reason: messageOf(error) });
    return undefined;
  };
}
