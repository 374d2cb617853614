/** Makes a target wait after a file found no room, so that it does not fail for each of its other files too. */
import { type MissingReason, SHORTAGES, type Shortage } from "../../../contract/reports/federation-reports.ts";

/** Freed space raises no event, so the next files are tried after this time. */
const RETRY_MS = 15_000;

export class ShortageWait {
  readonly #nowMs: () => number;
  #reason: Shortage | undefined;
  #untilMs = 0;

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  /** It stays while files are missing for this reason, also between the waits. */
  get reason(): Shortage | undefined {
    return this.#reason;
  }

  /** When the wait ends, epoch milliseconds; `undefined` if files may be fetched. */
  get untilMs(): number | undefined {
    // More is left if the clock was set back.
    const leftMs = this.#untilMs - this.#nowMs();
    return leftMs > 0 && leftMs <= RETRY_MS ? this.#untilMs : undefined;
  }

  /** @param isWaiting - false if other files still found room */
  begin(reason: Shortage, isWaiting: boolean): void {
    this.#reason = reason;
    if (isWaiting) this.#untilMs = this.#nowMs() + RETRY_MS;
  }

  end(): void {
    this.#reason = undefined;
    this.#untilMs = 0;
  }

  endUnlessAmong(counts: ReadonlyMap<MissingReason, number>): void {
    if (SHORTAGES.every((reason) => (counts.get(reason) ?? 0) === 0)) this.end();
  }
}
