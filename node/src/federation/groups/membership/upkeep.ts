/** What a member does about a group's list without an administrator. */
import { isDeepStrictEqual } from "node:util";
import type { AuditLogService } from "../../../archive/edits/audit-log.ts";
import { isAmong, type PresentNodeId } from "../../../contract/identity/present-id.ts";
import { GROUP_LIMITS } from "../../../contract/settings/groups.ts";
import { TokenBuckets } from "../../../platform/limits/token-buckets.ts";
import { coordinatorOf, type ListedMember } from "../../../protocol/group-list.ts";
import { isAhead } from "../../../protocol/signed-versions.ts";
import type { Peering } from "../../create-peering.ts";
import { GroupError } from "../errors.ts";
import type { MemberStatuses } from "../interfaces.ts";
import type { Coordinator, ListChange } from "./coordinator.ts";
import type { HeldGroups } from "./held-groups.ts";
import { confirmed } from "./member-records.ts";
import type { ReceivedLists } from "./received-lists.ts";
import type { Roster } from "./roster.ts";
import type { Rosters } from "./rosters.ts";

interface UpkeepParts {
  readonly rosters: Rosters;
  readonly groups: HeldGroups;
  readonly received: ReceivedLists;
  readonly coordinator: Coordinator;
  readonly statuses: MemberStatuses;
  readonly peers: Pick<Peering, "names">;
  readonly changes: Pick<AuditLogService, "record">;
  readonly nodeId: () => PresentNodeId;
  readonly hasOrphans: (group: string, member: string) => boolean;
}

const CATCH_UP_MS = 30_000;
/** Between two checks whether a member that was given up can be removed. */
const SETTLE_MS = 5_000;
/** A member that has left stays listed for this long, so that the others hear it from the member itself. */
const FAREWELL_MS = 3_000;
/** A member whose address or name changes all the time must not fill the journals of the others. */
const REFRESH_RATE = { perSecond: 1 / 600, burst: 20 };

export class Upkeep {
  readonly #parts: UpkeepParts;
  readonly #refreshes = new TokenBuckets(REFRESH_RATE);
  /** By group and member: when it was first seen to have left. Monotonic. */
  readonly #leftAtMs = new Map<string, number>();
  /** The groups that this archive is no longer in. Their lists go when their entries do. */
  readonly #ended = new Set<string>();

  constructor(parts: UpkeepParts) {
    this.#parts = parts;
  }

  /** @returns when to run again, in milliseconds */
  async run(group: string): Promise<number | undefined> {
    const { rosters, groups } = this.#parts;
    const delayMs = rosters.get(group) === undefined ? undefined : await this.#keepUp(group);
    using _permit = await rosters.lock();
    // The list of any other group stays, because its entry may be missing by mistake.
    if (this.#ended.has(group) && rosters.get(group) === undefined) await rosters.forget(group, "");
    const state = groups.get(group)?.state;
    if (state === "Left" || state === "Removed") this.#ended.add(group);
    else this.#ended.delete(group);
    return delayMs ?? (groups.get(group)?.members.some(({ isGivenUp }) => isGivenUp) ? SETTLE_MS : undefined);
  }

  async #keepUp(group: string): Promise<number | undefined> {
    const { rosters, groups, received, coordinator } = this.#parts;
    const first = rosters.get(group);
    const isCurrent =
      first?.isCoordinator !== true || this.#plan(first) === undefined || (await coordinator.catchUp(first));
    using _permit = await rosters.lock();
    const message = isCurrent ? await received.acceptWaiting(group) : new GroupError("CATCHING_UP", { group }).message;
    groups.report(group, "list", message === undefined ? undefined : { message });
    if (!isCurrent) return CATCH_UP_MS;
    await this.#noteReturns(rosters.get(group));
    await this.#confirmDepartures(rosters.get(group));
    const roster = rosters.get(group);
    if (roster === undefined) return undefined;
    if (roster.isCoordinator) return await this.#coordinate(roster);
    const { joins, invitationFile, leave } = roster.setting;
    const isToFound = (roster.list ?? joins ?? invitationFile ?? leave) === undefined;
    if (isToFound) await coordinator.sign(roster, { add: this.#unlisted(roster) });
    return undefined;
  }

  async #coordinate(roster: Roster): Promise<number | undefined> {
    const { groups, coordinator } = this.#parts;
    const { name, leave } = roster.setting;
    groups.setHasNoSuccessor(name, leave !== undefined && this.#candidates(roster).length === 0);
    const change = this.#plan(roster);
    const farewellMs = this.#departures(roster).waiting ? FAREWELL_MS : undefined;
    // Only a connected member can confirm that the list is ahead.
    const clockMs = isAhead(roster.list?.version ?? 0, Date.now()) ? CATCH_UP_MS : undefined;
    if (change === undefined) return farewellMs ?? clockMs;
    // It has only just become necessary, and the members have not been asked.
    if (!coordinator.isCurrent(roster)) return 0;
    const waitMs = change === "refresh" ? this.#refreshes.take(name) : 0;
    if (waitMs > 0) return farewellMs ?? waitMs;
    await this.#apply(roster, change === "refresh" ? {} : change);
    return undefined;
  }

  /** @returns `refresh` if only names and addresses have changed */
  #plan(roster: Roster): ListChange | "refresh" | undefined {
    const { rosters, coordinator, statuses, nodeId: self } = this.#parts;
    const { setting, list, members, recordOf } = roster;
    if (list === undefined) return undefined;
    const declared = new Set(setting.members?.map(({ nodeID }) => rosters.presentId(nodeID)));
    const { due } = this.#departures(roster);
    // The entry decides about a declared member, so that one can also come back.
    const remove = members
      .filter(({ nodeId, isRemoved }) => !isRemoved && !declared.has(nodeId))
      .flatMap(({ nodeId }) =>
        recordOf(nodeId).declared || this.#isSettled(roster, nodeId) || due.includes(nodeId) ? nodeId : [],
      );
    const add = this.#unlisted(roster);
    const candidates = setting.leave === undefined ? [] : this.#candidates(roster).filter((id) => !remove.includes(id));
    const handOverTo = candidates.find((id) => statuses.presenceOf(setting.name, id).health === "connected");
    const content = coordinator.contentOf(roster);
    const idsOf = (all: readonly ListedMember[]) => new Set(all.map(({ node_id }) => node_id));
    const isChanged =
      coordinatorOf(list) !== self() ||
      coordinator.isMisdated(roster) ||
      content.grace_seconds !== list.grace_seconds ||
      !isDeepStrictEqual(idsOf(content.members), idsOf(list.members));
    if (isChanged || add.length + remove.length > 0 || handOverTo !== undefined) return { add, remove, handOverTo };
    const described = (all: readonly ListedMember[]) =>
      new Set(all.map((one) => [one.node_id, one.name, ...one.addresses].join(" ")));
    return isDeepStrictEqual(described(content.members), described(list.members)) ? undefined : "refresh";
  }

  async #apply(roster: Roster, change: ListChange): Promise<void> {
    const { coordinator } = this.#parts;
    await coordinator.sign(roster, change);
    for (const member of change.remove ?? []) await this.#log(roster, "remove-member", member);
    if (change.handOverTo !== undefined) await this.#log(roster, "change-coordinator", change.handOverTo);
  }

