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

export class WaitingResponses {
  /** With their bytes. The one that has stalled longest comes first. */
  readonly #responses = new Map<WaitingResponse, number>();
  #bytes = 0;

  add(response: WaitingResponse, heldBytes: number): void {
    const bytes = Math.max(MIN_BYTES, heldBytes);
    this.#bytes += bytes;
    for (const stalled of this.#responses.keys()) {
      if (this.#bytes <= MAX_BYTES) break;
      this.#remove(stalled);
      stalled.destroy();
    }
    this.#responses.set(response, bytes);
    response.on("drain", () => this.#responses.delete(response) && this.#responses.set(response, bytes));
    response.on("close", () => this.#remove(response));
  }

  #remove(response: WaitingResponse): void {
    this.#bytes -= this.#responses.get(response) ?? 0;
    this.#responses.delete(response);
  }
}
