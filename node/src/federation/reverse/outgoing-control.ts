/** Keeps a control connection to one host, and opens a connection for each of its calls. */
import type { Duplex } from "node:stream";
import { anySignal } from "../../platform/lifecycle/any-signal.ts";
import { Semaphore } from "../../platform/limits/semaphore.ts";
import type { Logger } from "../../platform/observability/logging.ts";
import { background, type Timer } from "../../platform/scheduling/background.ts";
import { type Backoff, backoffMs } from "../../platform/scheduling/backoff.ts";
import { type ControlMessage, REVERSE } from "../../protocol/reverse.ts";
import { ControlConnection } from "./control-connection.ts";
import { REVERSE_LIMITS } from "./limits.ts";

/** For a host that has kept the connection, and so depends on it. */
const RETRY = { firstMs: 500, maxMs: 15_000, jitter: 0.3 } as const;
/** For a host that has not answered since this node started. */
const FIRST_CONTACT = { firstMs: 20_000, maxMs: 120_000, jitter: 0.3 } as const;
/** For a host that answers but refuses, usually because it does not trust this node yet. */
const REFUSED = { firstMs: 1_000, maxMs: 60_000, jitter: 0.3 } as const;
/**
 * After a release, the host is asked again, because a firewall may have changed. Each question takes a TLS handshake, so
 * the interval grows with the number of hosts.
 */
const RELEASED = { minMs: 60_000, perHostMs: 2_000, maxMs: 300_000 } as const;
/** A connection that lasted this long resets the backoff. */
const STABLE_MS = 10_000;
const OPEN_MS = 30_000;

export interface OutgoingControlParts {
  /** How this node currently reaches a peer: by its own connections, only with help, or not at all. */
  readonly reach: (nodeId: string) => "own" | "indirect" | "none";
  /**
   * Requests a stream from a peer even if its breaker is open: a host that cannot call this node cannot end the backoff
   * either, as other peers do when they return.
   *
   * @throws {PeerError}
   */
  readonly open: (nodeId: string, path: string, signal: AbortSignal) => Promise<Duplex>;
  /** Serves the federation API on a stream. */
  readonly serve: (stream: Duplex, host: string) => void;
  /** Called when a host starts to relay to a node. */
  readonly present: (nodeId: string) => void;
  readonly logger: Pick<Logger, "debug">;
}

export class OutgoingControl {
  readonly #host: string;
  readonly #parts: OutgoingControlParts;
  readonly #hostCount: () => number;
  readonly #stopping = new AbortController();
  readonly #answering = new Semaphore(REVERSE_LIMITS.answeredPerHost);
  readonly #present = new Set<string>();
  #state: "waiting" | "released" | "opening" | "open" = "waiting";
  /** Whether the host kept the last connection; `undefined` before the first. */
  #isNeeded: boolean | undefined;
  #control: ControlConnection | undefined;
  #timer: Timer | undefined;
  #failures = 0;

  /** @param hostCount - to how many hosts this node offers a control connection */
  constructor(host: string, parts: OutgoingControlParts, hostCount: () => number) {
    this.#host = host;
    this.#parts = parts;
    this.#hostCount = hostCount;
    // Gossip normally connects first, which spreads the handshakes of a starting node over time.
    this.#wait("waiting", parts.reach(host) === "own" ? 0 : backoffMs(FIRST_CONTACT, 1));
  }

  get isOpen(): boolean {
    return this.#state === "open";
  }

  /** The nodes to which the host relays. */
  get present(): ReadonlySet<string> {
    return this.#present;
  }

  /**
   * Ends the wait for the next attempt if the host has just been reached.
   *
   * @param hasChanged - the host has restarted or begun to relay, so it may need the connection even after a release
   */
  reconsider(hasChanged: boolean): void {
    if (this.#state === "released" && hasChanged) this.#state = "waiting";
    if (this.#state === "waiting" && this.#parts.reach(this.#host) === "own") this.#wait("waiting", 0);
  }

  stop(): void {
    this.#stopping.abort();
    this.#timer?.cancel();
    this.#control?.close();
  }

  #wait(state: "waiting" | "released", ms: number): void {
    this.#state = state;
    this.#timer?.cancel();
    if (!this.#stopping.signal.aborted) this.#timer = background.after(ms, () => void this.#attempt(), { ref: false });
  }

  async #attempt(): Promise<void> {
    const reach = this.#parts.reach(this.#host);
    if (reach === "indirect" || (reach === "none" && this.#isNeeded === false)) {
      this.#wait("waiting", this.#releasedMs());
      return;
    }
    this.#state = "opening";
    const isReleased = await this.#hold().catch((error: unknown) => {
      this.#parts.logger.debug({ err: error, nodeId: this.#host }, "could not open a control connection");
      return false;
    });
    this.#failures = isReleased ? 0 : this.#failures + 1;
    if (isReleased) this.#wait("released", this.#releasedMs());
    else this.#wait("waiting", backoffMs(this.#backoff(), this.#failures));
  }

  #releasedMs(): number {
    return Math.min(RELEASED.maxMs, Math.max(RELEASED.minMs, this.#hostCount() * RELEASED.perHostMs));
  }

  #backoff(): Backoff {
    if (this.#isNeeded === true) return RETRY;
    return this.#parts.reach(this.#host) === "own" ? REFUSED : FIRST_CONTACT;
  }

  /** Resolves when the connection has ended. @returns whether the host released it */
  async #hold(): Promise<boolean> {
    const stream = await this.#parts.open(this.#host, REVERSE.controlPath, this.#within(OPEN_MS));
    const openedMs = performance.now();
    let isReleased = false;
    const control = new ControlConnection(stream, (message) => {
      isReleased ||= message.type === "release";
      this.#receive(message);
    });
    this.#control = control;
    this.#state = "open";
    if (this.#stopping.signal.aborted) control.close();
    await control.closed;
    this.#present.clear();
    this.#isNeeded = !isReleased;
    if (performance.now() - openedMs >= STABLE_MS) this.#failures = 0;
    return isReleased;
  }

  #receive(message: ControlMessage): void {
    if (message.type === "call") void this.#answer(message.id);
    else if (message.type === "release") this.#control?.close();
    else if (message.type === "absent") this.#present.delete(message.node_id);
    else if (message.type === "present" && this.#present.size < REVERSE_LIMITS.controls) {
      this.#present.add(message.node_id);
      this.#parts.present(message.node_id);
    }
  }

  async #answer(id: string): Promise<void> {
    const { open, serve, logger } = this.#parts;
    const permit = this.#answering.tryAcquire();
    if (permit === undefined) return;
    try {
      const stream = await open(this.#host, `${REVERSE.callsPath}/${id}`, this.#within(REVERSE.callLifetimeMs));
      if (stream.destroyed) return permit.release();
      stream.once("close", permit.release);
      serve(stream, this.#host);
    } catch (error) {
      permit.release();
      logger.debug({ err: error, nodeId: this.#host }, "could not answer a call");
    }
  }

  #within(ms: number): AbortSignal {
    return anySignal([this.#stopping.signal, AbortSignal.timeout(ms)]);
  }
}
