/**
 * Decodes deflate data (RFC 1951) whose start is a guess and whose end may be overwritten. zlib returns nothing after an
 * error, and takes too long to start for a call at each byte of a file.
 */

const MAX_BITS = 15;
const END_OF_BLOCK = 256;
const LENGTH_ORDER = [16, 17, 18, 0, 8, 7, 9, 6, 10, 5, 11, 4, 12, 3, 13, 2, 14, 1, 15];

/** A canonical Huffman code. */
interface Code {
  /** The number of symbols of each length. */
  readonly counts: readonly number[];
  readonly symbols: readonly number[];
}

function codeOf(lengths: readonly number[]): Code {
  const counts = new Array<number>(MAX_BITS + 1).fill(0);
  for (const length of lengths) counts[length]! += 1;
  const used = [...lengths.keys()].filter((symbol) => lengths[symbol] !== 0);
  return { counts, symbols: used.sort((a, b) => lengths[a]! - lengths[b]!) };
}

const repeated = (value: number, times: number): number[] => new Array<number>(times).fill(value);

const FIXED = [
  codeOf([...repeated(8, 144), ...repeated(9, 112), ...repeated(7, 24), ...repeated(8, 8)]),
  codeOf(repeated(5, 30)),
] as const;

export class DeflateFragments {
  /** The result of the last call is at its start. */
  readonly output = Buffer.alloc(64 * 1024);
  readonly #input: Uint8Array;
  #bit = 0;
  #length = 0;

  constructor(input: Uint8Array) {
    this.#input = input;
  }

  /** Decodes up to the first error or uncompressed block. @returns the number of bytes in {@link output} */
  decodeAt(offset: number): number {
    this.#bit = offset * 8;
    this.#length = 0;
    for (let isLast = false; !isLast;) {
      isLast = this.#bits(1) === 1;
      const type = this.#bits(2);
      const codes = type === 1 ? FIXED : type === 2 && this.#codes();
      if (!codes || !this.#block(codes[0], codes[1])) break;
    }
    return Math.min(this.#length, this.output.length);
  }

  #bits(count: number): number {
    let value = 0;
    for (let at = 0; at < count; at += 1, this.#bit += 1)
      value |= (((this.#input[this.#bit >>> 3] ?? 0) >> (this.#bit & 7)) & 1) << at;
    return value;
  }

  /** @returns -1 for bits that are no code */
  #symbol({ counts, symbols }: Code): number {
    for (let length = 1, code = 0, index = 0; length <= MAX_BITS; length += 1) {
      code = code * 2 + this.#bits(1);
      if (code < counts[length]!) return symbols[index + code]!;
      index += counts[length]!;
      code -= counts[length]!;
    }
    return -1;
  }

  #codes(): readonly [Code, Code] | undefined {
    const literals = this.#bits(5) + 257;
    const total = literals + this.#bits(5) + 1;
    const header = repeated(0, LENGTH_ORDER.length);
    for (let at = 0, count = this.#bits(4) + 4; at < count; at += 1) header[LENGTH_ORDER[at]!] = this.#bits(3);
    // This code must be complete, which rules out almost all wrong guesses.
    if (header.reduce((sum, length) => sum + (length && 128 >> length), 0) !== 128) return undefined;
    const lengths = this.#lengths(codeOf(header), total);
    if (lengths.length > total || lengths[END_OF_BLOCK] === 0) return undefined;
    return [codeOf(lengths.slice(0, literals)), codeOf(lengths.slice(literals))];
  }

  #lengths(code: Code, total: number): readonly number[] {
    const lengths: number[] = [];
    while (lengths.length < total) {
      const symbol = this.#symbol(code);
      if (symbol < 16) lengths.push(symbol);
      else if (symbol === 16) lengths.push(...repeated(lengths.at(-1) ?? 0, 3 + this.#bits(2)));
      else lengths.push(...repeated(0, symbol === 17 ? 3 + this.#bits(3) : 11 + this.#bits(7)));
    }
    return lengths;
  }

  /** @returns whether the block has ended properly */
  #block(literals: Code, distances: Code): boolean {
    const { output } = this;
    while (this.#length < output.length) {
      const symbol = this.#symbol(literals);
      if (symbol < 0 || symbol === END_OF_BLOCK) return symbol === END_OF_BLOCK;
      if (symbol < END_OF_BLOCK) output[this.#length++] = symbol;
      else if (!this.#copy(symbol, distances)) return false;
    }
    return false;
  }

  #copy(symbol: number, distances: Code): boolean {
    const end = this.#length + (symbol === 285 ? 258 : 3 + this.#ranged(symbol - 257, 4));
    const distance = 1 + this.#ranged(this.#symbol(distances), 2);
    if (distance === 0 || distance > this.#length) return false;
    for (; this.#length < end; this.#length += 1) this.output[this.#length] = this.output[this.#length - distance]!;
    return true;
  }

  /** A length or a distance. Each group of symbols has one more extra bit than the group before. */
  #ranged(symbol: number, group: number): number {
    const extra = Math.floor(symbol / group) - 1;
    return extra <= 0 ? symbol : ((group + (symbol % group)) << extra) + this.#bits(extra);
  }
}
