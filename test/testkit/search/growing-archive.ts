/** An archive in memory to which a test adds files while the indexer runs in the same thread. */
import type { IndexSource, SourceBlob, SourceCapture, WithdrawnBlob } from "../../../node/src/search/index/source.ts";
import { type ListedCapture, toCapture } from "./listed-captures.ts";

export interface GrowingFile extends Omit<SourceBlob, "sequence"> {
  readonly captures: readonly ListedCapture[];
}

export class GrowingArchive {
  /** The files that are not withdrawn, by sequence number. */
  readonly files = new Map<number, GrowingFile>();
  readonly #withdrawn: WithdrawnBlob[] = [];
  #sequence = 0;
  /** Called before each capture of a file that is read from its start. */
  onCapture: (file: GrowingFile, at: number) => void | Promise<void> = () => {};

  readonly source: IndexSource = {
    blobsAfter: async (after, limit) =>
      [...this.files]
        .filter(([sequence]) => sequence > after)
        .slice(0, limit)
        .map(([sequence, { captures, ...file }]) => ({ ...file, sequence, captureCount: captures.length })),
    captures: ({ sequence }, _signal, wanted) => this.#capturesOf(sequence, wanted?.timestamp),
    withdrawnAfter: async (after) => this.#withdrawn.filter(({ sequence }) => sequence > after),
    close: async () => {},
  };

  /** @returns its sequence number */
  add(file: GrowingFile): number {
    this.#sequence += 1;
    this.files.set(this.#sequence, file);
    return this.#sequence;
  }

  withdraw(blob: number): void {
    this.#sequence += 1;
    this.files.delete(blob);
    this.#withdrawn.push({ sequence: this.#sequence, blob });
  }

  async *#capturesOf(sequence: number, timestamp: string | undefined): AsyncGenerator<SourceCapture, void> {
    const file = this.files.get(sequence);
    if (file === undefined) return;
    for (const [at, capture] of file.captures.entries()) {
      if (timestamp === undefined) await this.onCapture(file, at);
      if (timestamp === undefined || timestamp === capture.timestamp) yield toCapture(capture);
    }
  }
}
