/**
 * Files in a primary's journal that no read replica could supply. They are recorded, retried at each start, and listed
 * in the status until they arrive.
 */
import type { NodeState, Report } from "../../platform/lifecycle/node-state.ts";
import { Semaphore } from "../../platform/limits/semaphore.ts";
import type { Logger } from "../../platform/observability/logging.ts";
import { background } from "../../platform/scheduling/background.ts";
import type { HoldingQueries, JournalService, WithdrawalService } from "../archive.ts";
import type { JournalEntry, Withdrawal } from "../catalog/journal.ts";
import type { Primary } from "./primary.ts";
import type { ReplicaProgress } from "./progress.ts";

export interface MissingFilesParts {
  readonly journal: Pick<JournalService, "ingestMissing">;
  readonly holdings: Pick<HoldingQueries, "heldOf">;
  readonly withdrawals: Pick<WithdrawalService, "withdrawnAt">;
  readonly memory: ReplicaProgress;
  readonly state: NodeState;
  readonly logger: Pick<Logger, "warn">;
}

/** Interval for checking whether they were uploaded again. */
const CHECK_INTERVAL_MS = 30_000;

export class MissingFiles {
  readonly #parts: MissingFilesParts;
  readonly #note: Report;
  readonly #writing = new Semaphore();

  constructor(parts: MissingFilesParts) {
    this.#parts = parts;
    this.#note = parts.state.reporter("files-lost");
  }

  load(): Promise<void> {
    return this.#parts.memory.load();
  }

  /** Call before applying lines: they supersede earlier lines about the same files. */
  follow(lines: readonly (JournalEntry | Withdrawal)[]): Promise<void> {
    return this.#parts.memory.follow(lines, []);
  }

  /** Records that lines are applied without their files. Durable when it returns. */
  async skip(entries: readonly JournalEntry[]): Promise<void> {
    using _turn = await this.#writing.acquire();
    await this.#parts.memory.follow(entries, entries);
  }

  /** Requests all missing files from these replicas. Call only while nothing else writes to the archive. */
  async take(replicas: readonly Pick<Primary, "file">[], signal: AbortSignal): Promise<void> {
    const { memory, logger } = this.#parts;
    for (const entry of memory.missing) {
      if ((await this.#isSettled(entry, signal)) || (await this.#isTaken(entry, replicas, signal))) {
        await memory.settled(entry);
      }
    }
    this.#report();
    const [example] = memory.missing;
    if (example === undefined) return;
    logger.warn(
      { files: memory.missing.length, example: example.hash },
      "some files in the journal could not be fetched from any read replica",
    );
  }

  /** Polls until all files have arrived by other means or the signal aborts. */
  async watch(signal: AbortSignal): Promise<void> {
    const { memory } = this.#parts;
    while (memory.missing.length > 0) {
      await background.pause(CHECK_INTERVAL_MS, { signal });
      for (const entry of memory.missing) if (await this.#isSettled(entry, signal)) await memory.settled(entry);
      this.#report();
    }
  }

  /** Whether the file was uploaded again, or withdrawn after that. */
  async #isSettled({ collection, hash, receivedAt }: JournalEntry, signal: AbortSignal): Promise<boolean> {
    const { holdings, withdrawals } = this.#parts;
    if ((await holdings.heldOf(collection, [hash], signal)).has(hash)) return true;
    const withdrawnAt = await withdrawals.withdrawnAt(collection, hash, signal);
    return withdrawnAt !== undefined && Date.parse(withdrawnAt) >= Date.parse(receivedAt);
  }

  async #isTaken(
    entry: JournalEntry,
    replicas: readonly Pick<Primary, "file">[],
    signal: AbortSignal,
  ): Promise<boolean> {
    const { journal, logger } = this.#parts;
    for (const replica of replicas) {
      try {
        const fetch = async (hash: string, during: AbortSignal) => {
          const body = await replica.file(hash, during);
          if (body === undefined) throw new Error("the read replica does not have it");
          return body;
        };
        await journal.ingestMissing(entry, fetch, signal);
        return true;
      } catch (error) {
        signal.throwIfAborted();
        logger.warn({ err: error, hash: entry.hash }, "could not fetch a missing file from a read replica");
      }
    }
    return false;
  }

  #report(): void {
    const { missing } = this.#parts.memory;
    const [first] = missing;
    this.#note(
      first &&
        `no read replica could serve ${missing.length} files to this primary, such as ${first.hash}: upload them again, or restart it when a replica has them`,
    );
  }
}
