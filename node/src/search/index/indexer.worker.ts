/**
 * The indexing thread: follows the list of blobs and indexes them until it is stopped. No other thread writes the
 * database. It wakes on each commit notification, and every few seconds in case it missed one.
 */

import { availableParallelism } from "node:os";
import { releaseMemoryWhenIdle } from "../../platform/lifecycle/idle-memory.ts";
import { spareMemoryBytes } from "../../platform/limits/machine.ts";
import { threadMain } from "../../platform/threads/this-thread.ts";
import { createDocumentPool } from "../documents/document-pool.ts";
import { completeUpTo } from "./backlog-state.ts";
import { CommitSchedule, commit, reportSetAside } from "./commits.ts";
import { FullTextError } from "./errors.ts";
import { type FollowDeps, followBlobs, givingWay, measureBacklog } from "./follow-blobs.ts";
import { resolveDueRevisits } from "./index-blob.ts";
import { openEmbeddedTarget } from "./index-target.ts";
import {
  heartbeatMs,
  type IdleReport,
  type IndexerCommand,
  type IndexerEvent,
  type IndexerThreadData,
  type WriteRequest,
} from "./indexer.ts";
import { PagePool } from "./page-pool.ts";
import type { StoreKind } from "./prepare-page.ts";
import { hasWithdrawnText, removeAtStart, removeWithdrawn, reportScrubbed } from "./remove-withdrawn.ts";
import { classifyDocuments, packAttributes, renewDocuments, retryOmissions } from "./renew-documents.ts";
import { inodeOf, isDamage, setAside } from "./schema.ts";
import type { OpenIndexSource } from "./source.ts";
import { threadCpuMs } from "./thread-time.ts";

/** Reading all files and writing all pages is at least a fifth of the work, so this thread cannot keep more busy. */
const MAX_EXTRA_THREADS = 4;
/** A PDF takes far longer to read than to write. */
const MAX_DOCUMENT_THREADS = 8;
/** Pages that take several times as long as starting a thread. */
const BYTES_PER_START = 4 * 1024 ** 2;
/** No command announces the end of a load, for which the full text waits. */
const LOADING_POLL_MS = 250;

const storeOf = ({ exportTo }: IndexerThreadData): StoreKind => (exportTo === undefined ? "embedded" : "opensearch");

/** Does all the work that is due. */
async function catchUp(deps: FollowDeps, signal: AbortSignal): Promise<void> {
  await removeWithdrawn(deps, signal);
  await followBlobs(deps, signal);
  // After a withdrawal, another file may hold their originals.
  await resolveDueRevisits(deps, { pace: new CommitSchedule(deps.nowMs), giveWay: givingWay(deps, signal) }, signal);
  commit(deps);
  // Also before a renewal, which can take days.
  await packAttributes(deps, signal);
  await classifyDocuments(deps, signal);
  if (!signal.aborted) await renewDocuments(deps, signal);
  await retryOmissions(deps, signal);
  await packAttributes(deps, signal);
}

