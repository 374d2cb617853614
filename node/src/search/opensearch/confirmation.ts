/**
 * Tells a read replica whether the primary considers the searched index current. While it does, the primary keeps writing a new random
 * mark into the index's metadata. A replica trusts only a mark that it has seen change, because a primary that stops using OpenSearch
 * leaves its last mark behind.
 */

/** Each renewal updates the cluster state of OpenSearch, so renewals are rare. */
export const RENEW_MS = 60_000;
/** Ends the trust if the primary cannot remove its mark. */
const VALID_MS = 3 * RENEW_MS;

export class Confirmation {
  readonly #nowMs: () => number;
  #last: { readonly mark: string | undefined } | undefined;
  #validUntilMs = Number.NEGATIVE_INFINITY;

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  get isValid(): boolean {
    return this.#nowMs() < this.#validUntilMs;
  }

  get isUnmarked(): boolean {
    return this.#last !== undefined && this.#last.mark === undefined;
  }

  /** Takes the mark of the searched index, or `undefined` if it has none. */
  observe(mark: string | undefined): void {
    if (mark === undefined) this.#validUntilMs = Number.NEGATIVE_INFINITY;
    else if (this.#last !== undefined && this.#last.mark !== mark) this.#validUntilMs = this.#nowMs() + VALID_MS;
    this.#last = { mark };
  }
}
