/** Checks the journal of one data folder, remembers what it has found, and repairs it. */
import { mkdir } from "node:fs/promises";
import { join } from "node:path";
import { DAY_MS } from "../../contract/time-units.ts";
import { writeDurably } from "../../platform/files/durable-file.ts";
import { LONGEST_TIMER_MS } from "../../platform/lifecycle/longest-timer.ts";
import { unlessAborted } from "../../platform/lifecycle/unless-aborted.ts";
import { Semaphore } from "../../platform/limits/semaphore.ts";
import type { Logger } from "../../platform/observability/logging.ts";
import { Scheduler } from "../../platform/scheduling/scheduler.ts";
import { ThreadPool } from "../../platform/threads/thread-pool.ts";
import type { CatalogFiles, Restatement } from "../catalog/calls.ts";
import { type ByteRange, type DigestRecord, lineDigest } from "../catalog/journal-digests.ts";
import { RESTRICTING_KINDS } from "../edits/merge-edits.ts";
import { lostEndError, StorageError } from "../storage/errors.ts";
import { damagedLines, journalRange, WHOLE_JOURNAL } from "./damaged-lines.ts";
import type { Inspection, inspectJournal } from "./inspect-journal.ts";
import { acceptLines, type JournalCopies, type Repair, repairLines } from "./repair-lines.ts";
import { describeDamage, type JournalDamage, restatedLines } from "./review.ts";

interface Parts {
  readonly files: CatalogFiles;
  /** The folder in which a copy of damaged journal lines is saved before a repair overwrites them. */
  readonly diverged: string;
  readonly copies: readonly JournalCopies[];
  readonly restate: (restatement: Restatement) => Promise<void>;
  /** Repair damage without being asked. Set on a read replica, whose journal is only a copy. */
  readonly repairsItself?: boolean;
  readonly logger: Pick<Logger, "warn" | "error">;
}

export interface JournalCheck extends Pick<Inspection, "bytes" | "unverifiedBytes" | "catalogFaults"> {
  readonly damage?: JournalDamage;
  /**
   * Set if the journal is shorter than what the catalog has applied: the number of bytes that are missing at its end. The
   * remedy is `archive-node rebuild`, which recovers what the catalog knows of the lost lines.
   */
  readonly lostBytes?: number;
}

/**
 * The delay between a start and the first comparison of the journal with the catalog, which needs an extra thread. At the start
 * itself, the lines are only compared with their digests (hashes), unless that finds damage.
 */
const FIRST_COMPARISON_MS = 10 * 60_000;
const RETRY_MS = 10 * 60_000;
/**
 * After a failed repair, `repairRange` attempts no other for this long. Replicas ask for the damaged lines again every few
 * seconds, and each attempt would read the whole journal.
 */
const REPAIR_PAUSE_MS = 30_000;

export class JournalFixity {
  readonly #parts: Parts;
  readonly #copies: JournalCopies[];
  readonly #lock = new Semaphore();
  readonly #onIntact: (() => void)[] = [];
  readonly #passes: Scheduler;
  readonly #lifetime = new AbortController();
  #rangeRepair: Promise<unknown> | undefined;
  #last: JournalCheck | undefined;
  #failedRepair: { readonly id: string; readonly atMs: number; readonly failures: readonly string[] } | undefined;
  #isFirstPass = true;

