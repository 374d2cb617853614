/**
 * The node's phase and status message, for probes and the operator. Each component that can have problems registers
 * once and then reports its state; this file does not depend on any of them.
 */
import type { AdminStatus } from "../../contract/admin-api.ts";

export type NodePhase = AdminStatus["phase"];

/** Sets a human-readable message; `undefined` clears it. */
export type Report = (message: string | undefined) => void;

/** The limit of `message` in the contract. */
const MESSAGE_CHARS = 1024;

interface Entry {
  readonly degrades: boolean;
  message: string | undefined;
}

/** Returns a human-readable message; `undefined` if there is nothing to report. */
type Check = () => string | undefined;

export class NodeState {
  #phase: Exclude<NodePhase, "Degraded"> = "Starting";
  readonly #entries: Entry[] = [];
  readonly #checks: Check[] = [];
  #isRestarting = false;
  #isOutdated = false;
  readonly #draining = new AbortController();

  /** Aborts when the node begins to stop. */
  get draining(): AbortSignal {
    return this.#draining.signal;
  }

  /** `Degraded` while a serving node has any trouble. */
  get phase(): NodePhase {
    const hasProblem = this.#entries.some(({ degrades, message }) => degrades && message !== undefined);
    return this.#phase === "Serving" && hasProblem ? "Degraded" : this.#phase;
  }

  /** The phase for readiness probes. A node that drains only to restart in this process keeps serving readers. */
  get probedPhase(): NodePhase {
    return this.#isRestarting ? "Serving" : this.phase;
  }

  /** The causes of `Degraded`, followed by other notes; empty if there are none. */
  get message(): string {
    const isDegraded = this.phase === "Degraded";
    const withMessage = (degrades: boolean) =>
      this.#entries.filter((entry) => entry.degrades === degrades && entry.message !== undefined);
    return [...(isDegraded ? withMessage(true) : []), ...withMessage(false)]
      .map(({ message }) => message)
      .concat(this.#checks.flatMap((check) => check() ?? []))
      .join("; ")
      .slice(0, MESSAGE_CHARS);
  }

  /** `Draining` is final. */
  setPhase(phase: "Serving" | "Draining"): void {
    if (this.#phase !== "Draining") this.#phase = phase;
    if (phase === "Draining") this.#draining.abort(new DOMException("the node is stopping", "AbortError"));
  }

  /** Like `Draining`, for a node that is recreated in this process, as when its role changes. */
  drainForRestart(): void {
    this.#isRestarting = this.#phase === "Serving";
    this.setPhase("Draining");
  }

  /** Registers a problem source. The node keeps serving reads, but is `Degraded` while there is a message. */
  problem(): Report {
    return this.#register(true);
  }

  /** Whether this read replica lacks a restriction of the primary. It must not serve readers then. */
  get isOutdated(): boolean {
    return this.#isOutdated;
  }

  /** Like `problem`, for the one source that sets `isOutdated`. */
  outdated(): Report {
    const report = this.problem();
    return (message) => {
      this.#isOutdated = message !== undefined;
      report(message);
    };
  }

  /** Registers a source of messages that need attention but do not degrade the node. */
  note(): Report {
    return this.#register(false);
  }

  /** Like `note`, for a cheap check that runs whenever the message is read. */
  noteOnDemand(check: Check): void {
    this.#checks.push(check);
  }

  #register(degrades: boolean): Report {
    const entry: Entry = { degrades, message: undefined };
    this.#entries.push(entry);
    return (message) => {
      entry.message = message;
    };
  }
}
