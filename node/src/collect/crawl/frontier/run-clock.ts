/** Counts the time during which a run could not work as a pause, so that it does not use up the time limit. */
import type { DatabaseSync } from "node:sqlite";
import { inTransaction, prepared } from "../../../archive/storage/database.ts";

const SAVE_MS = 5_000;
/** After a longer gap between two ticks, the machine has slept or its clock was set. */
const LONGEST_GAP_MS = 10 * 60_000;

export class RunClock {
  readonly #database: DatabaseSync;
  #savedMs = 0;

  constructor(database: DatabaseSync) {
    this.#database = database;
    // It is no migration, so that an earlier version can open the database.
    database.exec("CREATE TABLE IF NOT EXISTS activity (begun_ms INTEGER PRIMARY KEY, last_ms INTEGER NOT NULL)");
  }

  /** The run has not worked since its last tick. */
  wake(nowMs: number): void {
    inTransaction(this.#database, () => {
      prepared(
        this.#database,
        `UPDATE run SET paused_ms = paused_ms + max(0, ? - last_ms) FROM activity
         WHERE activity.begun_ms = run.begun_ms AND state = 'running'`,
      ).run(nowMs);
      this.#save(nowMs);
    });
  }

  /** Call it continually while the run works. */
  tick(nowMs: number): void {
    const gapMs = nowMs - this.#savedMs;
    if (gapMs > LONGEST_GAP_MS) this.wake(nowMs);
    else if (Math.abs(gapMs) >= SAVE_MS) this.#save(nowMs);
  }

  /** A run that is halted counts its own pause. */
  stop(): void {
    this.#database.exec("DELETE FROM activity");
  }

  #save(nowMs: number): void {
    const save = "INSERT OR REPLACE INTO activity SELECT begun_ms, ? FROM run WHERE state = 'running'";
    prepared(this.#database, save).run(nowMs);
    this.#savedMs = nowMs;
  }
}
