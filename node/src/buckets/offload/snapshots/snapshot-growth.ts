/**
 * Measures how much the archive has grown since its index snapshot. A snapshot copies all indexes, so it is due after a
 * share of growth: then the bytes copied for each new file do not depend on the size of the archive.
 */
import type { ArchiveServices } from "../../../archive/archive.ts";

interface Services {
  readonly offloads: Pick<ArchiveServices["offloads"], "filesAfter">;
  readonly stored: Pick<ArchiveServices["stored"], "total">;
}

/** The growth that makes a snapshot due. Whoever starts from the snapshot reads up to this much of the files. */
export interface GrowthLimit {
  readonly share: number;
  readonly minBytes: number;
}

/** Each file counts as larger by this size, because it costs a request and a commit however small it is. */
const BYTES_PER_FILE = 256 * 1024;
const FILES_PER_CALL = 1_000;

export class SnapshotGrowth {
  readonly #services: Services;
  /** The files in a range of sequences, so that each change costs only a look at the new ones. */
  #counted = { from: 0, upTo: 0, bytes: 0 };

  constructor(services: Services) {
    this.#services = services;
  }

  /** Whether the files after this sequence reach the limit. */
  async reaches(from: number, { share, minBytes }: GrowthLimit, signal: AbortSignal): Promise<boolean> {
    const { files, bytes } = await this.#services.stored.total(signal);
    const limit = Math.max(1, minBytes, share * (bytes + files * BYTES_PER_FILE));
    if (this.#counted.from === from && !(await this.#countUpTo(limit, signal))) return false;
    // Counts anew, because some of the counted files may have been replaced by longer ones.
    this.#counted = { from, upTo: from, bytes: 0 };
    return this.#countUpTo(limit, signal);
  }

  async #countUpTo(limit: number, signal: AbortSignal): Promise<boolean> {
    while (this.#counted.bytes < limit) {
      const added = await this.#services.offloads.filesAfter(this.#counted.upTo, FILES_PER_CALL, signal);
      const last = added.at(-1);
      if (last === undefined) return false;
      const bytes = added.reduce((sum, { size }) => sum + size + BYTES_PER_FILE, this.#counted.bytes);
      this.#counted = { ...this.#counted, upTo: last.sequence, bytes };
    }
    return true;
  }
}
