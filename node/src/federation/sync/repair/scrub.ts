/** Periodically reads all stored files, to find damage that no reader has met. */

import type { StoredFiles } from "../../../archive/archive.ts";
import { StorageError } from "../../../archive/storage/errors.ts";
import { READ_BYTES } from "../../../archive/warc/index.ts";
import { DAY_MS } from "../../../contract/time-units.ts";
import type { Logger } from "../../../platform/observability/logging.ts";
import { background } from "../../../platform/scheduling/background.ts";

export interface ScrubDeps {
  readonly stored: Pick<StoredFiles, "all" | "check" | "isSampled">;
  readonly logger: Pick<Logger, "error">;
}

export interface ScrubPace {
  /** Delay before the first pass, so that it does not slow down startup. */
  readonly restMs: number;
  /** Delay between the end of one pass over all files and the next. */
  readonly passMs: number;
  /** The longest pause between two attempts to repair a file. */
  readonly againMs: number;
  readonly bytesPerSecond: number;
}

/** Passes are weeks apart and use at most 2.5% of a core. */
export const SCRUB_PACE: ScrubPace = {
  restMs: 10 * 60_000,
  passMs: 30 * 24 * 3_600_000,
  againMs: 3_600_000,
  bytesPerSecond: 32 * 1024 ** 2,
};

/** A timer cannot wait for 30 days. */
const LONGEST_WAIT_MS = DAY_MS;

/** Checks the stored files repeatedly until the signal aborts. */
export async function scrub(deps: ScrubDeps, pace: ScrubPace, signal: AbortSignal): Promise<void> {
  try {
    await background.pause(pace.restMs, { signal, ref: false });
    for (;;) {
      await pass(deps, pace, signal).catch((error: unknown) => {
        if (!signal.aborted) deps.logger.error({ err: error }, "stored files cannot be listed: check the volume");
      });
      for (let restMs = pace.passMs; restMs > 0; restMs -= LONGEST_WAIT_MS) {
        await background.pause(Math.min(restMs, LONGEST_WAIT_MS), { signal, ref: false });
      }
    }
  } catch (error) {
    if (!signal.aborted) throw error;
  }
}

async function pass({ stored, logger }: ScrubDeps, { bytesPerSecond }: ScrubPace, signal: AbortSignal): Promise<void> {
  for await (const { hash, size } of stored.all(signal)) {
    let bytes = Math.min(size, READ_BYTES);
    try {
      await stored.check(hash, signal);
      if (!(await stored.isSampled(hash))) bytes = size;
    } catch (error) {
      // The source reports its own outage.
      const isOutage = error instanceof StorageError && error.code === "SOURCE_UNAVAILABLE";
      if (!signal.aborted && !isOutage) logger.error({ err: error, hash }, "a stored file cannot be checked");
    }
    await background.pause((bytes / bytesPerSecond) * 1_000, { signal, ref: false });
  }
}
