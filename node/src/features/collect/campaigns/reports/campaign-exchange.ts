/** The reports of one campaign at this archive, and the polls by which it follows the other members. */
import { isDeepStrictEqual } from "node:util";
import { background, type Timer } from "../../../../platform/scheduling/background.ts";
import type { MemberStatus } from "../../../../protocol/campaign-reports.ts";
import type { HeldCampaign } from "../definitions/interfaces.ts";
import type { HeardStatus } from "../progress/reports.ts";
import { CampaignLogs } from "./campaign-logs.ts";
import { CampaignStatuses } from "./campaign-statuses.ts";
import type { LogBudget } from "./log-shares.ts";
import { MemberPoll, type PollParts } from "./member-poll.ts";
import { type OwnParts, OwnReports } from "./own-reports.ts";
import { campaignOf, type IntakeParts, ReportIntake } from "./report-intake.ts";
import type { ReportStore } from "./report-store.ts";

export interface ExchangeParts
  extends Pick<OwnParts, "keys" | "fence" | "failed">,
    Pick<IntakeParts, "current" | "calls" | "rejected" | "refused">,
    Pick<PollParts, "watches" | "unreachable"> {
  readonly store: ReportStore;
  /** How often a node has moved since it had this id. */
  readonly movesSince: (nodeId: string) => number;
  /** Called when there is something new for the other members. @returns a higher revision than ever before */
  readonly revise: () => number;
  /** Called when there may be something new for the readers in this archive. */
  readonly changed: (name: string) => void;
}

/** A member that neither responds nor fails holds this archive up for no longer. */
const CATCH_UP_MS = 15_000;
const ACKNOWLEDGEMENT_MS = 5_000;

/** Sites that wait for approval bring no room, or an owner could take any amount by adding some. */
function budgetOf({ sites, approved, members }: HeldCampaign): LogBudget {
  return { sites: sites.countUpTo(approved), members };
}

export class CampaignExchange {
  readonly logs: CampaignLogs;
  readonly statuses: CampaignStatuses;
  readonly own: OwnReports;
  readonly #parts: ExchangeParts;
  readonly #intake: ReportIntake;
  readonly #polls = new Map<string, { readonly poll: MemberPoll; readonly stop: AbortController }>();
  readonly #running = new Set<Promise<void>>();
  #held: HeldCampaign;
  #budget: LogBudget;
  #revision = 0;
  #isLoaded = false;
  #isCaughtUp = false;
  #catchingUp: Timer | undefined;
  #acknowledging: Timer | undefined;

