/** The changes that administrators make to groups. */
import { isDeepStrictEqual } from "node:util";
import type { ArchiveServices } from "../../../archive/archive.ts";
import type { AuditLogService, ChangeAction } from "../../../archive/edits/audit-log.ts";
import { SettingsError } from "../../../archive/errors.ts";
import { editOf } from "../../../archive/settings/user-entries.ts";
import { formatInvitation, invitationId } from "../../../contract/identity/invitation.ts";
import { cleanName } from "../../../contract/identity/peer-name.ts";
import { isAmong, type PresentNodeId } from "../../../contract/identity/present-id.ts";
import { entryProblem } from "../../../contract/settings/accept-entries.ts";
import { GROUP_LIMITS, type GroupSetting } from "../../../contract/settings/groups.ts";
import { coordinatorOf, type GroupList, isListed } from "../../../protocol/group-list.ts";
import type { Peering } from "../../create-peering.ts";
import { addressesOf, type Invitations } from "../../invitations/invitations.ts";
import type { FederationSettings } from "../../settings/federation-settings.ts";
import { GroupError } from "../errors.ts";
import type { GroupEditor, MemberStatuses } from "../interfaces.ts";
import type { Coordinator } from "./coordinator.ts";
import { type GroupInvitationText, type Joining, readGroupInvitation } from "./joining.ts";
import { confirmed, SELF } from "./member-records.ts";
import type { ReceivedLists } from "./received-lists.ts";
import type { Roster, RosterMember } from "./roster.ts";
import type { Rosters } from "./rosters.ts";

interface EditorParts {
  readonly services: Pick<ArchiveServices, "settings">;
  readonly peers: Pick<Peering, "names" | "trust">;
  readonly peerSettings: Pick<FederationSettings, "allowsUserEntries" | "peers">;
  readonly invitations: Pick<Invitations, "inviter" | "issued">;
  readonly changes: Pick<AuditLogService, "record">;
  readonly nodeId: () => PresentNodeId;
  readonly rosters: Rosters;
  readonly received: ReceivedLists;
  readonly coordinator: Coordinator;
  readonly joining: Joining;
  readonly statuses: MemberStatuses;
}

export class Editor implements GroupEditor {
  readonly #parts: EditorParts;

  constructor(parts: EditorParts) {
    this.#parts = parts;
  }

  readonly save: GroupEditor["save"] = async (setting, author) => {
    const { services, rosters, coordinator } = this.#parts;
    const { name, joins, invitationFile, leave } = setting;
    using _permit = await rosters.lock();
    const before = services.settings.get("groups", name)?.value;
    this.#checkEntry(setting);
    if (isDeepStrictEqual(before, setting)) return;
    const entry = editOf("groups", name, setting, author);
    if (before !== undefined) await services.settings.save("groups", setting, author);
    else {
      // An entry of the configuration may have left its list.
      await rosters.forget(name, author, ...((joins ?? invitationFile) === undefined ? [] : [entry]));
      if ((joins ?? invitationFile) === undefined)
        await coordinator.sign(rosters.of(setting), { author, edits: [entry] });
    }
    await this.#log(author, leave !== undefined && before?.leave === undefined ? "leave-group" : "save-group", name);
  };

  readonly invite: GroupEditor["invite"] = async (group, { name, lifetimeMs }, author) => {
    const { invitations } = this.#parts;
    const { list } = await this.#coordinated(group);
    if (list.members.length >= GROUP_LIMITS.members) throw new GroupError("FULL", { most: GROUP_LIMITS.members });
    const expires = lifetimeMs === undefined ? undefined : `${Math.floor(lifetimeMs / 1_000)}s`;
    const { row, secret, expiresMs } = await invitations.issued.issue({ name, expires }, author, {
      id: list.id,
      name: group,
    });
    const { collections: _shared, more_collections: _more, ...inviter } = invitations.inviter();
    const invitation = { ...inviter, group: { id: list.id, name: list.name }, secret, expires_at: expiresMs };
    return { text: formatInvitation(invitation), expiresAt: row.expires_at };
  };

  readonly inspect: GroupEditor["inspect"] = async (text, signal) => {
    const { rosters, joining, nodeId } = this.#parts;
    const invitation = readGroupInvitation(text);
    const suggestedName = this.#nameFor(invitation);
    this.#checkAllowed(suggestedName);
    const { list } = (await joining.present(invitation, true, signal)).signed;
    const members = list.members.map(({ node_id, name }) => ({
      nodeId: rosters.presentId(node_id),
      name: cleanName(name) ?? "",
    }));
    return {
      suggestedName,
      coordinator: rosters.presentId(coordinatorOf(list)),
      members: members.filter((member) => member.nodeId !== nodeId()),
    };
  };

