/**
 * The node's phase, and the problems that its components report. Each registers once with a code; this file does not
 * depend on any of them. `features/operate/status/problem-list.ts` joins these problems with those of the features.
 */
import type { AdminStatus } from "../../contract/admin/admin-api.ts";
import type { ProblemCode } from "../../contract/admin/archive-problems.ts";
import { messageOf } from "../../contract/coded-error.ts";
import { NO_FENCE, type WriteFence } from "./write-fence.ts";

export type NodePhase = AdminStatus["phase"];

/**
 * The cause of each current problem. The operator shows causes in a condition, so they contain no secrets, no addresses
 * of hidden pages, and nothing that changes while the problem stays the same.
 */
type Causes = string | readonly (string | CollectionCause)[] | undefined;

/** A cause that concerns one collection. */
export interface CollectionCause {
  readonly collection: string;
  readonly cause: string;
  /** It is about restrictions that the collection has inherited. */
  readonly isInherited?: true;
}

/** Replaces what it reported before; `undefined` clears it. */
export type Report = (cause: string | undefined) => void;

export interface ReportedProblem {
  readonly code: ProblemCode;
  readonly cause: string;
  readonly collection?: string;
  readonly isInherited?: true;
}

/** The limit of `message` in the contract. */
const MESSAGE_CHARS = 1024;

/** The node keeps serving reads, but rejects writes. */
const DEGRADING: ReadonlySet<ProblemCode> = new Set(["storage-unwritable", "index-damaged", "replica-outdated"]);

interface Source {
  readonly code: ProblemCode;
  readonly read: () => Causes;
}

export class NodeState {
  readonly fence: WriteFence;
  #phase: Exclude<NodePhase, "Degraded"> = "Starting";
  readonly #degrading: Source[] = [];
  readonly #others: Source[] = [];
  #isRestarting = false;
  readonly #draining = new AbortController();

  constructor(fence: WriteFence = NO_FENCE) {
    this.fence = fence;
  }

  /** Aborts when the node begins to stop. */
  get draining(): AbortSignal {
    return this.#draining.signal;
  }

  get phase(): NodePhase {
    const hasProblem = this.#degrading.some(({ read }) => read() !== undefined);
    return this.#phase === "Serving" && hasProblem ? "Degraded" : this.#phase;
  }

  /** The phase for readiness probes. A node that drains only to restart in this process keeps serving readers. */
  get probedPhase(): NodePhase {
    return this.#isRestarting ? "Serving" : this.phase;
  }

  /** The causes of `Degraded` come first. */
  get problems(): readonly ReportedProblem[] {
    return [...(this.phase === "Degraded" ? this.#degrading : []), ...this.#others].flatMap(problemsOf);
  }

  /** The problems in one line, which is all that older operators read; empty if there are none. */
  get message(): string {
    const causes = this.problems.map(({ cause }) => cause);
    return causes.join("; ").slice(0, MESSAGE_CHARS);
  }

  /** Whether this read replica lacks a restriction of the primary. It must not serve readers then. */
  get isOutdated(): boolean {
    return this.#degrading.some(({ code, read }) => code === "replica-outdated" && read() !== undefined);
  }

  get refusesReaders(): boolean {
    return this.isOutdated || this.isStale;
  }

  /** Whether this read replica was down for too long to serve readers. */
  get isStale(): boolean {
    return this.#others.some(({ code, read }) => code === "replica-stale" && read() !== undefined);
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

  /** For a component that knows when its problem begins and ends. */
  reporter(code: ProblemCode): (causes: Causes) => void {
    let current: Causes;
    this.check(code, () => current);
    return (causes) => {
      current = causes;
    };
  }

  /** @param read - runs whenever the problems are listed, so it must be cheap */
  check(code: ProblemCode, read: () => Causes): void {
    (DEGRADING.has(code) ? this.#degrading : this.#others).push({ code, read });
  }
}

function problemsOf({ code, read }: Source): readonly ReportedProblem[] {
  try {
    return [read() ?? []].flat().map((cause) => (typeof cause === "string" ? { code, cause } : { code, ...cause }));
  } catch (error) {
    return [{ code: "check-failed", cause: `cannot check for ${code}: ${messageOf(error)}` }];
  }
}
