/**
 * Tracks files that could not be read because their object in the bucket is missing or different, until they have been
 * checked. A file that stays lost is reported again only after ten minutes, however often it is read.
 */
import type { FileEvents } from "./file-events.ts";

const RECHECK_MS = 600_000;

export class LostObjects {
  readonly #monotonicMs: () => number;
  readonly #events: Pick<FileEvents, "notify">;
  readonly #waiting = new Set<string>();
  readonly #checked = new Set<string>();
  #sinceMs = 0;

  /** @param events - notified of each file that needs checking */
  constructor(monotonicMs: () => number, events: Pick<FileEvents, "notify">) {
    this.#monotonicMs = monotonicMs;
    this.#events = events;
  }

  /** Hashes of the files that have not been checked yet. */
  get waiting(): readonly string[] {
    return [...this.#waiting];
  }

  missed(hash: string): void {
    const nowMs = this.#monotonicMs();
    if (nowMs - this.#sinceMs >= RECHECK_MS) {
      this.#checked.clear();
      this.#sinceMs = nowMs;
    }
    if (this.#checked.has(hash) || this.#waiting.has(hash)) return;
    this.#waiting.add(hash);
    this.#events.notify();
  }

  markChecked(hash: string): void {
    this.#waiting.delete(hash);
    this.#checked.add(hash);
  }
}
