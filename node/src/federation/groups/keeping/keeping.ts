/** Keeps the collections of other members: plans again whenever they, the group or the stored files have changed. */
import { isDeepStrictEqual } from "node:util";
import { messageOf } from "../../../contract/coded-error.ts";
import type { PendingConsent } from "../../../contract/reports/mirror-status.ts";
import type { Component } from "../../../platform/lifecycle/component.ts";
import { ReconcileQueue, type Requeue } from "../../../platform/scheduling/reconcile-queue.ts";
import type { CopyMapService } from "../../copy-map/copy-map-service.ts";
import type { Mirrors } from "../../mirrors/follow/mirrors.ts";
import type { PlacedCopy } from "../../mirrors/follow/placed-mirrors.ts";
import { onFileChange } from "../../mirrors/loop/collection-events.ts";
import type { CopyKeeping } from "../../sync/replication/copy-keeping.ts";
import { GroupError } from "../errors.ts";
import type { HeldGroup, Keeping, KeptCopy, Memberships } from "../interfaces.ts";
import { authorOf, type Exit, giveConsents, giveUpCopy, possibleExit, type UpkeepParts } from "./copy-upkeep.ts";
import { type HoldingParts, holdingsOf, mirrorName } from "./holdings.ts";
import { awaitsConsent, type EvidenceParts, OtherCopies } from "./other-copies.ts";
import { OutdatedRequests } from "./outdated-requests.ts";
import { type Decision, type GroupPlan, hasFiles, planKeeping } from "./plan.ts";
import { holdersWithoutOwner } from "./roles.ts";
import { coarse } from "./space-plan.ts";
import { StoredCopies, type StoredCopiesParts } from "./stored-copies.ts";

export interface KeepingParts extends HoldingParts, UpkeepParts, EvidenceParts {
  readonly records: StoredCopiesParts["records"];
  readonly copyMap: EvidenceParts["copyMap"] & Pick<CopyMapService, "subscribe">;
  readonly services: HoldingParts["services"];
  readonly memberships: Memberships;
  readonly mirrors: UpkeepParts["mirrors"] & Pick<Mirrors, "followed" | "discard" | "declinedOf">;
  readonly promises: Pick<CopyKeeping, "lastPromiseIn" | "stopPromising">;
  /** Makes a mirror ask its sources for their files. */
  readonly compare: (mirror: string) => void;
  /** Gets the reason of a failed pass, and `undefined` after one that succeeded. */
  readonly report: (problem: string | undefined) => void;
}

interface Planned extends GroupPlan {
  readonly copies: readonly KeptCopy[];
  readonly isOpen: boolean;
  /** The released copies for which enough others are verified. */
  readonly spare: ReadonlySet<Decision>;
  /** The offer that it was planned for. */
  readonly space: number;
}

/** Changes within this time share a pass. */
const PAUSE_MS = 300;
/** While files are copied or replaced, which not every event shows. It grows while no file arrives. */
const BUSY = { minMs: 3_000, maxMs: 60_000 } as const;
/** The only key: all copies share the volume, the offered space and the free names, so they are planned together. */
const ALL = "";

export class GroupKeeping implements Keeping, Component {
  readonly name = "copies for groups";
  readonly #parts: KeepingParts;
  readonly #stored: StoredCopies;
  readonly #outdated = new OutdatedRequests();
  readonly #queue: ReconcileQueue;
  readonly #listeners = new Set<() => void>();
  #plans: ReadonlyMap<string, Planned> = new Map();
  #filesChangedMs = Number.NEGATIVE_INFINITY;

