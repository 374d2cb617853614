/**
 * Records which documents lack some or all of their text, inside the writer's transaction. Processor time varies with the
 * load of a machine, and a volume can get space, so those two reasons lead to further attempts.
 */
import type { DatabaseSync } from "node:sqlite";
import { DAY_MS } from "../../contract/time-units.ts";
import type { Omission } from "../../model/search/text-omissions.ts";

const FIRST_RETRY_MS = 15 * 60_000;
const RETRIES: Partial<Record<Omission, number>> = { "too-slow": 3, "no-space": 30 };

/** `null`: never. */
function dueMsOf(reason: Omission, retries: number, nowMs: number): number | null {
  if (retries >= (RETRIES[reason] ?? 0)) return null;
  // Not a whole day, because a machine may be busy at the same time each day.
  return nowMs + (retries === 0 ? FIRST_RETRY_MS : 0.75 * DAY_MS);
}

const statements = (database: DatabaseSync) => ({
  add: database.prepare(
    `INSERT INTO omissions(doc, collection, reason, retries, due_ms)
     SELECT :doc, collection, :reason, :retries, :dueMs FROM pages WHERE id = :page`,
  ),
  next: database.prepare("SELECT blob FROM omissions JOIN docs ON id = doc WHERE due_ms <= ? LIMIT 1"),
  waitingIn: database.prepare(
    "SELECT doc, reason, retries FROM omissions CROSS JOIN docs ON id = doc WHERE due_ms IS NOT NULL AND blob = ?",
  ),
  postpone: database.prepare("UPDATE omissions SET retries = :retries, due_ms = :dueMs WHERE doc = :doc"),
});

export class Omissions {
  readonly #sql: ReturnType<typeof statements>;

  constructor(database: DatabaseSync) {
    this.#sql = statements(database);
  }

  add(place: { readonly doc: number; readonly page: number }, reason: Omission, retries: number): void {
    this.#sql.add.run({ ...place, reason, retries, dueMs: dueMsOf(reason, retries, Date.now()) });
  }

  get isWaiting(): boolean {
    return this.#sql.next.get(Number.MAX_SAFE_INTEGER) !== undefined;
  }

  /**
   * Counts an attempt for the documents of a file that is due.
   *
   * @returns the sequence number of that file
   */
  claim(nowMs: number): number | undefined {
    const blob = this.#sql.next.get(nowMs)?.["blob"];
    if (typeof blob !== "number") return undefined;
    for (const row of this.#sql.waitingIn.all(blob)) {
      const retries = Number(row["retries"]) + 1;
      const dueMs = dueMsOf(row["reason"] as Omission, retries, nowMs);
      this.#sql.postpone.run({ doc: Number(row["doc"]), retries, dueMs });
    }
    return blob;
  }
}

/** Whether another attempt may give more text. */
export const isTransient = (reason: unknown): boolean => typeof reason === "string" && reason in RETRIES;
