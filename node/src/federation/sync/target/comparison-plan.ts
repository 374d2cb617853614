/**
 * Decides when a target compares its collection with the peer's instead of relying on its cursor. It outlives the
 * target, which is replaced whenever its settings change.
 */

/** In case a change was missed. */
const COMPARE_MS = 6 * 3_600_000;

export class ComparisonPlan {
  /** Starts at 1, because this node's own files may have changed while it was stopped. */
  #requests = 1;
  #served = 0;
  #comparedMs = 0;

  /** Makes the next run compare. */
  request(): void {
    this.#requests += 1;
  }

  /**
   * @param read - reads the peer's list, and says whether it has compared or read all of it. Requests made meanwhile apply to
   * the next run
   */
  async run(nowMs: () => number, read: (needsComparison: boolean) => Promise<boolean>): Promise<void> {
    const requests = this.#requests;
    if (!(await read(requests > this.#served || nowMs() - this.#comparedMs >= COMPARE_MS))) return;
    this.#served = requests;
    this.#comparedMs = nowMs();
  }
}
