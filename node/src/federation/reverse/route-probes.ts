/** Calls a peer as soon as there is a new way to it, so that its link finds the best route without waiting for a backoff. */

import { anySignal } from "../../platform/lifecycle/any-signal.ts";
import { Semaphore } from "../../platform/limits/semaphore.ts";
import { isPeerError } from "../../platform/outgoing/errors.ts";
import type { OutgoingPeers } from "../peers/outgoing-peers.ts";

/** The first call may meet an outdated session, and the second a handshake that began before the route existed. */
const ATTEMPTS = 3;
const CALL_MS = 20_000;
/** A relay announces all its peers at once. */
const CONCURRENT_PROBES = 16;
const PROBE = { method: "HEAD", path: "/peers" } as const;

export interface RouteProbesParts {
  readonly links: Pick<OutgoingPeers, "json" | "resetBackoff" | "endSession">;
  /** Called when the peer has answered. */
  readonly reached: (nodeId: string) => void;
  readonly stopping: AbortSignal;
}

export class RouteProbes {
  readonly #parts: RouteProbesParts;
  readonly #slots = new Semaphore(CONCURRENT_PROBES);
  /** By node id: whether the probe must be repeated when it has ended. */
  readonly #running = new Map<string, boolean>();

  constructor(parts: RouteProbesParts) {
    this.#parts = parts;
  }

  probe(nodeId: string): void {
    const isRunning = this.#running.has(nodeId);
    this.#running.set(nodeId, isRunning);
    if (isRunning) return;
    void this.#run(nodeId)
      .catch(() => undefined)
      .then(() => {
        const isRepeated = this.#running.get(nodeId) === true;
        this.#running.delete(nodeId);
        if (isRepeated) this.probe(nodeId);
      });
  }

  async #run(nodeId: string): Promise<void> {
    const { links, reached, stopping } = this.#parts;
    using _slot = await this.#slots.acquire("", stopping);
    for (let attempt = 0; attempt < ATTEMPTS && !stopping.aborted; attempt += 1) {
      links.resetBackoff(nodeId);
      try {
        await links.json(nodeId, PROBE, {
          maxBytes: 0,
          signal: anySignal([stopping, AbortSignal.timeout(CALL_MS)]),
        });
        reached(nodeId);
        return;
      } catch (error) {
        if (isPeerError(error, ["NOT_ADMITTED", "NOT_TRUSTED", "TOO_MANY"])) return;
        links.endSession(nodeId);
      }
    }
  }
}
