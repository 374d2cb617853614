/**
 * Periodically reads all stored files, to find damage that no reader has met. It continues at its place after a
 * restart. Each member with its own copies runs it, because a result holds for one volume only.
 */
import { DAY_MS } from "../../contract/time-units.ts";
import { readIfExists, writeDurably } from "../../platform/files/durable-file.ts";
import type { Component } from "../../platform/lifecycle/component.ts";
import type { Logger } from "../../platform/observability/logging.ts";
import { BackgroundTask } from "../../platform/scheduling/background-task.ts";
import { backoffMs } from "../../platform/scheduling/backoff.ts";
import type { StoredFiles } from "../services/stored-files.ts";
import { StorageError } from "../storage/errors.ts";
import { READ_BYTES } from "../warc/index.ts";
import type { CatalogFile } from "./file-integrity.ts";
import {
  checkedShare,
  dueInMs,
  type FixityProgress,
  type HashRange,
  isOverdue,
  NO_PROGRESS,
  OVERDUE_DAYS,
  PASS_INTERVAL_MS,
  parseProgress,
  pastFile,
  pastRange,
  withNewPass,
  withNextRound,
} from "./fixity-progress.ts";

export interface FixityPassParts {
  /** Where the progress is stored. */
  readonly file: string;
  readonly stored: Pick<StoredFiles, "inHashOrder" | "total" | "check" | "isSampled">;
  /** The copy map records when each file was verified. `lost`: it begins empty. `none`: this is a read replica. */
  readonly copyMap: "kept" | "lost" | "none";
  readonly logger: Pick<Logger, "info" | "warn" | "error">;
}

export interface FixityPace {
  /** The delay after a start, so that the pass does not slow it down. */
  readonly restMs: number;
  /** From the start of one pass to that of the next. */
  readonly intervalMs: number;
}

export const FIXITY_PACE: FixityPace = { restMs: 10 * 60_000, intervalMs: PASS_INTERVAL_MS };

/** This rate needs 2.5 % of a core. */
const MIN_BYTES_PER_SECOND = 32 * 1024 ** 2;
/** A pass is planned to take at most this time. The rest of the interval is left for downtime and further rounds. */
const READING_MS = 20 * DAY_MS;
const FILES_PER_CALL = 200;
/** A crash repeats the work of this time. */
const SAVE_MS = 60_000;
/** The date may change while the pass waits. */
const CLOCK_CHECK_MS = 3_600_000;
const NEXT_ROUND = { firstMs: 3_600_000, maxMs: 2 * DAY_MS } as const;
const LISTING_RETRY_MS = 10 * 60_000;

/** The rate, in bytes per second, that reads this many bytes within the time. Small archives are read sooner. */
export function readingRate(bytes: number, withinMs: number): number {
  return Math.max(MIN_BYTES_PER_SECOND, bytes / (withinMs / 1_000));
}

export class FixityPass extends BackgroundTask implements Component {
  readonly name = "fixity pass";
  readonly #parts: FixityPassParts;
  readonly #pace: FixityPace;
  #progress = NO_PROGRESS;
  #saved = { progress: NO_PROGRESS, atMs: 0, hasFailed: false };
  /** The rounds of this pass that have begun since the start, without its first one. */
  #furtherRounds = 0;

  constructor(parts: FixityPassParts, pace = FIXITY_PACE) {
    super();
    this.#parts = parts;
    this.#pace = pace;
  }

  /** The end of the last pass that has checked every file, in epoch milliseconds. */
  get completedMs(): number | undefined {
    const { completedMs } = this.#progress;
    return completedMs !== undefined && completedMs <= Date.now() ? completedMs : undefined;
  }

