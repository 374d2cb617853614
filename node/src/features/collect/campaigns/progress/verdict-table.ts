/** The verdicts of all sites of a run, by their numbers: 8 bytes each, outside the heap. */
import type { Claim } from "./facts.ts";
import type { RunLedger } from "./run-ledger.ts";
import { asRefusal, type Verdict } from "./site-verdict.ts";

/** What many verdicts have in common. Lists are filtered by it, without reading any outcome. */
export interface VerdictKind {
  readonly common: Omit<Verdict, "outcome" | "claim">;
  readonly crawler: string | undefined;
  readonly isTroubled: boolean;
  readonly isRejected: boolean;
}

export class VerdictTable {
  readonly #ledger: RunLedger;
  /** For each site, the number of its kind and the id of its outcome. Both are one higher, and 0 stands for none. */
  readonly #kindNumbers: Uint32Array;
  readonly #outcomeIds: Uint32Array;
  readonly #claims = new Map<number, Claim>();
  #kinds: VerdictKind[] = [];
  /** The numbers of kinds: by assignment, reason or state; then by crawler; then by the two flags. */
  readonly #known = new Map<unknown, Map<string | undefined, number[]>>();

  constructor(ledger: RunLedger, sites: number) {
    this.#ledger = ledger;
    this.#kindNumbers = new Uint32Array(sites);
    this.#outcomeIds = new Uint32Array(sites);
  }

  clear(): void {
    this.#kindNumbers.fill(0);
    this.#kinds = [];
    this.#claims.clear();
    this.#known.clear();
  }

  kindAt(site: number): VerdictKind | undefined {
    const number = this.#kindNumbers[site] ?? 0;
    return number === 0 ? undefined : this.#kinds[number - 1];
  }

  /** As it was set, whatever the ledger has read since. */
  at(site: number): Verdict | undefined {
    const kind = this.kindAt(site);
    if (kind === undefined) return undefined;
    const [id = 0, claim] = [this.#outcomeIds[site], this.#claims.get(site)];
    const outcome = id === 0 ? undefined : this.#ledger.outcomeAt(id - 1);
    return {
      ...kind.common,
      outcome: outcome && kind.isRejected ? asRefusal(outcome) : outcome,
      ...(claim && { claim }),
    };
  }

  set(site: number, verdict: Verdict): void {
    const { outcome, claim } = verdict;
    this.#kindNumbers[site] = this.#kindNumberOf(verdict);
    this.#outcomeIds[site] = outcome === undefined ? 0 : outcome.id + 1;
    if (claim === undefined) this.#claims.delete(site);
    else this.#claims.set(site, claim);
  }

  #kindNumberOf(verdict: Verdict): number {
    const [key, crawler] = [verdict.assignment ?? verdict.blocked ?? verdict.state, crawlerOf(verdict)];
    const [isTroubled, isRejected] = [hasTrouble(verdict), verdict.outcome?.isRejected === true];
    const flags = Number(isTroubled) + 2 * Number(isRejected);
    const known = this.#known.get(key)?.get(crawler)?.[flags];
    if (known !== undefined) return known;
    const { outcome: _outcome, claim: _claim, ...common } = verdict;
    const byCrawler = this.#known.get(key) ?? new Map<string | undefined, number[]>();
    const byFlags = byCrawler.get(crawler) ?? [];
    this.#known.set(key, byCrawler.set(crawler, byFlags));
    byFlags[flags] = this.#kinds.push({ common, crawler, isTroubled, isRejected });
    return this.#kinds.length;
  }
}

export function crawlerOf({ claim, assignment, outcome }: Verdict): string | undefined {
  return (claim ?? assignment ?? outcome)?.crawler;
}

function hasTrouble({ state, outcome }: Verdict): boolean {
  if (state === "refused" || state === "blocked") return true;
  return outcome !== undefined && (outcome.failed > 0 || Object.values(outcome.problems).some((urls) => urls > 0));
}