  constructor(parts: Parts) {
    this.#parts = parts;
    this.#copies = [...parts.copies];
    this.#passes = new Scheduler({
      schedule: { intervalMs: DAY_MS },
      run: (signal) => this.#pass(signal),
      onError: (err) => {
        parts.logger.error({ err }, "could not check the journal; will retry");
        return RETRY_MS;
      },
    });
  }

  get last(): JournalCheck | undefined {
    return this.#last;
  }

  /**
   * The errors that occurred while the last repair read other copies of the journal, such as backups. `undefined` unless a
   * repair of the present damage was tried and has failed.
   */
  get repairFailures(): readonly string[] | undefined {
    return this.#failedRepair?.id === this.#last?.damage?.id ? this.#failedRepair?.failures : undefined;
  }

  /**
   * Adds a source of other copies of the journal, from which a repair can take intact lines. The source that was added last is
   * tried first.
   */
  addCopies(copies: JournalCopies): void {
    this.#copies.unshift(copies);
  }

  /** @param listener - is called when a check finds that a journal which was damaged is intact again */
  onIntact(listener: () => void): void {
    this.#onIntact.push(listener);
  }

  start(): void {
    this.#passes.runNow();
    this.#passes.start();
  }

  async stop(): Promise<void> {
    const reason = new DOMException("the node is stopping", "AbortError");
    this.#lifetime.abort(reason);
    await Promise.all([this.#passes.stop(reason), this.#rangeRepair]);
  }

  async check(signal: AbortSignal): Promise<JournalCheck> {
    using _turn = await this.#lock.acquire();
    return (await this.#inspect(signal)).check;
  }

  /**
   * Checks the whole journal, and throws unless it is intact.
   *
   * @throws {StorageError} `JOURNAL_DAMAGED`, or `INDEX_DAMAGED` if the journal is shorter than what the catalog has applied
   */
  async requireIntact(signal: AbortSignal): Promise<void> {
    const check = await this.check(signal);
    refuseDamage(check);
    if (check.lostBytes !== undefined) throw lostEndError(this.#parts.files.journal);
  }

  /**
   * Repairs the damaged lines of which an intact copy exists.
   *
   * @returns what was repaired, and the state of the journal afterwards
   */
  async repair(signal: AbortSignal): Promise<JournalCheck & Repair> {
    using _turn = await this.#lock.acquire();
    return await this.#repair(signal);
  }

  /**
   * Checks a byte range of the journal, and tries a repair if it has damaged lines. Call this before work that needs these
   * lines, such as sending them to a replica.
   *
   * @returns the lines of the range that are still damaged
   */
  async repairRange(range: ByteRange, signal: AbortSignal): Promise<readonly DigestRecord[]> {
    const { journal } = this.#parts.files;
    const damaged = await damagedLines(journal, range, signal);
    const isTooSoon = this.#failedRepair !== undefined && performance.now() - this.#failedRepair.atMs < REPAIR_PAUSE_MS;
    if (damaged.length === 0 || isTooSoon) return damaged;
    // If a check or repair is running, do not wait for it. Two replicas with damaged journals may each be asking the other for
    // intact lines, and would wait for each other.
    const turn = this.#lock.tryAcquire();
    if (turn !== undefined) {
      // The repair continues even if the caller's signal aborts. The caller may be serving a replica's request, which can time
      // out before a large journal has been read.
      const repair = this.#repair(this.#lifetime.signal).finally(() => turn[Symbol.dispose]());
      this.#rangeRepair = repair.catch(() => undefined);
      await unlessAborted(repair, signal);
    }
    return damagedLines(journal, range, signal);
  }

  /**
   * Lets the archive go on with journal damage that cannot be repaired. Appends the files and access restrictions on which the
   * journal differs from the catalog, and then accepts the damaged lines as they are (see `acceptLines`).
   *
   * @param id - the id in the damage report that the administrator has reviewed
   * @returns `undefined`, without a change, if the journal has other damage by now, or none
   */
  async accept(id: string, signal: AbortSignal): Promise<(JournalCheck & { readonly restated: number }) | undefined> {
    using _turn = await this.#lock.acquire();
    if ((await this.#inspect(signal)).check.damage?.id !== id) return undefined;
    await this.#repair(signal);
    const { inspection } = await this.#inspect(signal);
    const lines = restatedLines(inspection, new Date().toISOString());
    // First append the lines that were recovered from the catalog, and only then accept the damaged ones. After a crash between
    // the two steps, the damage is thus still reported, and can be accepted again.
    if (lines.length > 0) await this.#parts.restate({ lines, since: inspection.appliedBytes });
    acceptLines(this.#parts.files.journal, inspection.damaged);
    return { ...(await this.#inspect(signal)).check, restated: lines.length };
  }

  /**
   * Runs one scheduled check of the journal.
   *
   * @returns the time until the next check in milliseconds, or `undefined` for the usual interval of one day
   */
  async #pass(signal: AbortSignal): Promise<number | undefined> {
    const { files, repairsItself } = this.#parts;
    if (this.#isFirstPass) {
      this.#isFirstPass = false;
      if ((await damagedLines(files.journal, WHOLE_JOURNAL, signal)).length === 0) return FIRST_COMPARISON_MS;
    }
    const { damage } = await (repairsItself ? this.repair(signal) : this.check(signal));
    return damage === undefined ? undefined : RETRY_MS;
  }

  async #repair(signal: AbortSignal): Promise<JournalCheck & Repair> {
    const { files, logger } = this.#parts;
    const before = await this.#inspect(signal);
    const { damaged } = before.inspection;
    await this.#keepBytes(damaged).catch((err: unknown) =>
      logger.warn({ err }, "could not keep a copy of the damaged lines"),
    );
    const { repaired, failures } = await repairLines(files.journal, damaged, this.#copies, signal);
    if (repaired.length > 0)
      logger.warn({ lines: repaired.length, first: repaired[0] }, "repaired damaged lines of the journal");
    const { check } = repaired.length === 0 ? before : await this.#inspect(signal);
    this.#failedRepair = check.damage && { id: check.damage.id, atMs: performance.now(), failures };
    return { ...check, repaired, failures };
  }

  async #keepBytes(damaged: readonly DigestRecord[]): Promise<void> {
    const { files, diverged } = this.#parts;
    if (damaged.length === 0) return;
    const bytes = Buffer.concat(damaged.map((line) => journalRange(files.journal, line)));
    await mkdir(diverged, { recursive: true });
    await writeDurably(join(diverged, `damaged-${damaged[0]?.start}-${lineDigest(bytes).slice(0, 8)}.txt`), bytes);
  }

  async #inspect(signal: AbortSignal): Promise<{ readonly inspection: Inspection; readonly check: JournalCheck }> {
    const { files, logger } = this.#parts;
    const thread = new ThreadPool<{ readonly inspectJournal: typeof inspectJournal }>({
      url: new URL("./inspect-journal.worker.ts", import.meta.url),
      name: "journal check",
      workerData: undefined,
      threads: 1,
      queue: 1,
    });
    await using _closing = { [Symbol.asyncDispose]: () => thread.close() };
    const inspection = await thread.run(
      "inspectJournal",
      { ...files, kinds: RESTRICTING_KINDS },
      { signal, limitMs: LONGEST_TIMER_MS },
    );
    const { bytes, unverifiedBytes, catalogFaults, lostBytes } = inspection;
    const [before, damage] = [this.#last?.damage, describeDamage(files.journal, inspection)];
    this.#last = {
      bytes,
      unverifiedBytes,
      catalogFaults,
      ...(damage && { damage }),
      ...(lostBytes > 0 && { lostBytes }),
    };
    if (damage !== undefined && damage.id !== before?.id)
      logger.error(`the journal is damaged (${damageText(damage)})`);
    if (damage === undefined && before !== undefined) {
      this.#failedRepair = undefined;
      for (const listener of this.#onIntact) listener();
    }
    return { inspection, check: this.#last };
  }
}

/**
 * Summarises the damage of a journal in one line. The text appears in logs and in status conditions, so it has only numbers,
 * and never the content of the journal, which may be confidential.
 */
export function damageText({ lineCount, differenceCount, lines }: JournalDamage): string {
  return lineCount > 0
    ? `changed lines: ${lineCount}, from byte ${lines[0]?.start}`
    : `restrictions that differ from the catalog: ${differenceCount}`;
}

/** @throws {StorageError} `JOURNAL_DAMAGED` */
export function refuseDamage({ damage }: JournalCheck): void {
  if (damage !== undefined) throw new StorageError("JOURNAL_DAMAGED", { reason: damageText(damage) });
}
