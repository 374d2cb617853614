/** Takes the decisions of administrators about adoptions, and advances them as a role in the loop of each collection. */

import { isMirror } from "../../../archive/collections/mirror-states.ts";
import { handoverEdit } from "../../../archive/lifecycle/stored-handovers.ts";
import { WITHDRAWN_PAGE } from "../../../archive/withdrawals/withdrawn-pages.ts";
import { messageOf } from "../../../contract/coded-error.ts";
import { placedMembers } from "../../../contract/collections/placement.ts";
import { isAmong } from "../../../contract/identity/present-id.ts";
import { GROUP_LIMITS } from "../../../contract/settings/groups.ts";
import { DAY_MS } from "../../../contract/time-units.ts";
import type { Component } from "../../../platform/lifecycle/component.ts";
import type { CollectionCause, NodeState } from "../../../platform/lifecycle/node-state.ts";
import { Semaphore } from "../../../platform/limits/semaphore.ts";
import type { Requeue, Task } from "../../../platform/scheduling/reconcile-queue.ts";
import type { AdoptedCollection } from "../../../protocol/group-status.ts";
import { refOf, updateState } from "../../mirrors/follow/apply-record.ts";
import { MirrorError } from "../../mirrors/follow/errors.ts";
import type { Mirrors } from "../../mirrors/follow/mirrors.ts";
import { onFileChange } from "../../mirrors/loop/collection-events.ts";
import { CollectionProblems } from "../../mirrors/loop/collection-problems.ts";
import { GroupError } from "../errors.ts";
import type { HandoverParts } from "../handover/handovers.ts";
import type { Adoptions, HeldGroup } from "../interfaces.ts";
import { isRestrictedNow } from "../placement/gather-facts.ts";
import { adoptKept, adoptRestored } from "./adopting.ts";
import { type Claim, Claims, lastChangeOf } from "./claims.ts";
import { Gathering, type GatheringParts } from "./gathering.ts";
import { type Candidate, candidatesIn, laterHolderOf, ownAncestry } from "./orphans.ts";
import { giveWay, mayKnowTakedowns, requestTakedowns, type YieldingParts } from "./yielding.ts";

export type AdoptionParts = HandoverParts &
  GatheringParts &
  YieldingParts & { readonly mirrors: Pick<Mirrors, "checkAdoption">; readonly state: Pick<NodeState, "check"> };

/** Changes within this time share a run. */
const PAUSE_MS = 300;
/** Of the owners that one mirror has left. */
const MAX_LEFT = 16;
/** Afterwards, only the audit log has the loss. */
const LOSS_SHOWN_MS = 30 * DAY_MS;

const lossText = (name: string, files: number): string =>
  `"${name}" was adopted without ${files} of its files, which no remaining member has`;

export class GroupAdoptions implements Adoptions, Component {
  readonly name = "adoptions in groups";
  readonly gathering: Gathering;
  readonly #parts: AdoptionParts;
  readonly #problems: CollectionProblems;
  readonly #decisions = new Semaphore();
  /** The adopters of this archive's collections, by their names. */
  #contested: ReadonlyMap<string, readonly string[]> = new Map();
  /** By collection: the adopters that have been asked for all its takedowns. */
  readonly #requested = new Map<string, string>();
  /** The collections of a running decision. They are announced together, so that one confirmation covers them. */
  #unannounced: ReadonlySet<string> = new Set();
  #endRole: (() => Promise<void>) | undefined;

  constructor(parts: AdoptionParts) {
    this.#parts = parts;
    this.gathering = new Gathering(parts);
    this.#problems = new CollectionProblems(parts.report);
  }

