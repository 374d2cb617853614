/** Finds the first seed of sites, for lists of them. Sites that follow each other by name are in different blocks. */
import { lineTexts, parseLine } from "../../../../protocol/campaign-seeds.ts";
import type { SiteIndex } from "./site-index.ts";

/** A list of more sites than `from` is probably continued, so the seeds of the following ones are read with it. */
const READ_AHEAD = { from: 1_000, sites: 100_000 };

export class FirstSeeds {
  readonly #sites: SiteIndex;
  readonly #blockAt: (position: number) => Promise<string>;
  /** By the number of the site. */
  #known = new Map<number, string>();

  constructor(sites: SiteIndex, blockAt: (position: number) => Promise<string>) {
    this.#sites = sites;
    this.#blockAt = blockAt;
  }

  /** @param names - sorted @returns `undefined` for a site that the campaign does not have */
  async of(names: readonly string[]): Promise<readonly (string | undefined)[]> {
    const numbers = names.map((site) => this.#sites.numberOf(site));
    const wanted = numbers.filter((number) => number !== undefined);
    const known = wanted.every((number) => this.#known.has(number)) ? this.#known : await this.#read(wanted);
    this.#known = known;
    return numbers.map((number) => known.get(number ?? -1));
  }

  /** The numbers by name, with those that are read ahead. */
  #extended(numbers: readonly number[]): ReadonlyMap<string, number> {
    const sites = this.#sites;
    const wanted = new Map(numbers.map((number) => [sites.nameAt(number), number]));
    const next = (numbers.at(-1) ?? 0) + 1;
    const end = numbers.length > READ_AHEAD.from ? Math.min(sites.size, next + READ_AHEAD.sites) : next;
    for (let number = next; number < end; number += 1) wanted.set(sites.nameAt(number), number);
    return wanted;
  }

  async #read(numbers: readonly number[]): Promise<Map<number, string>> {
    const wanted = this.#extended(numbers);
    const seeds = new Map<number, string>();
    for (const position of new Set([...wanted.keys()].flatMap((site) => this.#sites.blocksOf(site)))) {
      for (const line of lineTexts(await this.#blockAt(position))) {
        const number = wanted.get(line.slice(0, line.indexOf(" ")));
        if (number === undefined) continue;
        const [{ url }, first] = [parseLine(line), seeds.get(number)];
        // A copy, because a substring would keep the whole block in memory.
        if (first === undefined || url < first) seeds.set(number, Buffer.from(url).toString());
      }
    }
    return seeds;
  }
}
