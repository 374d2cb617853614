/**
 * Gives each site that a run names a lasting number. It borrows the names and numbers of the campaign's index of sites, so
 * only the sites that this lacks take memory.
 */
import type { SiteIndex } from "../definitions/site-index.ts";

/** It numbers the sites of its index, and then the others. */
interface Layer {
  readonly first: number;
  readonly index: SiteIndex;
  readonly others: string[];
}

/** A later index is kept too when the other sites take about as much memory as the last one. */
const LEAST_OTHERS = { count: 1_000, share: 1 / 8 };

export class SiteNumbers {
  readonly #current: () => SiteIndex;
  readonly #layers: Layer[] = [];
  readonly #others = new Map<string, number>();

  /** @param current - another index after a change of the seeds */
  constructor(current: () => SiteIndex) {
    this.#current = current;
  }

  find(site: string): number | undefined {
    const other = this.#others.size === 0 ? undefined : this.#others.get(site);
    if (other !== undefined) return other;
    for (const { first, index } of this.#layers) {
      const number = index.numberOf(site);
      if (number !== undefined) return first + number;
    }
    return undefined;
  }

  add(site: string): number {
    const known = this.find(site);
    if (known !== undefined) return known;
    const [last, index] = [this.#layers.at(-1), this.#current()];
    const next = last === undefined ? 0 : last.first + last.index.size + last.others.length;
    if (last === undefined || (last.index !== index && isOutgrown(last))) {
      this.#layers.push({ first: next, index, others: [] });
      return this.add(site);
    }
    last.others.push(site);
    this.#others.set(site, next);
    return next;
  }

  nameAt(number: number): string {
    const layer = this.#layers.findLast(({ first }) => first <= number);
    if (layer === undefined) return "";
    const { first, index, others } = layer;
    return number - first < index.size ? index.nameAt(number - first) : (others[number - first - index.size] ?? "");
  }
}

const isOutgrown = ({ index, others }: Layer): boolean =>
  others.length >= Math.max(LEAST_OTHERS.count, index.size * LEAST_OTHERS.share);
