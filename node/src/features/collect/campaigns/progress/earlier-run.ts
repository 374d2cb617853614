/** The sites of a run that is no longer the current one. Only its totals stay in memory. */
import type { CampaignTotals } from "../../../../model/crawls/campaign-view.ts";
import type { RunLedger } from "./run-ledger.ts";
import { type BoardFacts, SiteBoard } from "./site-board.ts";

export class EarlierRun {
  readonly #ledger: RunLedger;
  /** What the board and the totals were made for. */
  #basis: { readonly sites: BoardFacts["sites"]; readonly key: string } | undefined;
  /** Kept while somebody pages through it, or while copies of its files are reported. */
  #board: WeakRef<SiteBoard> | undefined;
  #totals: { readonly revision: number; readonly totals: CampaignTotals } | undefined;

  constructor(ledger: RunLedger) {
    this.#ledger = ledger;
  }

  /** @param facts - those of the current run */
  totals(facts: BoardFacts): CampaignTotals {
    const { revision } = this.#ledger;
    this.#follow(facts);
    if (this.#totals?.revision !== revision) this.#totals = { revision, totals: this.board(facts).tally.totals };
    return this.#totals.totals;
  }

  /** @param facts - those of the current run */
  board(facts: BoardFacts): SiteBoard {
    this.#follow(facts);
    const board = this.#board?.deref() ?? new SiteBoard(this.#ledger, pastFacts(facts, this.#ledger));
    board.update();
    this.#board = new WeakRef(board);
    return board;
  }

  #follow({ sites, members, owner }: BoardFacts): void {
    const roster = members.map(({ nodeId, state }) => [nodeId, state === "left"]);
    const key = [this.#ledger.siteCount, owner, ...roster].join();
    if (this.#basis?.sites === sites && this.#basis.key === key) return;
    this.#basis = { sites, key };
    this.#board = undefined;
    this.#totals = undefined;
  }
}

/** An earlier run has the sites that it crawled, and those that it should have. Nobody takes them any more. */
function pastFacts(facts: BoardFacts, ledger: RunLedger): BoardFacts {
  const { demands, members } = facts;
  const sites = facts.sites.asOf(ledger.run, ledger.sites());
  return {
    ...{ owner: facts.owner, sites, isPast: true, newestVersion: Number.POSITIVE_INFINITY },
    demands: { ...demands, retried: 0, continued: 0, browser_sites: [], assigned: [] },
    members: members.map((one) => ({ ...one, claims: [], state: one.state === "left" ? "left" : "suspended" })),
  };
}
