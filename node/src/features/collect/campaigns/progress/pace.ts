/** When the last sites of a run ended, and how long the others will take at that pace. */
import type { CampaignTotals } from "../../../../model/crawls/campaign-view.ts";

/** Hundreds of sites may end at once, because they share a file. So the seconds in which any ended are counted. */
const KEPT_SECONDS = 200;
/** Less says nothing about the pace. */
const LEAST = { spanMs: 2_000, sites: 2 };
/** A longer gap between two sites than this many usual ones was a pause. */
const PAUSE = { factor: 100, leastMs: 3_600_000 };

const secondOf = (ms: number): number => Math.floor(ms / 1_000);

/** The order in which it learns of sites does not matter. */
export class Pace {
  /** One for each second, in ascending order. */
  readonly #groups: { lastMs: number; sites: number }[] = [];

  add(endedMs: number): void {
    const at = this.#groups.findLastIndex(({ lastMs }) => secondOf(lastMs) <= secondOf(endedMs));
    const group = this.#groups[at];
    if (group !== undefined && secondOf(group.lastMs) === secondOf(endedMs)) {
      group.lastMs = Math.max(group.lastMs, endedMs);
      group.sites += 1;
    } else this.#groups.splice(at + 1, 0, { lastMs: endedMs, sites: 1 });
    if (this.#groups.length > KEPT_SECONDS) this.#groups.shift();
  }

  lastEndUpTo(latestMs: number): number | undefined {
    return this.#groups.findLast(({ lastMs }) => lastMs <= latestMs)?.lastMs;
  }

  remainingSeconds({ waiting, crawling }: CampaignTotals): number | undefined {
    const gaps = this.#groups.slice(1).map(({ lastMs, sites }, at) => ({
      ms: lastMs - (this.#groups[at]?.lastMs ?? lastMs),
      sites,
    }));
    const usualMs = gaps.map(({ ms }) => ms).sort((one, other) => one - other)[gaps.length >>> 1] ?? 0;
    const working = gaps.filter(({ ms }) => ms <= Math.max(PAUSE.leastMs, usualMs * PAUSE.factor));
    const spanMs = working.reduce((sum, { ms }) => sum + ms, 0);
    const sites = working.reduce((sum, gap) => sum + gap.sites, 0);
    if (sites < LEAST.sites || spanMs < LEAST.spanMs || waiting + crawling === 0) return undefined;
    return Math.ceil(((waiting + crawling / 2) * spanMs) / sites / 1_000);
  }
}
