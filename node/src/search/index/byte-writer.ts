/**
 * A growing buffer for bytes and varints. A number takes 7 bits of each byte, low bits first; the highest bit says that
 * more bytes follow.
 */

/** Maximum encoded size of a 32-bit number. */
const INTEGER_BYTES = 5;

/** Up to this length, a loop copies faster than a call that needs a view. */
const LOOP_BYTES = 48;

/** Encoded size of a number. */
export function integerBytes(value: number): number {
  return ((38 - Math.clz32(value | 1)) / 7) | 0;
}

/** @returns the offset after the number */
export function putInteger(bytes: Uint8Array, offset: number, value: number): number {
  let at = offset;
  let rest = value;
  while (rest >= 0x80) {
    bytes[at] = (rest & 0x7f) | 0x80;
    at += 1;
    rest >>>= 7;
  }
  bytes[at] = rest;
  return at + 1;
}

/** @returns the offset after the copy */
export function copyBytes(source: Uint8Array, from: number, to: number, target: Uint8Array, offset: number): number {
  if (to - from > LOOP_BYTES) target.set(source.subarray(from, to), offset);
  else for (let at = from; at < to; at += 1) target[offset + at - from] = source[at] ?? 0;
  return offset + to - from;
}

export class ByteWriter {
  #bytes: Uint8Array;
  #length = 0;

  /** @param capacity - initial size in bytes */
  constructor(capacity = 64) {
    this.#bytes = new Uint8Array(capacity);
  }

  get length(): number {
    return this.#length;
  }

  /** The written bytes and unused space after them; valid until the next write. Unlike a view, it creates no object. */
  get buffer(): Uint8Array {
    return this.#bytes;
  }

  byte(value: number): void {
    if (this.#length === this.#bytes.length) this.#reserve(1);
    this.#bytes[this.#length] = value;
    this.#length += 1;
  }

  integer(value: number): void {
    if (this.#length + INTEGER_BYTES > this.#bytes.length) this.#reserve(INTEGER_BYTES);
    this.#length = putInteger(this.#bytes, this.#length, value);
  }

  append(bytes: Uint8Array): void {
    if (this.#length + bytes.length > this.#bytes.length) this.#reserve(bytes.length);
    this.#bytes.set(bytes, this.#length);
    this.#length += bytes.length;
  }

  /** Appends a byte range. */
  copy(bytes: Uint8Array, from: number, to: number): void {
    if (this.#length + to - from > this.#bytes.length) this.#reserve(to - from);
    this.#length = copyBytes(bytes, from, to, this.#bytes, this.#length);
  }

  /** Appends a text in UTF-8. */
  utf8(value: string): void {
    for (let at = 0; at < value.length; at += 1) {
      const code = value.charCodeAt(at);
      if (code >= 0x80) {
        this.append(Buffer.from(value.slice(at), "utf8"));
        return;
      }
      this.byte(code);
    }
  }

  /** Removes all bytes from this offset on. */
  clear(from = 0): void {
    this.#length = from;
  }

  /** The written bytes; valid until the next write. */
  view(from = 0, to: number = this.#length): Uint8Array {
    return this.#bytes.subarray(from, to);
  }

  #reserve(more: number): void {
    const larger = new Uint8Array(Math.max(this.#bytes.length * 2, this.#length + more));
    larger.set(this.#bytes);
    this.#bytes = larger;
  }
}
