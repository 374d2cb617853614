/** Brings an archive that is rebuilt from its key back into its groups. It needs no invitation, because the lists still have it. */
import type { ArchiveServices } from "../../../archive/archive.ts";
import type { AuditLogService } from "../../../archive/edits/audit-log.ts";
import { editOf } from "../../../archive/settings/user-entries.ts";
import { cleanName } from "../../../contract/identity/peer-name.ts";
import { isAmong, type PresentId, type PresentNodeId } from "../../../contract/identity/present-id.ts";
import { GROUP_LIMITS, type GroupSetting } from "../../../contract/settings/groups.ts";
import { anySignal } from "../../../platform/lifecycle/any-signal.ts";
import { knownHolders } from "../../../protocol/collection-record.ts";
import {
  coordinatorOf,
  type GroupList,
  isListed,
  type SignedGroupList,
  standingOf,
} from "../../../protocol/group-list.ts";
import type { Peering } from "../../create-peering.ts";
import type { Rebuilt, RejoinGroups, UndecidedMembers } from "../../mirrors/recovery/rebuilt.ts";
import type { FederationSettings } from "../../settings/federation-settings.ts";
import type { FetchList, FetchMemberships, MemberStatuses } from "../interfaces.ts";
import { type MemberRecord, SELF } from "./member-records.ts";
import { joinsMark, type Roster } from "./roster.ts";
import type { Rosters } from "./rosters.ts";

interface RejoiningParts {
  readonly services: Pick<ArchiveServices, "settings">;
  readonly rosters: Rosters;
  readonly peers: Pick<Peering, "names">;
  readonly peerSettings: Pick<FederationSettings, "allowsUserEntries" | "ownName" | "peers">;
  readonly statuses: MemberStatuses;
  readonly changes: Pick<AuditLogService, "record">;
  readonly fetchList: FetchList;
  readonly fetchMemberships: FetchMemberships;
  readonly nodeId: () => PresentNodeId;
}

const ASK_MS = 5_000;

const placedIn = (id: string, { records }: Rebuilt) => records.filter(({ placement }) => placement?.group === id);

/** A record from before an entry joined by itself shows that it was not the first time. @returns the records that change */
function withoutPresumed({ records, recordOf }: Roster, placed: Rebuilt["records"]): ReadonlyMap<string, MemberRecord> {
  const reset = new Map<string, MemberRecord>();
  for (const [nodeId, { record }] of records) {
    const { approved, presumedAtMs = 0, ...rest } = record;
    if (approved === true && placed.some(({ version }) => version < presumedAtMs)) reset.set(nodeId, rest);
  }
  if (reset.size > 0) reset.set(SELF, { ...recordOf(SELF), returning: true });
  return reset;
}

/** Any member can sign a list that makes it the coordinator. Where holders disagree on that, an administrator is asked later. */
export function isPreferred(next: GroupList, held: GroupList, presentId: PresentId): boolean {
  const standing = standingOf(next, held, presentId);
  return standing === "newer" || (standing === "ignored" && standingOf(held, next, presentId) === "offer");
}

export class Rejoining {
  readonly #parts: RejoiningParts;
  /** Ids of the groups that were rejoined since the start. Records that arrive later add their approvals. */
  readonly #rejoined = new Set<string>();

  constructor(parts: RejoiningParts) {
    this.#parts = parts;
  }

