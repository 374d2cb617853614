/** Hashes a file, and on the way its first bytes for each of some sizes. */
import { createHash } from "node:crypto";

export interface FileHashes {
  /** SHA-256, hex. */
  readonly hash: string;
  /** The same of the first bytes, by their number. */
  readonly starts: ReadonlyMap<number, string>;
}

export class StartHashes {
  readonly starts = new Map<number, string>();
  readonly #digest = createHash("sha256");
  /** Those that are not reached yet, the smallest last. */
  readonly #sizes: number[];
  #hashed = 0;

  constructor(sizes: readonly number[]) {
    this.#sizes = [...new Set(sizes)].sort((a, b) => b - a);
  }

  get hashedBytes(): number {
    return this.#hashed;
  }

  update(bytes: Uint8Array): void {
    const [start, end] = [this.#hashed, this.#hashed + bytes.length];
    for (let size = this.#sizes.at(-1); size !== undefined && size <= end; size = this.#sizes.at(-1)) {
      this.#digest.update(bytes.subarray(this.#hashed - start, size - start));
      this.#hashed = size;
      this.starts.set(size, this.#digest.copy().digest("hex"));
      this.#sizes.pop();
    }
    this.#digest.update(bytes.subarray(this.#hashed - start));
    this.#hashed = end;
  }

  finish(): FileHashes {
    return { hash: this.#digest.digest("hex"), starts: this.starts };
  }
}
