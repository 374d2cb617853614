/** Measures the transfers of a policy or a mirror into one collection. */
import type { TransferProgress } from "../../../contract/reports/transfer-progress.ts";
import type { Backlog } from "../wanted/calls.ts";

/** The rate is averaged over this period. After a pause of this length, the counts start again. */
const WINDOW_SECONDS = 10;
/** The next files of a run begin within this time. */
const GAP_MS = 1_000;

export class TransferMeter {
  readonly #monotonicMs: () => number;
  /** Received bytes, by the second in which they came. */
  readonly #recent = new Map<number, number>();
  #running = 0;
  #begunMs = 0;
  #endedMs = Number.NEGATIVE_INFINITY;
  #files = 0;
  #bytes = 0;

  constructor(monotonicMs: () => number) {
    this.#monotonicMs = monotonicMs;
  }

  /** A transfer runs until the result is disposed. */
  begin(): Disposable {
    const nowMs = this.#monotonicMs();
    if (this.#running === 0 && nowMs - this.#endedMs > WINDOW_SECONDS * 1_000) {
      this.#begunMs = nowMs;
      this.#files = 0;
      this.#bytes = 0;
    }
    this.#running += 1;
    return {
      [Symbol.dispose]: () => {
        this.#running -= 1;
        this.#endedMs = this.#monotonicMs();
      },
    };
  }

  received(bytes: number): void {
    const second = Math.floor(this.#monotonicMs() / 1_000);
    if (!this.#recent.has(second)) this.#forgetOld(second);
    this.#recent.set(second, (this.#recent.get(second) ?? 0) + bytes);
    this.#bytes += bytes;
  }

  stored(files: number): void {
    this.#files += files;
  }

  get isRunning(): boolean {
    return this.#running > 0 || this.#monotonicMs() - this.#endedMs < GAP_MS;
  }

  /** @param bytesInTransfer - the part of the backlog that has arrived */
  progress(backlog: Backlog, bytesInTransfer: number): Omit<TransferProgress, "kind" | "name" | "collection"> {
    const nowMs = this.#monotonicMs();
    const second = Math.floor(nowMs / 1_000);
    this.#forgetOld(second);
    const sinceMs = Math.max(this.#begunMs, (second - WINDOW_SECONDS + 1) * 1_000);
    const recent = [...this.#recent.values()].reduce((sum, bytes) => sum + bytes, 0);
    const bytesPerSecond = Math.round((recent * 1_000) / Math.max(1_000, nowMs - sinceMs));
    const bytesLeft = Math.max(0, backlog.bytes - bytesInTransfer);
    const isEstimated = bytesPerSecond > 0 && backlog.unsized === 0;
    return {
      filesDone: this.#files,
      filesLeft: backlog.files - backlog.abandoned,
      bytesDone: this.#bytes,
      bytesLeft,
      bytesPerSecond,
      ...(isEstimated && { remainingSeconds: Math.ceil(bytesLeft / bytesPerSecond) }),
    };
  }

  #forgetOld(second: number): void {
    for (const old of this.#recent.keys()) if (old <= second - WINDOW_SECONDS) this.#recent.delete(old);
  }
}
