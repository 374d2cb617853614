/**
 * Keeps a read replica in sync with the primary: fetches new journal lines and applies them with their files. The
 * replica never deletes anything because the primary lacks it.
 */

import { messageOf } from "../../contract/coded-error.ts";
import { cannotFollow } from "../../contract/message-phrases.ts";
import { REPLICA_WAIT_MS } from "../../model/replicas/lacking-replicas.ts";
import { anySignal } from "../../platform/lifecycle/any-signal.ts";
import type { Component } from "../../platform/lifecycle/component.ts";
import type { NodeState, Report } from "../../platform/lifecycle/node-state.ts";
import { unlessAborted } from "../../platform/lifecycle/unless-aborted.ts";
import type { Logger } from "../../platform/observability/logging.ts";
import { background } from "../../platform/scheduling/background.ts";
import { backoffMs } from "../../platform/scheduling/backoff.ts";
import type { JournalPage, JournalPosition, JournalService } from "../archive.ts";
import { JOURNAL_START } from "../catalog/journal-page.ts";
import { isJournalDamage, StorageError } from "../storage/errors.ts";
import type { Absence } from "./absence.ts";
import { estimateLines, lastLines, lineGroups } from "./line-groups.ts";
import { type PendingRestrictions, restrictingLength } from "./pending-restrictions.ts";
import type { Primary } from "./primary.ts";
import type { ReplicaProgress } from "./progress.ts";

export interface FollowerParts {
  readonly journal: Pick<JournalService, "place" | "take" | "ingestMissing">;
  readonly primary: Primary;
  readonly memory: ReplicaProgress;
  readonly restrictions: PendingRestrictions;
  /** Hides the records that name a withdrawn page only by an id. A restriction counts as applied after that. */
  readonly hideOrphans?: (signal: AbortSignal) => Promise<void>;
  readonly absence: Pick<Absence, "nextFreeze" | "followed">;
  readonly state: NodeState;
  readonly logger: Pick<Logger, "info" | "warn">;
  readonly monotonicMs: () => number;
  readonly now: () => Date;
}

/** A primary that has just returned must hear from this replica within the time that a restriction waits for it. */
const RETRY = { firstMs: 250, maxMs: REPLICA_WAIT_MS / 2 } as const;
/**
 * After this many attempts a file is skipped, so that later ones can proceed. It is retried whenever the follower is
 * idle.
 */
const MAX_ATTEMPTS = 5;
/** Missing files requested per batch. */
const MISSING_PER_BATCH = 16;
/** First and maximum delay before a missing file is retried: damage shows only after the whole file was read. */
const MISSING_RETRY = { firstMs: 15_000, maxMs: 60 * 60_000 } as const;
/** Retry delay for a primary with a different journal. */
const OTHER_JOURNAL_MS = 30_000;
/** A restriction may wait behind a transfer for one to two of these intervals before the replica closes. */
const READ_AHEAD_MS = 2_500;

const OTHER_JOURNAL =
  "the primary lacks files that this read replica has: its volume was lost or restored to an older state. The replica keeps its files and has stopped replicating. " +
  "Stop both and copy this replica's data folder to the primary; or, to discard the files that only replicas have, delete their volumes";

export class Follower implements Component {
  readonly name = "copy of the primary";
  readonly #parts: FollowerParts;
  readonly #note: Report;
  readonly #lifetime = new AbortController();
  readonly #ready = Promise.withResolvers<void>();
  #following: Promise<unknown> = Promise.resolve();
  #behind: number | undefined;
  /**
   * Length of the primary's journal at startup. The replica may never fully catch up with a primary that keeps
   * receiving files.
   */
  #goal: number | undefined;
  /** When the replica was last up to date. */
  #currentMs: number;
  /** Failed attempts per file. */
  readonly #attempts = new Map<string, number>();
  /** When a missing file may be retried. */
  readonly #postponed = new Map<string, { readonly untilMs: number; readonly failures: number }>();
  readonly #noteMissing: Report;
  #problem: string | undefined;
  /** Whether the last request for lines is unanswered, so that reading ahead would find nothing. */
  #isAsking = false;

