/**
 * Counts the bytes of each file that were sent without being verified: as ranges, or in downloads that did not reach
 * the end. A file is verified only in proportion to them, so that small ranges cannot cause large reads.
 */

/** `soon`: half of the file's size is reached. `now`: a reader could have all of the file with the next bytes. */
export type VerificationNeed = "none" | "soon" | "now";

const MAX_FILES = 10_000;

export class UnverifiedBytes {
  /** By hash, least recently sent first. */
  readonly #sent = new Map<string, number>();

  /** Call before the bytes are sent. */
  add({ hash, size }: { readonly hash: string; readonly size: number }, bytes: number): VerificationNeed {
    const before = this.#sent.get(hash) ?? 0;
    const sent = before + bytes;
    this.#sent.delete(hash);
    this.#sent.set(hash, sent);
    const [oldest] = this.#sent.keys();
    if (this.#sent.size > MAX_FILES && oldest !== undefined) this.#sent.delete(oldest);
    if (sent >= size) return "now";
    return before < size / 2 && sent >= size / 2 ? "soon" : "none";
  }

  /** Call when the file was verified. */
  forget(hash: string): void {
    this.#sent.delete(hash);
  }
}
