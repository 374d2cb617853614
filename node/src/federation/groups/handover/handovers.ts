/** Advances the handovers from and to this archive, as a role in the loop of each collection. */

import { messageOf } from "../../../contract/coded-error.ts";
import type { Component } from "../../../platform/lifecycle/component.ts";
import { Semaphore } from "../../../platform/limits/semaphore.ts";
import { background } from "../../../platform/scheduling/background.ts";
import type { Requeue, Task } from "../../../platform/scheduling/reconcile-queue.ts";
import type { Acceptance } from "../../../protocol/group-status.ts";
import type { CollectionLoop } from "../../mirrors/loop/collection-loop.ts";
import { CollectionProblems } from "../../mirrors/loop/collection-problems.ts";
import type { CollectionRecords } from "../../mirrors/records/interfaces.ts";
import { GroupError } from "../errors.ts";
import type { Handovers, HeldGroup, Memberships } from "../interfaces.ts";
import { authorOf } from "../keeping/copy-upkeep.ts";
import { Giving, type GivingParts } from "./giving.ts";
import { type Accepted, Taking, type TakingParts } from "./taking.ts";

export type HandoverParts = GivingParts &
  TakingParts & {
    readonly records: Pick<CollectionRecords, "onChange">;
    readonly memberships: Memberships;
    readonly statusChanged: () => void;
    readonly loop: CollectionLoop;
    /** Gets the reason of a failure, and `undefined` when no handover fails any more. */
    readonly report: (problem: string | undefined) => void;
  };

/** An accepted offer of which this archive has all files. */
interface Ready extends Accepted {
  /** The catalog's next change, as of the check. */
  readonly until: Promise<void>;
}

/** Changes within this time share a run. */
const PAUSE_MS = 300;
/** Between two checks of all files of a record. */
const CHECK_PAUSE_MS = 3_000;

export class GroupHandovers implements Handovers, Component {
  readonly name = "handovers in groups";
  readonly #parts: HandoverParts;
  readonly #giving: Giving;
  readonly #taking: Taking;
  readonly #problems: CollectionProblems;
  /** Two mirrors must not be accepted under the same name. */
  readonly #naming = new Semaphore();
  /** By the name of the mirror. */
  readonly #ready = new Map<string, Ready>();
  #endRole: (() => Promise<void>) | undefined;

  constructor(parts: HandoverParts) {
    this.#parts = parts;
    this.#giving = new Giving(parts);
    this.#taking = new Taking(parts);
    this.#problems = new CollectionProblems(parts.report);
  }

