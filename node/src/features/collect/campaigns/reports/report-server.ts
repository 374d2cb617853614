/** Gives the members of a campaign all its reports that this archive has, whoever has signed them. */

import { randomBytes } from "node:crypto";
import type { PeerCaller } from "../../../../archive/caller.ts";
import type { TagSource } from "../../../../federation/documents/document-tags.ts";
import { StateWaiters } from "../../../../federation/documents/state-waiters.ts";
import {
  type LogPage,
  type LogQuery,
  type Summary,
  type SummaryQuery,
  tagOf,
} from "../../../../protocol/campaign-report-messages.ts";
import type { CampaignExchange } from "./campaign-exchange.ts";

type Caller = Pick<PeerCaller, "nodeId">;

interface ServerParts {
  readonly exchanges: () => readonly CampaignExchange[];
  readonly current: (nodeId: string) => string;
}

export class ReportServer implements TagSource {
  readonly waiters = new StateWaiters();
  readonly #parts: ServerParts;
  /** Revisions start again after a restart. */
  readonly #salt = randomBytes(12).toString("hex");
  #revision = 0;

  constructor(parts: ServerParts) {
    this.#parts = parts;
  }

  /** Ends the long polls of those who can see the change. @returns its revision */
  readonly revise = (): number => {
    this.waiters.wake();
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
    const { state } = this.tagsFor(caller);
    return {
      state,
      tag: state,
      statuses: statuses.filter((status) => !have.has(tagOf(status))).map(({ signed }) => signed),
      logs: [...exchange.logs.heads(after)],
      seen: exchange.statuses.of(caller.nodeId)?.version ?? 0,
    };
  };

  readonly page = async (caller: Caller, query: LogQuery): Promise<LogPage | undefined> =>
    this.#find(caller, query)?.logs.page(query, query.marks?.split(".") ?? []);

  /** One tag stands for all reports. */
  tagsFor(caller: Caller): ReturnType<TagSource["tagsFor"]> {
    const admitting = this.#admitting(caller);
    const state = `${this.#salt}.${Math.max(0, ...admitting.map(({ revision }) => revision))}.${admitting.length}`;
    return { state, tags: new Set([state]) };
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
