/**
 * Tells the other members which of the reported files this archive has gained or lost. The owner also tells them of
 * results whose files do not have the site.
 */

import type { LogEntry } from "../../../../protocol/campaign-reports.ts";
import { claimsPages, type SiteOutcome } from "../progress/facts.ts";
import type { RunLedger } from "../progress/run-ledger.ts";
import { NumberList } from "../reports/number-list.ts";
import type { WorkParts } from "./parts.ts";

const HASHES_PER_CALL = 1_000;

export class HeldFiles {
  readonly #parts: WorkParts;
  /** The revision at which each was last compared with the archive. */
  #compared = new WeakMap<RunLedger, number>();
  /** The ids of outcomes. */
  readonly #checked = new WeakMap<RunLedger, IdSet>();

  constructor(parts: WorkParts) {
    this.#parts = parts;
  }

  /** The archive has gained or lost a file. */
  forget(): void {
    this.#compared = new WeakMap();
  }

  /** @returns how many files it has looked up */
  async report(signal: AbortSignal): Promise<number> {
    const { definitions, reports, contributions, merged } = this.#parts;
    let count = 0;
    for (const { name, ended } of definitions.all()) {
      const isReady = reports.isCaughtUp(name) && contributions.destinationOf(name).problem === undefined;
      if (!isReady || ended !== undefined) continue;
      for (const ledger of merged.get(name)?.ledgers ?? []) count += await this.#compare(name, ledger, signal);
    }
    return count;
  }

  async #compare(name: string, ledger: RunLedger, signal: AbortSignal): Promise<number> {
    const { contributions, reports, nodeId } = this.#parts;
    const [compared, { revision }] = [this.#compared, ledger];
    if (compared.get(ledger) === revision) return 0;
    const hashes = [...new Set(ledger.files().map(({ hash }) => hash))];
    const changes: Record<"held" | "dropped", string[]> = { held: [], dropped: [] };
    const here = new Set<string>();
    for (let at = 0; at < hashes.length; at += HASHES_PER_CALL) {
      const some = hashes.slice(at, at + HASHES_PER_CALL);
      const reported = new Set(some.filter((hash) => ledger.holdersOf(hash).has(nodeId())));
      const held = await contributions.held(name, some, signal);
      for (const hash of held) here.add(hash);
      changes.held.push(...some.filter((hash) => held.has(hash) && !reported.has(hash)));
      changes.dropped.push(...some.filter((hash) => reported.has(hash) && !held.has(hash)));
    }
    // Earlier runs are not checked again after each start.
    const isOpen = changes.held.length > 0 || ledger.run === this.#parts.merged.get(name)?.run;
    // These come first, so that such a site is never done.
    const entries = isOpen ? await this.#rejections(name, ledger, here, signal) : [];
    for (const kind of ["held", "dropped"] as const) {
      if (changes[kind].length > 0) entries.push({ kind, hashes: changes[kind] });
    }
    if (entries.length > 0) await reports.append(name, ledger.run, entries);
    compared.set(ledger, revision);
    return hashes.length;
  }

  /** Checks each result of a participant once, when all its files are here. */
  async #rejections(
    name: string,
    ledger: RunLedger,
    here: ReadonlySet<string>,
    signal: AbortSignal,
  ): Promise<LogEntry[]> {
    const { definitions, contributions, nodeId } = this.#parts;
    const campaign = definitions.get(name);
    if (campaign?.role !== "owner") return [];
    const checked = this.#checked.get(ledger) ?? new IdSet();
    this.#checked.set(ledger, checked);
    const [entries, self]: [LogEntry[], string] = [[], nodeId()];
    const isDue = (one: SiteOutcome) =>
      campaign.sites.has(one.site) && !ledger.isRejectedBy(self, one) && one.files.every(({ hash }) => here.has(hash));
    for (const id of ledger.outcomeIds((one) => !checked.has(one) && ledger.crawlerAt(one) !== self)) {
      const outcome = ledger.outcomeAt(id);
      if (!isDue(outcome)) continue;
      const { site, crawler, endedMs, files } = outcome;
      const hashes = files.map(({ hash }) => hash);
      if (claimsPages(outcome) && hashes.length > 0 && (await contributions.lackSite(name, hashes, site, signal)))
        entries.push({ kind: "rejected", site, crawler, ended: endedMs });
      else checked.add(id);
    }
    return entries;
  }
}

/** A bit for each id. */
class IdSet {
  readonly #words = new NumberList();

  has(id: number): boolean {
    return (this.#words.get(id >>> 5) & (1 << (id & 31))) !== 0;
  }

  add(id: number): void {
    this.#words.set(id >>> 5, this.#words.get(id >>> 5) | (1 << (id & 31)));
  }
}
