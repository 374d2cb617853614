/**
 * Which documents make one hit: those of a page, unless some have a spelling (`../index/spellings.ts`). Each spelling of a
 * page then counts as a page of its own, with a number above the stored ones. Those numbers change with the index, so
 * they serve only to group the documents of one query.
 */
import type { SpelledDoc } from "../index/spellings.ts";

export class HitPages {
  /** By document. */
  readonly ids: Uint32Array;
  readonly maxId: number;
  readonly #spellings: ReadonlyMap<number, number>;
  readonly #byPage: ReadonlyMap<number, readonly SpelledDoc[]>;

  /** @param page - the stored page of each document. It is copied only if a document has a spelling */
  constructor(page: Uint32Array, maxPage: number, all: readonly SpelledDoc[]) {
    const spelled = all.filter(({ doc }) => page[doc]);
    this.ids = spelled.length === 0 ? page : page.slice();
    let id = maxPage;
    for (const same of Map.groupBy(spelled, (one) => `${one.page} ${one.spelling}`).values()) {
      id += 1;
      for (const { doc } of same) this.ids[doc] = id;
    }
    this.maxId = id;
    this.#spellings = new Map(spelled.map(({ doc, spelling }) => [doc, spelling]));
    this.#byPage = Map.groupBy(spelled, (one) => one.page);
  }

  spellingOf(doc: number): number | undefined {
    return this.#spellings.get(doc);
  }

  /**
   * Selects the documents of a page that are in the same hit as `doc`: those listed, or those not listed.
   *
   * @returns `undefined` if all are
   */
  selection(page: number, doc: number): { readonly docs: readonly number[]; readonly areListed: boolean } | undefined {
    const own = this.spellingOf(doc);
    const listed = this.#byPage.get(page)?.filter(({ spelling }) => own === undefined || spelling === own);
    return listed && { docs: listed.map((one) => one.doc), areListed: own !== undefined };
  }
}
