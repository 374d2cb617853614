/**
 * Tracks the withdrawn files whose text may still be in OpenSearch. Every pod filters them out of its searches, so a withdrawal applies
 * at once, even while the index is read-only or the primary is down.
 */
import type { CaptureIndex } from "../../archive/catalog/capture-index.ts";

const PER_READ = 1_000;
/** A write that was under way during the withdrawal may still add the text. */
const MIN_AGE_MS = 5 * 60_000;

interface WithdrawnFile {
  readonly noticedMs: number;
  /** Collections that have the same file, or have it again. */
  holders: readonly string[];
}

export class WithdrawnFiles {
  readonly #catalog: Pick<CaptureIndex, "read">;
  readonly #nowMs: () => number;
  readonly #files = new Map<string, WithdrawnFile>();
  #sequence = 0;

  constructor(catalog: Pick<CaptureIndex, "read">, nowMs: () => number) {
    this.#catalog = catalog;
    this.#nowMs = nowMs;
  }

  /** Withdrawals up to this sequence number are filtered out. */
  get sequence(): number {
    return this.#sequence;
  }

  get isEmpty(): boolean {
    return this.#files.size === 0;
  }

  /** Hashes of the files that searches of a collection must not find. */
  in(collection: string): readonly string[] {
    return [...this.#files].filter(([, { holders }]) => !holders.includes(collection)).map(([hash]) => hash);
  }

  /** Reads new withdrawals from the catalog. Calls must not overlap. */
  async update(signal: AbortSignal): Promise<void> {
    const isFirst = this.#sequence === 0;
    for (let isAll = false; !isAll;) {
      const withdrawn = await this.#catalog.read(
        "withdrawnAfter",
        { sequence: this.#sequence, limit: PER_READ },
        signal,
      );
      isAll = withdrawn.length < PER_READ;
      // At the start, all but the newest withdrawals are old. Searches should not carry their long list for minutes.
      const noticedMs = isFirst && !isAll ? Number.NEGATIVE_INFINITY : this.#nowMs();
      const holders = await this.#holdersOf(
        withdrawn.map(({ hash }) => hash),
        signal,
      );
      for (const { hash, sequence } of withdrawn) {
        this.#files.set(hash, { noticedMs, holders: holders(hash) });
        this.#sequence = sequence;
      }
    }
  }

  /** Notices that a withdrawn file was uploaded again. Calls must not overlap with others. */
  async stored(hash: string, signal: AbortSignal): Promise<void> {
    const file = this.#files.get(hash);
    if (file !== undefined) file.holders = (await this.#holdersOf([hash], signal))(hash);
  }

  /**
   * Forgets the files whose text is gone.
   *
   * @param collectionsOf - for each of some files, the collections in which OpenSearch has text of it
   */
  async forgetRemoved(
    collectionsOf: (hashes: readonly string[]) => Promise<ReadonlyMap<string, readonly string[]>>,
  ): Promise<void> {
    const old = [...this.#files].filter(([, { noticedMs }]) => this.#nowMs() - noticedMs >= MIN_AGE_MS);
    for (let from = 0; from < old.length; from += PER_READ) {
      const files = old.slice(from, from + PER_READ);
      const found = await collectionsOf(files.map(([hash]) => hash));
      for (const [hash, file] of files) {
        const isGone = (found.get(hash) ?? []).every((collection) => file.holders.includes(collection));
        // It may have been withdrawn from another collection meanwhile.
        if (isGone && this.#files.get(hash) === file) this.#files.delete(hash);
      }
    }
  }

  async #holdersOf(hashes: readonly string[], signal: AbortSignal): Promise<(hash: string) => readonly string[]> {
    const held = Map.groupBy(await this.#catalog.read("filesOf", hashes, signal), ({ hash }) => hash);
    return (hash) => (held.get(hash) ?? []).map(({ collection }) => collection);
  }
}