  readonly rejoin: RejoinGroups = async (rebuilt, signal) => {
    const { rosters, fetchMemberships } = this.#parts;
    const { peer, records, choices } = rebuilt;
    const reported = choices === undefined ? [] : await fetchMemberships(peer, signal).catch(() => []);
    const ids = [...new Set([...records.flatMap(({ placement }) => placement?.group ?? []), ...reported])];
    const asking = ids.filter((id) => !this.#rosterOf(id)).map((id) => this.#newestList(id, rebuilt, signal));
    const lists = (await Promise.all(asking)).filter((one) => one !== undefined);
    using _permit = await rosters.lock();
    // The peer says how many groups there are, so that number must not multiply the offer.
    const space = Math.floor((choices?.space ?? 0) / Math.max(1, lists.length));
    for (const id of ids) {
      const [roster, signed] = [this.#rosterOf(id), lists.find(({ list }) => list.id === id)];
      if (roster !== undefined) await this.#addApprovals(roster, rebuilt);
      else if (signed !== undefined) await this.#enter(signed, space, rebuilt);
    }
    return ids
      .flatMap((id) => this.#rosterOf(id)?.members ?? [])
      .flatMap(({ nodeId, isRemoved }) => (isRemoved ? [] : nodeId));
  };

  readonly undecided: UndecidedMembers = () =>
    this.#parts.rosters
      .all()
      .filter(({ recordOf }) => recordOf(SELF).returning)
      .flatMap(({ members, recordOf }) =>
        members.flatMap(({ nodeId, isChosen }) => (isChosen || recordOf(nodeId).approved === false ? [] : nodeId)),
      );

  #rosterOf(id: string): Roster | undefined {
    return this.#parts.rosters.all().find(({ list }) => list?.id === id);
  }

  /** @returns `undefined` if no holder has one, or the newest has removed this archive */
  async #newestList(id: string, rebuilt: Rebuilt, signal: AbortSignal): Promise<SignedGroupList | undefined> {
    const { rosters, fetchList, nodeId } = this.#parts;
    const { presentId } = rosters;
    const holders = new Set([rebuilt.peer, ...placedIn(id, rebuilt).flatMap(knownHolders)].map(presentId));
    const limit = anySignal([signal, AbortSignal.timeout(ASK_MS)]);
    const received = await Promise.all([...holders].map((one) => fetchList(one, { id }, limit).catch(() => undefined)));
    const lists = received.flatMap((one) => (one && "signed" in one ? one.signed : []));
    if (lists.length === 0) return undefined;
    const newest = lists.reduce((held, next) => (isPreferred(next.list, held.list, presentId) ? next : held));
    const isRemoved = received.some(
      (one) => one && "notice" in one && standingOf(one.notice.notice, newest.list, presentId) === "newer",
    );
    return !isRemoved && isListed(newest.list, nodeId(), presentId) ? newest : undefined;
  }

  async #enter(signed: SignedGroupList, space: number, rebuilt: Rebuilt): Promise<void> {
    const { rosters, changes } = this.#parts;
    const { list } = signed;
    const { author = "" } = rebuilt.choices ?? {};
    const name = placedIn(list.id, rebuilt)[0]?.placement?.name ?? list.name;
    const existing = rosters.get(name);
    if (existing === undefined ? !this.#mayAdd(rebuilt) : !this.#mayReplace(existing, list)) return;
    const setting = existing?.setting ?? this.#entryFor(list, name, space);
    const own = { graceSeconds: list.grace_seconds, ...(setting.joins && { joins: joinsMark(setting.joins) }) };
    const { changed, edits } = this.#approvals({ setting, recordOf: () => ({}) }, list, rebuilt);
    // A coordinator would otherwise sign a list without its name.
    await this.#takeName(list, author);
    await rosters.store(rosters.of(setting), signed, {
      author,
      records: () => [...changed, [SELF, own]],
      edits: existing === undefined ? [editOf("groups", name, setting, author), ...edits] : edits,
    });
    this.#rejoined.add(list.id);
    await changes.record(author, { action: "join-group", subject: name });
  }

  async #addApprovals(roster: Roster, rebuilt: Rebuilt): Promise<void> {
    const signed = roster.isListed ? roster.held?.signed : undefined;
    if (signed === undefined) return;
    const reset = withoutPresumed(roster, placedIn(signed.list.id, rebuilt));
    const isBack = reset.size > 0 || roster.recordOf(SELF).returning === true;
    if (isBack) this.#rejoined.add(signed.list.id);
    if (rebuilt.choices === undefined && !this.#rejoined.has(signed.list.id)) return;
    const recordOf = (nodeId: string) => reset.get(nodeId) ?? roster.recordOf(nodeId);
    const { changed: approved, edits } = this.#approvals({ ...roster, recordOf }, signed.list, rebuilt);
    const changed = [...reset, ...approved];
    const { author = "" } = rebuilt.choices ?? {};
    if (isBack) await this.#takeName(signed.list, author);
    if (changed.length > 0) await this.#parts.rosters.store(roster, signed, { author, records: () => changed, edits });
  }

  #mayAdd({ choices }: Rebuilt): boolean {
    const { services, peerSettings } = this.#parts;
    const hasRoom = services.settings.list("groups").length < GROUP_LIMITS.groups;
    return choices !== undefined && peerSettings.allowsUserEntries && hasRoom;
  }

