/**
 * Finds files that vanished or were truncated, without waiting for a reader: at the start, and then periodically. Also
 * notices damaged files that were put back by hand. It reads only metadata.
 */
import type { Logger } from "../../platform/observability/logging.ts";
import { background } from "../../platform/scheduling/background.ts";
import { pauseAfterListMs } from "./damaged-files.ts";
import type { CatalogFile, FileIntegrity } from "./file-integrity.ts";

export interface WatchParts {
  readonly integrity: Pick<FileIntegrity, "checkPresence" | "review" | "damaged" | "save">;
  /** All files of the catalog, in batches. One with `isOnVolume` has just been found there with its size. */
  readonly files: (signal: AbortSignal) => AsyncIterable<readonly (CatalogFile & { readonly isOnVolume?: boolean })[]>;
  readonly logger: Pick<Logger, "error">;
}

const PRESENCE = { minPauseMs: 60_000, pauseMsPerFile: 50 };
const REVIEW_MS = 5_000;

/** Runs until the signal aborts. */
export async function watchFiles(parts: WatchParts, signal: AbortSignal): Promise<void> {
  const repeat = async (pass: (parts: WatchParts, signal: AbortSignal) => Promise<number>): Promise<void> => {
    while (!signal.aborted) {
      const pauseMs = await pass(parts, signal).catch((error: unknown) => {
        if (!signal.aborted) parts.logger.error({ err: error }, "cannot check the stored files; will retry");
        return PRESENCE.minPauseMs;
      });
      await background.pause(pauseMs, { signal, ref: false }).catch(() => undefined);
    }
  };
  await Promise.all([repeat(checkPresence), repeat(reviewDamaged)]);
}

/** @returns the pause before the next pass, which keeps the load at about 0.1 % of a core */
async function checkPresence({ integrity, files, logger }: WatchParts, signal: AbortSignal): Promise<number> {
  let count = 0;
  const failures = new Failures();
  for await (const batch of files(signal)) {
    for (const file of batch) {
      signal.throwIfAborted();
      if (file.isOnVolume !== true) await integrity.checkPresence(file).catch(failures.add);
    }
    count += batch.length;
  }
  failures.log(logger, signal);
  return Math.min(24 * 3_600_000, Math.max(PRESENCE.minPauseMs, count * PRESENCE.pauseMsPerFile));
}

async function reviewDamaged({ integrity, logger }: WatchParts, signal: AbortSignal): Promise<number> {
  const failures = new Failures();
  for (const hash of integrity.damaged.hashes) {
    signal.throwIfAborted();
    await integrity.review(hash).catch(failures.add);
  }
  failures.log(logger, signal);
  await integrity.save();
  return Math.max(REVIEW_MS, pauseAfterListMs(integrity.damaged.size));
}

/** A file that cannot be checked must not end the pass, and many such files must not flood the log. */
class Failures {
  #first: unknown;
  #count = 0;

  readonly add = (error: unknown): void => {
    this.#first ??= error;
    this.#count += 1;
  };

  log(logger: WatchParts["logger"], signal: AbortSignal): void {
    if (this.#count === 0 || signal.aborted) return;
    logger.error({ err: this.#first, files: this.#count }, "some stored files cannot be checked; will retry");
  }
}