  readonly join: GroupEditor["join"] = async (
    { invitation: text, name: wanted, approve, ...choices },
    author,
    signal,
  ) => {
    const { services, rosters, joining } = this.#parts;
    const invitation = readGroupInvitation(text);
    const name = this.#nameFor(invitation, wanted);
    const endpoints = [...addressesOf(invitation)];
    const joins = {
      nodeID: invitation.node_id,
      ...(endpoints.length > 0 && { endpoints }),
      group: invitation.group.name,
    };
    const setting: GroupSetting = { name, ...choices, joins };
    const declared = () => {
      const entry = services.settings.get("groups", name);
      if (entry === undefined || entry.owner === "user") this.#checkEntry(setting);
      return entry?.owner === "user" ? undefined : entry?.value;
    };
    // Everything that can be refused here is checked before the invitation is used up.
    declared();
    const held = rosters.get(name);
    const isRepeated = held?.recordOf(SELF).invitation === invitationId(invitation.secret);
    if (isRepeated && held.isListed) return name;
    if (approve !== undefined) await this.#checkDeselected(invitation, approve, signal);
    const { signed } = await joining.present(invitation, false, signal);
    using _permit = await rosters.lock();
    this.#nameFor(invitation, name);
    const entry = declared();
    const edits = entry === undefined ? [editOf("groups", name, setting, author)] : [];
    await joining.enter(rosters.of(entry ?? setting), signed, { invitation, approve, author, edits });
    await this.#log(author, "join-group", name, invitation.node_id);
    return name;
  };

  readonly approve: GroupEditor["approve"] = async (group, anyId, approved, author) => {
    const { rosters, peers, peerSettings } = this.#parts;
    using _permit = await rosters.lock();
    const roster = rosters.named(group);
    const { nodeId: member } = this.#memberOf(roster, anyId);
    if (approved && rosters.isBlocked(member)) throw new GroupError("BLOCKED", { member });
    const hasEntry = peerSettings.peers.some(
      ({ key, owner }) => owner !== "group" && rosters.presentId(key) === member,
    );
    const isOverruled = approved ? hasEntry && !peers.trust.isNamed(member) : this.#isPartner(member);
    if (isOverruled) throw new GroupError("OTHER_ENTRY", { member });
    const { presumedAtMs, ...record } = roster.recordOf(member);
    if (record.approved === approved && presumedAtMs === undefined) return;
    await rosters.note(roster, [[member, { ...record, approved }]], author);
    await this.#log(author, approved ? "approve-member" : "unapprove-member", group, member);
  };

  readonly removeMember: GroupEditor["removeMember"] = async (group, anyId, author) => {
    const { rosters, coordinator } = this.#parts;
    const member = rosters.presentId(anyId);
    const first = rosters.named(group);
    const isGone = !first.members.some(({ nodeId }) => nodeId === member);
    if (isGone && first.recordOf(member).confirmedIn !== undefined) return;
    if (!this.#memberOf(first, member).isRemoved) await this.#coordinated(group);
    using _permit = await rosters.lock();
    const roster = rosters.named(group);
    if (this.#memberOf(roster, member).isRemoved) {
      await rosters.note(roster, [[member, confirmed(roster.recordOf(member), roster.list?.version ?? 0)]], author);
    } else {
      if (!roster.isCoordinator) throw new GroupError("NOT_COORDINATOR", { group });
      if (roster.setting.members?.some(({ nodeID }) => rosters.presentId(nodeID) === member) === true)
        throw new GroupError("DECLARED", { group, member });
      await coordinator.sign(roster, { remove: [member], author });
    }
    await this.#log(author, "remove-member", group, member);
  };

  readonly giveUp: GroupEditor["giveUp"] = async (group, anyId, author) => {
    const { rosters } = this.#parts;
    using _permit = await rosters.lock();
    const [roster, member] = [rosters.named(group), rosters.presentId(anyId)];
    if (roster.recordOf(member).givenUp || !roster.members.some(({ nodeId }) => nodeId === member)) return;
    await rosters.note(roster, [[member, { ...roster.recordOf(member), givenUp: true }]], author);
    await this.#log(author, "give-up-member", group, member);
  };

  readonly setCoordinator: GroupEditor["setCoordinator"] = async (group, anyId, author) => {
    const { rosters, received, coordinator, nodeId } = this.#parts;
    const member = rosters.presentId(anyId);
    const isSelf = member === nodeId();
    const isCurrent = await coordinator.catchUp(rosters.named(group));
    using _permit = await rosters.lock();
    const roster = rosters.named(group);
    if (roster.list === undefined || !roster.isListed) throw new GroupError("NOT_JOINED", { group });
    const present = rosters.presentId(coordinatorOf(roster.list));
    const offer = received.offersFor(roster).get(member);
    if (member === present && (!isSelf || isCurrent)) return;
    if (offer !== undefined) await rosters.store(roster, offer, { author });
    else {
      if (isSelf) this.#checkVacancy(roster, present);
      else this.#checkHandover(roster, member, isCurrent);
      await coordinator.sign(roster, { handOverTo: member, author });
    }
    await this.#log(author, "change-coordinator", group, member);
  };

  readonly remove: GroupEditor["remove"] = async (group, author) => {
    const { services, rosters } = this.#parts;
    using _permit = await rosters.lock();
    if (services.settings.get("groups", group) === undefined) return;
    services.settings.checkOwner("groups", group);
    await rosters.forget(group, author, editOf("groups", group, null, author));
    await this.#log(author, "remove-group", group);
  };

  /** @throws {GroupError} unless this archive may sign the next list */
  async #coordinated(group: string): Promise<Roster & { readonly list: GroupList }> {
    const { rosters, coordinator } = this.#parts;
    const first = rosters.named(group);
    if (first.isCoordinator && !(await coordinator.catchUp(first))) throw new GroupError("CATCHING_UP", { group });
    const { list, ...roster } = rosters.named(group);
    if (list === undefined || !roster.isCoordinator) throw new GroupError("NOT_COORDINATOR", { group });
    return { ...roster, list };
  }

