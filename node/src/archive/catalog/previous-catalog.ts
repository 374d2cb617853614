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

/** @returns nothing if the database or its table is damaged or does not exist */
function salvage<T>(read: () => readonly T[]): readonly T[] {
  try {
    return read();
  } catch {
    return [];
  }
}

export class PreviousCatalog implements Disposable {
  readonly #versions: readonly DatabaseSync[];

  /** @param files - its versions, the newest first. There are several after an interrupted rebuild. */
  constructor(files: readonly string[]) {
    this.#versions = files.flatMap((file) => salvage(() => [openForReading(file)]));
  }

  /** One entry per collection that held the file. */
  entriesOf(hash: string): readonly JournalEntry[] {
    const entries = this.#versions
      .flatMap((database) => salvage(() => database.prepare(ENTRIES).all(hash).map(toEntry)))
      .filter(({ collection }) => COLLECTION.test(collectionOf(collection)));
    return entries.filter((entry, at) => entries.findIndex(({ collection }) => collection === entry.collection) === at);
  }

  /** Values that users set, those of the newest version first. */
  *edits(): Generator<Edit, void> {
    for (const database of this.#versions) {
      for (const { kind } of salvage(() => database.prepare("SELECT DISTINCT kind FROM edits").all())) {
        for (let after: string | undefined; ;) {
          const page = salvage(() => editsOf(database, { kind: String(kind), after, limit: EDITS_AT_ONCE }));
          yield* page;
          if (page.length < EDITS_AT_ONCE) break;
          after = page.at(-1)?.key;
        }
      }
    }
  }

  [Symbol.dispose](): void {
    for (const database of this.#versions) database.close();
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
