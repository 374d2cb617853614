/** A growing list of integers from 0 to 2^32 - 1, outside the heap. What was not set is 0. */

export class NumberList {
  #numbers = new Uint32Array(0);
  #length = 0;

  get length(): number {
    return this.#length;
  }

  get(index: number): number {
    return this.#numbers[index] ?? 0;
  }

  set(index: number, value: number): void {
    if (index >= this.#numbers.length) {
      const numbers = new Uint32Array(Math.ceil((index + 1) * 1.25));
      numbers.set(this.#numbers);
      this.#numbers = numbers;
    }
    this.#numbers[index] = value;
    this.#length = Math.max(this.#length, index + 1);
  }

  /** @returns its index */
  push(value: number): number {
    this.set(this.#length, value);
    return this.#length - 1;
  }

  /** A copy of its beginning. */
  head(length: number): NumberList {
    const copy = new NumberList();
    copy.#numbers = this.#numbers.slice(0, length);
    copy.#length = length;
    return copy;
  }
}
