/**
 * The sites of a campaign, sorted by name and numbered in that order. They are outside the heap, where a site takes its
 * name and 14 bytes. Immutable.
 */
import { setImmediate } from "node:timers/promises";

interface IndexedSite {
  /** ASCII. */
  readonly site: string;
  /** The version in which it last got a seed. A result of an earlier version lacks that seed. */
  readonly since: number;
  /** The position, among the blocks of the definition, of one that has seeds of it. */
  readonly block?: number;
}

const SITES_PER_TURN = 16_384;

export class SiteIndex {
  readonly #names: Buffer;
  /** Of each name, and of the free space. */
  readonly #starts: Uint32Array;
  readonly #since: Float64Array;
  readonly #firstBlock: Uint16Array;
  readonly #moreBlocks = new Map<number, number[]>();
  /** The number of sites for each `since`. */
  readonly #counts = new Map<number, number>();
  #size = 0;
  #newestSince = 0;
  #lastName: string | undefined;

  /** Both are upper bounds. */
  private constructor(sites: number, chars: number) {
    this.#names = Buffer.alloc(chars);
    this.#starts = new Uint32Array(sites + 1);
    this.#since = new Float64Array(sites);
    this.#firstBlock = new Uint16Array(sites);
  }

  /** @param sites - in any order, and with repetitions */
  static of(sites: readonly IndexedSite[]): SiteIndex {
    const index = new SiteIndex(
      sites.length,
      sites.reduce((sum, { site }) => sum + site.length, 0),
    );
    for (const one of sites.toSorted((a, b) => Number(a.site > b.site) - Number(a.site < b.site))) index.#add(one);
    return index;
  }

  /** Lets other work run in between. @param blocks - the sites of each, in the order of the definition */
  static async ofBlocks(blocks: readonly SiteIndex[]): Promise<SiteIndex> {
    const index = SiteIndex.#withRoomFor(blocks);
    let count = 0;
    for (const one of merged(blocks.map((sites, block) => sites.#entries(block)))) {
      index.#add(one);
      count += 1;
      if (count % SITES_PER_TURN === 0) await setImmediate();
    }
    return index;
  }

  static #withRoomFor(parts: readonly SiteIndex[]): SiteIndex {
    const sum = (amount: (part: SiteIndex) => number) => parts.reduce((total, part) => total + amount(part), 0);
    return new SiteIndex(
      sum(({ size }) => size),
      sum((part) => part.#startOf(part.size)),
    );
  }

  get size(): number {
    return this.#size;
  }

  /** The last version in which any site got a seed. */
  get newestSince(): number {
    return this.#newestSince;
  }

  /** How many sites got their last seed in this version or before. */
  countUpTo(version: number): number {
    return [...this.#counts].reduce((sum, [since, sites]) => (since <= version ? sum + sites : sum), 0);
  }

  has(site: string): boolean {
    return this.numberOf(site) !== undefined;
  }

  numberOf(site: string): number | undefined {
    const number = this.firstAfter(site) - 1;
    return number >= 0 && this.#compare(number, site) === 0 ? number : undefined;
  }

  /** The number of the first site whose name is greater; `size` if there is none. */
  firstAfter(name: string): number {
    let [low, high] = [0, this.#size];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.#compare(middle, name) <= 0) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  nameAt(number: number): string {
    return this.#names.toString("latin1", this.#startOf(number), this.#startOf(number + 1));
  }

  sinceAt(number: number): number {
    return this.#since[number] ?? 0;
  }

  /** 0 for an unknown site. */
  sinceOf(site: string): number {
    return this.sinceAt(this.numberOf(site) ?? -1);
  }

  /** Their positions in the definition; none for an unknown site. */
  blocksOf(site: string): readonly number[] {
    const number = this.numberOf(site);
    return number === undefined ? [] : [this.#firstBlock[number] ?? 0, ...(this.#moreBlocks.get(number) ?? [])];
  }

  /** The sites that have got no seed after a version, and those that are named. Only for their names. */
  asOf(version: number, named: Iterable<string>): SiteIndex {
    const isKept = (site: string) => this.has(site) && this.sinceOf(site) <= version;
    const others: IndexedSite[] = [];
    for (const site of named) if (!isKept(site)) others.push({ site, since: 0 });
    const more = SiteIndex.of(others);
    if (more.size === 0 && this.newestSince <= version) return this;
    const index = SiteIndex.#withRoomFor([this, more]);
    for (const one of merged([this.#entries(0), more.#entries(0)])) if (one.since <= version) index.#add(one);
    return index;
  }

  *#entries(block: number): Generator<IndexedSite, undefined> {
    for (let number = 0; number < this.#size; number += 1)
      yield { site: this.nameAt(number), since: this.sinceAt(number), block };
  }

  /** Call it in the order of the names. */
  #add({ site, since, block = 0 }: IndexedSite): void {
    const isNew = site !== this.#lastName;
    const number = isNew ? this.#size++ : this.#size - 1;
    if (isNew) {
      this.#starts[number + 1] = this.#startOf(number) + this.#names.write(site, this.#startOf(number), "latin1");
      this.#firstBlock[number] = block;
      // A substring would keep its whole block in memory.
      this.#lastName = this.nameAt(number);
    } else {
      this.#count(number, -1);
      const more = this.#moreBlocks.get(number) ?? [];
      if (block !== (more.at(-1) ?? this.#firstBlock[number])) {
        more.push(block);
        this.#moreBlocks.set(number, more);
      }
    }
    this.#since[number] = Math.max(since, this.sinceAt(number));
    this.#count(number, 1);
    this.#newestSince = Math.max(since, this.#newestSince);
  }

  #count(number: number, step: 1 | -1): void {
    const since = this.sinceAt(number);
    this.#counts.set(since, (this.#counts.get(since) ?? 0) + step);
  }

  #startOf(number: number): number {
    return this.#starts[number] ?? 0;
  }

  #compare(number: number, name: string): number {
    const start = this.#startOf(number);
    const length = this.#startOf(number + 1) - start;
    for (let at = 0; at < length && at < name.length; at += 1) {
      const difference = (this.#names[start + at] ?? 0) - name.charCodeAt(at);
      if (difference !== 0) return difference;
    }
    return length - name.length;
  }
}

type Sorted = IteratorObject<IndexedSite, undefined>;

function merged(lists: readonly Sorted[]): Sorted {
  if (lists.length <= 1) return lists[0] ?? [].values();
  const half = lists.length >>> 1;
  return mergedPair(merged(lists.slice(0, half)), merged(lists.slice(half)));
}

function* mergedPair(first: Sorted, second: Sorted): Generator<IndexedSite, undefined> {
  let other = second.next().value;
  for (const one of first) {
    for (; other !== undefined && other.site < one.site; other = second.next().value) yield other;
    yield one;
  }
  for (; other !== undefined; other = second.next().value) yield other;
}
