/**
 * Detects another operator that issues admin certificates from its own CA to the same nodes. An operator may lack
 * permission to see the other's Lease, and both would replace the certificates forever. The older CA wins.
 */
import type { Clock } from "@archivestream/kube-runtime/client/clock.ts";
import { keyText, type ObjectKey } from "@archivestream/kube-runtime/client/objects.ts";
import { certificatePeriod } from "./certificates.ts";
import type { OperatorAuthority } from "./operator-ca.ts";

/** Restoring a backup brings back a former CA once. */
const MAX_REVERTS = 1;
/** Reverts further apart than this are not counted together. */
const REVERT_WINDOW_MS = 10 * 60_000;

interface ForeignAuthority {
  readonly bundle: string;
  /** How often this CA came back after it had been replaced by ours. */
  readonly reverts: number;
  /** Ours was written since this CA was last found. */
  readonly isReplaced: boolean;
  readonly atMs: number;
}

export class OtherAuthorities {
  readonly #clock: Pick<Clock, "monotonicMs">;
  /** What was found instead of our CA, by `namespace/name` of the node. */
  readonly #found = new Map<string, ForeignAuthority>();

  constructor(clock: Pick<Clock, "monotonicMs">) {
    this.#clock = clock;
  }

  /**
   * Called each time that a node has a CA other than ours.
   *
   * @param bundle - the node's bundle
   * @returns whether to leave it, because an operator with an older CA keeps restoring it
   */
  shouldYield(node: ObjectKey, bundle: string, ours: Pick<OperatorAuthority, "certificate">): boolean {
    const id = keyText(node);
    const atMs = this.#clock.monotonicMs();
    const before = this.#found.get(id);
    const isSame = before?.bundle === bundle && atMs - before.atMs < REVERT_WINDOW_MS;
    // A CA that is still there because our write failed does not count as a revert.
    const reverts = isSame ? before.reverts + Number(before.isReplaced) : 0;
    this.#found.delete(id);
    this.#found.set(id, { bundle, reverts, isReplaced: false, atMs });
    this.#forgetUntil(atMs - REVERT_WINDOW_MS);
    return reverts > MAX_REVERTS && isOlder(bundle, ours.certificate);
  }

  /** Called when the node was given a certificate of our CA. */
  replaced(node: ObjectKey): void {
    const found = this.#found.get(keyText(node));
    if (found !== undefined) this.#found.set(keyText(node), { ...found, isReplaced: true });
  }

  /** The oldest entries come first. */
  #forgetUntil(untilMs: number): void {
    for (const [id, { atMs }] of this.#found) {
      if (atMs > untilMs) return;
      this.#found.delete(id);
    }
  }
}

/** Both operators compute the same order. */
function isOlder(one: string, other: string): boolean {
  try {
    const since = (pem: string) => certificatePeriod(pem).notBefore.getTime();
    return since(one) - since(other) < 0 || (since(one) === since(other) && one < other);
  } catch {
    return false; // damaged, so that no operator can use it
  }
}
