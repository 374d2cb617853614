/**
 * Indexes for label selectors, so that a reconcile does not scan every object of its namespace. Each list is indexed
 * once, on first use, and must not change afterwards. Results keep the order of the list. Pure.
 */
import { type LabelSelector, matchesLabels } from "@archivestream/kube-runtime/client/label-selector.ts";

type Labels = Readonly<Record<string, string>>;

/** Positions in a list, by label and value. */
class Positions {
  readonly #byLabel = new Map<string, Map<string, number[]>>();

  add(label: string, value: string, position: number): void {
    const byValue = this.#byLabel.get(label) ?? new Map<string, number[]>();
    this.#byLabel.set(label, byValue);
    const known = byValue.get(value);
    if (known === undefined) byValue.set(value, [position]);
    else known.push(position);
  }

  of(label: string, value: string): readonly number[] {
    return this.#byLabel.get(label)?.get(value) ?? [];
  }
}

/** @returns a function that finds the items whose labels match a selector */
export function indexByLabels<T>(labelsOf: (item: T) => Labels | undefined) {
  const indexOf = oncePerList((items: readonly T[]) => {
    const positions = new Positions();
    for (const [position, item] of items.entries())
      for (const [label, value] of Object.entries(labelsOf(item) ?? {})) positions.add(label, value, position);
    return positions;
  });
  return (items: readonly T[], selector: LabelSelector): readonly T[] => {
    const [fewest] = Object.entries(selector.matchLabels ?? {})
      .map(([label, value]) => indexOf(items).of(label, value))
      .sort((one, other) => one.length - other.length);
    const candidates = fewest === undefined ? items : itemsAt(items, fewest);
    return candidates.filter((item) => matchesLabels(selector, labelsOf(item)));
  };
}

/**
 * @param selectorOf - returns undefined for an item that selects nothing
 * @returns a function that finds the items whose selectors match a set of labels
 */
export function indexBySelector<T>(selectorOf: (item: T) => LabelSelector | undefined) {
  const indexOf = oncePerList((items: readonly T[]) => {
    const positions = new Positions();
    const unindexed: number[] = [];
    for (const [position, item] of items.entries()) {
      // All labels of a selector must match, so it is enough to index one: the one that the fewest others use so far.
      const [rarest] = Object.entries(selectorOf(item)?.matchLabels ?? {}).sort(
        (one, other) => positions.of(...one).length - positions.of(...other).length,
      );
      if (rarest === undefined) unindexed.push(position);
      else positions.add(...rarest, position);
    }
    return { positions, unindexed };
  });
  return (items: readonly T[], labels: Labels = {}): readonly T[] => {
    const { positions, unindexed } = indexOf(items);
    const indexed = Object.entries(labels).flatMap(([label, value]) => positions.of(label, value));
    const candidates = [...unindexed, ...indexed].sort((one, other) => one - other);
    return itemsAt(items, candidates).filter((item) => {
      const selector = selectorOf(item);
      return selector !== undefined && matchesLabels(selector, labels);
    });
  };
}

function oncePerList<T, I>(build: (items: readonly T[]) => I): (items: readonly T[]) => I {
  const indexes = new WeakMap<readonly T[], I>();
  return (items) => {
    const index = indexes.get(items) ?? build(items);
    indexes.set(items, index);
    return index;
  };
}

function itemsAt<T>(items: readonly T[], positions: readonly number[]): readonly T[] {
  return positions.map((position) => items[position] as T);
}
