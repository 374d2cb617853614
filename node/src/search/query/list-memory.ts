/**
 * Memory for the posting lists that a reader caches, which the next lists reuse when the cache is emptied. Otherwise only
 * a full garbage collection would free it, and a large index would need one every thirty queries.
 */
export class ListMemory {
  readonly #buffer: ArrayBuffer;
  #used = 0;

  /** @param bytes - what does not fit is allocated as usual */
  constructor(bytes: number) {
    this.#buffer = new ArrayBuffer(bytes);
  }

  get capacityBytes(): number {
    return this.#buffer.byteLength;
  }

  /** No array that was taken so far may be used afterwards. */
  clear(): void {
    this.#used = 0;
  }

  /** Its content is arbitrary. It is aligned for 32-bit numbers. */
  take(bytes: number): Uint8Array {
    const start = this.#used;
    const end = start + Math.ceil(bytes / Uint32Array.BYTES_PER_ELEMENT) * Uint32Array.BYTES_PER_ELEMENT;
    if (end > this.capacityBytes) return new Uint8Array(bytes);
    this.#used = end;
    return new Uint8Array(this.#buffer, start, bytes);
  }
}
