/** Tells withdrawals that remove content from those of a file that has only grown, or was read again. */
import type { ArchiveServices } from "../../../archive/archive.ts";

type Services = Pick<ArchiveServices, "offloads" | "history">;

const WITHDRAWALS_PER_CALL = 1_000;

export class RemovedContent {
  readonly #services: Services;
  #harmlessUpTo = 0;

  constructor(services: Services) {
    this.#services = services;
  }

  /** @param sequence - never lower than in the call before */
  async existsAfter(sequence: number, signal: AbortSignal): Promise<boolean> {
    const { offloads, history } = this.#services;
    for (;;) {
      const page = await offloads.withdrawnAfter(Math.max(sequence, this.#harmlessUpTo), WITHDRAWALS_PER_CALL, signal);
      const last = page.at(-1);
      if (last === undefined) return false;
      const hashes = new Set(page.map(({ hash }) => hash));
      const states = await history.everywhere([...hashes], signal);
      if (new Set(states.map(({ hash }) => hash)).size < hashes.size) return true;
      if (states.some(({ cause, hiddenBy }) => hiddenBy !== undefined || cause === "freed")) return true;
      this.#harmlessUpTo = last.sequence;
    }
  }
}
