/**
 * The two orders in which documents are listed. The arrival of a document in the index is its id, except that a document
 * that was read again gets a new id and keeps the place of the one that it replaces. Files are indexed in any order, so
 * the arrival in the archive is another order: by the first file with the text (`first-file.ts`), and then as in the index.
 */
import type { MoveColumn } from "./used-ranges.ts";

export class Arrivals {
  /** By document; 0 = its own id. */
  #former = new Uint32Array();
  #files = new Uint32Array();
  #lastDoc = 0;

  /** A number that no other document has. */
  of(doc: number): number {
    return doc > this.#lastDoc ? doc : this.#former[doc] || doc;
  }

  fileOf(doc: number): number {
    return this.#files[doc] ?? 0;
  }

  /** The last to arrive in the index comes first. @param docs - highest id first */
  sorted(docs: Uint32Array): Uint32Array {
    return this.#lastDoc === 0 ? docs : highestFirst(docs, (doc) => this.of(doc));
  }

  /** The last to arrive in the archive comes first. @param docs - highest id first */
  sortedByFile(docs: Uint32Array): Uint32Array {
    return highestFirst(this.sorted(docs), (doc) => this.fileOf(doc));
  }

  /** @param arrival - the id that it had first; 0 = its own */
  set(doc: number, arrival: number, file: number): void {
    // A column takes no memory where nothing is written.
    if (this.#files[doc] !== file) this.#files[doc] = file;
    if (arrival === 0) return;
    this.#former[doc] = arrival;
    this.#lastDoc = Math.max(this.#lastDoc, doc);
  }

  move(moved: MoveColumn): void {
    this.#former = moved(this.#former);
    this.#files = moved(this.#files);
  }
}

/** A stable sort. It runs for all matches and each part of a list, and a comparator would take several times as long. */
function highestFirst(docs: Uint32Array, placeOf: (doc: number) => number): Uint32Array {
  const { length } = docs;
  const keys = new Float64Array(length);
  let isSorted = true;
  for (let at = 0; at < length; at += 1) {
    keys[at] = (placeOf(docs[at] ?? 0) + 1) * length - 1 - at;
    isSorted &&= at === 0 || (keys[at] ?? 0) < (keys[at - 1] ?? 0);
  }
  if (isSorted) return docs;
  keys.sort().reverse();
  return docs.map((_doc, at) => docs[length - 1 - ((keys[at] ?? 0) % length)] ?? 0);
}