  async start(): Promise<void> {
    const { memberships, statuses, services, loop, statusChanged } = this.#parts;
    const { handovers } = services.collectionList;
    const changed = (): void => {
      for (const name of this.#keys()) loop.queue.add(name, PAUSE_MS);
    };
    const withdrawn = (): void => {
      this.#requested.clear();
      for (const name of this.#contested.keys()) loop.queue.add(name, 10 * PAUSE_MS);
    };
    for (const source of [memberships, statuses, handovers]) source.onChange(changed);
    services.settings.onChange("collections", changed);
    handovers.onChange(statusChanged);
    services.edits.cached(WITHDRAWN_PAGE).onChange(withdrawn);
    onFileChange(services.holdings, withdrawn);
    this.#parts.state.check("handover-failed", () =>
      handovers.names().flatMap((name) => this.#shortfallOf(name) ?? []),
    );
    this.#parts.state.check("adopted-files-lost", () =>
      handovers.names().flatMap((collection) => {
        const { missing = 0, lostAtMs = 0 } = handovers.of(collection).gathering ?? {};
        const isShown = missing > 0 && Date.now() < lostAtMs + LOSS_SHOWN_MS;
        return isShown ? { collection, cause: lossText(collection, missing) } : [];
      }),
    );
    this.#endRole = loop.register("adoption", {
      keys: () => this.#keys(),
      reconcile: (name, signal) => this.#reconcile(name, signal),
    });
  }

  async stop(): Promise<void> {
    await this.#endRole?.();
  }

  readonly list: Adoptions["list"] = (group) => {
    const held = this.#parts.memberships.get(group);
    return (held?.state === "Member" || held?.state === "Leaving" ? candidatesIn(this.#parts, held) : []).flatMap(
      ({ isOrphan, claims, ...orphan }) => (isOrphan ? { ...orphan, adopters: claims.map(({ owner }) => owner) } : []),
    );
  };

  readonly adopt: Adoptions["adopt"] = async (group, member, author, signal) => {
    const { nodeId, nameOf, placed } = this.#parts;
    using _permit = await this.#decisions.acquire(undefined, signal);
    const held = this.#joined(group);
    if (held.state === "Leaving") throw new GroupError("SELF_LEAVING", { group });
    const orphans = candidatesIn(this.#parts, held).filter(({ owner }) => owner === member && owner !== nodeId());
    // The others have a new owner already.
    const open = orphans.filter(({ local, state }) => state === "open" && !placed.all.get(local)?.newOwner);
    await this.#adopt(held, open, author, signal);
    const adopted = this.#decidedAbout(member, "adoptions");
    if (adopted.length === 0) throw new GroupError("NOTHING_TO_ADOPT", { group, member: nameOf(member) });
    return adopted;
  };

  readonly adoptMirror: Adoptions["adoptMirror"] = async (local, author, signal) => {
    const { memberships, placed, services } = this.#parts;
    using _permit = await this.#decisions.acquire(undefined, signal);
    const held = memberships.get(placed.all.get(local)?.group ?? "");
    if (held?.state !== "Member" || !isMirror(services.mirrorStates.all.get(local))) return false;
    const orphans = candidatesIn(this.#parts, held).filter((one) => one.local === local);
    await this.#adopt(held, orphans, author, signal);
    return orphans.length > 0;
  };

  readonly confirm: Adoptions["confirm"] = async (group, { member, adopter }, author, signal) => {
    using _permit = await this.#decisions.acquire(undefined, signal);
    const details = { group, member: this.#parts.nameOf(member) };
    const orphans = candidatesIn(this.#parts, this.#joined(group)).filter(({ owner }) => owner === member);
    const chosen = orphans.flatMap((orphan) => {
      const claims = orphan.claims.filter(({ owner }) => owner === (adopter ?? owner));
      if (claims.length > 1 && orphan.state === "open") throw new GroupError("SEVERAL_ADOPTERS", details);
      return claims.slice(0, 1).map((claim) => ({ orphan, claim }));
    });
    for (const { orphan, claim } of chosen) await this.#confirm(orphan, claim, author, signal);
    const confirmed = chosen.length > 0 ? chosen.map(({ orphan }) => orphan.local) : this.#following(member, adopter);
    if (confirmed.length === 0) throw new GroupError("NOT_ADOPTED", details);
    return confirmed;
  };

  /** Whether a member claims this collection of this archive. */
  isContested(name: string): boolean {
    return this.#contested.has(name);
  }

  /** @param member - who is told; this archive's own id for everything */
  report(group: HeldGroup, member: string): AdoptedCollection[] {
    const { services, nodeId, presentId } = this.#parts;
    const { handovers } = services.collectionList;
    const isApproved = group.members.some((one) => one.nodeId === member && one.isApproved);
    const adopted = handovers.names().flatMap((collection) => {
      const { adoptions, gathering } = handovers.of(collection);
      const entry = services.settings.get("collections", collection)?.value;
      if (adoptions === undefined || entry?.group !== group.setting.name || this.#unannounced.has(collection))
        return [];
      const former = [...(gathering?.members ?? []), ...adoptions.map(({ owner }) => owner)];
      const knows = isApproved && isAmong([...former, ...placedMembers(entry.placement)], presentId)(member);
      return member === nodeId() || knows || !isRestrictedNow(this.#parts, entry) ? { collection, adoptions } : [];
    });
    return adopted.slice(0, GROUP_LIMITS.collections);
  }

  /** A refusal of one collection leaves all as they are. */
  async #adopt(group: HeldGroup, all: readonly Candidate[], author: string, signal: AbortSignal): Promise<void> {
    const { services, mirrors, loop, statusChanged } = this.#parts;
    const check = async (orphan: Candidate) => {
      const holder = laterHolderOf(this.#parts, group, orphan);
      if (holder !== undefined) {
        const reason = `${this.#parts.nameOf(holder)} has followed an earlier adopter, and may have later takedowns; let that member adopt, and confirm it here`;
        throw new MirrorError("NOT_ADOPTABLE", { name: orphan.local, reason });
      }
      const ref = refOf((!orphan.isRestored && services.mirrorStates.all.get(orphan.local)) || orphan);
      await this.gathering.ask(group, ref, signal);
      return { group, orphan, author, contact: await mirrors.checkAdoption(orphan.local, ref, signal) };
    };
    const checked = await Promise.all(all.filter(({ state }) => state !== "adopting").map(check));
    this.#unannounced = new Set(checked.map(({ orphan }) => orphan.local));
    try {
      for (const adopting of checked)
        await (adopting.orphan.isRestored ? adoptRestored : adoptKept)(this.#parts, adopting, signal);
    } finally {
      this.#unannounced = new Set();
      statusChanged();
      for (const { orphan } of checked) loop.queue.add(orphan.local);
    }
  }

  async #confirm({ owner, collection, local }: Candidate, claim: Claim, author: string, signal: AbortSignal) {
    const { services, records, loop, changes, nameOf } = this.#parts;
    const { mirrorStates, collectionList } = services;
    using _turn = await loop.queue.turn(local, signal);
    const state = mirrorStates.all.get(local);
    if (isMirror(state)) {
      const before = collectionList.handovers.of(local);
      const version = Math.max(Date.now(), lastChangeOf(records.get(refOf(state))?.record ?? state) + 1);
      const left = [...(before.left ?? []), { owner, collection, version }].slice(-MAX_LEFT);
      if (state.adopter?.owner === claim.owner && state.adopter.collection === claim.collection) return;
      await mirrorStates.save(local, { ...state, adopter: refOf(claim) }, handoverEdit(local, { ...before, left }));
    } else {
      await requestTakedowns(this.#parts, local, claim.owner, signal);
      await giveWay(this.#parts, local, claim);
    }
    const subject = `${local}: confirmed its adoption by ${nameOf(claim.owner)} (${claim.owner})`;
    await changes.record(author, { action: "hand-over-collection", collection: local, subject });
  }

  /** The collections of a member that this archive has adopted, or whose adoption it has confirmed. */
  #decidedAbout(member: string, decision: "adoptions" | "left"): readonly string[] {
    const { services, presentId } = this.#parts;
    const { handovers } = services.collectionList;
    return handovers.names().filter((name) => presentId(handovers.of(name)[decision]?.at(-1)?.owner ?? "") === member);
  }

  /** The mirrors that have changed from a member to an adopter, so that a confirmation can be repeated. */
  #following(member: string, adopter: string | undefined): readonly string[] {
    const { services, presentId } = this.#parts;
    return this.#decidedAbout(member, "left").filter((name) => {
      // A substitute has discarded its mirror.
      const state = services.mirrorStates.all.get(name);
      const owner = state && presentId((state.adopter ?? state).owner);
      return owner === undefined || (owner !== member && owner === (adopter ?? owner));
    });
  }

  #joined(group: string): HeldGroup {
    const held = this.#parts.memberships.get(group);
    if (held === undefined) throw new GroupError("UNKNOWN", { group });
    if (held.state !== "Member" && held.state !== "Leaving") throw new GroupError("NOT_JOINED", { group });
    return held;
  }

  #keys(): readonly string[] {
    const { services, memberships, statuses, presentId } = this.#parts;
    const { collectionList } = services;
    const contested = memberships.all().flatMap((group) => {
      const claims = new Claims(group, statuses, presentId);
      const own = claims.isEmpty ? [] : collectionList.own().filter((entry) => entry.group === group.setting.name);
      const adoptersOf = (name: string) => claims.offered(ownAncestry(this.#parts, name)).map(({ owner }) => owner);
      return own.map(({ name }) => [name, adoptersOf(name)] as const);
    });
    this.#contested = new Map(contested.filter(([, adopters]) => adopters.length > 0));
    const { handovers } = collectionList;
    const confirmed = [...services.mirrorStates.all].flatMap(([name, { adopter }]) => (adopter ? name : []));
    return [
      ...this.#contested.keys(),
      ...confirmed,
      ...handovers.names().filter((name) => handovers.of(name).gathering),
    ];
  }

  async #reconcile(name: string, signal: AbortSignal): Promise<Requeue> {
    if (this.#unannounced.has(name)) return undefined;
    const { services, memberships, loop, presentId } = this.#parts;
    await this.#endObsolete(name);
    const entry = services.settings.get("collections", name)?.value;
    const group = memberships.get(entry?.group ?? "");
    const task = group && this.gathering.taskFor(group, name);
    if (task === undefined) this.#problems.clear(name);
    loop.queue.setTask(name, "gather", task && this.#reporting(name, task));
    await this.#noteLoss(group, name);
    const adopters = ((group && this.#contested.get(name)) ?? []).filter(
      (id) => entry && mayKnowTakedowns(entry, id, presentId),
    );
    if (adopters.join() === (this.#requested.get(name) ?? "")) return undefined;
    this.#requested.set(name, adopters.join());
    try {
      for (const adopter of adopters) await requestTakedowns(this.#parts, name, adopter, signal);
    } catch (error) {
      this.#requested.delete(name);
      throw error;
    }
    return undefined;
  }

  async #noteLoss(group: HeldGroup | undefined, name: string): Promise<void> {
    const { services, changes } = this.#parts;
    const { gathering, ...state } = services.collectionList.handovers.of(name);
    if (group === undefined || gathering === undefined || gathering.lostAtMs !== undefined) return;
    const files = this.gathering.lossOf(group, name);
    if (files === 0) return;
    await services.edits.write(handoverEdit(name, { ...state, gathering: { ...gathering, lostAtMs: Date.now() } }));
    await changes.record("", { action: "adopt-collection", collection: name, subject: lossText(name, files) });
  }

  /** A confirmation ends with the claim, so that it never applies to a later one. */
  async #endObsolete(name: string): Promise<void> {
    const { services, memberships, statuses, placed, presentId } = this.#parts;
    const adopter = services.mirrorStates.all.get(name)?.adopter;
    if (adopter === undefined) return;
    const [group, id] = [memberships.get(placed.all.get(name)?.group ?? ""), presentId(adopter.owner)];
    // A substitute's mirror is being discarded.
    if (group === undefined) return;
    const isApproved = group.members.some((member) => member.nodeId === id && member.isApproved);
    const { health } = statuses.presenceOf(group.setting.name, id);
    const isWithdrawn = health === "connected" && new Claims(group, statuses, presentId).get(adopter) === undefined;
    if (!isApproved || health === "lost" || isWithdrawn) await updateState(services, name, { adopter: undefined });
  }

  /** The copy map knows only the files that have arrived. */
  #shortfallOf(collection: string): CollectionCause | undefined {
    const { services, memberships, nameOf } = this.#parts;
    const group = memberships.get(services.settings.get("collections", collection)?.value.group ?? "");
    const lack = group && this.gathering.shortfallOf(group, collection);
    if (lack === undefined) return undefined;
    const holders = lack.holders.map((nodeId) => nameOf(nodeId)).join(", ");
    const cause = `the adopted collection "${collection}" lacks ${lack.files} of its files; to get them, this archive needs room, and ${holders} must respond and confirm the adoption`;
    return { collection, cause };
  }

  #reporting(name: string, task: Task): Task {
    const run = async (signal: AbortSignal): Promise<"retry" | undefined> => {
      try {
        const result = await task.run(signal);
        this.#problems.clear(name);
        return result === "retry" ? result : undefined;
      } catch (error) {
        if (!signal.aborted) this.#problems.set(name, `cannot complete the adoption of "${name}": ${messageOf(error)}`);
        throw error;
      }
    };
    return { ...task, run };
  }
}
