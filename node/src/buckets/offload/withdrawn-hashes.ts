/** Finds the files that were ever withdrawn from a collection. Another member may delete their objects although they are held again. */
import type { HoldingQueries, OffloadService } from "../../archive/archive.ts";

const FILES_PER_CALL = 1_000;

export class WithdrawnHashes {
  readonly #offloads: Pick<OffloadService, "epoch" | "withdrawnAfter">;
  readonly #after: number;
  readonly #upTo: number;
  readonly #hashes = new Set<string>();
  #read = { epoch: "", sequence: 0 };

  /** @param range - of the commit order; by default all withdrawals */
  constructor(
    offloads: Pick<OffloadService, "epoch" | "withdrawnAfter">,
    { after = 0, upTo = Number.POSITIVE_INFINITY } = {},
  ) {
    this.#offloads = offloads;
    this.#after = after;
    this.#upTo = upTo;
  }

  /** Reads only the withdrawals since the last call. */
  async all(signal: AbortSignal): Promise<ReadonlySet<string>> {
    const epoch = await this.#offloads.epoch(signal);
    for (;;) {
      const after = this.#read.epoch === epoch ? this.#read.sequence : this.#after;
      const withdrawn = await this.#offloads.withdrawnAfter(after, FILES_PER_CALL, signal);
      const last = withdrawn.at(-1);
      if (last === undefined) return this.#hashes;
      for (const { hash, sequence } of withdrawn) if (sequence <= this.#upTo) this.#hashes.add(hash);
      this.#read = { epoch, sequence: last.sequence };
    }
  }
}

export async function holdsWithdrawnFile(
  { offloads, holdings }: { readonly offloads: OffloadService; readonly holdings: Pick<HoldingQueries, "filesOf"> },
  signal: AbortSignal,
): Promise<boolean> {
  const hashes = [...(await new WithdrawnHashes(offloads).all(signal))];
  for (let at = 0; at < hashes.length; at += FILES_PER_CALL)
    if ((await holdings.filesOf(hashes.slice(at, at + FILES_PER_CALL), signal)).length > 0) return true;
  return false;
}
