/**
 * Prepares, checks and converts a ledger in a separate thread, because that takes minutes for a large one. The ledger is the
 * primary's database of what OpenSearch must hold. After a planned promotion, the former primary hands it to the new one.
 */
import { ThreadPool } from "../../../platform/threads/thread-pool.ts";
import type { adoptLedger, checkLedger, readIdentity, sealLedger } from "../../index/sealed-ledger.ts";

export type LedgerCalls = {
  readonly identity: typeof readIdentity;
  readonly seal: typeof sealLedger;
  readonly check: typeof checkLedger;
  readonly adopt: typeof adoptLedger;
};

const UNLIMITED = { cpuMs: Number.POSITIVE_INFINITY, waitMs: Number.POSITIVE_INFINITY };

export class LedgerThread implements AsyncDisposable {
  readonly #pool = new ThreadPool<LedgerCalls>({
    url: new URL("./ledger.worker.ts", import.meta.url),
    name: "ledger handover",
    workerData: undefined,
    threads: 1,
    queue: 1,
  });

  /** @param stop - aborting it terminates the thread. Without it, disposing this object waits until the call has finished */
  run<N extends keyof LedgerCalls>(name: N, input: Parameters<LedgerCalls[N]>[0], stop?: AbortSignal) {
    return this.#pool.runWithin(name, input, UNLIMITED, { stop });
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#pool.close();
  }
}
