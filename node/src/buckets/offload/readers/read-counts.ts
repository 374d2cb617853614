/** Counts how often files are read from the bucket, to find those that are worth a copy on the volume. */

const WINDOW_MS = 600_000;
const MAX_FILES = 10_000;
const MIN_READS = 3;
/** A read transfers at least 256 KiB, so caching a file costs at most 16 times what its reads have cost already. */
const BYTES_PER_READ = 4 * 1024 ** 2;

export class ReadCounts {
  readonly #monotonicMs: () => number;
  readonly #counts = new Map<string, number>();
  readonly #candidates = new Set<string>();
  #next = Promise.withResolvers<void>();
  #sinceMs = 0;

  constructor(monotonicMs: () => number) {
    this.#monotonicMs = monotonicMs;
  }

  /** Resolves when there is another candidate. */
  get next(): Promise<void> {
    return this.#next.promise;
  }

  count(hash: string): void {
    const nowMs = this.#monotonicMs();
    if (nowMs - this.#sinceMs >= WINDOW_MS || this.#counts.size >= MAX_FILES) {
      this.#counts.clear();
      this.#candidates.clear();
      this.#sinceMs = nowMs;
    }
    const reads = (this.#counts.get(hash) ?? 0) + 1;
    this.#counts.set(hash, reads);
    if (reads < MIN_READS) return;
    this.#candidates.add(hash);
    this.#next.resolve();
    this.#next = Promise.withResolvers();
  }

  /** Files that were read again since the last call, each with the size up to which caching it pays off. */
  takeCandidates(): readonly { readonly hash: string; readonly mostBytes: number }[] {
    const hashes = [...this.#candidates];
    this.#candidates.clear();
    return hashes.map((hash) => ({ hash, mostBytes: (this.#counts.get(hash) ?? 0) * BYTES_PER_READ }));
  }

  forget(hash: string): void {
    this.#counts.delete(hash);
    this.#candidates.delete(hash);
  }
}
