/** How far the documents of an earlier version have been replaced, as the full-text database stores it. */
import type { DatabaseSync } from "node:sqlite";
import { prepared } from "../../archive/storage/database.ts";

/** Changes when this version extracts other text than earlier ones, so that all files are read again. */
const READER = 7;

export interface UnreadFiles {
  /** Files up to this sequence number are done. */
  readonly done: number;
  /** Files after this one were indexed by this version. 0: nothing is left to do. */
  readonly last: number;
}

export interface RenewalState extends UnreadFiles {
  /** Documents up to this id are those of an earlier version. */
  readonly lastDoc: number;
  /** Attempts at the next file that have not ended. */
  readonly attempts: number;
}

/** `undefined` if this version has not begun a renewal. */
export function renewalStateIn(database: DatabaseSync): RenewalState | undefined {
  const stored = prepared(database, "SELECT value FROM meta WHERE key = 'documents'").get()?.["value"] ?? "";
  const [reader, done = 0, last = 0, lastDoc = 0, attempts = 0] = String(stored).split(" ").map(Number);
  return reader === READER ? { done, last, lastDoc, attempts } : undefined;
}

export function storeRenewalState(database: DatabaseSync, { done, last, lastDoc, attempts }: RenewalState): void {
  const value = [READER, done, last, lastDoc, attempts].join(" ");
  prepared(database, "INSERT OR REPLACE INTO meta(key, value) VALUES ('documents', ?)").run(value);
}
