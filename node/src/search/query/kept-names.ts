/**
 * Keeps the names (words, or keys of pages) of the documents that recent profiles covered, so that the next profile reads only
 * those of further documents. Names are used again only if all their documents are visible now. The names of a document never
 * change, and its id is never reused, so the filter is the same as if everything had been read.
 */
import { type NameFilterMessage, NameFilterWriter } from "../../protocol/name-filter.ts";
import { addDoc, type DocSet, grownSet, hasDoc, sizeOf } from "./doc-sets.ts";

/** Usually two are in use: for anonymous callers and token holders. */
const KEPT_SETS = 4;

interface Kept {
  readonly docs: DocSet;
  /** `undefined` if they are too many for a filter. */
  readonly names: NameFilterWriter | undefined;
}

/** Adds the names of the documents that are non-zero in `isWanted`. @returns false if it gives up */
export type NameReader = (names: NameFilterWriter, isWanted: Uint8Array) => boolean;

export class KeptNames {
  readonly #maxBytes: number;
  /** The latest first. */
  #kept: readonly Kept[] = [];

  /** @param maxBytes - of a filter */
  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes;
  }

  /**
   * @param isSeen - non-zero for each visible document
   * @param present - the documents that have not been removed
   * @returns `undefined` if the names are too many, or the reader gives up
   */
  filterOf(isSeen: ArrayLike<number>, present: DocSet, read: NameReader): NameFilterMessage | undefined {
    const docs = grownSet(new Int32Array(), isSeen.length);
    for (let doc = 1; doc < isSeen.length; doc += 1) if (isSeen[doc] !== 0) addDoc(docs, doc);
    const base = this.#take(docs, present) ?? { docs: new Int32Array(), names: new NameFilterWriter() };
    const isWanted = new Uint8Array(isSeen.length);
    for (let doc = 1; doc < isSeen.length; doc += 1)
      isWanted[doc] = Number(hasDoc(docs, doc) && !hasDoc(base.docs, doc));
    if (base.names !== undefined && !read(base.names, isWanted)) return undefined;
    const filter = base.names?.pack(this.#maxBytes);
    this.#kept = [{ docs, names: filter && base.names }, ...this.#kept].slice(0, KEPT_SETS);
    return filter;
  }

  /** Removes and returns the largest set that has only these documents. */
  #take(docs: DocSet, present: DocSet): Kept | undefined {
    const usable = this.#kept.filter((kept) => isWithin(kept.docs, docs));
    const [largest] = usable.sort((a, b) => sizeOf(b.docs) - sizeOf(a.docs));
    this.#kept = this.#kept.filter((kept) => kept !== largest && isWithin(kept.docs, present));
    return largest;
  }
}

const isWithin = (part: DocSet, whole: DocSet): boolean => part.every((bits, at) => (bits & ~(whole[at] ?? 0)) === 0);
