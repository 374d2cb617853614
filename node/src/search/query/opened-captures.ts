/**
 * Finds the capture to which a search hit links. A document of the index stands for all captures of a page with the same
 * text. Its hit links to the newest one that the query may see, or to the oldest if hits are sorted oldest first.
 */
import type { DateOrder } from "../../protocol/search-messages.ts";
import type { StoredCapture } from "./stored-captures.ts";
import type { Visibility } from "./visibility.ts";

export class OpenedCaptures {
  readonly #visibility: Visibility;
  readonly #order: DateOrder | undefined;
  readonly #known = new Map<number, StoredCapture | undefined>();

  /**
   * @param visibility - decides which captures the query may see. It must keep reading the database after the query's
   *   deadline, because the hits that were found by then still need their captures
   */
  constructor(visibility: Visibility, order: DateOrder | undefined) {
    this.#visibility = visibility;
    this.#order = order;
  }

  of(doc: number): StoredCapture | undefined {
    if (!this.#known.has(doc)) this.#known.set(doc, this.#visibility.captureOf(doc, this.#order));
    return this.#known.get(doc);
  }

  /** The time of the capture to which the document's hit links, as the number YYYYMMDDhhmmss. 0 if no capture is visible. */
  timeOf(doc: number): number {
    return this.#visibility.timeOf(doc, this.#order);
  }

  newestOf(doc: number): number {
    return this.#visibility.newest(doc);
  }

  digestOf(doc: number): string {
    return this.of(doc)?.digest ?? "";
  }

  /**
   * Orders equally relevant versions of a page's text: by the capture to which each links, newest first, and then by its
   * digest. So the result does not depend on the order in which the versions were indexed.
   */
  readonly compareTexts = (doc: number, other: number): number => {
    const byTime = this.timeOf(other) - this.timeOf(doc);
    if (byTime !== 0) return byTime;
    const [a, b] = [this.digestOf(doc), this.digestOf(other)];
    return Number(a > b) - Number(a < b);
  };
}
