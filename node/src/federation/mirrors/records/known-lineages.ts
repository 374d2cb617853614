/**
 * For each collection of this archive, the marks whose restrictions it has applied. They are stored apart from its record, which a
 * restored one can replace, and which an adopter has not signed yet.
 */
import { type CachedEdits, type EditService, internalEdit, type NewEdit } from "../../../archive/edits/edits.ts";
import { lazyValidator } from "../../../platform/lazy-validator.ts";
import type { CollectionRecord } from "../../../protocol/collection-record.ts";
import { knows, type Lineage, LineageSchema, lineageOf, union } from "../../../protocol/record-lineage.ts";

const KIND = "collection-lineage";
const isLineage = lazyValidator(LineageSchema);

export class KnownLineages {
  readonly #stored: CachedEdits;
  readonly #own: (collection: string) => CollectionRecord | undefined;

  /** @param edits - of an archive that has not started */
  constructor(edits: Pick<EditService, "cached">, own: (collection: string) => CollectionRecord | undefined) {
    this.#stored = edits.cached(KIND);
    this.#own = own;
  }

  of(collection: string): Lineage {
    const own = this.#own(collection);
    return union([...this.#storedOf(collection), ...(own === undefined ? [] : lineageOf(own))]);
  }

  /** Write them only once the restrictions of the record are in force. */
  editsFor(collection: string, record: CollectionRecord): readonly NewEdit[] {
    const stored = this.#storedOf(collection);
    const all = union([...this.of(collection), ...lineageOf(record)]);
    return all.every((mark) => knows(stored, mark)) ? [] : [internalEdit(KIND, collection, all)];
  }

  onChange(listener: (collection: string) => void): void {
    this.#stored.onChange((edited) => {
      for (const { key } of edited) listener(key);
    });
  }

  #storedOf(collection: string): Lineage {
    const value = this.#stored.get(collection)?.value;
    return value !== undefined && isLineage(value) ? value : [];
  }
}