export const main = await threadMain(async (options: IndexerThreadData, port) => {
  const beat = new Int32Array(options.beat);
  // The first heartbeat signals that the code has loaded.
  Atomics.add(beat, 0, 1);
  const heartbeatTimer = setInterval(() => Atomics.add(beat, 0, 1), heartbeatMs(options.stallMs));
  releaseMemoryWhenIdle();
  const post = (event: IndexerEvent | IdleReport | WriteRequest): void => port.postMessage(event);
  const stop = new AbortController();
  let wake = (): void => {};
  let awake = true;
  let rebuild = false;
  let withoutText = new Set(options.withoutText);
  const isOff = (collection: string): boolean => withoutText.has(collection);
  let wantedRewrite: number | undefined;
  const rewrites: NonNullable<FollowDeps["rewrites"]> = {
    take: () => {
      const wanted = wantedRewrite;
      wantedRewrite = undefined;
      return wanted;
    },
    begin: () => {
      // Heartbeats go on, so the number is far from 0.
      const last = Atomics.exchange(beat, 0, -(2 ** 30));
      return { [Symbol.dispose]: () => void Atomics.store(beat, 0, last + 1) };
    },
  };
  let commands = 0;
  let lastCommandMs = performance.now();
  const waitingWrites: (() => void)[] = [];
  const whenWritable = (): Promise<void> =>
    new Promise((resolve) => {
      waitingWrites.push(resolve);
      post({ kind: "may-write" });
    });

  port.on("message", (command: IndexerCommand) => {
    if (command.kind === "writable") return waitingWrites.shift()?.();
    commands += 1;
    lastCommandMs = performance.now();
    // The damaged file was already replaced.
    if (command.kind === "rebuild" && inodeOf(options.file) !== command.inode) return;
    rebuild ||= command.kind === "rebuild";
    if (command.kind === "without-text") withoutText = new Set(command.collections);
    if (command.kind === "rewrite") wantedRewrite = command.withdrawal;
    if (command.kind === "stop" || rebuild) stop.abort();
    awake = true;
    wake();
  });

  /** Waits for a message, or until the poll interval is over; returns at once when a message came in the meantime. */
  async function sleep(pollMs = options.pollMs): Promise<void> {
    if (!awake) {
      await new Promise<void>((resolve) => {
        const timer = setTimeout(resolve, pollMs);
        wake = () => {
          clearTimeout(timer);
          resolve();
        };
      });
    }
    awake = false;
  }

  /** Files that wait for a loading source, and retries, need the poll: no command announces them. */
  async function isIdle({ source, writer }: FollowDeps): Promise<boolean> {
    if (options.idleMs === undefined || performance.now() < lastCommandMs + options.idleMs) return false;
    if (writer.setAside(1).length > 0 || writer.revisits.nextDue(Number.MAX_SAFE_INTEGER) !== undefined) return false;
    if (writer.omissions.isWaiting || writer.rendered.nextDue(Number.MAX_SAFE_INTEGER) !== undefined) return false;
    if (!writer.backlog.collections.every(isOff) || hasWithdrawnText(writer)) return false;
    const waiting = await source.blobsAfter(writer.backlog.listed, 1);
    return waiting.length === 0;
  }

  const module = (await import(options.sourceModule)) as { readonly openIndexSource: OpenIndexSource };
  const archive = await module.openIndexSource(options.sourceOptions);
  // This follows the processor limit of a container.
  const cores = availableParallelism();
  const maxExtraThreads = Math.min(cores - 1, MAX_EXTRA_THREADS);
  const documents = createDocumentPool({ maxThreads: Math.min(cores, MAX_DOCUMENT_THREADS), spareMemoryBytes });
  const pages = new PagePool({
    store: storeOf(options),
    maxExtraThreads,
    bytesPerStart: BYTES_PER_START,
    spareMemoryBytes,
    onSlowed: (reason) => post({ kind: "slowed", reason }),
    cpuMs: threadCpuMs,
  });
  try {
    const parts = { file: options.file, source: archive, post };
    await using target =
      options.exportTo === undefined
        ? openEmbeddedTarget(parts)
        : (await import("../opensearch/export-target.ts")).openExportTarget(parts, options.exportTo, whenWritable);
    const { writer, source } = target;
    if (options.isAttemptDiscounted) writer.discountAttempt();
    const { program, lastEnd } = options;
    const nowMs = (): number => performance.now();
    const deps: FollowDeps = {
      source,
      writer,
      post: target.post,
      exportedWords: target.exportedWords,
      documents,
      nowMs,
      pages,
      cpuMs: threadCpuMs,
      pause: sleep,
      program,
      lastEnd,
      isOff,
      rewrites,
    };
    // Readers must not see withdrawn text, and a power cut may have undone the last removals.
    await removeAtStart(deps, stop.signal);
    reportSetAside(deps);
    commit(deps);
    const sequence = completeUpTo(writer.backlog.state, isOff);
    target.post({
      kind: "ready",
      sequence,
      withdrawn: writer.withdrawn,
      ...(writer.purges.next && { isPurging: true }),
    });
    reportScrubbed(deps);
    await measureBacklog(deps, stop.signal);
    while (!stop.signal.aborted) {
      const handled = commands;
      await catchUp(deps, stop.signal);
      // Each of these threads uses up to 100 MB.
      await Promise.all([documents.end(), pages.rest(nowMs())]);
      if (await isIdle(deps)) post({ kind: "idle", commands: handled });
      await sleep(source.isLoading?.() === true ? LOADING_POLL_MS : options.pollMs);
    }
    if (rebuild) throw new FullTextError("INDEX_DAMAGED", { file: options.file });
  } catch (error) {
    rebuild ||= isDamage(error);
    throw error;
  } finally {
    clearInterval(heartbeatTimer);
    await Promise.all([documents.end(), pages.end()]);
    await archive.close();
    if (rebuild) setAside(options.file);
  }
  port.close();
});
