/** Keeps backups from expiring while something reads them. */
export class ExpiryGuard {
  readonly #needs = new Set<() => boolean>();

  readonly isHeld = (): boolean => [...this.#needs].some((isNeeded) => isNeeded());

  hold(): Disposable {
    return this.holdWhile(() => true);
  }

  /** For work whose state is stored, and that continues after a restart. */
  holdWhile(isNeeded: () => boolean): Disposable {
    this.#needs.add(isNeeded);
    return { [Symbol.dispose]: () => void this.#needs.delete(isNeeded) };
  }
}
