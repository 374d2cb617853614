/**
 * The sizes and names of withdrawn files, and the longer files that replaced some. Only the journal keeps them, so its new
 * lines are read when they are needed. A replica and a restored archive have the same journal.
 */
import { Semaphore } from "../../platform/limits/semaphore.ts";
import type { CaptureIndex } from "../catalog/capture-index.ts";
import type { JournalEntry, Withdrawal } from "../catalog/journal.ts";
import type { Replacements } from "../withdrawals/replacements.ts";

type FormerFile = Pick<JournalEntry, "hash" | "size" | "filename">;

interface OfCollection {
  /** By hash. */
  readonly files: Map<string, FormerFile>;
  readonly replacements: Map<string, string>;
  readonly everReplaced: Map<string, string>;
}

export class WithdrawnFiles {
  readonly #index: Pick<CaptureIndex, "read">;
  readonly #collections = new Map<string, OfCollection>();
  readonly #lock = new Semaphore();
  #readBytes = 0;

  constructor(index: Pick<CaptureIndex, "read">) {
    this.#index = index;
  }

  /** Call before a file is withdrawn. */
  note({ collection, hash, size, filename }: FormerFile & Pick<JournalEntry, "collection">): void {
    this.#of(collection).files.set(hash, { hash, size, filename });
  }

  /** Includes those that the collection has again. */
  async in(collection: string): Promise<readonly FormerFile[]> {
    await this.#read();
    return [...this.#of(collection).files.values()];
  }

  /** In bytes, of a file that was withdrawn from any collection. */
  async sizeOf(hash: string): Promise<number | undefined> {
    await this.#read();
    return [...this.#collections.values()].find(({ files }) => files.has(hash))?.files.get(hash)?.size;
  }

  /** Of the files whose last withdrawal was no takedown. Includes those that the collection has again. */
  async replacementsIn(collection: string): Promise<Replacements> {
    await this.#read();
    return this.#of(collection).replacements;
  }

  /** Also of the files that were taken down afterwards. */
  async everReplacedIn(collection: string): Promise<Replacements> {
    await this.#read();
    return this.#of(collection).everReplaced;
  }

  #of(collection: string): OfCollection {
    const found = this.#collections.get(collection) ?? {
      files: new Map(),
      replacements: new Map(),
      everReplaced: new Map(),
    };
    this.#collections.set(collection, found);
    return found;
  }

  #noteKind({ collection, hash, replacedBy }: Withdrawal): void {
    const { replacements, everReplaced } = this.#of(collection);
    if (replacedBy === undefined) replacements.delete(hash);
    else for (const known of [replacements, everReplaced]) known.set(hash, replacedBy);
  }

  async #read(): Promise<void> {
    using _turn = await this.#lock.acquire();
    if ((await this.#index.read("withdrawnAfter", { sequence: 0, limit: 1 })).length === 0) return;
    for (;;) {
      const { entries, withdrawals, next, isLast } = await this.#index.read("journalEntries", this.#readBytes);
      for (const entry of entries) if (entry.isWithdrawn) this.note(entry);
      for (const withdrawal of withdrawals) this.#noteKind(withdrawal);
      this.#readBytes = next;
      if (isLast) return;
    }
  }
}
