/** Limits for the text of one page. */
export interface ExtractionCaps {
  /** Characters of body text kept. */
  readonly bodyChars: number;
  readonly headingChars: number;
  readonly titleChars: number;
  /** Parsing time limit in milliseconds, by the given clock; text found until then is kept. */
  readonly timeMs: number;
  /** Maximum nesting depth; deeper markup is a parser bomb and ends the extraction. */
  readonly depth: number;
}

/** A million characters are 300 pages of a book; longer bodies are data, not prose. */
export const DEFAULT_CAPS: ExtractionCaps = {
  bodyChars: 1_000_000,
  headingChars: 20_000,
  titleChars: 1_000,
  timeMs: 2_000,
  depth: 2_000,
};
