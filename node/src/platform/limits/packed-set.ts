/** A set of ASCII texts outside the heap. For a million URLs it takes half the memory of a `Set`, and no collection. */

const CHUNK_BYTES = { first: 256, most: 1024 ** 2 };
const LENGTH_BYTES = 2;

/** Frees its memory at once. The collector would leave it until the heap has grown. */
const release = ({ buffer }: ArrayBufferView<ArrayBuffer>): void => void buffer.transfer(0);

export class PackedSet implements Disposable {
  readonly #chunks: Buffer<ArrayBuffer>[] = [];
  /** Of the last chunk. */
  #usedBytes = 0;
  #size = 0;
  /** For each text: its place in the chunks, and its hash. */
  #entries = new Uint32Array(16);
  /** Open addressing: the number of a text plus one. */
  #slots = new Uint32Array(16);
  /** So that the author of the texts cannot make them collide. */
  readonly #seed = Math.floor(Math.random() * 2 ** 32);

  get size(): number {
    return this.#size;
  }

  has(text: string): boolean {
    return this.indexOf(text) !== -1;
  }

  /** @returns its number, counted from 0 in the order of addition; -1 if it is absent */
  indexOf(text: string): number {
    return (this.#slots[this.#slotOf(text, this.#hashOf(text))] ?? 0) - 1;
  }

  /** @param text - of at most 65,535 characters @returns its number */
  add(text: string): number {
    if (2 * this.#size === this.#slots.length) this.#grow();
    const hash = this.#hashOf(text);
    const slot = this.#slotOf(text, hash);
    if (this.#slots[slot] === 0) {
      this.#entries[2 * this.#size] = this.#store(text);
      this.#entries[2 * this.#size + 1] = hash;
      this.#size += 1;
      this.#slots[slot] = this.#size;
    }
    return (this.#slots[slot] ?? 0) - 1;
  }

  at(index: number): string {
    const place = this.#entries[2 * index] ?? 0;
    const chunk = this.#chunks[Math.floor(place / CHUNK_BYTES.most)];
    const start = (place % CHUNK_BYTES.most) + LENGTH_BYTES;
    return chunk?.toString("latin1", start, start + chunk.readUInt16LE(start - LENGTH_BYTES)) ?? "";
  }

  [Symbol.dispose](): void {
    for (const one of [...this.#chunks, this.#entries, this.#slots]) release(one);
  }

  #store(text: string): number {
    let chunk = this.#chunks.at(-1);
    if (chunk === undefined || this.#usedBytes + LENGTH_BYTES + text.length > chunk.length) {
      const usual = Math.min(CHUNK_BYTES.most, CHUNK_BYTES.first * 2 ** this.#chunks.length);
      chunk = Buffer.alloc(Math.max(usual, LENGTH_BYTES + text.length));
      this.#chunks.push(chunk);
      this.#usedBytes = 0;
    }
    const start = this.#usedBytes;
    this.#usedBytes = chunk.writeUInt16LE(text.length, start) + chunk.write(text, start + LENGTH_BYTES, "latin1");
    return (this.#chunks.length - 1) * CHUNK_BYTES.most + start;
  }

  /** The slot that has the text, or the free one for it. */
  #slotOf(text: string, hash: number): number {
    const mask = this.#slots.length - 1;
    for (let slot = hash & mask; ; slot = (slot + 1) & mask) {
      const index = (this.#slots[slot] ?? 0) - 1;
      if (index === -1 || (this.#entries[2 * index + 1] === hash && this.at(index) === text)) return slot;
    }
  }

  #grow(): void {
    const [entries, slots] = [new Uint32Array(2 * this.#slots.length), new Uint32Array(2 * this.#slots.length)];
    entries.set(this.#entries);
    const mask = slots.length - 1;
    for (let index = 0; index < this.#size; index += 1) {
      let slot = (entries[2 * index + 1] ?? 0) & mask;
      while (slots[slot] !== 0) slot = (slot + 1) & mask;
      slots[slot] = index + 1;
    }
    if (slots.byteLength > CHUNK_BYTES.most) for (const old of [this.#entries, this.#slots]) release(old);
    [this.#entries, this.#slots] = [entries, slots];
  }

  #hashOf(text: string): number {
    let hash = this.#seed | 0;
    for (let at = 0; at < text.length; at += 1) {
      hash = Math.imul(hash ^ text.charCodeAt(at), 0x85ebca6b);
      hash ^= hash >>> 15;
    }
    return hash >>> 0;
  }
}
