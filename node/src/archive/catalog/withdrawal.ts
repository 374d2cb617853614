/**
 * Removes a file from the catalog: deletes its row and its captures, and records the withdrawal. Runs inside the
 * writer's transaction.
 */
import type { DatabaseSync } from "node:sqlite";
import type { Withdrawal } from "./journal.ts";

/** The collection id of withdrawals that only make the full-text index drop a file. See `rewind.ts`. */
export const NO_COLLECTION = 0;

/** @param withdrawal - sequence of the withdrawal for which the file is deleted */
export function deleteBlob(database: DatabaseSync, sequence: number, withdrawal: number): void {
  database
    .prepare(
      `INSERT OR IGNORE INTO withdrawn_captures SELECT urlkey, timestamp, :withdrawal FROM captures
       WHERE blob = :sequence AND id BETWEEN (SELECT first_id FROM blobs WHERE sequence = :sequence)
       AND (SELECT last_id FROM blobs WHERE sequence = :sequence)`,
    )
    .run({ sequence, withdrawal });
  database
    .prepare(
      `DELETE FROM captures WHERE blob = :sequence AND id BETWEEN (SELECT first_id FROM blobs WHERE sequence = :sequence)
       AND (SELECT last_id FROM blobs WHERE sequence = :sequence)`,
    )
    .run({ sequence });
  database.prepare("DELETE FROM blobs WHERE sequence = ?").run(sequence);
}

/**
 * @param blob - sequence that the file had
 * @returns the sequence of the withdrawal
 */
export function recordWithdrawal(
  database: DatabaseSync,
  collection: number,
  { hash, withdrawnAt }: Withdrawal,
  blob: number | undefined,
): number {
  const sequence = nextSequence(database);
  database
    .prepare(`INSERT INTO withdrawn (sequence, collection, hash, blob, withdrawn_at)
       VALUES (:sequence, :collection, :hash, :blob, :withdrawnAt)`)
    .run({ sequence, collection, hash, blob: blob ?? 0, withdrawnAt });
  return sequence;
}

/** Files and withdrawals share one sequence, so that readers of the change feed see both in a single order. */
function nextSequence(database: DatabaseSync): number {
  const row = database.prepare("UPDATE sqlite_sequence SET seq = seq + 1 WHERE name = 'blobs' RETURNING seq").get();
  if (row !== undefined) return Number(row["seq"]);
  database.exec("INSERT INTO sqlite_sequence (name, seq) VALUES ('blobs', 1)");
  return 1;
}