  async start(): Promise<void> {
    const { memberships, statuses, records, services, loop } = this.#parts;
    const changed = (): void => {
      for (const name of this.#keys()) loop.queue.add(name, PAUSE_MS);
    };
    for (const source of [memberships, statuses, records, services.collectionList.handovers]) source.onChange(changed);
    services.settings.onChange("collections", changed);
    this.#endRole = loop.register("handover", {
      keys: () => this.#keys(),
      reconcile: (name, signal) => this.#reconcile(name, signal).catch(this.#failed(name, signal)),
    });
  }

  async stop(): Promise<void> {
    await this.#endRole?.();
  }

  readonly list: Handovers["list"] = (group) => {
    const held = this.#parts.memberships.get(group);
    return held === undefined ? [] : [...this.#taking.list(held), ...this.#giving.list(held)];
  };

  readonly check: Handovers["check"] = (group, to, collection) => {
    const held = this.#named(group);
    if (collection === undefined) this.#giving.checkMember(held, to);
    else this.#giving.check(this.#joined(group), collection, to);
  };

  readonly offer: Handovers["offer"] = async (group, collection, to, author) => {
    using _turn = await this.#parts.loop.queue.turn(collection);
    this.check(group, to, collection);
    await this.#giving.offer(this.#named(group), collection, to, author);
  };

  readonly cancel: Handovers["cancel"] = async (group, collection, author) => {
    using _turn = await this.#parts.loop.queue.turn(collection);
    this.#joined(group);
    await this.#giving.cancel(collection, author);
  };

  readonly accept: Handovers["accept"] = async (group, { mirror, as }, author, signal) => {
    using _turn = await this.#parts.loop.queue.turn(mirror, signal);
    using _permit = await this.#naming.acquire(undefined, signal);
    return await this.#taking.accept(this.#joined(group), mirror, as, author, signal);
  };

  /** @param member - who is told; this archive's own id for everything */
  report(group: string, member: string): Acceptance[] {
    const isTold = (owner: string) => member === owner || member === this.#parts.nodeId();
    return [...this.#ready.values()]
      .filter((ready) => ready.group.setting.name === group && isTold(ready.owner))
      .map(({ record, offer, as }) => ({ collection: record.collection, since: offer.since, as }));
  }

  #named(group: string): HeldGroup {
    const held = this.#parts.memberships.get(group);
    if (held === undefined) throw new GroupError("UNKNOWN", { group });
    return held;
  }

  #joined(group: string): HeldGroup {
    const held = this.#named(group);
    if (held.state === "Leaving") throw new GroupError("SELF_LEAVING", { group });
    if (held.state !== "Member") throw new GroupError("NOT_JOINED", { group });
    return held;
  }

  #groups(): readonly HeldGroup[] {
    return this.#parts.memberships.all().filter(({ state }) => state === "Member" || state === "Leaving");
  }

  #keys(): readonly string[] {
    const { collectionList } = this.#parts.services;
    const open = collectionList.handovers.names().filter((name) => {
      const { handover } = collectionList.stateOf(name);
      return handover?.takingAs !== undefined || handover?.giving === "offered";
    });
    return [...open, ...this.#ready.keys(), ...this.#groups().flatMap((group) => this.#giving.concerned(group))];
  }

  async #reconcile(name: string, signal: AbortSignal): Promise<Requeue> {
    const { memberships, services, loop } = this.#parts;
    await this.#giving.endObsolete(name, memberships.all());
    await this.#taking.endObsolete(name, signal);
    for (const group of this.#groups()) await this.#giving.advance(group, name, authorOf(group.setting));
    const [accepted] = this.#groups().flatMap((group) => this.#taking.acceptedIn(group, name) ?? []);
    const ready = this.#ready.get(name);
    if (ready?.offer.since !== accepted?.offer.since) this.#setReady(name, undefined);
    const isChecked =
      ready?.record === accepted?.record &&
      ready?.owner === accepted?.owner &&
      ready?.until === services.holdings.nextChange();
    if (accepted === undefined || isChecked) this.#problems.clear(name);
    if (!isChecked) loop.queue.setTask(name, "take over", accepted && this.#takeOver(accepted, signal));
    return undefined;
  }

  /** A new record ends only the pause, because the change of owner must not be interrupted. */
  #takeOver(accepted: Accepted, lifetime: AbortSignal): Task {
    const { local, group, record } = accepted;
    const run = async (signal: AbortSignal): Promise<void> => {
      const until = this.#parts.services.holdings.nextChange();
      const isReady = await this.#taking
        .advance(accepted, authorOf(group.setting), lifetime)
        .catch(this.#failed(local, lifetime));
      this.#setReady(local, isReady ? { ...accepted, until } : undefined);
      this.#problems.clear(local);
      await background.pause(CHECK_PAUSE_MS, { signal });
    };
    return { input: record, run };
  }

  #setReady(name: string, ready: Ready | undefined): void {
    if (ready !== undefined) this.#ready.set(name, ready);
    if (ready !== undefined || this.#ready.delete(name)) this.#parts.statusChanged();
  }

  /** Reports the error, and passes it on to the queue. */
  #failed(name: string, signal: AbortSignal): (error: unknown) => never {
    return (error) => {
      if (!signal.aborted)
        this.#problems.set(name, `cannot complete the handover of a collection: ${messageOf(error)}`);
      throw error;
    };
  }
}
