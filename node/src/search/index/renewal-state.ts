/** How far the documents of an earlier version have been replaced, as the full-text database stores it. */
import type { DatabaseSync } from "node:sqlite";
import { prepared } from "../../archive/storage/database.ts";

export interface UnreadFiles {
  /** Files up to this sequence number are done. */
  readonly done: number;
  /** Files after this one were indexed by this version. 0: nothing is left to do. */
  readonly last: number;
}

export interface RenewalState extends UnreadFiles {
  /** The newest reader of the program that began the renewal (`reader-versions.ts`). */
  readonly version: number;
  /** That of the last renewal that had ended by then. */
  readonly since: number;
  /** Documents up to this id that record no version are older than version 7. */
  readonly lastDoc: number;
  /** Attempts at the next file that have not ended. */
  readonly attempts: number;
}

/** `undefined` if no renewal was ever begun. */
export function renewalStateIn(database: DatabaseSync): RenewalState | undefined {
  const stored = prepared(database, "SELECT value FROM meta WHERE key = 'documents'").get()?.["value"];
  if (stored === undefined) return undefined;
  const [version = 0, done = 0, last = 0, lastDoc = 0, attempts = 0, since = 0] = String(stored).split(" ").map(Number);
  return { version, done, last, lastDoc, attempts, since };
}

export function storeRenewalState(database: DatabaseSync, state: RenewalState): void {
  const value = [state.version, state.done, state.last, state.lastDoc, state.attempts, state.since].join(" ");
  prepared(database, "INSERT OR REPLACE INTO meta(key, value) VALUES ('documents', ?)").run(value);
}