  constructor(parts: FollowerParts) {
    this.#parts = parts;
    this.#note = parts.state.reporter("replica-not-following");
    this.#noteMissing = parts.state.reporter("replica-incomplete");
    this.#currentMs = parts.monotonicMs();
  }

  /** Files and withdrawals not yet applied; `undefined` until the primary has reported them. */
  get behind(): number | undefined {
    return this.#behind;
  }

  /** Whether the last request to the primary failed. */
  get isDisconnected(): boolean {
    return this.#problem !== undefined;
  }

  get secondsBehind(): number {
    const isCurrent = this.#behind === 0 && this.#problem === undefined;
    return isCurrent ? 0 : (this.#parts.monotonicMs() - this.#currentMs) / 1_000;
  }

  /**
   * Resolves when the replica has what the primary had at startup, or if the primary is unreachable and the replica has
   * caught up before.
   */
  async start(signal: AbortSignal): Promise<void> {
    await this.#parts.memory.load();
    this.#reportMissing();
    await this.#parts.restrictions.load();
    this.#following = Promise.all([
      this.#follow(this.#lifetime.signal),
      this.#watchRestrictions(this.#lifetime.signal),
    ]);
    try {
      await unlessAborted(this.#ready.promise, signal);
    } catch (error) {
      // `stop` is not called for a component that failed to start.
      await this.stop();
      throw error;
    }
  }

  async stop(): Promise<void> {
    this.#lifetime.abort(new DOMException("the node is stopping", "AbortError"));
    await this.#following;
  }

