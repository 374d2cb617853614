/** Real SQLite, with seeded randomness and without flushes. A connection closes when its thread ends. */
import type { DatabaseSyncOptions } from "node:sqlite";
import { currentThread, simulation } from "../core/simulation.ts";
import { replace } from "./replace.ts";

/** An import would fix the module's named exports: `syncBuiltinESMExports` does not update those of this one. */
const sqlite = process.getBuiltinModule("node:sqlite");

class Database extends sqlite.DatabaseSync {
  readonly #disown = currentThread().own(() => this[Symbol.dispose]());

  /** Waiting for a lock would be in vain, because its holder cannot run meanwhile. */
  constructor(path: string, options?: DatabaseSyncOptions) {
    super(path, { ...options, timeout: 0 });
    this.function("random", random);
    this.function("randomblob", randomBlob);
  }

  override exec(sql: string): void {
    super.exec(sql.replace(/(?<=PRAGMA (?:synchronous|busy_timeout) = )\w+/g, "0"));
  }

  override close(): void {
    this.#disown();
    super.close();
  }

  /** Node's own method does not call `close`. */
  override [Symbol.dispose](): void {
    if (this.isOpen) this.close();
  }
}

const random = (): bigint => simulation().randomBytes(8).readBigInt64BE();
const randomBlob = (count: unknown): Buffer => simulation().randomBytes(Number(count));

export function simulateSqlite(): void {
  replace(sqlite, { DatabaseSync: Database });
}
