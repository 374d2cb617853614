/** The work that a change of restrictions or records leaves to do. It is stored with the change, so it survives a restart. */
import type { DatabaseSync } from "node:sqlite";
import type { KeyRange } from "../../archive/catalog/key-ranges.ts";
import { prepared } from "../../archive/storage/database.ts";

/**
 * - `trim`: check the cards in a range of keys that overlap a period
 * - `count`: count the pages in a range of keys again
 * - `reveal`: count again the pages whose first hidden capture is in a period. It begins after `timeFrom` and `keyFrom`
 * - `measure`: sum up the usage of the site `keyFrom`
 */
export type TaskKind = "trim" | "count" | "reveal" | "measure";

export interface Extent extends KeyRange {
  readonly timeFrom: number;
  readonly timeTo: number;
}

export interface Task extends Extent {
  readonly id: number;
}

const NEXT = `SELECT id, key_from AS keyFrom, key_to AS keyTo, time_from AS timeFrom, time_to AS timeTo FROM tasks
  WHERE collection = ? AND kind = ? ORDER BY id LIMIT 1`;

const ANY = "SELECT 1 FROM tasks WHERE kind IN ('trim', 'count', 'reveal', 'measure') AND collection = ?";

/** Those of one collection. */
export class Tasks {
  readonly #database: DatabaseSync;
  readonly #collection: string;

  constructor(database: DatabaseSync, collection: string) {
    this.#database = database;
    this.#collection = collection;
  }

  get isEmpty(): boolean {
    return prepared(this.#database, ANY).get(this.#collection) === undefined;
  }

  add(kind: TaskKind, { keyFrom, keyTo, timeFrom = 0, timeTo = 0 }: KeyRange & Partial<Extent>): void {
    const sql = "INSERT INTO tasks VALUES (NULL, ?, ?, ?, ?, ?, ?)";
    prepared(this.#database, sql).run(this.#collection, kind, keyFrom, keyTo, timeFrom, timeTo);
  }

  next(kind: TaskKind): Task | undefined {
    return prepared(this.#database, NEXT).get(this.#collection, kind) as Task | undefined;
  }

  /** @param rest - where the task continues; `undefined` if it is done */
  advance({ id, timeFrom }: Task, rest: { readonly keyFrom: string; readonly timeFrom?: number } | undefined): void {
    const sql = "UPDATE tasks SET key_from = ?, time_from = ? WHERE id = ?";
    if (rest === undefined) prepared(this.#database, "DELETE FROM tasks WHERE id = ?").run(id);
    else prepared(this.#database, sql).run(rest.keyFrom, rest.timeFrom ?? timeFrom, id);
  }
}
