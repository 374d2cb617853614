/** A text with replacements that are applied in order of position. The text between them stays unchanged. Pure. */

/**
 * A small page can reference its own long URL a million times. Replacements stop when the text has grown by more than
 * this many characters. The limit is lower for short texts, because they must not keep other requests waiting.
 */
const MAX_GROWTH = { ofAny: 32 * 1024 ** 2, ofShortest: 1024 ** 2, perCharacter: 32 } as const;

export class EditedText {
  readonly #text: string;
  readonly #maxGrowth: number;
  readonly #parts: string[] = [];
  #at = 0;
  #growth = 0;

  constructor(text: string) {
    this.#text = text;
    this.#maxGrowth = Math.min(MAX_GROWTH.ofAny, MAX_GROWTH.ofShortest + MAX_GROWTH.perCharacter * text.length);
  }

  /** Whether the growth limit is reached, after which nothing more is replaced. */
  get isFull(): boolean {
    return this.#growth > this.#maxGrowth;
  }

  /**
   * Does nothing if the range starts before the end of the previous replacement.
   *
   * @returns where the replacement starts in the result; `undefined` if it was not made
   */
  replace(from: number, to: number, replacement: string): number | undefined {
    if (from < this.#at || this.isFull) return undefined;
    const start = from + this.#growth;
    this.#parts.push(this.#text.slice(this.#at, from), replacement);
    this.#growth += replacement.length - (to - from);
    this.#at = to;
    return start;
  }

  toString(): string {
    if (this.#at === 0 && this.#parts.length === 0) return this.#text;
    // Appending the rest to the joined parts would copy them a second time.
    return this.#parts.concat(this.#text.slice(this.#at)).join("");
  }
}
