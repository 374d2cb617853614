/**
 * Rate-limits connections to addresses known only from an untrusted peer's record. Anyone can list a third party's
 * address in any number of records. Such an address therefore gets one short connection, the next after ten minutes,
 * and then at doubling intervals of up to two hours.
 */

import { PeerError } from "../../platform/outgoing/errors.ts";
import { addressGroup } from "../../protocol/address-group.ts";

const FIRST_PAUSE_MS = 600_000;
const LONGEST_PAUSE_MS = 2 * 3_600_000;
const WINDOW_MS = 60_000;
/** Limits of unverified calls per window: per address group, and in total. */
const PER_GROUP = 3;
const IN_TOTAL = 20;
/** Number of addresses remembered: more than can be called within the longest backoff. */
const MAX_ADDRESSES = 3_000;

/** One call to such an address. */
export interface DialBack {
  /**
   * Call with the resolved addresses before connecting. Later connections of the same call are not counted.
   * @throws {PeerError} `UNPROVEN`
   */
  readonly onResolved: (addresses: readonly string[]) => void;
  /** Call when the node was found at the address. The call then no longer counts. */
  readonly proven: () => void;
}

const UNLIMITED: DialBack = { onResolved: () => {}, proven: () => {} };

export class DialBacks {
  readonly #nowMs: () => number;
  /** By `host:port`, most recently tried last. */
  readonly #tried = new Map<string, { readonly pauseMs: number; readonly untilMs: number }>();
  /** `host:port` by node id, for nodes that responded at a configured address. */
  readonly #vouched = new Map<string, string>();
  /** Address groups of calls in the window. */
  #running: readonly { readonly groups: ReadonlySet<string>; readonly beganMs: number }[] = [];

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  /**
   * Exempts the advertised endpoint of a node that was reached at a configured address, such as a seed. The exemption
   * applies only to that node, because untrusted peers can advertise the same endpoint.
   */
  vouch(nodeId: string, endpoint: string): void {
    if (this.#vouched.size >= MAX_ADDRESSES) this.#vouched.clear();
    this.#vouched.set(nodeId, new URL(endpoint).host);
  }

  /**
   * Starts a call to a node's advertised endpoint.
   *
   * @returns the callbacks for reporting the call's progress
   * @throws {PeerError} `UNPROVEN`
   */
  begin(nodeId: string, endpoint: string): DialBack {
    const { host } = new URL(endpoint);
    if (this.#vouched.get(nodeId) === host) return UNLIMITED;
    const mustBeDue = () => {
      const waitMs = (this.#tried.get(host)?.untilMs ?? 0) - this.#nowMs();
      if (waitMs > 0) throw unproven(endpoint, waitMs);
    };
    mustBeDue();
    let state: "waiting" | "called" | "proven" = "waiting";
    let end = () => {};
    return {
      onResolved: (addresses) => {
        if (state !== "waiting") return;
        // Another call may have begun while the name was looked up.
        mustBeDue();
        const groups = new Set(addresses.map(addressGroup));
        if (this.#isFull(groups)) throw unproven(endpoint, WINDOW_MS);
        state = "called";
        end = this.#call(host, groups);
      },
      proven: () => {
        state = "proven";
        end();
      },
    };
  }

  #isFull(groups: ReadonlySet<string>): boolean {
    this.#running = this.#running.filter(({ beganMs }) => this.#nowMs() < beganMs + WINDOW_MS);
    const callsTo = (group: string) => this.#running.filter((call) => call.groups.has(group)).length;
    return this.#running.length >= IN_TOTAL || [...groups].some((group) => callsTo(group) >= PER_GROUP);
  }

  /** Records a call. @returns a function that removes the record */
  #call(host: string, groups: ReadonlySet<string>): () => void {
    const call = { groups, beganMs: this.#nowMs() };
    this.#running = [...this.#running, call];
    this.#pause(host, Math.min(LONGEST_PAUSE_MS, 2 * (this.#tried.get(host)?.pauseMs ?? FIRST_PAUSE_MS / 2)));
    return () => {
      this.#running = this.#running.filter((one) => one !== call);
      this.#tried.delete(host);
    };
  }

  #pause(host: string, pauseMs: number): void {
    this.#tried.delete(host);
    this.#tried.set(host, { pauseMs, untilMs: this.#nowMs() + pauseMs });
    const [oldest] = this.#tried.keys();
    if (this.#tried.size > MAX_ADDRESSES && oldest !== undefined) this.#tried.delete(oldest);
  }
}

function unproven(endpoint: string, retryAfterMs: number): PeerError {
  return new PeerError("UNPROVEN", { endpoint, retryAfterMs });
}