  async #follow(signal: AbortSignal): Promise<void> {
    for (let failures = 0; !signal.aborted;) {
      let pauseMs = OTHER_JOURNAL_MS;
      try {
        const isContinued = await this.#step(signal);
        failures = 0;
        if (isContinued) continue;
      } catch (error) {
        if (signal.aborted) return;
        await this.#readAhead(signal);
        await this.#parts.restrictions.closeIfPending();
        // The lines that the primary cannot serve may be restrictions.
        if (isJournalDamage(error)) await this.#parts.restrictions.close();
        this.#failed(error);
        failures += 1;
        pauseMs = backoffMs(RETRY, failures);
      }
      await background.pause(pauseMs, { signal }).catch(() => undefined);
    }
  }

  /** For steps that do not fail, but take long or hang. */
  async #watchRestrictions(signal: AbortSignal): Promise<void> {
    for (;;) {
      await background.pause(READ_AHEAD_MS, { signal }).catch(() => undefined);
      if (signal.aborted) return;
      await this.#parts.restrictions.closeIfPending();
      await this.#readAhead(signal);
    }
  }

  /** The steps report it if the primary is unreachable. */
  async #readAhead(signal: AbortSignal): Promise<void> {
    if (!this.#isAsking) await this.#parts.restrictions.readAhead(signal).catch(() => undefined);
  }

  /** @returns false when the primary has a different journal */
  async #step(signal: AbortSignal): Promise<boolean> {
    const { journal, primary, restrictions, absence, state } = this.#parts;
    const place = await journal.place(signal);
    this.#isAsking = true;
    const freeze = absence.nextFreeze;
    const waits = this.#behind === 0 && this.#problem === undefined && !state.isStale;
    let page: JournalPage | undefined;
    try {
      page = await primary.page(place, waits, anySignal([signal, freeze]));
    } catch (error) {
      // Readers may get 503 until the primary has responded to a new request.
      if (freeze.aborted) return true;
      throw error;
    }
    if (page === undefined) {
      // A primary recovers only from a longer journal. Otherwise it goes on, and its restrictions never arrive here.
      const other = await primary.page(JOURNAL_START, false, signal);
      if (other !== undefined && other.end >= place.bytes) await restrictions.close();
      // A value from the previous journal would make the replica appear up to date.
      this.#behind = undefined;
      this.#reportProblem(OTHER_JOURNAL);
      // It is also ready after a restart, since the primary may be waiting for it to recover its files.
      await this.#becomeReady();
      return false;
    }
    this.#isAsking = false;
    await restrictions.applied(place.bytes, page.end);
    this.#goal ??= page.end;
    if (page.lines.length > 0) await this.#take(place, page, signal);
    else await this.#ingestMissing(signal);
    this.#reportProblem(undefined);
    const end = place.bytes + page.lines.length;
    await absence.followed(end, page.end, freeze);
    if (end >= this.#goal) {
      // Not earlier: a later line may withdraw a file that the primary could not serve.
      this.#reportMissing();
      await this.#becomeReady();
    }
    if (end >= page.end) {
      this.#behind = 0;
      this.#currentMs = this.#parts.monotonicMs();
    }
    return true;
  }

  async #take({ bytes: start }: JournalPosition, page: JournalPage, signal: AbortSignal): Promise<void> {
    const { journal, memory } = this.#parts;
    this.#behind = estimateLines(start, page);
    for (const group of lineGroups({ start, lines: page.lines })) {
      const last = lastLines(group);
      const isLeftOut = (hash: string) => (this.#attempts.get(hash) ?? 0) >= MAX_ATTEMPTS;
      const leftOut = last.flatMap((line) => ("size" in line && isLeftOut(line.hash) ? line : []));
      await memory.follow(last, leftOut);
      await journal
        .take(group, (hash, during) => this.#fetch(hash, during), signal)
        .catch((error: unknown) => {
          // A local storage error does not mean that the file is unavailable, so it is not skipped.
          if (error instanceof StorageError) this.#attempts.clear();
          throw error;
        });
      this.#attempts.clear();
      for (const { hash } of last) this.#postponed.delete(hash);
      if (restrictingLength(Buffer.from(group.lines)) > 0) await this.#parts.hideOrphans?.(signal);
      this.#behind -= group.count;
      await this.#parts.restrictions.applied(group.start + group.lines.length);
    }
  }

  async #fetch(hash: string, signal: AbortSignal): ReturnType<Primary["file"]> {
    const tries = this.#attempts.get(hash) ?? 0;
    if (tries >= MAX_ATTEMPTS) return undefined;
    this.#attempts.set(hash, tries + 1);
    return this.#parts.primary.file(hash, signal);
  }

  /** Files that still fail are retried later. */
  async #ingestMissing(signal: AbortSignal): Promise<void> {
    const { journal, primary, memory, logger, monotonicMs } = this.#parts;
    const nowMs = monotonicMs();
    const due = memory.missing.filter(({ hash }) => (this.#postponed.get(hash)?.untilMs ?? nowMs) <= nowMs);
    for (const entry of due.slice(0, MISSING_PER_BATCH)) {
      try {
        await journal.ingestMissing(entry, (hash, during) => primary.file(hash, during), signal);
        await memory.settled(entry);
        this.#postponed.delete(entry.hash);
      } catch (error) {
        signal.throwIfAborted();
        logger.warn({ err: error, hash: entry.hash }, "a file still cannot be fetched from the primary");
        this.#postpone(entry.hash);
      }
    }
    this.#reportMissing();
  }

  #postpone(hash: string): void {
    const failures = (this.#postponed.get(hash)?.failures ?? 0) + 1;
    this.#postponed.set(hash, { untilMs: this.#parts.monotonicMs() + backoffMs(MISSING_RETRY, failures), failures });
  }

  #reportMissing(): void {
    const { missing } = this.#parts.memory;
    const [first] = missing;
    this.#noteMissing(
      first &&
        `the primary could not serve ${missing.length} files to this read replica, such as ${first.hash}: upload them again, or let the replica read the source at which they stay`,
    );
  }

  async #becomeReady(): Promise<void> {
    await this.#parts.memory.caughtUp(this.#parts.now());
    this.#ready.resolve();
  }

  #failed(error: unknown): void {
    const reason = messageOf(error);
    const effect = this.#parts.state.refusesReaders ? "" : ". Reads still work; uploads are unavailable";
    this.#reportProblem(`${cannotFollow(reason)}${effect}`);
    // A replica that has never caught up would report archived pages as missing.
    if (this.#parts.memory.hasCaughtUp) this.#ready.resolve();
  }

  #reportProblem(problem: string | undefined): void {
    if (problem === this.#problem) return;
    this.#problem = problem;
    this.#note(problem);
    if (problem === undefined) this.#parts.logger.info("the read replica follows the primary again");
    else this.#parts.logger.warn({ trouble: problem }, "the read replica does not follow the primary");
  }
}
