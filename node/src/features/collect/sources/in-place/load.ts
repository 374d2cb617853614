/** Reads the pending files of a source, several at a time. Each is recorded when it is done, so a restart goes on. */
import type { IntakeService } from "../../../../archive/archive.ts";
import { IngestError } from "../../../../archive/ingest/errors.ts";
import { ReadProgress } from "../../../../archive/ingest/hashing-source.ts";
import { StorageError } from "../../../../archive/storage/errors.ts";
import { messageOf } from "../../../../contract/coded-error.ts";
import type { SourceConfig } from "../../../../contract/settings/sources.ts";
import { anySignal } from "../../../../platform/lifecycle/any-signal.ts";
import { type OutcomeParts, outcomeOf } from "../file-outcome.ts";
import type { SkippedEntry } from "../source-file.ts";
import { nameOf } from "../url-source.ts";
import type { KnownFiles, PendingFile, ReadFile } from "./known-files.ts";
import type { Lanes } from "./lanes.ts";
import { type Amount, remainingSeconds } from "./load-estimate.ts";

export interface LoadParts extends OutcomeParts {
  readonly intake: Pick<IntakeService, "takeInPlace">;
  /** Shared by all sources. */
  readonly lanes: Lanes;
}

/** This many failures in a row suggest that the location is unreachable, which a listing finds out. */
const MAX_FAILURES = 20;
const MAX_LISTED_FAILURES = 1_000;
/** A load that ends sooner does not delay the full text, and one that makes no progress delays it only so long. */
const LOADING = { everyMs: 1_000, validMs: 30_000 };
const TICKS_PER_LOG = 60;

export class Load implements Disposable {
  /** Files that could not be read. The next check tries them again. */
  readonly failed: SkippedEntry[] = [];
  readonly #config: SourceConfig;
  readonly #known: KnownFiles;
  readonly #parts: LoadParts;
  readonly #reading = new Map<PendingFile, ReadProgress>();
  readonly #done = { files: 0, bytes: 0 };
  #beganMs: number | undefined;
  #timer: NodeJS.Timeout | undefined;
  #lastId = 0;
  #failures = 0;

  constructor(config: SourceConfig, known: KnownFiles, parts: LoadParts) {
    this.#config = config;
    this.#known = known;
    this.#parts = parts;
  }

  get doneFiles(): number {
    return this.#done.files;
  }

  /** @param pending - includes the files that are being read */
  progress(pending: Amount): { readonly pendingBytes: number; readonly remainingSeconds: number | undefined } {
    const read = this.#bytesBeingRead;
    const left = { ...pending, bytes: Math.max(0, pending.bytes - read) };
    const done = { ...this.#done, bytes: this.#done.bytes + read };
    const elapsedMs = this.#beganMs === undefined ? 0 : performance.now() - this.#beganMs;
    return { pendingBytes: left.bytes, remainingSeconds: remainingSeconds(done, left, elapsedMs) };
  }

  /**
   * Goes on after the file where the last call ended.
   *
   * @param shouldPause - asked before each file
   * @returns whether files are left
   * @throws {StorageError} of the node's volume; the signal's reason
   */
  async run(shouldPause: () => boolean, signal: AbortSignal): Promise<boolean> {
    using turns = this.#parts.lanes.join(this.#config.name);
    const running = new Set<Promise<void>>();
    const failure = new AbortController();
    const ended = anySignal([signal, failure.signal]);
    // If a listing finds nothing wrong, the next one is due after twice as many.
    const maxFailures = Math.max(MAX_FAILURES, 2 * this.#failures);
    try {
      for (let file = this.#next(); file !== undefined; file = this.#next()) {
        const permit = await turns.next(ended);
        const reading = this.#read(file, ended)
          .catch((error: unknown) => failure.abort(error))
          .finally(() => {
            permit.release();
            running.delete(reading);
          });
        running.add(reading);
        this.#lastId = file.id;
        if (shouldPause() || this.#failures >= maxFailures) break;
      }
    } finally {
      await Promise.all(running);
    }
    ended.throwIfAborted();
    return this.#next() !== undefined;
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
    if (this.#timer !== undefined) this.#setLoading(0);
  }

  get #bytesBeingRead(): number {
    return [...this.#reading].reduce((sum, [{ size }, { bytes }]) => sum + Math.min(size, bytes), 0);
  }

  #next(): PendingFile | undefined {
    return this.#known.nextPending(this.#lastId);
  }

  async #read(file: PendingFile, signal: AbortSignal): Promise<void> {
    const progress = new ReadProgress();
    const cancel = () => progress.cancel();
    signal.addEventListener("abort", cancel);
    this.#begin();
    this.#reading.set(file, progress);
    try {
      this.#known.setRead(file, await this.#take(file, progress, signal));
      this.#done.files += 1;
      this.#done.bytes += file.size;
      this.#failures = 0;
    } catch (error) {
      const isOfSource = error instanceof StorageError && error.code === "SOURCE_UNAVAILABLE";
      if (error instanceof StorageError && !isOfSource) throw error;
      const reason = isOfSource ? error.details.reason : messageOf(error);
      this.#failures += 1;
      if (this.failed.length < MAX_LISTED_FAILURES) this.failed.push({ skipped: file.path, reason });
    } finally {
      signal.removeEventListener("abort", cancel);
      this.#reading.delete(file);
    }
  }

  async #take({ formers, ...file }: PendingFile, progress: ReadProgress, signal: AbortSignal): Promise<ReadFile> {
    const { name, collection, from } = this.#config;
    const filename = "urls" in from ? nameOf(file.path) : file.path.slice(file.path.lastIndexOf("/") + 1);
    const request = { collection, filename, origin: { kind: "source", source: name }, progress, formers } as const;
    const taking = this.#parts.intake.takeInPlace(file, request, signal);
    const { receipt, refusal, problem } = await outcomeOf(taking, { source: name, filename }, this.#parts);
    if (receipt !== undefined && "hash" in receipt) return { content: receipt, sample: receipt.sample, problem };
    if (!(refusal instanceof IngestError) || refusal.code !== "WITHDRAWN") return { problem };
    // Remembered, so that the file stays out if it grows.
    const { hash } = refusal.details;
    return { content: formers.find((former) => former.hash === hash) ?? { hash, size: file.size }, problem };
  }

  #begin(): void {
    this.#beganMs ??= performance.now();
    let reported = 0;
    let ticks = 0;
    this.#timer ??= setInterval(() => {
      const bytes = this.#done.bytes + this.#bytesBeingRead;
      if (bytes !== reported) this.#setLoading(Date.now() + LOADING.validMs);
      reported = bytes;
      ticks += 1;
      if (ticks % TICKS_PER_LOG === 0) this.#log();
    }, LOADING.everyMs);
  }

  #log(): void {
    const { indexed, pending } = this.#known.totals;
    const progress = { files: indexed.files, pendingFiles: pending.files, ...this.progress(pending) };
    this.#parts.logger.info({ source: this.#config.name, ...progress }, "indexing the files of a source in place");
  }

  #setLoading(untilMs: number): void {
    try {
      this.#known.setLoading(untilMs);
    } catch (err) {
      this.#parts.logger.warn({ source: this.#config.name, err }, "cannot record whether a source is loading");
    }
  }
}
