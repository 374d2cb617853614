/**
 * The order in which documents arrived. That is the order of their ids, except that a document that was read again gets a
 * new id and keeps the place of the one that it replaces.
 */
import type { DatabaseSync } from "node:sqlite";
import { hasArrivals } from "../index/schema.ts";
import { grown } from "./capture-years.ts";

export class Arrivals {
  /** By document; 0 = its own id. */
  #former = new Uint32Array();
  #lastDoc = 0;

  /** A number that no other document has. */
  of(doc: number): number {
    return doc > this.#lastDoc ? doc : this.#former[doc] || doc;
  }

  /** The last to arrive comes first. @param docs - highest id first */
  sorted(docs: Uint32Array): Uint32Array {
    return this.#lastDoc === 0 ? docs : docs.toSorted((a, b) => this.of(b) - this.of(a));
  }

  /** Loads what the writer committed since the last call. */
  refresh(database: DatabaseSync): void {
    if (!hasArrivals(database)) return;
    const added = database.prepare("SELECT doc, arrival FROM arrivals WHERE doc > ? ORDER BY doc");
    added.setReturnArrays(true);
    // node:sqlite types rows as objects; setReturnArrays makes them arrays.
    for (const [doc, arrival] of added.iterate(this.#lastDoc) as unknown as Iterable<[number, number]>) {
      if (doc >= this.#former.length) this.#former = grown(this.#former, new Uint32Array(Math.ceil(1.25 * doc) + 1));
      this.#former[doc] = arrival;
      this.#lastDoc = doc;
    }
  }
}
