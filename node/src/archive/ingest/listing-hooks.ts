/** Lets other parts look at a new file before readers get its captures. */
import type { Commit } from "../catalog/calls.ts";
import { readSpool } from "../catalog/capture-spool.ts";
import type { CaptureRow } from "../warc/index.ts";

export type UnstoredContent = { readonly path: string } | { readonly bytes: Uint8Array };

/** A file that is hashed and parsed, but not in the catalog yet. It may still be refused. */
export type UnlistedFile = Commit["entry"] & {
  readonly records: number;
  readonly content: UnstoredContent;
  readonly captures: () => Iterable<CaptureRow>;
};

/** The file waits for it, and is refused if it rejects. */
type Listener = (file: UnlistedFile) => Promise<void>;

export class ListingHooks {
  readonly #listeners = new Set<Listener>();

  listen(listener: Listener, until: AbortSignal): void {
    this.#listeners.add(listener);
    until.addEventListener("abort", () => this.#listeners.delete(listener), { once: true });
  }

  async announce({ entry, reading, rows = [], spool }: Commit, content: UnstoredContent): Promise<void> {
    const captures = () => (spool === undefined ? rows : readSpool(spool));
    for (const listener of this.#listeners) await listener({ ...entry, records: reading.records, content, captures });
  }
}
