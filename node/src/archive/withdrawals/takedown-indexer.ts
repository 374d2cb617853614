/** Keeps the takedown index (`../catalog/takedown-index.ts`) up with the files, in the background. Runs on every member. */
import { untilAborted } from "../../platform/lifecycle/unless-aborted.ts";
import type { Logger } from "../../platform/observability/logging.ts";
import { BackgroundTask } from "../../platform/scheduling/background-task.ts";
import type { CaptureIndex } from "../catalog/capture-index.ts";
import type { FileEvents } from "../storage/file-events.ts";

interface IndexerParts {
  readonly index: Pick<CaptureIndex, "extendTakedownIndex">;
  readonly fileEvents: Pick<FileEvents, "next">;
  readonly logger: Pick<Logger, "warn">;
}

const GATHER_MS = 1_000;
const RETRY_MS = 10 * 60_000;

export class TakedownIndexer extends BackgroundTask {
  readonly #parts: IndexerParts;

  constructor(parts: IndexerParts) {
    super();
    this.#parts = parts;
  }

  protected async run(signal: AbortSignal): Promise<void> {
    const { index, fileEvents, logger } = this.#parts;
    while (!signal.aborted) {
      const [changed, begunMs] = [fileEvents.next, performance.now()];
      try {
        // The pause leaves at least half of the writer's time to new files.
        if (await index.extendTakedownIndex(signal)) await this.pause(Math.min(GATHER_MS, performance.now() - begunMs));
        else await untilAborted(changed, signal).then(() => this.pause(GATHER_MS));
      } catch (err) {
        if (!signal.aborted) logger.warn({ err }, "cannot extend the index for takedowns; will retry");
        await this.pause(RETRY_MS);
      }
    }
  }
}