  /** On an empty volume, a founder's manifest founds a second group of the same name, in which nobody takes part. */
  #mayReplace({ setting, list, isCoordinator, members }: Roster, former: GroupList): boolean {
    const { rosters, statuses, nodeId: self } = this.#parts;
    // An entry that joins gets its list from the coordinator that it names.
    const isFounding = (setting.joins ?? setting.invitationFile ?? setting.leave) === undefined;
    if (!isFounding || rosters.presentId(former.founder) !== self()) return false;
    const isAlone = members.every(({ nodeId }) => statuses.of(setting.name, nodeId) === undefined);
    return list === undefined || (isCoordinator && isAlone && !this.#rejoined.has(list.id));
  }

  #entryFor(list: GroupList, name: string, space: number): GroupSetting {
    const nodeID = coordinatorOf(list);
    const isCoordinator = this.#parts.rosters.presentId(nodeID) === this.#parts.nodeId();
    return isCoordinator
      ? { name, space, graceSeconds: list.grace_seconds }
      : { name, space, joins: { nodeID, group: list.name } };
  }

  /**
   * Only approved members become custodians of a placement. Their approvals replace the peer entries that the rebuild has
   * added, which would approve every holder and outlast its removal.
   */
  #approvals({ setting, recordOf }: Pick<Roster, "setting" | "recordOf">, list: GroupList, rebuilt: Rebuilt) {
    const { rosters, peerSettings, nodeId: self } = this.#parts;
    const { presentId } = rosters;
    const { approve = [], author = "" } = rebuilt.choices ?? {};
    const custodians = placedIn(list.id, rebuilt).flatMap(({ placement }) => placement?.custodians ?? []);
    const isApproved = isAmong([...custodians, ...approve], presentId);
    const isDeclared = isAmong(setting.members?.map(({ nodeID }) => nodeID) ?? [], presentId);
    const isInEntry = isAmong(setting.approve ?? [], presentId);
    const isPartner = isAmong(rebuilt.records.filter((one) => !one.placement).flatMap(knownHolders), presentId);
    const added = peerSettings.peers.filter(
      ({ key, owner }) =>
        owner === "user" && rebuilt.added.has(key) && isListed(list, key, presentId) && !isPartner(key),
    );
    const others = list.members.map(({ node_id }) => presentId(node_id)).filter((id) => id !== self());
    const changed = others.flatMap((id): (readonly [string, MemberRecord])[] => {
      const endpoints = added.find(({ key }) => presentId(key) === id)?.value.endpoints;
      const noted = {
        ...(isDeclared(id) ? { declared: true } : isApproved(id) && !isInEntry(id) && { approved: true }),
        ...(endpoints && { endpoints }),
      };
      return Object.keys(noted).length === 0 ? [] : [[id, { ...noted, ...recordOf(id) }]];
    });
    return { changed, edits: added.map(({ key }) => editOf("peers", key, null, author)) };
  }

  async #takeName({ members }: GroupList, author: string): Promise<void> {
    const { services, rosters, peers, peerSettings, nodeId } = this.#parts;
    const name = cleanName(members.find(({ node_id }) => rosters.presentId(node_id) === nodeId())?.name);
    const chosen = peerSettings.ownName.value ?? services.settings.get("appearance", "name");
    // Peers are told the name on the pages, so it serves both.
    if (name !== undefined && chosen === undefined && name !== peers.names.announced())
      await services.settings.save("appearance", { name }, author);
  }
}
