/**
 * The requests and bytes that all runs of a node may have in flight. A run may hold four times as much as is still free, so one
 * run gets four fifths, busy runs get equal parts, and some room is left for the next run. Nothing is taken away from a run.
 */
import { readFileSync } from "node:fs";

export const MAX_REQUESTS = 256;
/** Of responses that have arrived and are not stored yet. One that is still arriving holds less than 1 MiB in memory. */
const MAX_BYTES = 64 * 1024 ** 2;
/** A large response waits on the volume, and must not use up the budget by itself. */
const MAX_BYTES_OF_RESPONSE = MAX_BYTES / 8;
const HELD_PER_FREE = 4;
/** Covers its connection and body, the idle connections of earlier requests, the databases of runs, and the rest of the node. */
const FILES_PER_REQUEST = 16;

/** The size of the budget in this process, which is smaller if it may open few files. */
export function requestLimit(): number {
  return Math.min(MAX_REQUESTS, Math.ceil(openFileLimit() / FILES_PER_REQUEST));
}

function openFileLimit(): number {
  try {
    const [, files] = /^Max open files +(\d+)/m.exec(readFileSync("/proc/self/limits", "utf8")) ?? [];
    return Number(files ?? Number.POSITIVE_INFINITY);
  } catch {
    // Only Linux has this file.
    return Number.POSITIVE_INFINITY;
  }
}

/** The part of one run. */
export interface BudgetShare {
  /** Whether it may begin a request. A run without one always may, so that no run waits for the slow hosts of others. */
  readonly hasRoom: () => boolean;
  /** Counts a request until the result is disposed of. */
  readonly request: () => Disposable;
  /** The same for a response that has arrived. */
  readonly response: (bytes: number) => Disposable;
}

interface Amounts {
  requests: number;
  bytes: number;
}

export class RequestBudget {
  readonly #requests: number;
  readonly #free: Amounts;

  constructor(requests = requestLimit()) {
    this.#requests = requests;
    this.#free = { requests, bytes: MAX_BYTES };
  }

  get openRequests(): number {
    return this.#requests - this.#free.requests;
  }

  share(): BudgetShare {
    const held: Amounts = { requests: 0, bytes: 0 };
    const isWithin = (kind: keyof Amounts) => held[kind] < HELD_PER_FREE * this.#free[kind];
    const count = (kind: keyof Amounts, amount: number) => {
      held[kind] += amount;
      this.#free[kind] -= amount;
    };
    const hold = (kind: keyof Amounts, amount: number): Disposable => {
      count(kind, amount);
      const release = new DisposableStack();
      release.defer(() => count(kind, -amount));
      return release;
    };
    return {
      hasRoom: () => held.requests === 0 || (isWithin("requests") && isWithin("bytes")),
      request: () => hold("requests", 1),
      response: (bytes) => hold("bytes", Math.min(bytes, MAX_BYTES_OF_RESPONSE)),
    };
  }
}
