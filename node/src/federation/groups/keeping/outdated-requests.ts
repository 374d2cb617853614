/**
 * Remembers the requests of absent owners that a later record has ended. That record goes with the empty mirror, so the
 * owner's last status would create the mirror again and again.
 */
import type { Decision, Holding } from "./plan.ts";

export class OutdatedRequests {
  /** By group: the keys of the requests. */
  readonly #keys = new Map<string, Set<string>>();

  /** A request counts again once its owner responds with it. */
  without(group: string, holdings: readonly Holding[]): readonly Holding[] {
    const known = this.#keys.get(group);
    const outdated = holdings.filter(
      ({ key, before, isReported }) => known?.has(key) && before === undefined && !isReported,
    );
    const keys = new Set(outdated.map(({ key }) => key));
    this.#keys.set(group, keys);
    return holdings.filter(({ key }) => !keys.has(key));
  }

  /** @param decisions - about the result of `without` */
  note(group: string, decisions: readonly Decision[]): void {
    for (const { holding, copy, state } of decisions)
      if (holding.before !== undefined && copy === undefined && state === undefined)
        this.#keys.get(group)?.add(holding.key);
  }
}
