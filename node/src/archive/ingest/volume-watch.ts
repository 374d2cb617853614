/**
 * Tracks whether the volume is writable. After a failed write, a probe every few seconds detects when it is writable
 * again, so that the node recovers automatically once space is freed.
 */

import { background, type Timer } from "../../platform/scheduling/background.ts";
import { StorageError } from "../storage/errors.ts";

export interface VolumeWatchOptions {
  /** Throws {@link StorageError} while the volume is not writable. */
  readonly probe: () => Promise<void>;
  /** Called with a human-readable reason while writes fail, and with `undefined` once they succeed again. */
  readonly onChange: (message: string | undefined) => void;
}

const PROBE_MS = 5_000;
const VOLUME_ERRORS: ReadonlySet<string> = new Set(["DISK_FULL", "DISK_READ_ONLY", "DISK_FAILED"]);

export class VolumeWatch {
  readonly #options: VolumeWatchOptions;
  #timer: Timer | undefined;
  #failing = false;
  /** Counts failures. A failure during a probe overrides the probe's result. */
  #failures = 0;

  constructor(options: VolumeWatchOptions) {
    this.#options = options;
  }

  start(): void {
    this.#timer = background.every(PROBE_MS, () => void this.#probe(), { ref: false });
  }

  stop(): void {
    this.#timer?.cancel();
  }

  /** Runs a change and records failures caused by the volume. */
  async watch<T>(change: () => Promise<T>): Promise<T> {
    try {
      return await change();
    } catch (error) {
      this.failed(error);
      throw error;
    }
  }

  /** Called when a write failed. Failures that the volume did not cause are ignored. */
  failed(error: unknown): void {
    if (!(error instanceof StorageError) || !VOLUME_ERRORS.has(String(error.code))) return;
    this.#failing = true;
    this.#failures += 1;
    this.#options.onChange(error.message);
  }

  async #probe(): Promise<void> {
    const failuresBefore = this.#failures;
    try {
      await this.#options.probe();
    } catch (error) {
      this.failed(error);
      return;
    }
    if (!this.#failing || this.#failures !== failuresBefore) return;
    this.#failing = false;
    this.#options.onChange(undefined);
  }
}
