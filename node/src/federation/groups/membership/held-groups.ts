/** The groups as the other parts see them. It also declares their members as peers. */
import { isDeepStrictEqual } from "node:util";
import type { GroupState } from "../../../contract/reports/group-view.ts";
import { coordinatorOf } from "../../../protocol/group-list.ts";
import type { Peering } from "../../create-peering.ts";
import type { FederationSettings } from "../../settings/federation-settings.ts";
import type { HeldGroup, Keeping, Memberships } from "../interfaces.ts";
import { type DerivedPeers, graceSecondsOf, peersOf, type Roster, type RosterMember } from "./roster.ts";
import type { Rosters } from "./rosters.ts";

interface HeldGroupsParts {
  readonly rosters: Rosters;
  readonly peers: Pick<Peering, "trust" | "links">;
  readonly peerSettings: Pick<FederationSettings, "declareMembers">;
  readonly successorsOf: (roster: Roster) => readonly string[];
  readonly failed: (error: unknown) => void;
}

/** Why the background work of a group does not get on. */
export interface Setback {
  readonly message: string;
  /** Another attempt helps only after a change at the coordinator. */
  readonly isRefused?: boolean;
}

const removal = (adoptions = "they may have adopted its collections"): string =>
  `the coordinator has removed this archive, so its takedowns no longer reach the members; ${adoptions}; ask the coordinator for a new invitation to pass takedowns on and get collections back, or confirm the removal by removing the group here`;

export class HeldGroups implements Memberships {
  readonly #parts: HeldGroupsParts;
  readonly #listeners = new Set<() => void>();
  readonly #setbacks = new Map<string, Setback>();
  readonly #withoutSuccessor = new Set<string>();
  readonly #contacted = new Set<readonly RosterMember[]>();
  #keeping: Pick<Keeping, "leaving"> | undefined;
  #declared: DerivedPeers = { members: [], formerMembers: [], peers: [] };
  #all: readonly HeldGroup[] = [];
  #isStarted = false;
  #isRefreshing = false;
  #isOutdated = false;

  constructor(parts: HeldGroupsParts) {
    this.#parts = parts;
    parts.rosters.onChange(this.refresh);
  }

  readonly all = (): readonly HeldGroup[] => this.#all;
  readonly get = (group: string): HeldGroup | undefined => this.#all.find(({ setting }) => setting.name === group);

  readonly onChange = (listener: () => void): (() => void) => {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  };

  start(): void {
    this.#isStarted = true;
    this.refresh();
  }

  /** An archive has left once the copies that it keeps are verified elsewhere. */
  followLeaving(keeping: Pick<Keeping, "leaving" | "onChange">): void {
    this.#keeping = keeping;
    keeping.onChange(() => {
      if (this.#all.some(({ setting }) => setting.leave !== undefined)) this.refresh();
    });
  }

  /** @param source - the task that reports it */
  report(group: string, source: "joining" | "list" | "adoption", setback: Setback | undefined): void {
    const key = `${source} ${group}`;
    if (isDeepStrictEqual(this.#setbacks.get(key), setback)) return;
    if (setback === undefined) this.#setbacks.delete(key);
    else this.#setbacks.set(key, setback);
    this.refresh();
  }

  /** Lets this archive call the members of a group that it is about to join. */
  contact(members: readonly RosterMember[]): Disposable {
    this.#contacted.add(members);
    this.refresh();
    return {
      [Symbol.dispose]: () => {
        this.#contacted.delete(members);
        this.refresh();
      },
    };
  }

  /** A coordinator leaves without a handover if no member stays. */
  setHasNoSuccessor(group: string, hasNone: boolean): void {
    if (hasNone === this.#withoutSuccessor.has(group)) return;
    if (hasNone) this.#withoutSuccessor.add(group);
    else this.#withoutSuccessor.delete(group);
    this.refresh();
  }

  /** Declaring peers and calling listeners can call it again. */
  readonly refresh = (): void => {
    this.#isOutdated = true;
    if (!this.#isStarted || this.#isRefreshing) return;
    this.#isRefreshing = true;
    try {
      while (this.#isOutdated) {
        this.#isOutdated = false;
        const rosters = this.#parts.rosters.all();
        this.#declare(peersOf(rosters, [...this.#contacted].flat()));
        this.#publish(rosters);
      }
    } finally {
      this.#isRefreshing = false;
    }
  };

  #declare(derived: DerivedPeers): void {
    if (isDeepStrictEqual(derived, this.#declared)) return;
    const { peers, peerSettings } = this.#parts;
    const before = new Map(this.#declared.members.map((member) => [member.nodeID, member]));
    this.#declared = derived;
    peerSettings.declareMembers(derived);
    for (const member of derived.members) {
      if (!isDeepStrictEqual(member, before.get(member.nodeID))) peers.links.resetBackoff(member.nodeID);
    }
  }

  #publish(rosters: readonly Roster[]): void {
    const partners = this.#parts.rosters.partners();
    const all = rosters.map((roster) => {
      const [before, group] = [this.get(roster.setting.name), this.#heldGroup(roster, partners)];
      return before !== undefined && isDeepStrictEqual(before, group) ? before : group;
    });
    if (all.length === this.#all.length && all.every((group, at) => group === this.#all[at])) return;
    this.#all = all;
    for (const listener of [...this.#listeners]) {
      try {
        listener();
      } catch (error) {
        this.#parts.failed(error);
      }
    }
  }

  #heldGroup(roster: Roster, partners: ReadonlySet<string>): HeldGroup {
    const { rosters, peers, successorsOf } = this.#parts;
    const { setting, list, members } = roster;
    const setback = this.#setbacks.get(`joining ${setting.name}`) ?? this.#setbacks.get(`list ${setting.name}`);
    const state = this.#stateOf(roster, setback);
    return {
      ...{ setting, state },
      message:
        state === "Removed" ? removal(this.#setbacks.get(`adoption ${setting.name}`)?.message) : setback?.message,
      id: list?.id,
      coordinator: list && rosters.presentId(coordinatorOf(list)),
      ...(roster.hasNewIdentity && { hasNewIdentity: true }),
      successors: successorsOf(roster),
      graceSeconds: graceSecondsOf(roster),
      members: members.map(({ nodeId, addresses, isChosen, isRemoved }) => ({
        ...{ nodeId, addresses, isRemoved },
        // Neither an approval in another group nor a certificate counts.
        isApproved: peers.trust.isNamed(nodeId) && (isChosen || partners.has(nodeId)),
        isDeclined: roster.recordOf(nodeId).approved === false,
        ...(roster.recordOf(nodeId).givenUp && { isGivenUp: true }),
        isBlocked: rosters.isBlocked(nodeId),
      })),
    };
  }

  #stateOf({ setting, list, hasLeft, isListed, isCoordinator }: Roster, setback: Setback | undefined): GroupState {
    if (hasLeft || (list === undefined && setting.leave !== undefined)) return "Left";
    if (list === undefined) return setback?.isRefused === true ? "Refused" : "Joining";
    if (!isListed) return "Removed";
    if (setting.leave === undefined) return "Member";
    const mustHandOver = isCoordinator && !this.#withoutSuccessor.has(setting.name);
    return !mustHandOver && this.#keeping?.leaving(setting.name)?.remaining === 0 ? "Left" : "Leaving";
  }
}