  constructor(held: HeldCampaign, parts: ExchangeParts) {
    this.#parts = parts;
    this.#held = held;
    this.#budget = budgetOf(held);
    const common = {
      ...parts,
      nodeId: this.#nodeId,
      leaseMs: () => this.#held.definition.lease_seconds * 1000,
      changed: this.#revise,
    };
    this.logs = new CampaignLogs({ ...common, budget: () => this.#budget, sites: () => this.#held.sites });
    this.statuses = new CampaignStatuses({ ...common, expired: this.#changed });
    const reports = { ...common, logs: this.logs, statuses: this.statuses };
    this.own = new OwnReports({ ...reports, campaign: () => campaignOf(this.#held), rewound: () => this.#askForAll() });
    this.#intake = new ReportIntake({
      ...reports,
      held: () => this.#held,
      outdated: () => this.own.renew(),
      progressed: (isFirst) => {
        this.#catchingUp?.cancel();
        this.#catchingUp &&= background.after(CATCH_UP_MS, this.#caughtUp, { ref: false });
        if (isFirst) this.#askForAll();
      },
    });
  }

  get held(): HeldCampaign {
    return this.#held;
  }

  /** Of the last change. */
  get revision(): number {
    return this.#revision;
  }

  get isLoaded(): boolean {
    return this.#isLoaded;
  }

  get isCaughtUp(): boolean {
    return this.#isCaughtUp;
  }

  get isAcknowledged(): boolean {
    const { version, at } = this.own.claims;
    if (performance.now() - at >= ACKNOWLEDGEMENT_MS) return true;
    return [...this.#polls].every(([peer, { poll }]) => {
      const heard = this.statuses.heard(peer);
      const isGone = heard !== undefined && (!heard.isLive || heard.status.state === "left");
      return poll.seen === undefined || poll.seen >= version || isGone;
    });
  }

  async load(): Promise<void> {
    this.statuses.restore(await this.logs.load());
    this.#isLoaded = true;
    this.#revise();
  }

  update(held: HeldCampaign): void {
    const before = this.#held;
    if (held === before) return;
    this.#held = held;
    const budget = budgetOf(held);
    if (!isDeepStrictEqual(budget, this.#budget)) this.#askForAll();
    this.#budget = budget;
    const isNew = held.definition.version !== before.definition.version || held.ended !== before.ended;
    if (isNew && this.#isOutOfTouch()) this.#catchUpAgain();
    if (held.definition.lease_seconds !== before.definition.lease_seconds) {
      this.own.renew();
      this.statuses.watchLeases();
    }
    this.#changed();
  }

  /** Polls these members, and no others. */
  follow(members: readonly string[]): void {
    this.endPolls(members);
    for (const peer of members) if (peer !== this.#nodeId() && !this.#polls.has(peer)) this.#poll(peer);
    if (!this.#isCaughtUp) this.#catchingUp ??= background.after(CATCH_UP_MS, this.#caughtUp, { ref: false });
    this.#polled();
  }

  endPolls(except: readonly string[] = []): void {
    for (const [peer, { stop }] of this.#polls) {
      if (except.includes(peer)) continue;
      stop.abort();
      this.#polls.delete(peer);
    }
  }

  /** If the campaign is held again, this archive must catch up again. */
  leave(): void {
    const last = this.heard().get(this.#nodeId())?.status;
    if (last !== undefined) this.publish({ ...last, state: "left", claims: [] });
    this.endPolls();
    this.#catchUpAgain();
  }

  /** Call it when a member has sent a request. */
  contacted(peer: string): void {
    this.#polls.get(peer)?.poll.wake();
  }

  heard(): ReadonlyMap<string, HeardStatus> {
    const heardOf = (member: string): HeardStatus | undefined => {
      const heard = this.statuses.heard(member, this.#polls.get(member)?.poll.outage);
      if (member !== this.#nodeId()) return heard;
      const status = this.own.status ?? heard?.status;
      return status && { ...heard, status, isLive: true, isSilent: false };
    };
    return new Map(
      this.#held.members.flatMap((member) => {
        const heard = heardOf(member);
        return heard === undefined ? [] : [[member, heard] as const];
      }),
    );
  }

  publish(status: MemberStatus): void {
    const { claims } = this.own;
    if (!this.own.publish(status)) return;
    if (claims !== this.own.claims) {
      this.#acknowledging?.cancel();
      this.#acknowledging = background.after(ACKNOWLEDGEMENT_MS + 10, this.#changed, { ref: false });
    }
    this.#changed();
  }

  async keepFrom(run: number): Promise<void> {
    if (await this.logs.keepFrom(run)) this.#askForAll();
  }

  async stop(): Promise<void> {
    this.endPolls();
    for (const timer of [this.#catchingUp, this.#acknowledging]) timer?.cancel();
    await Promise.all([...this.#running, this.own.stop()]);
    await Promise.all([this.logs.settled(), this.statuses.stop()]);
  }

  #poll(peer: string): void {
    const poll = new MemberPoll(peer, {
      ...this.#parts,
      intake: this.#intake,
      polled: this.#polled,
      outageChanged: this.#changed,
    });
    const stop = new AbortController();
    this.#polls.set(peer, { poll, stop });
    const running = poll.run(stop.signal).finally(() => this.#running.delete(running));
    this.#running.add(running);
  }

  /** A participant that was cut off or not invited learns of sites that the others may have finished meanwhile. */
  #isOutOfTouch(): boolean {
    const owner = this.#parts.current(this.#held.ref.owner);
    return owner !== this.#nodeId() && this.#polls.get(owner)?.poll.isFailing !== false;
  }

  #catchUpAgain(): void {
    this.#catchingUp?.cancel();
    this.#catchingUp = undefined;
    this.#isCaughtUp = false;
    for (const { poll } of this.#polls.values()) poll.tryAgain();
  }

  #askForAll(): void {
    for (const { poll } of this.#polls.values()) poll.askForAll();
  }

  readonly #polled = (): void => {
    if (!this.#isCaughtUp && [...this.#polls.values()].every(({ poll }) => poll.hasOutcome)) this.#caughtUp();
    if (performance.now() - this.own.claims.at < ACKNOWLEDGEMENT_MS) this.#changed();
  };

  readonly #caughtUp = (): void => {
    this.#catchingUp?.cancel();
    this.#catchingUp = undefined;
    this.#isCaughtUp = true;
    this.#changed();
  };

  readonly #revise = (): number => {
    this.#revision = this.#parts.revise();
    this.#changed();
    return this.#revision;
  };

  readonly #changed = (): void => this.#parts.changed(this.#held.name);

  readonly #nodeId = (): string => this.#parts.keys().nodeId;
}
