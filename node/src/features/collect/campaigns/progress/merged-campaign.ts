/** One campaign as its definition and the reports of all members describe it. It reads only what is new in them. */

import { literalId, type PresentId, type PresentNodeId } from "../../../../contract/identity/present-id.ts";
import type { CampaignProgress } from "../../../../model/crawls/campaign-view.ts";
import { isApproved } from "../../../../protocol/campaign.ts";
import { keptRuns } from "../../../../protocol/campaign-reports.ts";
import type { HeldCampaign } from "../definitions/interfaces.ts";
import { SiteIndex } from "../definitions/site-index.ts";
import type { HeldReports } from "../reports/held-reports.ts";
import type { CampaignFile } from "./campaign-files.ts";
import { EarlierRun } from "./earlier-run.ts";
import type { Member } from "./facts.ts";
import type { HeardStatus } from "./reports.ts";
import type { ReportedFile } from "./run-files.ts";
import { RunLedger } from "./run-ledger.ts";
import { type BegunRun, isCalledFor, isStopped, latestRun, mayBeginRun, nextDueMs } from "./runs.ts";
import { type BoardFacts, SiteBoard } from "./site-board.ts";
import { campaignResult, campaignState, participantState } from "./summary.ts";

export interface MergedParts {
  readonly reports: Pick<HeldReports, "statuses" | "runs" | "logs">;
  readonly nodeId: () => PresentNodeId;
  /** Follows changes of identity. */
  readonly presentId: PresentId;
  readonly nowMs: () => number;
}

const NO_RUN = new RunLedger(0, () => SiteIndex.of([]));

export class MergedCampaign {
  readonly #parts: MergedParts;
  #held: HeldCampaign;
  #facts: BoardFacts;
  #run: number | undefined;
  /** The oldest first. */
  #ledgers: ReadonlyMap<number, RunLedger> = new Map();
  #board: SiteBoard | undefined;
  #progress: CampaignProgress | undefined;
  #files: { readonly key: readonly unknown[]; readonly all: readonly CampaignFile[] } | undefined;
  readonly #earlierRuns = new WeakMap<RunLedger, EarlierRun>();

  constructor(parts: MergedParts, held: HeldCampaign) {
    this.#parts = parts;
    this.#held = held;
    this.#facts = this.#factsOf(held);
    this.update(held);
  }

  get held(): HeldCampaign {
    return this.#held;
  }

  /** `undefined` until the first one of a schedule has begun. */
  get run(): number | undefined {
    return this.#run;
  }

  get members(): readonly Member[] {
    return this.#facts.members;
  }

  /** Of the current run. */
  get board(): SiteBoard {
    this.#board ??= new SiteBoard(this.#ledger, this.#facts);
    return this.#board;
  }