  /** The archives that the entry declares and the list lacks, as far as there is room. */
  #unlisted({ setting, members }: Roster): NonNullable<ListChange["add"]> {
    const { rosters, nodeId: self } = this.#parts;
    const listed = new Set([self(), ...members.flatMap(({ nodeId, isRemoved }) => (isRemoved ? [] : nodeId))]);
    return [...new Set(setting.members?.map(({ nodeID }) => rosters.presentId(nodeID)))]
      .filter((nodeId) => !listed.has(nodeId) && !rosters.isBlocked(nodeId))
      .slice(0, GROUP_LIMITS.members - listed.size)
      .map((nodeId) => ({ nodeId, noted: { declared: true } }));
  }

  /** The members that could take the role over, approved ones first. */
  #candidates({ setting: { name } }: Roster): readonly string[] {
    const { groups, statuses } = this.#parts;
    return (groups.get(name)?.members ?? [])
      .filter(({ nodeId, isRemoved, isBlocked }) => !isRemoved && !isBlocked && !statuses.of(name, nodeId)?.departure)
      .filter(({ nodeId }) => statuses.presenceOf(name, nodeId).health !== "lost")
      .toSorted((one, other) => Number(other.isApproved) - Number(one.isApproved))
      .map(({ nodeId }) => nodeId);
  }

  /** The listed members that say that they have left. */
  #departures({ setting: { name }, members }: Roster): { readonly due: readonly string[]; readonly waiting: boolean } {
    const nowMs = performance.now();
    const due: string[] = [];
    let waiting = false;
    for (const { nodeId } of members) {
      const key = `${name} ${nodeId}`;
      const hasLeft = this.#parts.statuses.of(name, nodeId)?.departure === "left";
      const atMs = this.#leftAtMs.get(key) ?? nowMs;
      if (hasLeft) this.#leftAtMs.set(key, atMs);
      else this.#leftAtMs.delete(key);
      if (hasLeft && nowMs - atMs >= FAREWELL_MS) due.push(nodeId);
      else waiting ||= hasLeft;
    }
    return { due, waiting };
  }

  /** An earlier removal would close the mirrors that still wait for their new owner. */
  #isSettled({ setting, recordOf }: Roster, member: string): boolean {
    return recordOf(member).givenUp === true && !this.#parts.hasOrphans(setting.name, member);
  }

  /** A member that was given up and responds again is removed only by a new decision. */
  async #noteReturns(roster: Roster | undefined): Promise<void> {
    if (roster === undefined) return;
    const { rosters, statuses } = this.#parts;
    for (const { nodeId } of roster.members) {
      const { givenUp, ...record } = roster.recordOf(nodeId);
      if (givenUp && statuses.presenceOf(roster.setting.name, nodeId).health === "connected")
        await rosters.note(roster, [[nodeId, record]], "");
    }
  }

  /** A member that has said itself that it has left needs no confirmation. Others can be confirmed in advance. */
  async #confirmDepartures(roster: Roster | undefined): Promise<void> {
    if (roster?.list === undefined) return;
    const { rosters, statuses } = this.#parts;
    const isConfirmed = isAmong(roster.setting.confirmRemovals ?? [], rosters.presentId);
    for (const { nodeId, isRemoved } of roster.members) {
      const hasLeft = statuses.of(roster.setting.name, nodeId)?.departure === "left";
      if (!isRemoved || !(hasLeft || isConfirmed(nodeId) || this.#isSettled(roster, nodeId))) continue;
      await rosters.note(roster, [[nodeId, confirmed(roster.recordOf(nodeId), roster.list.version)]], "");
      await this.#log(roster, "remove-member", nodeId);
    }
  }

  #log({ setting }: Roster, action: "remove-member" | "change-coordinator", member: string): Promise<void> {
    const { changes, peers } = this.#parts;
    return changes.record("", { action, subject: `${setting.name}: ${peers.names.inText(member)}` });
  }
}
