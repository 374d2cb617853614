/** The holder's role in the loop of a collection: observes a mirror, plans, applies the plan, and reports the outcome. */

import { isDeepStrictEqual } from "node:util";
import { messageOf } from "../../../contract/coded-error.ts";
import type { Component } from "../../../platform/lifecycle/component.ts";
import type { Logger } from "../../../platform/observability/logging.ts";
import type { Requeue } from "../../../platform/scheduling/reconcile-queue.ts";
import type { HolderReport } from "../../../protocol/collection-messages.ts";
import { addHolderEvents, type HolderEvents } from "../loop/collection-events.ts";
import type { CollectionRole } from "../loop/collection-loop.ts";
import { MirrorError } from "./errors.ts";
import { FirstContacts } from "./first-contacts.ts";
import { type HolderPlan, planMirror } from "./mirror-plan.ts";
import { MirrorViews, type ViewParts } from "./mirror-views.ts";
import type { PlacedMirrors } from "./placed-mirrors.ts";
import { RecordWatches, type WatchParts } from "./record-watches.ts";

export interface FollowerParts extends ViewParts, WatchParts, Pick<HolderEvents, "onPeersChange"> {
  readonly placed: PlacedMirrors;
  readonly logger: Pick<Logger, "warn">;
}

/** Of the last run. */
interface Outcome {
  /** `conflict`: why the entry has no effect. `failure`: why the record could not be applied. */
  readonly problem: { readonly conflict: string } | { readonly failure: string } | undefined;
  /** It waits for a file, or for its name to become free. */
  readonly isWaiting: boolean;
  /** The ids of the changes that wait for consent, and of the declined ones. */
  readonly changes: readonly string[];
  readonly report: HolderReport;
}

export class Follower implements Component, CollectionRole {
  readonly name = "mirrors";
  readonly views: MirrorViews;
  readonly watches: RecordWatches;
  readonly firstContacts: FirstContacts;
  readonly #parts: FollowerParts;
  readonly #outcomes = new Map<string, Outcome>();
  #endRole: (() => Promise<void>) | undefined;

  constructor(parts: FollowerParts) {
    this.#parts = parts;
    this.firstContacts = new FirstContacts(parts.services.settings);
    this.views = new MirrorViews(parts, (name) => this.watches.ofEntry(name));
    this.watches = new RecordWatches(parts, {
      reportOf: (name, hasEntry) => this.#reportOf(name, hasEntry),
      changed: (name) => this.views.refresh([name]),
      requested: this.firstContacts.note,
    });
  }

  /** Aborts when the node stops. */
  get lifetime(): AbortSignal {
    return this.#parts.loop.queue.lifetime;
  }

  async start(): Promise<void> {
    const { loop } = this.#parts;
    const waiting = () => [...this.#outcomes].flatMap(([name, { isWaiting }]) => (isWaiting ? name : []));
    this.views.refresh(this.keys());
    this.firstContacts.start();
    this.#endRole = loop.register("holder", this);
    addHolderEvents(loop, { ...this.#parts, views: this.views, waiting });
  }

  async stop(): Promise<void> {
    await this.#endRole?.();
  }

  readonly keys = (): readonly string[] => {
    const { settings, mirrorStates } = this.#parts.services;
    const entered = settings.list("mirrors").map(({ name }) => name);
    return [...new Set([...entered, ...mirrorStates.all.keys(), ...this.#outcomes.keys()])];
  };

  problemOf(name: string): Outcome["problem"] {
    return this.#outcomes.get(name)?.problem;
  }

  readonly reconcile = async (name: string, signal: AbortSignal): Promise<Requeue> => {
    if (!this.#exists(name) && !this.#outcomes.has(name)) return undefined;
    const { keeper } = this.#parts;
    const plan = planMirror(await keeper.observe(name, signal, this.watches.confirmedFor(name)));
    this.watches.set(name, plan.watches);
    const errors: unknown[] = [];
    for (const action of plan.actions)
      await keeper.apply(name, action, signal).catch((error: unknown) => errors.push(error));
    signal.throwIfAborted();
    // The other actions change what the name is bound to, so there is more to plan.
    if (errors.length === 0 && plan.actions.some(({ type }) => type !== "update")) return this.reconcile(name, signal);
    this.#report(name, plan, errors[0]);
    return errors.length === 0 ? undefined : "retry";
  };

  /** To the administrator, the other parts of the node, and the owner. */
  #report(name: string, { conflict, watches }: HolderPlan, error: unknown): void {
    const { services, keeper, logger } = this.#parts;
    const before = this.#outcomes.get(name);
    const outcome: Outcome = {
      problem: problemIn(conflict ?? error),
      isWaiting: conflict !== undefined || services.mirrorStates.all.get(name)?.isReplacing === true,
      changes: [...keeper.pendingOf(name).map(({ id }) => id), ...keeper.declinedOf(name).map(({ id }) => `-${id}`)],
      report: this.#reportOf(name, true),
    };
    if (this.#exists(name) || Object.values(watches).some(Boolean)) this.#outcomes.set(name, outcome);
    else this.#outcomes.delete(name);
    if (error !== undefined && !isDeepStrictEqual(problemIn(error), before?.problem))
      logger.warn({ err: error, mirror: name }, "cannot apply the record of a mirror");
    this.views.refresh([name], !isDeepStrictEqual(outcome.changes, before?.changes ?? []));
    if (!isDeepStrictEqual(outcome.report, before?.report)) this.watches.recheck(name);
  }

  #reportOf(name: string, hasEntry: boolean): HolderReport {
    const shortage = this.views.get(name)?.shortage?.reason;
    return { ...this.#parts.keeper.reportOf(name, hasEntry), ...(shortage && { shortage }) };
  }

  #exists(name: string): boolean {
    const { settings, mirrorStates } = this.#parts.services;
    return settings.get("mirrors", name) !== undefined || mirrorStates.all.has(name);
  }
}

function problemIn(error: unknown): Outcome["problem"] {
  if (error === undefined) return undefined;
  return error instanceof MirrorError ? { conflict: error.message } : { failure: messageOf(error) };
}
