/**
 * Limits the page caches of SQLite. Each of a node's dozen connections has its own, which fills as the file grows and
 * never shrinks by itself. The kernel caches the same pages once for all and can drop them, so these only need room for
 * inner pages and for a transaction, and only while their thread is busy.
 */
import type { DatabaseSync } from "node:sqlite";
import { trimWhenIdle } from "../../platform/lifecycle/idle-memory.ts";

const SIZES_KIB = {
  reader: 4_096,
  writer: 8_192,
  /** For transactions with thousands of captures or pages. */
  bulkWriter: 16_384,
} as const;

/** Those of this thread. Closed ones are removed whenever one is added. */
const connections = new Set<DatabaseSync>();

export function limitPageCache(database: DatabaseSync, use: keyof typeof SIZES_KIB): void {
  database.exec(`PRAGMA cache_size = -${SIZES_KIB[use]}`);
  forgetClosed();
  connections.add(database);
  trimWhenIdle(emptyPageCaches);
}

/** Pages that a transaction or a running statement needs stay. */
export function emptyPageCaches(): void {
  forgetClosed();
  for (const database of connections) database.exec("PRAGMA shrink_memory");
}

function forgetClosed(): void {
  for (const database of connections) if (!database.isOpen) connections.delete(database);
}