  get checkedShare(): number {
    return checkedShare(this.#progress);
  }

  /** The cause of the problem `fixity-overdue`. */
  get overdue(): string | undefined {
    if (!isOverdue(this.#progress, Date.now())) return undefined;
    return `no fixity pass has checked all files for over ${OVERDUE_DAYS} days, so damage may go unnoticed`;
  }

  override async start(): Promise<void> {
    this.#progress = await this.#load();
    this.#saved.progress = this.#progress;
    const { copyMap } = this.#parts;
    const { startedMs, isUnrecorded, ...rest } = this.#progress;
    // Copies count only while the copy map has a recent verification of them, so the next pass is due at once.
    const lacksResults = copyMap === "lost" || (copyMap === "kept" && isUnrecorded === true);
    if (lacksResults && (startedMs !== undefined || isUnrecorded === true)) this.#progress = rest;
    await super.start();
  }

  protected async run(signal: AbortSignal): Promise<void> {
    await this.#save();
    await this.pause(this.#pace.restMs);
    while (!signal.aborted) {
      await this.#step(signal).catch(async (error: unknown) => {
        if (!signal.aborted)
          this.#parts.logger.error({ err: error }, "stored files cannot be listed: check the volume");
        await this.pause(LISTING_RETRY_MS);
      });
    }
    await this.#save();
  }

  async #step(signal: AbortSignal): Promise<void> {
    const [range] = this.#progress.pending;
    if (range !== undefined) return this.#checkSome(range, signal);
    await this.#save();
    const waitMs = dueInMs(this.#progress, this.#pace.intervalMs, Date.now());
    // Files that stay unreadable must not keep the others from their next pass.
    if (this.#progress.skipped.length > 0 && (waitMs > 0 || this.#furtherRounds === 0)) {
      this.#furtherRounds += 1;
      await this.pause(backoffMs(NEXT_ROUND, this.#furtherRounds));
      this.#progress = withNextRound(this.#progress);
    } else if (waitMs > 0) {
      await this.pause(Math.min(waitMs, CLOCK_CHECK_MS));
    } else {
      this.#furtherRounds = 0;
      this.#progress = withNewPass(this.#progress, Date.now());
      await this.#save();
    }
  }

  async #checkSome(range: HashRange, signal: AbortSignal): Promise<void> {
    const { stored, copyMap, logger } = this.#parts;
    const files = await stored.inHashOrder({ ...range, limit: FILES_PER_CALL }, signal);
    if (files.length === 0) {
      this.#progress = pastRange(this.#progress, Date.now());
      if (this.#progress.triedSinceMs === undefined) logger.info("the fixity pass has checked all files");
      return;
    }
    const bytesPerSecond = readingRate((await stored.total(signal)).bytes, READING_MS);
    for (const file of files) {
      const beganMs = performance.now();
      this.#progress = pastFile(this.#progress, file.hash, await this.#check(file, signal));
      if (copyMap === "none") this.#progress = { ...this.#progress, isUnrecorded: true };
      const isSampled = await stored.isSampled(file.hash).catch(() => false);
      const endMs = beganMs + ((isSampled ? Math.min(file.size, READ_BYTES) : file.size) / bytesPerSecond) * 1_000;
      if (Math.max(endMs, performance.now()) - this.#saved.atMs >= SAVE_MS) await this.#save();
      await this.pause(Math.max(0, endMs - performance.now()));
      signal.throwIfAborted();
    }
  }

  /** A file that is found damaged counts as checked. @returns false if a failure says nothing about the file */
  async #check({ hash }: CatalogFile, signal: AbortSignal): Promise<boolean> {
    try {
      await this.#parts.stored.check(hash, signal);
      return true;
    } catch (error) {
      signal.throwIfAborted();
      // A source reports its own outage. Of other failures, only the first of a round is logged.
      const isOutage = error instanceof StorageError && error.code === "SOURCE_UNAVAILABLE";
      if (!isOutage && this.#progress.skipped.length === 0)
        this.#parts.logger.error({ err: error, hash }, "a stored file cannot be checked; will retry");
      return false;
    }
  }

  async #load(): Promise<FixityProgress> {
    try {
      const text = await readIfExists(this.#parts.file);
      return text === undefined ? NO_PROGRESS : parseProgress(text);
    } catch (error) {
      this.#parts.logger.warn({ err: error }, "cannot read the progress of the fixity pass, which begins again");
      return NO_PROGRESS;
    }
  }

  /** On a volume that takes no writes, the pass goes on, and keeps its place until the node stops. */
  async #save(): Promise<void> {
    const progress = this.#progress;
    if (progress === this.#saved.progress) return;
    try {
      await writeDurably(this.#parts.file, `${JSON.stringify(progress)}\n`);
      this.#saved = { progress, atMs: performance.now(), hasFailed: false };
    } catch (error) {
      if (!this.#saved.hasFailed)
        this.#parts.logger.warn({ err: error }, "cannot save the progress of the fixity pass");
      this.#saved = { ...this.#saved, atMs: performance.now(), hasFailed: true };
    }
  }
}
