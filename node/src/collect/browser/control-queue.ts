/** Decides which control of a page is tried next, and for how long, so that none starves the others. Pure. */
import { PURPOSES, type Purpose } from "./control-choice.ts";

/** Each page has one budget for each of these groups. `series`: controls that are pressed again and again. */
export const BUDGETS_MS = {
  search: 35_000,
  link: 20_000,
  series: 40_000,
  control: 35_000,
  item: 15_000,
  combination: 45_000,
};
type Group = keyof typeof BUDGETS_MS;

export interface Queued {
  readonly control: { readonly kind: string };
  readonly purpose: Purpose;
  /** How many other controls lead to it. */
  readonly depth: number;
  /** Its purpose does not say so, but each press has loaded something new. */
  readonly isSeries?: boolean;
  /** A series that is tried again, after another control. */
  readonly isCombination?: boolean;
  /** A series has run out of time after this long. It starts again only if it can get further. */
  readonly spentMs?: number;
}

/** Similar controls keep their turn for this long, so that the items of an open menu are tried together. */
const TURN_MS = 2_000;
const MIN_GAIN = 1.5;
const MAX_QUEUED = 10_000;

export function groupOf({ purpose, isSeries, isCombination }: Queued): Group {
  if (isCombination === true) return "combination";
  if (isSeries === true || purpose === "next" || purpose === "zoom-in" || purpose === "zoom-out") return "series";
  return purpose === "search" || purpose === "link" || purpose === "item" ? purpose : "control";
}

/** Similar controls, such as the tabs of a page, share their turns. */
const laneOf = ({ depth, purpose, control }: Queued): string => `${depth} ${purpose} ${control.kind}`;
const byPurpose = (a: Queued, b: Queued): number => PURPOSES.indexOf(a.purpose) - PURPOSES.indexOf(b.purpose);

interface Entry<T> {
  readonly item: T;
  readonly lane: { chargedMs: number };
}

export class ControlQueue<T extends Queued> {
  readonly #leftMs: Record<Group, number> = { ...BUDGETS_MS };
  readonly #lanes = new Map<string, Entry<T>["lane"]>();
  readonly #givenUp: T[] = [];
  #entries: Entry<T>[] = [];

  /** @param scale - the factor for the budgets */
  constructor(scale: number) {
    for (const group of Object.keys(BUDGETS_MS) as Group[]) this.#leftMs[group] *= scale;
  }

  /** Those for which there was no time. */
  get left(): readonly T[] {
    return [...this.#givenUp, ...this.#entries.map(({ item }) => item)];
  }

  /**
   * They come first, because other controls might hide them again.
   *
   * @param revealedBy - they begin with the time that it has used, so an endless chain of controls gets no more turns
   */
  add(items: readonly T[], revealedBy?: T): void {
    const chargedMs = revealedBy === undefined ? 0 : this.#lane(revealedBy, 0).chargedMs;
    const room = Math.max(0, MAX_QUEUED - this.#entries.length);
    const sorted = items.toSorted(byPurpose);
    const added = sorted.slice(0, room).map((item) => ({ item, lane: this.#lane(item, chargedMs) }));
    if (this.#givenUp.length < MAX_QUEUED) this.#givenUp.push(...sorted.slice(room));
    this.#entries = [...added, ...this.#entries];
  }

  /** It comes after the others. */
  addLast(item: T): void {
    this.#entries.push({ item, lane: this.#lane(item, 0) });
  }

  /** @param isDue - the others are dropped */
  take(isDue: (item: T) => boolean): { readonly item: T; readonly maxMs: number } | undefined {
    for (let entry = this.#next(); entry !== undefined; entry = this.#next()) {
      const { item } = entry;
      this.#entries.splice(this.#entries.indexOf(entry), 1);
      if (!isDue(item)) continue;
      const maxMs = this.#shareOf(item, isDue);
      if (maxMs > (item.spentMs ?? 0) * MIN_GAIN) return { item, maxMs };
      this.#givenUp.push(item);
    }
    return undefined;
  }

  /** What a reader reaches with fewer presses gets more turns. */
  charge(item: T, tookMs: number): void {
    this.#leftMs[groupOf(item)] -= tookMs;
    this.#lane(item, 0).chargedMs += tookMs * (1 + item.depth);
  }

  #next(): Entry<T> | undefined {
    const first = this.#entries.find(({ item }) => this.#leftMs[groupOf(item)] > 0);
    if (first === undefined) return undefined;
    const group = groupOf(first.item);
    if (group === "combination") return first;
    const turnOf = ({ item, lane }: Entry<T>) =>
      item.spentMs === undefined ? Math.floor(lane.chargedMs / TURN_MS) : Number.MAX_SAFE_INTEGER;
    return this.#entries.reduce(
      (best, one) => (turnOf(one) < turnOf(best) && groupOf(one.item) === group ? one : best),
      first,
    );
  }

  /** Each series that is still waiting gets the same time. */
  #shareOf(taken: T, isDue: (item: T) => boolean): number {
    const group = groupOf(taken);
    if (group !== "series" && group !== "combination") return this.#leftMs[group];
    const isRival = (item: T) =>
      groupOf(item) === group && (item.spentMs === undefined) === (taken.spentMs === undefined) && isDue(item);
    return this.#leftMs[group] / (1 + this.#entries.filter(({ item }) => isRival(item)).length);
  }

  #lane(item: T, chargedMs: number): Entry<T>["lane"] {
    const lane = this.#lanes.get(laneOf(item)) ?? { chargedMs };
    this.#lanes.set(laneOf(item), lane);
    return lane;
  }
}
