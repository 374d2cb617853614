/** Remembers the servers that let a request wait in vain, so that not each of their files costs another wait. */

import { NOT_RESPONDING, SourceError } from "./errors.ts";

/** A request that fails after this time has run into a time limit. */
const SILENCE_MS = 14_000;
const REFUSAL_MS = 15_000;

export class SilentServers {
  readonly #refusedUntilMs = new Map<string, number>();

  /** @throws {SourceError} `UNREACHABLE` at once if the server of the URL was silent a moment ago; as the request */
  async ask<T>(url: string, request: () => Promise<T>): Promise<T> {
    const location = URL.parse(url)?.origin ?? url;
    const beganMs = performance.now();
    if (beganMs < (this.#refusedUntilMs.get(location) ?? 0))
      throw new SourceError("UNREACHABLE", { location, reason: NOT_RESPONDING, isSilent: true });
    try {
      const result = await request();
      this.#refusedUntilMs.delete(location);
      return result;
    } catch (error) {
      const nowMs = performance.now();
      if (nowMs - beganMs >= SILENCE_MS) this.#refusedUntilMs.set(location, nowMs + REFUSAL_MS);
      throw error;
    }
  }
}
