/**
 * Measures a member's absence: the time for which it was stopped or frozen since it last had the primary's restrictions. A read
 * replica with a long absence may lack many takedowns, so it serves no readers. One that merely loses its primary keeps serving.
 */
import { existsSync } from "node:fs";
import { readFile } from "node:fs/promises";
import Type, { type Static } from "typebox";
import { dataFiles } from "../../platform/config/data-files.ts";
import { writeDurably } from "../../platform/files/durable-file.ts";
import { lazyValidator } from "../../platform/lazy-validator.ts";
import type { Component } from "../../platform/lifecycle/component.ts";
import type { NodeState } from "../../platform/lifecycle/node-state.ts";
import { Semaphore } from "../../platform/limits/semaphore.ts";
import type { Logger } from "../../platform/observability/logging.ts";
import { background } from "../../platform/scheduling/background.ts";

const LONG_MS = 5 * 60_000;
/** After a kill or a freeze, the absence seems longer by up to this time. */
const NOTE_MS = 20_000;
/** A longer gap between two readings of the clock means that the process was frozen, or that the clock was set forward. */
const FROZEN_MS = 3 * NOTE_MS;
const STALE =
  "this read replica was down for over five minutes and has not caught up with a primary, so it may lack takedowns and serves no readers";

/** The member was running at `runningAtMs`, and its absence was `absentMs` then. */
const StoredSchema = Type.Object({ runningAtMs: Type.Number(), absentMs: Type.Number({ minimum: 0 }) });
const isStored = lazyValidator(StoredSchema);

/** An absence that cannot be measured counts as long. */
async function absenceAtStart(dataDir: string): Promise<number> {
  const stored: unknown = await readFile(dataFiles(dataDir).absence, "utf8")
    .then((text): unknown => JSON.parse(text))
    .catch(() => undefined);
  // The clock may have been set back.
  return isStored(stored) ? stored.absentMs + Math.abs(Date.now() - stored.runningAtMs) : LONG_MS + 1;
}

/** Whether the member that starts in this folder served readers by its stored rules a moment ago. */
export async function wasServing(dataDir: string): Promise<boolean> {
  return !existsSync(dataFiles(dataDir).pendingRestriction) && (await absenceAtStart(dataDir)) <= LONG_MS;
}

interface AbsenceParts {
  readonly dataDir: string;
  /** A primary has no absence, but notes when it ran, because it may become a replica. */
  readonly member: "primary" | "replica";
  readonly state: NodeState;
  readonly logger: Pick<Logger, "warn">;
}

/** On a replica, it starts before the follower. */
export class Absence implements Component {
  readonly name = "absence";
  readonly #parts: AbsenceParts;
  readonly #writing = new Semaphore();
  readonly #lifetime = new AbortController();
  #noting: Promise<void> = Promise.resolve();
  #absentMs = 0;
  #runningAtMs = Date.now();
  #nextFreeze = new AbortController();
  /** The length of the primary's journal, as it first reported it after the last absence. */
  #goal: number | undefined;
  #hasFailed = false;

  constructor(parts: AbsenceParts) {
    this.#parts = parts;
    // Measured for each request, because the first one after a freeze may come before any timer.
    parts.state.check("replica-stale", () => (this.#measure() > LONG_MS ? STALE : undefined));
  }

  /** Aborts after the next freeze. The response to an earlier request may have waited throughout, so it proves nothing. */
  get nextFreeze(): AbortSignal {
    this.#measure();
    return this.#nextFreeze.signal;
  }

  async start(): Promise<void> {
    if (this.#parts.member === "replica") this.#absentMs = await absenceAtStart(this.#parts.dataDir);
    this.#runningAtMs = Date.now();
    await this.#save();
    this.#noting = this.#keepNoting(this.#lifetime.signal);
  }

  async stop(): Promise<void> {
    this.#lifetime.abort();
    await this.#noting;
  }

  /**
   * Ends the absence once the replica has what the primary had at its return.
   *
   * @param bytes - the length of the replica's journal
   * @param end - that of the primary's
   * @param freeze - {@link nextFreeze} before the primary was asked
   */
  async followed(bytes: number, end: number, freeze: AbortSignal): Promise<void> {
    if (freeze !== this.nextFreeze) return;
    this.#goal ??= end;
    if (bytes >= this.#goal) await this.end();
  }

  /** Call it when a person lets the replica serve. @returns whether it had refused readers */
  async end(): Promise<boolean> {
    if (this.#measure() === 0) return false;
    const wasLong = this.#absentMs > LONG_MS;
    this.#absentMs = 0;
    await this.#save();
    return wasLong;
  }

  /** @returns the absence so far */
  #measure(): number {
    const gapMs = Date.now() - this.#runningAtMs;
    this.#runningAtMs += gapMs;
    if (gapMs > FROZEN_MS && this.#parts.member === "replica") {
      this.#absentMs += gapMs;
      this.#goal = undefined;
      const ended = this.#nextFreeze;
      this.#nextFreeze = new AbortController();
      ended.abort();
    }
    return this.#absentMs;
  }

  /** Its last note is that of the stop. */
  async #keepNoting(signal: AbortSignal): Promise<void> {
    do {
      await background.pause(NOTE_MS, { signal, ref: false }).catch(() => undefined);
      await this.#save();
    } while (!signal.aborted);
  }

  /** A full or read-only volume is still served. The next start then finds a longer absence. */
  async #save(): Promise<void> {
    using _turn = await this.#writing.acquire();
    const stored: Static<typeof StoredSchema> = { runningAtMs: Date.now(), absentMs: this.#measure() };
    try {
      await writeDurably(dataFiles(this.#parts.dataDir).absence, `${JSON.stringify(stored)}\n`);
      this.#hasFailed = false;
    } catch (err) {
      if (!this.#hasFailed) this.#parts.logger.warn({ err }, "cannot note that this member runs");
      this.#hasFailed = true;
    }
  }
}
