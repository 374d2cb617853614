/**
 * The sizes and hashes of withdrawn files, by their names. Only the journal keeps them, so it is read once, when they are
 * first needed. A replica and a restored archive have the same journal.
 */
import type { JournalEntries } from "../catalog/calls.ts";
import type { CaptureIndex } from "../catalog/capture-index.ts";
import type { JournalEntry } from "../catalog/journal.ts";

type NamedFile = Pick<JournalEntry, "collection" | "filename">;
type Content = Pick<JournalEntry, "hash" | "size">;

export class WithdrawnNames {
  readonly #index: Pick<CaptureIndex, "read">;
  /** Sizes by hash, by collection and name. */
  readonly #sizes = new Map<string, Map<string, number>>();
  #reading: Promise<void> | undefined;

  constructor(index: Pick<CaptureIndex, "read">) {
    this.#index = index;
  }

  /** Call before a file is withdrawn, unless a longer one replaces it. */
  async note(file: Pick<JournalEntry, "collection" | "hash">): Promise<void> {
    const stored = await this.#index.read("blob", file);
    if (stored !== undefined) this.#add({ ...stored, ...file });
  }

  /** With the later files of that name: a file is also withdrawn when a longer one replaces it. */
  async of(file: NamedFile): Promise<readonly Content[]> {
    await this.#read();
    return Array.from(this.#sizes.get(keyOf(file)) ?? [], ([hash, size]) => ({ hash, size }));
  }

  /** The names by hash. */
  async namesIn(collection: string): Promise<ReadonlyMap<string, string>> {
    await this.#read();
    const prefix = `${collection}/`;
    const named = [...this.#sizes].filter(([key]) => key.startsWith(prefix));
    return new Map(
      named.flatMap(([key, sizes]) => Array.from(sizes.keys(), (hash) => [hash, key.slice(prefix.length)] as const)),
    );
  }

  #read(): Promise<void> {
    this.#reading ??= this.#readJournal().catch((error: unknown) => {
      this.#reading = undefined;
      throw error;
    });
    return this.#reading;
  }

  async #readJournal(): Promise<void> {
    if ((await this.#index.read("withdrawnAfter", { sequence: 0, limit: 1 })).length === 0) return;
    for (let from: number | undefined = 0; from !== undefined; ) {
      const page: JournalEntries = await this.#index.read("journalEntries", from);
      for (const entry of page.entries) if (entry.isWithdrawn || this.#sizes.has(keyOf(entry))) this.#add(entry);
      from = page.next;
    }
  }

  #add(file: NamedFile & Content): void {
    if (file.filename === undefined) return;
    const key = keyOf(file);
    this.#sizes.set(key, (this.#sizes.get(key) ?? new Map<string, number>()).set(file.hash, file.size));
  }
}

function keyOf({ collection, filename = "" }: NamedFile): string {
  return `${collection}/${filename}`;
}
