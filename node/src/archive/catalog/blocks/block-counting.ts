/** Counts the blocks of captures (`block-table.ts`) after an upgrade, a rollback or a rewind, while the archive serves. */

import type { Logger } from "../../../platform/observability/logging.ts";
import { background } from "../../../platform/scheduling/background.ts";
import { backoffMs } from "../../../platform/scheduling/backoff.ts";
import type { CaptureIndex } from "../capture-index.ts";

const RETRY = { firstMs: 10_000, maxMs: 600_000 };

export class BlockCounting {
  readonly #index: Pick<CaptureIndex, "countBlocks">;
  readonly #logger: Pick<Logger, "info" | "warn">;
  readonly #lifetime = new AbortController();
  #running: Promise<void> | undefined;

  constructor(index: Pick<CaptureIndex, "countBlocks">, logger: Pick<Logger, "info" | "warn">) {
    this.#index = index;
    this.#logger = logger;
  }

  start(): void {
    this.#running = this.#run(this.#lifetime.signal);
  }

  async stop(): Promise<void> {
    this.#lifetime.abort(new DOMException("the node is stopping", "AbortError"));
    await this.#running;
  }

  async #run(signal: AbortSignal): Promise<void> {
    for (let [steps, failures] = [0, 0]; !signal.aborted; steps += 1) {
      try {
        if (!(await this.#index.countBlocks())) continue;
        if (steps > 0) this.#logger.info("counted the captures for the pages of CDX listings");
        return;
      } catch (err) {
        failures += 1;
        this.#logger.warn({ err }, "cannot count the captures for the pages of CDX listings; will retry");
        await background.pause(backoffMs(RETRY, failures), { signal, ref: false }).catch(() => undefined);
      }
    }
  }
}
