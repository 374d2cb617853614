/**
 * Periodically asks a peer whether it can reach this node at its advertised address. Without this, an unreachable node
 * would see no error and simply appear in no peer list. The problem is also shown in the node's status until some peer
 * reaches it.
 */

import { anySignal } from "../../platform/lifecycle/any-signal.ts";
import type { Component } from "../../platform/lifecycle/component.ts";
import type { Report } from "../../platform/lifecycle/node-state.ts";
import type { Logger } from "../../platform/observability/logging.ts";
import { peerText } from "../../platform/outgoing/errors.ts";
import { background } from "../../platform/scheduling/background.ts";
import { PROBE } from "../../protocol/probe.ts";
import type { PeerLinks } from "../peers/peer-links.ts";

export interface OwnAddressParts {
  readonly links: Pick<PeerLinks, "json">;
  readonly ownNodeId: () => string;
  /** Node ids of live peers that support probes. */
  readonly peers: () => readonly string[];
  /** 0 to 1. */
  readonly random: () => number;
  readonly logger: Pick<Logger, "warn">;
  /** Sets a human-readable status message. */
  readonly note: Report;
  /** Replaces `PAUSES`. */
  readonly pauses?: Pauses;
}

interface Pauses {
  /** The interval until a first response is received. */
  readonly firstMs: number;
  readonly nextMs: number;
}

/** A peer calls a new node within seconds, and once more after ten minutes. */
const PAUSES: Pauses = { firstMs: 60_000, nextMs: 3_600_000 };
const CALL_MS = 20_000;
const RESPONSE_BYTES = 8 * 1024;
/** Omits the peer's message, because the peer may be untrusted. */
const NOT_FOUND =
  "peers cannot reach this node at its advertised address: correct that address or open its port; see the log for details";

export class OwnAddress implements Component {
  readonly name = "own address";
  readonly #parts: OwnAddressParts;
  readonly #stopping = new AbortController();
  #running: Promise<void> = Promise.resolve();
  /** The last logged reason. Logged only once, because a node that only copies from others need not be reachable. */
  #logged: string | undefined;
  /**
   * Set once any peer has reached this node. Later failures are only logged: the peer may be at fault, and the status
   * should not flap.
   */
  #isFound = false;

  constructor(parts: OwnAddressParts) {
    this.#parts = parts;
  }

  async start(): Promise<void> {
    this.#running = this.#run(this.#stopping.signal);
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.#running;
  }

  async #run(signal: AbortSignal): Promise<void> {
    const { firstMs, nextMs } = this.#parts.pauses ?? PAUSES;
    for (let isAnswered = false; !signal.aborted;) {
      await background.pause(isAnswered ? nextMs : firstMs, { signal, ref: false }).catch(() => undefined);
      // Failing peers are reported by the probes.
      if (!signal.aborted) isAnswered = await this.#ask(signal).catch(() => false);
    }
  }

  /** @returns whether a peer gave a result */
  async #ask(stopping: AbortSignal): Promise<boolean> {
    const { links, ownNodeId, peers, random, logger, note } = this.#parts;
    const able = peers();
    const peer = able[Math.floor(random() * able.length)];
    if (peer === undefined) return false;
    const call = { method: "POST", path: PROBE.path, body: { node_id: ownNodeId() } } as const;
    const signal = anySignal([stopping, AbortSignal.timeout(CALL_MS)]);
    const { status, body } = await links.json(peer, call, { maxBytes: RESPONSE_BYTES, signal });
    if (status === 200) {
      this.#logged = undefined;
      this.#isFound = true;
      note(undefined);
    }
    if (status !== 422) return status === 200;
    if (!this.#isFound) note(NOT_FOUND);
    const problem = (body ?? {}) as { readonly reason?: unknown; readonly detail?: unknown };
    const reason = peerText(String(problem.reason));
    if (reason === this.#logged) return true;
    this.#logged = reason;
    logger.warn(
      { peer, reason, detail: peerText(String(problem.detail)) },
      "a peer cannot reach this node at its advertised address: correct that address or open its port",
    );
    return true;
  }
}
