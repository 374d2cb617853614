/** Reports the failures of several collections as one problem of the node, which lasts until all have recovered. */

export class CollectionProblems {
  readonly #messages = new Map<string, string>();
  readonly #report: (problem: string | undefined) => void;

  constructor(report: (problem: string | undefined) => void) {
    this.#report = report;
  }

  set(collection: string, message: string): void {
    this.#messages.set(collection, message);
    this.#reportFirst();
  }

  clear(collection: string): void {
    if (this.#messages.delete(collection)) this.#reportFirst();
  }

  #reportFirst(): void {
    this.#report(this.#messages.values().next().value);
  }
}
