/**
 * Salvages data from a catalog that is being replaced: the collection, name and time of files that the journal does not
 * list, and the values that users set. The old catalog may be damaged; unreadable data is treated as unknown.
 */
import type { DatabaseSync, SQLOutputValue } from "node:sqlite";
import { collectionOf } from "../history/listed-names.ts";
import { openForReading } from "../storage/database.ts";
import { originIn, textOf } from "./blob-row.ts";
import { editsOf } from "./edits.ts";
import { type Edit, Journal, type JournalEntry } from "./journal.ts";

/** Names of collections are checked, because they are used in paths and rules and a damaged page could hold anything. */
const COLLECTION = /^[a-z0-9]([-_a-z0-9]*[a-z0-9])?$/;

/** Names no column that a version of the schema lacks, because the old catalog may be of any of them. */
const ENTRIES = `SELECT c.name AS collection_name, b.*
  FROM blobs b JOIN collections c ON c.id = b.collection WHERE b.hash = ?`;

function toEntry(row: Record<string, SQLOutputValue>): JournalEntry {
  return {
    collection: String(row["collection_name"]),
    hash: String(row["hash"]),
    filename: textOf(row["filename"]),
    size: Number(row["size"]),
    ...originIn(row),
    receivedAt: String(row["received_at"]),
  };
}

const EDITS_AT_ONCE = 500;

export class PreviousCatalog implements Disposable {
  #database: DatabaseSync | undefined;

  constructor(file: string) {
    try {
      this.#database = openForReading(file);
    } catch {
      this.#database = undefined;
    }
  }

  /** One entry per collection that held the file. */
  entriesOf(hash: string): readonly JournalEntry[] {
    try {
      const rows = this.#database?.prepare(ENTRIES).all(hash);
      return (rows ?? []).map(toEntry).filter(({ collection }) => COLLECTION.test(collectionOf(collection)));
    } catch {
      return [];
    }
  }

  /** Values that users set. */
  *edits(): Generator<Edit, void> {
    const kinds = this.#read("SELECT DISTINCT kind FROM edits").map((row) => String(row["kind"]));
    for (const kind of kinds) {
      for (let after: string | undefined; ; ) {
        const page = this.#editsAfter(kind, after);
        yield* page;
        if (page.length < EDITS_AT_ONCE) break;
        after = page.at(-1)?.key;
      }
    }
  }

  #editsAfter(kind: string, after: string | undefined): readonly Edit[] {
    try {
      return this.#database === undefined ? [] : editsOf(this.#database, { kind, after, limit: EDITS_AT_ONCE });
    } catch {
      return [];
    }
  }

  /** @returns no rows if the table is damaged or does not exist */
  #read(sql: string): readonly Record<string, SQLOutputValue>[] {
    try {
      return this.#database?.prepare(sql).all() ?? [];
    } catch {
      return [];
    }
  }

  [Symbol.dispose](): void {
    this.#database?.close();
  }
}

/** Returns a function that checks whether the journal records the deletion of a value. */
export function deletedEdits(journalFile: string): (edit: Pick<Edit, "kind" | "key">) => boolean {
  const idOf = ({ kind, key }: Pick<Edit, "kind" | "key">): string => JSON.stringify([kind, key]);
  const deleted = new Set<string>();
  const journal = new Journal(journalFile);
  try {
    for (const { edit } of journal.linesFrom(0)) {
      if (edit?.value === null) deleted.add(idOf(edit));
      else if (edit !== undefined) deleted.delete(idOf(edit));
    }
  } finally {
    journal.close();
  }
  return (edit) => deleted.has(idOf(edit));
}
