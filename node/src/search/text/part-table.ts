/** Assigns numbers to parts of words (n-grams). A part has up to six bytes, packed into one integer. */

/** Appends a byte to a part. */
export const appendByte = (part: number, byte: number): number => part * 256 + byte;

export class PartTable {
  readonly #parts: Float64Array;
  readonly #numbers: Uint32Array;
  #size = 0;

  /** @param slots - a power of two, larger than there will be parts */
  constructor(slots: number) {
    this.#parts = new Float64Array(slots);
    this.#numbers = new Uint32Array(slots);
  }

  get size(): number {
    return this.#size;
  }

  clear(): void {
    this.#numbers.fill(0);
    this.#size = 0;
  }

  /** The number of a part, starting at 1; 0 when it is not there. */
  find(part: number): number {
    return this.#numbers[this.#slotOf(part)] ?? 0;
  }

  /** Loads the slots of the first parts into the processor's cache. The result has no meaning. */
  prefetch(parts: Float64Array, count: number): number {
    let bits = 0;
    for (let index = 0; index < count; index += 1) {
      const slot = this.#firstSlotOf(parts[index] ?? 0);
      bits |= (this.#numbers[slot] ?? 0) | Number(this.#parts[slot] === 0);
    }
    return bits;
  }

  /** @returns whether the part is new */
  add(part: number): boolean {
    const slot = this.#slotOf(part);
    if (this.#numbers[slot] !== 0) return false;
    this.#size += 1;
    this.#parts[slot] = part;
    this.#numbers[slot] = this.#size;
    return true;
  }

  /** Where the part is, or where it would be put. */
  #slotOf(part: number): number {
    const mask = this.#parts.length - 1;
    let slot = this.#firstSlotOf(part);
    while (this.#numbers[slot] !== 0 && this.#parts[slot] !== part) slot = (slot + 1) & mask;
    return slot;
  }

  #firstSlotOf(part: number): number {
    const hash = Math.imul(part, 0x9e3779b1) ^ Math.imul(part / 2 ** 24, 0x85ebca6b);
    return (hash ^ (hash >>> 15)) & (this.#parts.length - 1);
  }
}
