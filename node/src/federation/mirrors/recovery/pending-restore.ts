/** The restore of one collection that has not succeeded yet: which holders can be asked, and why each has failed. */

import { messageOf } from "../../../contract/coded-error.ts";
import type { RestoreRequest } from "./collection-restorer.ts";

export class PendingRestore {
  readonly #requests = new Map<string, RestoreRequest>();
  readonly #failures = new Map<string, string>();

  constructor(first: RestoreRequest) {
    this.add(first);
  }

  /** Adds a holder to ask, because the earlier ones may leave before they have sent the whole record. */
  add(request: RestoreRequest): void {
    if (!this.#requests.has(request.peer)) this.#requests.set(request.peer, request);
  }

  /** Forgets the holders that are no longer trusted. @returns the requests to the others, the oldest first */
  keepTrusted(isTrusted: (nodeId: string) => boolean): readonly RestoreRequest[] {
    for (const peer of this.#requests.keys()) {
      if (isTrusted(peer)) continue;
      this.#requests.delete(peer);
      this.#failures.delete(peer);
    }
    return [...this.#requests.values()];
  }

  /** @returns whether the reason differs from that of the holder's last failure */
  noteFailure(peer: string, error: unknown): boolean {
    const isNew = this.#failures.get(peer) !== messageOf(error);
    this.#failures.set(peer, messageOf(error));
    return isNew;
  }

  get hasFailed(): boolean {
    return this.#failures.size > 0;
  }

  /** States each reason once, after the names of the holders that have it. `undefined` before the first failure. */
  problem(nameOf: (nodeId: string) => string): string | undefined {
    const byReason = Map.groupBy(this.#failures, ([, reason]) => reason);
    const reasons = Array.from(
      byReason,
      ([reason, peers]) => `${peers.map(([id]) => nameOf(id)).join(", ")}: ${reason}`,
    );
    return this.hasFailed ? reasons.join("; ") : undefined;
  }
}
