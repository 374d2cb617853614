/**
 * A listener's open connections, by address group. When there are too many, one from the largest group is closed, so a
 * client that opens thousands affects only itself.
 */
import { addressGroup } from "../../protocol/address-group.ts";

export class OpenConnections<C> {
  /** The oldest come first. */
  readonly #groups = new Map<string, Set<C>>();
  #size = 0;

  get size(): number {
    return this.#size;
  }

  *all(): Generator<C, void> {
    for (const group of this.#groups.values()) yield* group;
  }

  /** @returns a function to call once it is closed */
  add(connection: C, address: string): () => void {
    const name = addressGroup(address);
    const group = this.#groups.get(name) ?? new Set();
    this.#groups.set(name, group.add(connection));
    this.#size += 1;
    return () => this.#remove(name, connection);
  }

  /**
   * Removes and returns a connection to close.
   *
   * @param isBusy - a busy connection is chosen only if its whole group is busy
   */
  evictOne(isBusy: (connection: C) => boolean): C | undefined {
    let largest = { name: "", size: 0 };
    for (const [name, { size }] of this.#groups) {
      if (size > largest.size) largest = { name, size };
    }
    const group = [...(this.#groups.get(largest.name) ?? [])];
    const victim = group.find((connection) => !isBusy(connection)) ?? group[0];
    if (victim !== undefined) this.#remove(largest.name, victim);
    return victim;
  }

  #remove(name: string, connection: C): void {
    const group = this.#groups.get(name);
    if (group?.delete(connection) !== true) return;
    this.#size -= 1;
    if (group.size === 0) this.#groups.delete(name);
  }
}