  /** Of the runs that are kept, the oldest first. */
  get ledgers(): readonly RunLedger[] {
    return [...this.#ledgers.values()];
  }

  /** The runs before this one are no longer needed. */
  get firstKeptRun(): number | undefined {
    return this.#ledgers.size < keptRuns(this.#held.sites.size) ? undefined : this.#ledgers.keys().next().value;
  }

  /** When the current run ran out of sites to crawl, or was stopped. */
  get idleSinceMs(): number | undefined {
    const { definition } = this.#held;
    if (this.#run === undefined) return definition.stopped ?? definition.started;
    const { waiting, crawling } = this.board.tally.totals;
    if (isStopped(definition, this.#run)) return definition.stopped;
    return waiting + crawling === 0 ? this.#lastEndOf(this.#ledger) : undefined;
  }

  /** Like `idleSinceMs`, if this archive may begin the next run. */
  get readySinceMs(): number | undefined {
    const { definition, ended } = this.#held;
    const isOpen = this.#run !== undefined && !isStopped(definition, this.#run);
    const blocked = isOpen ? this.board.tally.totals.blocked : 0;
    return ended === undefined && mayBeginRun(this.#parts.nodeId(), this.members, blocked)
      ? this.idleSinceMs
      : undefined;
  }

  get progress(): CampaignProgress {
    this.#progress ??= this.#summarise();
    return this.#progress;
  }

  get files(): readonly CampaignFile[] {
    const key = [this.#held.members, ...this.ledgers.flatMap((ledger) => [ledger, ledger.revision])];
    const before = this.#files;
    if (before?.key.length === key.length && before.key.every((part, at) => part === key[at])) return before.all;
    const all = this.ledgers.flatMap((ledger) => this.#withHolders(ledger, ledger.files()));
    this.#files = { key, all };
    return all;
  }

  /** The newest run first. */
  earlierFiles(site: string): readonly CampaignFile[] {
    return this.#earlierLedgers().flatMap((ledger) => {
      const files = ledger
        .outcomesOf(site)
        .flatMap(({ crawler, files }) => files.map((file) => ({ ...file, crawler })));
      return this.#withHolders(ledger, files);
    });
  }

  boardOf(run: number | undefined): SiteBoard | undefined {
    if (run === undefined || run === this.#run) return this.board;
    const ledger = this.#ledgers.get(run);
    return ledger && this.#earlierRun(ledger).board(this.#facts);
  }

  /** Call it after the definition or the reports have changed. */
  update(held: HeldCampaign): void {
    const { reports, nowMs } = this.#parts;
    const { name, definition, members } = held;
    const facts = held === this.#held ? this.#facts : this.#factsOf(held);
    this.#held = held;
    const statuses = reports.statuses(name);
    const begun = this.#begunRuns(statuses).filter((one) => isCalledFor(definition, one, nowMs()));
    this.#run = latestRun(definition, begun, nowMs());
    const runs = [...new Set([...begun.map(({ run }) => run), this.#run ?? []].flat())].sort((a, b) => a - b);
    const kept = runs.slice(-keptRuns(held.sites.size));
    this.#ledgers = new Map(kept.map((run) => [run, this.#readRun(run)]));
    const newestVersion = Math.max(definition.version, statuses.get(held.ref.owner)?.status.version ?? 0);
    this.#earlierRuns.delete(this.#ledger);
    this.#facts = { ...facts, newestVersion, members: members.map((id) => memberOf(id, statuses.get(id), this.#run)) };
    if (this.#board?.ledger === this.#ledger) this.#board.update(this.#facts);
    else this.#board = undefined;
    this.#progress = undefined;
  }

  get #ledger(): RunLedger {
    return this.#ledgers.get(this.#run ?? -1) ?? NO_RUN;
  }

  /** Another ledger after a log was replaced. */
  #readRun(run: number): RunLedger {
    const logs = this.#parts.reports.logs(this.#held.name, run);
    const known = this.#ledgers.get(run);
    const ledger = known?.canRead(logs) === true ? known : new RunLedger(run, () => this.#held.sites);
    ledger.read(logs);
    return ledger;
  }

  #factsOf({ definition, sites, ref }: HeldCampaign): BoardFacts {
    const assigned = definition.assigned.map((one) => ({
      ...one,
      node_id: literalId(this.#parts.presentId(one.node_id)),
    }));
    return {
      sites,
      demands: { ...definition, assigned },
      owner: ref.owner,
      members: [],
      newestVersion: definition.version,
    };
  }

  #begunRuns(statuses: ReadonlyMap<string, HeardStatus>): readonly BegunRun[] {
    const { reports, nodeId } = this.#parts;
    const { name, ref, definition } = this.#held;
    const vouchers = [ref.owner, nodeId()];
    const runs = new Set([...reports.runs(name), ...[...statuses.values()].flatMap(({ status }) => status.run ?? [])]);
    const hasBegun = (id: string, run: number) =>
      statuses.get(id)?.status.run === run || reports.logs(name, run).has(id);
    return [...runs]
      .filter((run) => run >= definition.created)
      .map((run) => ({ run, isVouched: vouchers.some((id) => hasBegun(id, run)) }));
  }

  /** Files with the same holders share the array. */
  #withHolders(ledger: RunLedger, files: readonly ReportedFile[]): readonly CampaignFile[] {
    const lists = new Map<ReadonlySet<string>, readonly string[]>();
    return files.map(({ hash, size, crawler }) => {
      const all = ledger.holdersOf(hash);
      const holders = lists.get(all) ?? this.#held.members.filter((id) => all.has(id));
      lists.set(all, holders);
      return { hash, size, crawler, run: ledger.run, holders };
    });
  }

  #earlierLedgers(): readonly RunLedger[] {
    return this.ledgers.filter(({ run }) => run !== this.#run).reverse();
  }

  #lastEndOf({ run, pace }: RunLedger): number {
    // A member whose clock is far ahead must not delay the next run.
    return Math.max(run, pace.lastEndUpTo(this.#parts.nowMs() + 60_000) ?? 0);
  }

  #earlierRun(ledger: RunLedger): EarlierRun {
    const earlier = this.#earlierRuns.get(ledger) ?? new EarlierRun(ledger);
    this.#earlierRuns.set(ledger, earlier);
    return earlier;
  }

  #summarise(): CampaignProgress {
    const { definition, ended } = this.#held;
    const { run, board } = this;
    const { totals, lacking } = board.tally;
    const state = campaignState(totals, {
      hasBegun: run !== undefined,
      isStopped: run !== undefined && isStopped(definition, run),
      isPaused: definition.paused,
      isOver: ended !== undefined,
    });
    const optional = {
      run,
      result: state === "complete" ? campaignResult(totals, lacking) : undefined,
      ...Object.fromEntries(Object.entries(lacking).filter(([, sites]) => sites > 0)),
      endedMs: { complete: this.#lastEndOf(board.ledger), stopped: this.idleSinceMs }[state as string],
      nextMs: ended === undefined ? nextDueMs(definition, this.idleSinceMs ?? this.#parts.nowMs()) : undefined,
      remainingSeconds: state === "running" ? board.ledger.pace.remainingSeconds(totals) : undefined,
    };
    return {
      ...{ state, version: definition.version, totals },
      ...Object.fromEntries(Object.entries(optional).filter(([, value]) => value !== undefined)),
      participants: this.members.map((member) => this.#participantOf(member)),
      earlierRuns: this.#earlierLedgers().map((ledger) => ({
        run: ledger.run,
        endedMs: this.#lastEndOf(ledger),
        totals: this.#earlierRun(ledger).totals(this.#facts),
      })),
    };
  }

  #participantOf(member: Member): CampaignProgress["participants"][number] {
    const { definition, ref, sites } = this.#held;
    const { nodeId, capacity, browser, approved, heardMs, state } = member;
    const totals = this.board.tally.of(nodeId);
    const hasJoined = state !== "invited" && state !== "left";
    return {
      ...{ nodeId, capacity, browser, ...totals },
      isOwner: nodeId === ref.owner,
      state: participantState(member, totals.crawling),
      awaitsApproval: hasJoined && !isApproved(definition, approved, sites.newestSince),
      ...(heardMs !== undefined && { heardMs: Math.round(heardMs) }),
    };
  }
}

function memberOf(nodeId: string, heard: HeardStatus | undefined, run: number | undefined): Member {
  if (heard === undefined) return { nodeId, state: "invited", capacity: 0, browser: false, approved: 0, claims: [] };
  const { status, isLive, isSilent = false, heardMs } = heard;
  const { capacity, browser, approved } = status;
  const own = status.run === run ? status.claims : [];
  const claims = own.map(({ site, at, pages, bytes }) => ({ site, crawler: nodeId, atMs: at, pages, bytes }));
  const state = isLive || status.state === "left" ? status.state : "silent";
  return { nodeId, state, isSilent, capacity, browser, approved, claims, heardMs };
}
