/**
 * Limits the memory of the responses that untrusted callers have not read yet. When it runs out, the one that has stalled longest
 * is closed; a player then asks for the rest with a range. Each counts at least `MIN_BYTES`, which leaves a third of a port's
 * connections to staff, peers and short responses.
 */

export interface WaitingResponse {
  on(event: "drain" | "close", listener: () => void): unknown;
  destroy(): unknown;
}

const MIN_BYTES = 256 * 1024;
const MAX_BYTES = 1_280 * MIN_BYTES;
const STALLED_MS = 2_000;

export class WaitingResponses {
  /** The one that has stalled longest comes first. */
  readonly #responses = new Map<WaitingResponse, { readonly bytes: number; readonly readAtMs: number }>();
  readonly #monotonicMs: () => number;
  #bytes = 0;

  constructor(monotonicMs: () => number) {
    this.#monotonicMs = monotonicMs;
  }

  /** @returns false if responses that are being read take all the room */
  add(response: WaitingResponse, heldBytes: number): boolean {
    const bytes = Math.max(MIN_BYTES, heldBytes);
    for (const [stalled, { readAtMs }] of this.#responses) {
      if (this.#bytes + bytes <= MAX_BYTES) break;
      if (this.#monotonicMs() - readAtMs < STALLED_MS) return false;
      this.#remove(stalled);
      stalled.destroy();
    }
    const putLast = () => this.#responses.set(response, { bytes, readAtMs: this.#monotonicMs() });
    this.#bytes += bytes;
    putLast();
    response.on("drain", () => this.#responses.delete(response) && putLast());
    response.on("close", () => this.#remove(response));
    return true;
  }

  #remove(response: WaitingResponse): void {
    this.#bytes -= this.#responses.get(response)?.bytes ?? 0;
    this.#responses.delete(response);
  }
}
