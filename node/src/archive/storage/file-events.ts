/**
 * Notifies waiters when a file is committed, withdrawn, lost or repaired, and when the journal gets new lines.
 */
export class FileEvents {
  #next = Promise.withResolvers<void>();

  /** Resolves at the next such event. */
  get next(): Promise<void> {
    return this.#next.promise;
  }

  notify(): void {
    this.#next.resolve();
    this.#next = Promise.withResolvers();
  }
}
