/** Counts the blocks of captures (`block-table.ts`) after an upgrade, a rollback or a rewind, while the archive serves. */

import type { Logger } from "../../../platform/observability/logging.ts";
import { BackgroundTask } from "../../../platform/scheduling/background-task.ts";
import { backoffMs } from "../../../platform/scheduling/backoff.ts";
import type { CaptureIndex } from "../capture-index.ts";

const RETRY = { firstMs: 10_000, maxMs: 600_000 };

export class BlockCounting extends BackgroundTask {
  readonly #index: Pick<CaptureIndex, "countBlocks">;
  readonly #logger: Pick<Logger, "info" | "warn">;

  constructor(index: Pick<CaptureIndex, "countBlocks">, logger: Pick<Logger, "info" | "warn">) {
    super();
    this.#index = index;
    this.#logger = logger;
  }

  protected async run(signal: AbortSignal): Promise<void> {
    for (let [steps, failures] = [0, 0]; !signal.aborted; steps += 1) {
      try {
        if (!(await this.#index.countBlocks())) continue;
        if (steps > 0) this.#logger.info("counted the captures for the pages of CDX listings");
        return;
      } catch (err) {
        failures += 1;
        this.#logger.warn({ err }, "cannot count the captures for the pages of CDX listings; will retry");
        await this.pause(backoffMs(RETRY, failures));
      }
    }
  }
}