  constructor(parts: KeepingParts) {
    this.#parts = parts;
    this.#stored = new StoredCopies(parts);
    this.#queue = new ReconcileQueue({
      keys: () => [ALL],
      reconcile: (_key, signal) => this.#reconcile(signal),
      onError: (error) =>
        parts.report(`cannot update the copies that this archive keeps for its groups: ${messageOf(error)}`),
    });
  }

  async start(): Promise<void> {
    const { memberships, statuses, mirrors, placed, services, copyMap } = this.#parts;
    const wake = () => this.#queue.add(ALL, PAUSE_MS);
    for (const source of [memberships, statuses, mirrors.followed, placed, services.mirrorStates])
      source.onChange(wake);
    copyMap.subscribe(() => {
      if ([...this.#plans.values()].some(({ copies }) => copies.some(({ state }) => state === "released"))) wake();
    });
    onFileChange(services.holdings, () => {
      this.#filesChangedMs = performance.now();
      this.#queue.add(ALL, 1_000);
    });
    this.#queue.start();
  }

  stop(): Promise<void> {
    return this.#queue.stop();
  }

  readonly onChange: Keeping["onChange"] = (listener) => {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  };

  readonly isReady: Keeping["isReady"] = (group) => this.#plans.has(group);

  readonly all: Keeping["all"] = (group) => this.#plans.get(group)?.copies ?? [];

  readonly report: Keeping["report"] = (group, member) => {
    const plan = this.#plans.get(group);
    const kept = this.all(group).map(
      ({ owner, collection, local = "", state, bytes, known, signedMembers: signed = [] }) => {
        const knows = [this.#parts.nodeId(), owner, ...known.holders, ...known.substitutes, ...signed].includes(member);
        // An owner that is blocked, or has taken the collection out of the group, no longer says that it is restricted.
        const { access = "Public" } = this.#parts.services.mirrorStates.all.get(local)?.rules ?? {};
        return { owner, ...((knows || (!known.restricted && access === "Public")) && { collection }), state, bytes };
      },
    );
    const owner = member === this.#parts.nodeId() ? "" : member;
    const { space = 0, used = 0 } = plan ?? {};
    return { space, used, available: plan?.isOpen === true ? plan.availableTo(owner) : 0, kept };
  };

  readonly leaving: Keeping["leaving"] = (group) => {
    const { memberships, services, placed } = this.#parts;
    const { leave } = memberships.get(group)?.setting ?? {};
    const plan = this.#plans.get(group);
    if (leave === undefined || plan?.isOpen !== false) return undefined;
    const remaining = plan.decisions.filter(isStillNeeded);
    const done = plan.decisions.filter(({ copy }) => copy?.role === "replaced");
    const remainingBytes = remaining.reduce((sum, { holding }) => sum + holding.stored, 0);
    // A collection that is signed over becomes a copy, which is needed until it is verified elsewhere.
    const planned = new Set(plan.decisions.map(({ holding }) => holding.local));
    const signedOver = [...placed.all].filter(
      ([name, copy]) => copy.group === group && copy.wasOwn && !planned.has(name),
    );
    const own = leave.to === undefined ? [] : services.collectionList.own().filter((entry) => entry.group === group);
    const count = remaining.length + signedOver.length + own.length;
    return { collections: count + done.length, remaining: count, remainingBytes };
  };

  readonly free: Keeping["free"] = async (group, local, author, signal) => {
    const { placed, mirrors } = this.#parts;
    const before = placed.all.get(local);
    const others = await this.#checkFree(group, local, signal);
    others.stopAsking();
    using _turn = await this.#queue.turn(ALL, signal);
    if (!hasSameRole(before, placed.all.get(local))) throw new GroupError("NOT_RELEASED", { group, local });
    using _leaving = this.#parts.promises.stopPromising(local);
    await this.#checkFree(group, local, signal, others);
    await mirrors.remove(local, "delete", author);
  };

  readonly checkFree: Keeping["checkFree"] = async (group, local, signal) => {
    await this.#checkFree(group, local, signal);
  };

  /** @returns the responses of the members @param asked - earlier ones */
  async #checkFree(group: string, local: string, signal: AbortSignal, asked?: OtherCopies): Promise<OtherCopies> {
    const held = this.#parts.memberships.get(group);
    if (held === undefined) throw new GroupError("UNKNOWN", { group });
    const { decisions } = planKeeping(held, await holdingsOf(this.#parts, this.#stored, held, signal), Date.now());
    const found = decisions.find(({ holding, state }) => holding.local === local && state === "released");
    // The other members must not count on it any more.
    const isAnnounced = this.all(group).some((copy) => copy.local === local && copy.state === "released");
    if (found === undefined || !isAnnounced) throw new GroupError("NOT_RELEASED", { group, local });
    const promise = await this.#parts.promises.lastPromiseIn(local, signal);
    if (promise !== undefined) throw new GroupError("PROMISED", { local, ...promise });
    const others = asked ?? new OtherCopies(this.#parts, held, signal);
    if (await others.areConfirmed(found.holding, "delete")) return others;
    const isAsked = awaitsConsent(found.holding) && (this.#parts.mirrors.pendingOf(local)?.length ?? 0) > 0;
    throw new GroupError(isAsked ? "CONSENT_PENDING" : "STILL_NEEDED", { local });
  }

  readonly checkDeletions: Keeping["checkDeletions"] = async (group, signal) => {
    const held = this.#parts.memberships.get(group);
    if (held?.id === undefined) return [];
    const { decisions } = planKeeping(held, await holdingsOf(this.#parts, this.#stored, held, signal), Date.now());
    const others = new OtherCopies(this.#parts, held, signal);
    const stays = async (decision: Decision, local: string): Promise<boolean> => {
      const { holding } = decision;
      if (!["Member", "Leaving"].includes(held.state) || holding.otherEntry !== undefined) return true;
      if (await others.areVerified(holding, "delete")) return false;
      if (!awaitsConsent(holding)) return !isStillNeeded(decision);
      if (this.#parts.mirrors.pendingOf(local)?.some(reducesCopies)) throw new GroupError("CONSENT_PENDING", { local });
      return true;
    };
    const copies = [];
    for (const decision of decisions.filter(({ holding, copy }) => copy !== undefined && hasFiles(holding))) {
      const { local = "" } = decision.holding;
      const isPromised = await this.#awaitsPromise("delete", decision, signal);
      copies.push({ local, stays: await stays(decision, local), isPromised });
    }
    return copies;
  };

  async #reconcile(signal: AbortSignal): Promise<Requeue> {
    const { memberships, report } = this.#parts;
    const groups = memberships.all().filter(({ id }) => id !== undefined);
    const failures = new Map<HeldGroup, unknown>();
    const plans = await this.#planAll(groups, failures, signal);
    const before = this.#plans;
    this.#plans = plans;
    if (!isDeepStrictEqual(essenceOf(before), essenceOf(plans))) for (const listener of this.#listeners) listener();
    for (const group of groups.filter((one) => !failures.has(one)))
      await this.#keepUp(group, signal).catch((error: unknown) => failures.set(group, error));
    if (failures.size > 0) throw [...failures.values()][0];
    report(undefined);
    const isBusy = [...plans.values()].some(({ isOpen, decisions, spare }) =>
      decisions.some(
        (one) => one.state === "copying" || (isOpen ? mayBecomeSpare(one) && !spare.has(one) : isStillNeeded(one)),
      ),
    );
    const quietMs = performance.now() - this.#filesChangedMs;
    return isBusy ? Math.min(BUSY.maxMs, Math.max(BUSY.minMs, quietMs / 10)) : undefined;
  }

  /** A group that fails keeps its last plan, and does not stop the others. @param failures - gets the errors */
  async #planAll(
    groups: readonly HeldGroup[],
    failures: Map<HeldGroup, unknown>,
    signal: AbortSignal,
  ): Promise<ReadonlyMap<string, Planned>> {
    const plans = new Map<string, Planned>();
    for (const group of groups) {
      const plan = await this.#plan(group, signal).catch((error: unknown) => {
        signal.throwIfAborted();
        failures.set(group, error);
        return this.#plans.get(group.setting.name);
      });
      if (plan !== undefined) plans.set(group.setting.name, plan);
    }
    await this.#limitToVolume(plans);
    return plans;
  }

  /** Does what is due for the stored copies, and leaves to a task what the members must confirm. */
  async #keepUp(group: HeldGroup, signal: AbortSignal): Promise<void> {
    const { areVerified } = new OtherCopies(this.#parts, group, signal);
    const due: Decision[] = [];
    for (const decision of this.#plans.get(group.setting.name)?.decisions ?? []) {
      if (await giveConsents(this.#parts, group, decision.holding)) continue;
      const exit = await possibleExit(group, decision, areVerified);
      if (exit === "leave-at-once") await giveUpCopy(this.#parts, group, decision.holding.local ?? "", exit);
      else if (exit !== undefined && !(await this.#awaitsPromise(exit, decision, signal))) due.push(decision);
    }
    const input = due.map(({ holding }) => holding.key).join();
    const run = (until: AbortSignal) => this.#giveUp(group, due, until);
    this.#queue.setTask(ALL, group.setting.name, due.length === 0 ? undefined : { input, run });
  }

  /** Asks the members outside the turn, and then decides by the latest plan. */
  async #giveUp(asked: HeldGroup, due: readonly Decision[], signal: AbortSignal): Promise<"retry" | undefined> {
    const { memberships, placed } = this.#parts;
    const others = new OtherCopies(this.#parts, asked, signal);
    for (const decision of due) await possibleExit(asked, decision, others.areConfirmed);
    others.stopAsking();
    using _turn = await this.#queue.turn(ALL, signal);
    const { name } = asked.setting;
    const latest = new Map(this.#plans.get(name)?.decisions.map((one) => [one.holding.key, one]));
    let done = 0;
    for (const { holding, copy } of due) {
      const [group, decision, local] = [memberships.get(name), latest.get(holding.key), holding.local ?? ""];
      if (group === undefined || decision === undefined || !hasSameRole(copy, placed.all.get(local))) continue;
      const exit = await possibleExit(group, decision, others.areConfirmed);
      if (exit === undefined) continue;
      using _leaving = this.#parts.promises.stopPromising(local);
      if (await this.#awaitsPromise(exit, decision, signal)) continue;
      await giveUpCopy(this.#parts, group, local, exit);
      done += 1;
    }
    return done === due.length ? undefined : "retry";
  }

  async #awaitsPromise(exit: Exit, decision: Decision, signal: AbortSignal): Promise<boolean> {
    return exit === "delete" && (await this.#promisedUntil(decision, signal)) !== undefined;
  }

  async #promisedUntil({ holding }: Decision, signal: AbortSignal): Promise<string | undefined> {
    if (holding.local === undefined || !hasFiles(holding)) return undefined;
    return (await this.#parts.promises.lastPromiseIn(holding.local, signal))?.until;
  }

  /** The volume may have less room than the groups were offered. What was promised and is not copied yet needs some. */
  async #limitToVolume(plans: Map<string, Planned>): Promise<void> {
    let room = await this.#parts.services.intake.room.forCopies();
    for (const { used, decisions } of plans.values()) {
      room -= decisions.reduce((left, { holding }) => left - holding.stored - holding.withdrawn, used);
    }
    for (const [name, plan] of plans) {
      // The last plan of a failing group has its limit already.
      if (plan === this.#plans.get(name)) continue;
      plans.set(name, { ...plan, availableTo: (owner) => Math.min(plan.availableTo(owner), coarse(room)) });
    }
  }

  async #plan(group: HeldGroup, signal: AbortSignal): Promise<Planned> {
    const { placed, mirrors } = this.#parts;
    const holdings = await holdingsOf(this.#parts, this.#stored, group, signal);
    const plan = planKeeping(group, this.#outdated.without(group.setting.name, holdings), Date.now());
    this.#outdated.note(group.setting.name, plan.decisions);
    const chosen = new Set(placed.all.keys());
    const decisions = plan.decisions.map(({ holding, ...rest }): Decision => {
      const local = holding.local ?? (rest.copy && mirrorName(this.#parts, holding, chosen));
      if (local !== undefined) chosen.add(local);
      return { ...rest, holding: { ...holding, local } };
    });
    const changes = decisions.flatMap(({ holding: { local, before }, copy }): [string, PlacedCopy | null][] => {
      // An administrator may have removed the mirror meanwhile.
      const isCurrent =
        local !== undefined && (before === undefined || isDeepStrictEqual(placed.all.get(local), before));
      return isCurrent && !isDeepStrictEqual(copy, before) ? [[local, copy ?? null]] : [];
    });
    await placed.save(changes);
    for (const [local] of changes.filter(([, copy]) => copy === null))
      await mirrors.discard(local, authorOf(group.setting));
    const isOpen = group.state === "Member" && group.setting.leave === undefined;
    this.#followSources(group.setting.name, decisions);
    const others = new OtherCopies(this.#parts, group, signal);
    const spare = new Set<Decision>();
    for (const one of decisions)
      if (one.state === "released" && (await others.areVerified(one.holding, "delete"))) spare.add(one);
    const promised = new Map<Decision, string | undefined>();
    if (group.setting.leave?.deleteCopies === true)
      for (const one of decisions) promised.set(one, await this.#promisedUntil(one, signal));
    return {
      ...{ ...plan, decisions, isOpen, spare },
      space: group.setting.space,
      copies: decisions.flatMap((one) =>
        keptCopyOf(one, mirrors).map((copy) => ({
          ...copy,
          isAwaited: !isOpen && isStillNeeded(one),
          isSpare: spare.has(one),
          promisedUntil: promised.get(one),
        })),
      ),
    };
  }

  /** Mirrors in a group seldom poll, and a holder announces a file only to those whom it already knows to be holders. */
  #followSources(group: string, decisions: readonly Decision[]): void {
    const before = new Map(this.#plans.get(group)?.decisions.map(({ holding }) => [holding.key, holding]));
    for (const { holding, state } of decisions) {
      const { key, local = "", storedAtOthers } = holding;
      const hasGrown = storedAtOthers > (before.get(key)?.storedAtOthers ?? storedAtOthers);
      if (state === "copying" && hasGrown) this.#parts.compare(local);
    }
  }
}

/**
 * A released copy is waited for only as long as its owner can confirm that it may go, because no member responds to an
 * archive that has left. A deleted collection has no other copies to wait for.
 */
function isStillNeeded({ holding, copy }: Decision): boolean {
  if (holding.isHandingOver === true) return true;
  const isUnconfirmed = copy?.role === "holder" || (copy?.role === "released" && holding.isReported);
  return isUnconfirmed && holding.stored > 0 && !holding.isDeleted && holding.otherEntry === undefined;
}

/** If a copy was placed here again meanwhile, a member may have counted on it after responding. */
const hasSameRole = (before: PlacedCopy | undefined, now: PlacedCopy | undefined): boolean =>
  before?.role === now?.role && before?.sinceMs === now?.sinceMs;

const reducesCopies = ({ kind }: PendingConsent): boolean => kind === "fewerCopies" || kind === "deletions";

const mayBecomeSpare = ({ state, holding }: Decision): boolean =>
  state === "released" && holding.isSecured && !awaitsConsent(holding);

function keptCopyOf({ holding, copy, state }: Decision, mirrors: KeepingParts["mirrors"]): readonly KeptCopy[] {
  const { ownerId: owner, collection, local, stored: bytes, placement, self, signedMembers } = holding;
  if (state === undefined) return [];
  const isRefused = copy?.role === "refused";
  const changes = [...(mirrors.pendingOf(local ?? "") ?? []), ...mirrors.declinedOf(local ?? "")];
  const kept = {
    ...{ owner, collection, local: isRefused ? undefined : copy && local, state, bytes, signedMembers },
    ...(awaitsConsent(holding) && changes.some(reducesCopies) && { lacksConsent: true }),
  };
  if (holding.newOwner !== undefined) {
    const isDeclined = mirrors.declinedOf(local ?? "").some(({ kind }) => kind === "handover");
    return [
      { ...kept, ...holding.newOwner.ref, known: holding.newOwner.reported, ...(isDeclined && { state: "declined" }) },
    ];
  }
  if (!holding.owner.isLost) return [{ ...kept, known: placement }];
  const { verified: _outdated, ...signed } = placement;
  const holders = [...holdersWithoutOwner(holding).holders, ...(copy?.role === "holder" ? [self] : [])];
  const substitutes = placement.substitutes.filter((nodeId) => !holders.includes(nodeId));
  return [{ ...kept, known: { ...signed, holders: [...new Set([...placement.holders, ...holders])], substitutes } }];
}

const essenceOf = (plans: ReadonlyMap<string, Planned>) =>
  Array.from(plans, ([name, { space, used, availableTo, copies, isOpen, decisions }]) => ({
    ...{ name, space, used, copies, isOpen },
    available: availableTo(""),
    roles: decisions.map(({ copy }) => copy?.role),
  }));
