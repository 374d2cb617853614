/**
 * Gives revisits of another URL their text, by reading the original's payload as if it had been recorded at the
 * revisit's URL. As in replay, the original must be in the same collection.
 */

import { setImmediate } from "node:timers/promises";
import { messageOf } from "../../contract/coded-error.ts";
import { DAY_MS } from "../../contract/time-units.ts";
import { isStall } from "../../platform/threads/errors.ts";
import type { DueRevisit, ResolvedRevisit } from "./borrowed-texts.ts";
import { type CommitDeps, type CommitSchedule, commit, removeWithdrawn } from "./commits.ts";
import type { BatchDeps } from "./index-batch.ts";
import type { WritableEntry } from "./index-writer.ts";
import { loadExtraction } from "./load-extraction.ts";
import type { PagePool } from "./page-pool.ts";
import type { ReadCapture } from "./read-capture.ts";
import { isDatabaseError } from "./schema.ts";
import type { SourceBlob } from "./source.ts";

/** Retry interval for an original that could not be read. Its bucket may recover, or the file may be repaired. */
const RETRY_MS = 15 * 60_000;
/** After this many revisits, yield to commands and the heartbeat, and check for withdrawals. */
const REVISITS_PER_YIELD = 16;
/** Limits for the originals that are read before the first of them is added, so that other threads can prepare them. */
const GROUP = { revisits: 256, bytes: 4 * 1024 ** 2, ms: 500 };

export interface RevisitDeps extends CommitDeps {
  /** How the captures of a blob are read. */
  readonly extractionOf: (blob: SourceBlob) => BatchDeps;
  readonly pace: CommitSchedule;
  readonly pages: PagePool;
}

interface ReadRevisit {
  readonly revisit: DueRevisit;
  readonly resolved: ResolvedRevisit | undefined;
  /** `undefined` if the original could not be read, or its file was just withdrawn. */
  readonly read: ReadCapture | undefined;
}

/**
 * Resolves all revisits that are due. The caller commits.
 *
 * @returns the sequences of the blobs that were withdrawn meanwhile
 */
export async function resolveRevisits(deps: RevisitDeps, signal: AbortSignal): Promise<ReadonlySet<number>> {
  const withdrawn = new Set<number>();
  await using _originals = { [Symbol.asyncDispose]: async () => deps.source.release?.() };
  for (let count = 0; !signal.aborted && deps.writer.revisits.nextDue(Date.now()) !== undefined; ) {
    const group = await readGroup(deps, signal);
    for (const one of group) await addRevisit(deps, one, signal);
    if (deps.pace.isDue(deps.writer.pendingBytes)) {
      commit(deps);
      deps.pace.next();
    }
    count += group.length;
    if (count < REVISITS_PER_YIELD) continue;
    count = 0;
    await setImmediate();
    for (const blob of await removeWithdrawn(deps, signal)) withdrawn.add(blob);
  }
  return withdrawn;
}

async function readGroup(deps: RevisitDeps, signal: AbortSignal): Promise<readonly ReadRevisit[]> {
  const { revisits } = deps.writer;
  const group: ReadRevisit[] = [];
  const endMs = performance.now() + GROUP.ms;
  let bytes = 0;
  for (const revisit of revisits.due(Date.now(), deps.pages.extraThreads > 0 ? GROUP.revisits : 1)) {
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
  if (resolved === undefined || writer.texts.holds(revisit.collection, revisit.urlkey, revisit.digest)) {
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
  const begun = await beginReadEntry(read, original.blob, extractionOf(original.blob), signal);
  return begun.later ?? begun.entry;
}

function reportUnread({ post }: RevisitDeps, { url }: DueRevisit, { original }: ResolvedRevisit, signal: AbortSignal) {
  return (error: unknown): undefined => {
    if (isDatabaseError(error)) throw error;
    if (!signal.aborted) post({ kind: "unread", hash: original.blob.hash, url, reason: messageOf(error) });
    return undefined;
  };
}
