/** Watches the collections from which an export has taken the originals of revisits, until the export ends. */
import { AccessError } from "../../../archive/errors.ts";
import type { ExportBatch } from "../../../archive/services/export-service.ts";

export class UsedOriginals {
  /** The first of each collection, because it has watched the longest. */
  readonly #confirmations = new Map<string, () => void>();

  async *noting(batches: AsyncIterable<ExportBatch>): AsyncGenerator<ExportBatch, void> {
    for await (const batch of batches) {
      for (const [name, confirm] of batch.originalsIn ?? [])
        if (!this.#confirmations.has(name)) this.#confirmations.set(name, confirm);
      yield batch;
    }
  }

  /** False if one of the collections may hide more than at the last call. */
  areAllowed(): boolean {
    try {
      for (const confirm of this.#confirmations.values()) confirm();
      return true;
    } catch (error) {
      if (error instanceof AccessError) return false;
      throw error;
    }
  }
}