  #isPartner(nodeId: string): boolean {
    const { rosters, peers } = this.#parts;
    return rosters.partners().has(nodeId) && peers.trust.isNamed(nodeId);
  }

  /** A member with an entry of its own would be approved all the same. */
  async #checkDeselected(invitation: GroupInvitationText, approve: readonly string[], signal: AbortSignal) {
    const { rosters, joining } = this.#parts;
    const isChosen = isAmong(approve, rosters.presentId);
    const others = [...rosters.partners()].filter((nodeId) => !isChosen(nodeId) && this.#isPartner(nodeId));
    if (others.length === 0) return;
    const { list } = (await joining.present(invitation, true, signal)).signed;
    const member = others.find((nodeId) => isListed(list, nodeId, rosters.presentId));
    if (member !== undefined) throw new GroupError("OTHER_ENTRY", { member });
  }

  #checkVacancy({ setting: { name: group }, isCoordinator }: Roster, coordinator: string): void {
    const { rosters, statuses } = this.#parts;
    if (isCoordinator || rosters.isBlocked(coordinator)) return;
    const { health } = statuses.presenceOf(group, coordinator);
    if (health === "connected" || health === "unknown") throw new GroupError("COORDINATOR_PRESENT", { group });
  }

  #checkHandover(roster: Roster, member: string, isCurrent: boolean): void {
    const { rosters, statuses } = this.#parts;
    const { name: group } = roster.setting;
    if (this.#memberOf(roster, member).isRemoved) throw new GroupError("NOT_A_MEMBER", { group, member });
    if (rosters.isBlocked(member)) throw new GroupError("BLOCKED", { member });
    if (!roster.isCoordinator) throw new GroupError("NO_OFFER", { group, member });
    if (statuses.of(group, member)?.departure !== undefined) throw new GroupError("LEAVING", { member });
    if (!isCurrent) throw new GroupError("CATCHING_UP", { group });
  }

  #memberOf({ setting, members }: Roster, anyId: string): RosterMember {
    const member = this.#parts.rosters.presentId(anyId);
    const found = members.find(({ nodeId }) => nodeId === member);
    if (found === undefined) throw new GroupError("NOT_A_MEMBER", { group: setting.name, member });
    return found;
  }

  /** The name that the group already has here, or else a free one. */
  #nameFor({ group }: GroupInvitationText, wanted?: string): string {
    const { services, rosters } = this.#parts;
    const held = rosters.all().find(({ list }) => list?.id === group.id)?.setting.name;
    if (held !== undefined && (wanted ?? held) !== held) throw new GroupError("JOINED", { group: held });
    if (held !== undefined) return held;
    const isTaken = (name: string) => services.settings.get("groups", name) !== undefined;
    if (wanted !== undefined && isTaken(wanted)) throw new GroupError("NAME_TAKEN", { group: wanted });
    let name = wanted ?? group.name;
    for (let count = 2; isTaken(name); count += 1) name = `${group.name.slice(0, 60).replace(/[-_]+$/, "")}-${count}`;
    return name;
  }

  #checkAllowed(name: string): void {
    const { services, peerSettings } = this.#parts;
    const { settings } = services;
    const entry = settings.get("groups", name);
    if ((entry?.owner ?? "user") === "user" && !peerSettings.allowsUserEntries) throw new GroupError("FORBIDDEN", {});
    if (entry === undefined && settings.list("groups").length >= GROUP_LIMITS.groups)
      throw new GroupError("TOO_MANY_GROUPS", { most: GROUP_LIMITS.groups });
  }

  #checkEntry(setting: GroupSetting): void {
    const found = entryProblem("groups", setting);
    if (found !== undefined) throw new SettingsError("INVALID", { kind: "groups", ...found });
    this.#parts.services.settings.checkOwner("groups", setting.name);
    this.#checkAllowed(setting.name);
  }

  #log(author: string, action: ChangeAction, group: string, member?: string): Promise<void> {
    const { changes, peers } = this.#parts;
    return changes.record(author, { action, subject: member ? `${group}: ${peers.names.inText(member)}` : group });
  }
}
