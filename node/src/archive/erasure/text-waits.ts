/**
 * The last wait of an erasure. The text of a withdrawn file stays for a while in the files of the databases, and in the index
 * snapshot. Any such file may have had the page, so an erasure waits for all that were withdrawn when its other work ended.
 */

import type { OffloadService } from "../services/offload-service.ts";
import type { SiteListService } from "../services/site-list.ts";
import type { WithdrawalService } from "../services/withdrawal-service.ts";
import { type Erasure, erasureKey } from "./erasure-store.ts";

export interface TextWaitsParts {
  readonly services: {
    readonly offloads: Pick<OffloadService, "lastSequence" | "withdrawnAfter">;
    readonly withdrawals: Pick<WithdrawalService, "textIndex">;
    readonly siteList: Pick<SiteListService, "rewrite">;
  };
  /** The text of the files that were withdrawn up to this sequence has left the volume and the object store. */
  readonly textGoneUpTo: () => number;
}

export class TextWaits {
  readonly #parts: TextWaitsParts;
  /** By `erasureKey`: the sequence for which an erasure waits, or `undefined` until its other work has ended. */
  readonly #awaited = new Map<string, number | undefined>();

  constructor(parts: TextWaitsParts) {
    this.#parts = parts;
  }

  /** Call it while an erasure has other work, which may withdraw further files. */
  restart(erasure: Erasure): void {
    this.#awaited.set(erasureKey(erasure), undefined);
  }

  /** Ask only when nothing else is left. Later withdrawals do not prolong the wait. */
  async isWaiting(erasure: Erasure, signal: AbortSignal): Promise<boolean> {
    const key = erasureKey(erasure);
    if (erasure.completedAt !== undefined && !this.#awaited.has(key)) return false;
    const awaited = this.#awaited.get(key) ?? (await this.#parts.services.offloads.lastSequence(signal));
    const isWaiting = !(await this.#isTextGone(awaited, signal));
    if (isWaiting) this.#awaited.set(key, awaited);
    else this.#awaited.delete(key);
    return isWaiting;
  }

  async #isTextGone(awaited: number, signal: AbortSignal): Promise<boolean> {
    const { offloads, siteList, withdrawals } = this.#parts.services;
    const firstAfter = async (done: number): Promise<number> =>
      (await offloads.withdrawnAfter(done, 1, signal))[0]?.sequence ?? Number.POSITIVE_INFINITY;
    if ((await firstAfter(this.#parts.textGoneUpTo())) <= awaited) return false;
    // One after the other, because each needs free space.
    if (!(await siteList.rewrite(signal))) return false;
    const unwritten = await firstAfter(withdrawals.textIndex.rewrittenUpTo());
    if (unwritten <= awaited) withdrawals.textIndex.rewrite(unwritten);
    return unwritten > awaited;
  }
}
