/**
 * The sizes and names of withdrawn files, and the longer files that replaced some. They are cached, because each new file
 * of a source is compared with them.
 */
import { Semaphore } from "../../platform/limits/semaphore.ts";
import type { CaptureIndex } from "../catalog/capture-index.ts";
import type { JournalEntry } from "../catalog/journal.ts";
import type { FormerFile } from "../history/history-table.ts";
import type { Replacements } from "../withdrawals/replacements.ts";

type Content = Pick<JournalEntry, "hash" | "size" | "filename">;

interface OfCollection {
  /** By hash. */
  readonly files: Map<string, Content>;
  readonly withdrawn: Set<string>;
  readonly replacements: Map<string, string>;
  readonly everReplaced: Map<string, string>;
}

const PAGE = 2_000;

export class WithdrawnFiles {
  readonly #index: Pick<CaptureIndex, "read">;
  readonly #collections = new Map<string, OfCollection>();
  readonly #lock = new Semaphore();
  #readBytes = 0;

  constructor(index: Pick<CaptureIndex, "read">) {
    this.#index = index;
  }

  /** Includes those that the collection has again. */
  async in(collection: string): Promise<readonly Content[]> {
    await this.#read();
    const { files, withdrawn } = this.#of(collection);
    return [...files.values()].filter(({ hash }) => withdrawn.has(hash));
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
      withdrawn: new Set(),
      replacements: new Map(),
      everReplaced: new Map(),
    };
    this.#collections.set(collection, found);
    return found;
  }

  #note({ collection, hash, size, filename, isWithdrawal, successor }: FormerFile): void {
    const { files, withdrawn, replacements, everReplaced } = this.#of(collection);
    if (size !== undefined) files.set(hash, { hash, size, filename });
    if (!isWithdrawal) return;
    withdrawn.add(hash);
    if (successor === undefined) replacements.delete(hash);
    else for (const known of [replacements, everReplaced]) known.set(hash, successor);
  }

  async #read(): Promise<void> {
    using _turn = await this.#lock.acquire();
    for (;;) {
      const page = await this.#index.read("formerFiles", { after: this.#readBytes, limit: PAGE });
      for (const file of page) this.#note(file);
      this.#readBytes = page.at(-1)?.position ?? this.#readBytes;
      if (page.length < PAGE) return;
    }
  }
}
