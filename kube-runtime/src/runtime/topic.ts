/** Publishes in-process messages, for information that is not in any cache. */
export class Topic<T> {
  readonly #listeners = new Set<(news: T) => void>();

  publish(news: T): void {
    for (const listener of this.#listeners) listener(news);
  }

  /** @returns an unsubscribe function */
  listen(listener: (news: T) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }
}
