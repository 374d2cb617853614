/** The controls that a run has tried, in the database of the crawl, so that it does not try them again after a pause. */
import type { DatabaseSync } from "node:sqlite";
import { inTransaction, prepared } from "../../../archive/storage/database.ts";
import { type ControlCounts, MAX_REMEMBERED } from "../../browser/tried-controls.ts";

export class StoredControls {
  readonly #database: DatabaseSync;

  constructor(database: DatabaseSync) {
    this.#database = database;
  }

  get all(): ControlCounts {
    const rows = this.#database.prepare("SELECT key, count FROM controls ORDER BY rowid").all();
    return new Map(rows.map(({ key, count }) => [String(key), Number(count)]));
  }

  add(counts: ControlCounts): void {
    if (counts.size === 0) return;
    inTransaction(this.#database, () => {
      const put = prepared(this.#database, "INSERT OR REPLACE INTO controls VALUES (:key, :count)");
      for (const [key, count] of counts) put.run({ key, count });
      const forgetOldest = "DELETE FROM controls WHERE rowid <= (SELECT max(rowid) FROM controls) - ?";
      prepared(this.#database, forgetOldest).run(MAX_REMEMBERED);
    });
  }

  clear(): void {
    this.#database.exec("DELETE FROM controls");
  }
}
