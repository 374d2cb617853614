/** Gives the members of a campaign all its reports that this archive has, whoever has signed them. */
import { randomBytes } from "node:crypto";
import type { PeerCaller } from "../../../archive/caller.ts";
import { StateWaiters } from "../../../federation/mirrors/records/state-waiters.ts";
import {
  type LogPage,
  type LogQuery,
  type Summary,
  type SummaryQuery,
  tagOf,
} from "../../../protocol/campaign-report-messages.ts";
import type { CampaignExchange } from "./campaign-exchange.ts";

type Caller = Pick<PeerCaller, "nodeId">;

interface ServerParts {
  readonly exchanges: () => readonly CampaignExchange[];
  readonly current: (nodeId: string) => string;
}

export class ReportServer {
  readonly #parts: ServerParts;
  /** Revisions start again after a restart. */
  readonly #salt = randomBytes(12).toString("hex");
  readonly #waiting = new StateWaiters();
  #revision = 0;

  constructor(parts: ServerParts) {
    this.#parts = parts;
  }

  /** Ends the long polls of those who can see the change. @returns its revision */
  readonly revise = (): number => {
    this.#waiting.wake();
    this.#revision += 1;
    return this.#revision;
  };

  /** @returns `undefined` if there is no such campaign, or the caller must not know of it */
  readonly summary = (caller: Caller, query: SummaryQuery): Summary | undefined => {
    const exchange = this.#find(caller, query);
    if (exchange === undefined) return undefined;
    exchange.contacted(caller.nodeId);
    const [salt, revision] = query.since?.split(".") ?? [];
    const after = salt === this.#salt ? Number(revision) || 0 : 0;
    const have = new Set(query.have?.split("."));
    const statuses = exchange.held.members.flatMap((member) => exchange.statuses.of(member, after) ?? []);
    return {
      state: this.#stateFor(caller),
      statuses: statuses.filter((status) => !have.has(tagOf(status))).map(({ signed }) => signed),
      logs: [...exchange.logs.heads(after)],
      seen: exchange.statuses.of(caller.nodeId)?.version ?? 0,
    };
  };

  readonly page = (caller: Caller, query: LogQuery): LogPage | undefined =>
    this.#find(caller, query)
      ?.logs.get(query)
      ?.pageAfter(query.marks?.split(".") ?? []);

  /** Resolves when the state for this caller is another one, or when the signal aborts. */
  readonly nextState = (caller: Caller, state: string, signal: AbortSignal): Promise<string> =>
    this.#waiting.next(() => this.#stateFor(caller), state, signal);

  #stateFor(caller: Caller): string {
    const admitting = this.#admitting(caller);
    return `${this.#salt}.${Math.max(0, ...admitting.map(({ revision }) => revision))}.${admitting.length}`;
  }

  #find(caller: Caller, { owner, campaign, id }: SummaryQuery): CampaignExchange | undefined {
    const present = this.#parts.current(owner);
    return this.#admitting(caller).find(
      ({ held: { ref, definition } }) => ref.owner === present && ref.campaign === campaign && definition.id === id,
    );
  }

  #admitting({ nodeId }: Caller): readonly CampaignExchange[] {
    return this.#parts.exchanges().filter(({ isLoaded, held: { members, ended } }) => {
      const isOut = ended === "uninvited" || ended === "owner-untrusted";
      return isLoaded && !isOut && members.includes(nodeId);
    });
  }
}
