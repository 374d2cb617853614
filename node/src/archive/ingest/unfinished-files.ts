/**
 * Reads stored files again whose captures are not all in the catalog: their storage was unavailable or hung, or an
 * earlier version gave up after a fixed time, did not look for attached records, or left addresses without a scheme.
 */

import { DAY_MS } from "../../contract/time-units.ts";
import type { Logger } from "../../platform/observability/logging.ts";
import { BackgroundTask } from "../../platform/scheduling/background-task.ts";
import { backoffMs } from "../../platform/scheduling/backoff.ts";
import { Wakeup } from "../../platform/scheduling/wakeup.ts";
import type { CatalogBlob } from "../catalog/blob-row.ts";
import { type AttachmentParts, findAttachments } from "./find-attachments.ts";
import type { IngestService } from "./ingest-service.ts";

interface UnfinishedParts extends AttachmentParts {
  readonly ingest: Pick<IngestService, "readAgain">;
  readonly onAttached: () => void;
  readonly logger: Pick<Logger, "warn">;
}

const RETRY = { firstMs: 60_000, maxMs: DAY_MS / 4 };
const FILES_PER_CALL = 100;

export class UnfinishedFiles extends BackgroundTask {
  readonly #parts: UnfinishedParts;
  readonly #wakeup = new Wakeup();
  /** Sequences of the files that were read since the start, as far as they can be. */
  readonly #tried = new Set<number>();

  constructor(parts: UnfinishedParts) {
    super();
    this.#parts = parts;
  }

  /** Call it when a file was indexed although its content was unavailable. */
  readonly wake = this.#wakeup.wake;

  protected async run(signal: AbortSignal): Promise<void> {
    for (let failures = 0; !signal.aborted;) {
      const isDone = await this.#readAll(signal).catch((err: unknown) => {
        if (!signal.aborted) this.#parts.logger.warn({ err }, "cannot index the rest of a file; will retry");
        return false;
      });
      if (isDone) await this.#wakeup.wait(signal);
      failures = isDone ? 1 : failures + 1;
      await this.pause(backoffMs(RETRY, failures));
    }
  }

  /** @returns whether none is left @throws the first failure, after all files were tried */
  async #readAll(signal: AbortSignal): Promise<boolean> {
    const { ingest, isDamaged } = this.#parts;
    const { read, left } = await findAttachments(this.#parts, { after: 0, last: Number.MAX_SAFE_INTEGER }, signal);
    if (read > 0) this.#parts.onAttached();
    let isDone = left === 0;
    let failure: Error | undefined;
    const noteFailure = (error: Error): false => {
      failure ??= error;
      return false;
    };
    for await (const file of this.#files(signal)) {
      signal.throwIfAborted();
      const isRead = !isDamaged(file.hash) && (await ingest.readAgain(file, signal).catch(noteFailure));
      if (isRead) this.#tried.add(file.sequence);
      else isDone = false;
    }
    if (failure !== undefined) throw failure;
    return isDone;
  }

  async *#files(signal: AbortSignal): AsyncGenerator<CatalogBlob, void> {
    for (let after: number | undefined = 0; after !== undefined;) {
      const page = { sequence: after, limit: FILES_PER_CALL };
      const files: readonly CatalogBlob[] = await this.#parts.index.read("unfinishedAfter", page, signal);
      yield* files.filter(({ sequence }) => !this.#tried.has(sequence));
      after = files.at(-1)?.sequence;
    }
  }
}
