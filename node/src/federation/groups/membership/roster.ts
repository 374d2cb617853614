/** Decides who is in a group, from its entry, its list and this archive's records, and which peers that yields. Pure. */
import type { TrustDocument } from "../../../contract/documents/documents.ts";
import { INVITATION_LIMITS } from "../../../contract/identity/invitation.ts";
import { isAmong, type PresentId, type PresentNodeId } from "../../../contract/identity/present-id.ts";
import { GROUP_LIMITS, type GroupSetting } from "../../../contract/settings/groups.ts";
import type { PeerSetting } from "../../../contract/settings/peers.ts";
import { coordinatorOf, type GroupList } from "../../../protocol/group-list.ts";
import { addressesOf } from "../../invitations/invitations.ts";
import type { HeldList } from "../interfaces.ts";
import { type MemberRecord, type MemberRecords, SELF } from "./member-records.ts";

export interface RosterMember {
  readonly nodeId: PresentNodeId;
  /** From the list. */
  readonly addresses: readonly string[];
  /** From the entry or an invitation. */
  readonly endpoints: readonly string[];
  /** This archive has approved it in this group. A block or another entry of the peer may override that. */
  readonly isChosen: boolean;
  readonly isRemoved: boolean;
}

export interface Roster {
  readonly setting: GroupSetting;
  readonly held: HeldList | undefined;
  readonly list: GroupList | undefined;
  readonly records: MemberRecords;
  /** Empty for a node without one. */
  readonly recordOf: (nodeId: string) => MemberRecord;
  /** Without this archive. */
  readonly members: readonly RosterMember[];
  /** This archive has left, and the coordinator has removed it. */
  readonly hasLeft: boolean;
  /** The held list has this archive, and it knows of no later one that does not. */
  readonly isListed: boolean;
  readonly isCoordinator: boolean;
  /** The held list is from the backup of another identity, and its other members do not know this one. */
  readonly hasNewIdentity: boolean;
  /** The archive that `joins` names, while it has to be asked for the list. */
  readonly awaited: RosterMember | undefined;
}

export interface Identities {
  readonly nodeId: PresentNodeId;
  /** Also for the former ids of this archive. */
  readonly presentId: PresentId;
}

/** Tells whether an entry still names the group that was joined with it. */
export const joinsMark = ({ nodeID, group }: NonNullable<GroupSetting["joins"]>): string => `${nodeID} ${group}`;

export function rosterOf(
  setting: GroupSetting,
  held: HeldList | undefined,
  records: MemberRecords,
  { nodeId: self, presentId }: Identities,
): Roster {
  const list = held?.signed.list;
  const recordOf = (nodeId: string): MemberRecord => records.get(nodeId)?.record ?? {};
  const hasLeft = list !== undefined && (recordOf(SELF).confirmedIn ?? 0) >= list.version;
  const isListed = list !== undefined && held?.removedBy === undefined && !hasLeft;
  const members = list === undefined || hasLeft ? [] : membersOf(setting, list, records, presentId);
  return {
    ...{ setting, held, list, records, recordOf, hasLeft, isListed },
    members: members.filter(({ nodeId }) => nodeId !== self),
    isCoordinator: isListed && presentId(coordinatorOf(list)) === self,
    hasNewIdentity: isListed && members.length > 1 && members.every(({ nodeId }) => nodeId !== self),
    awaited: awaitedBy(setting, isListed ? recordOf(SELF).joins : undefined, presentId),
  };
}

/** A shorter period moves copies, so the coordinator's key alone cannot bring it about. */
export function graceSecondsOf({ setting, list, recordOf }: Roster): number {
  const agreed = setting.graceSeconds ?? recordOf(SELF).graceSeconds ?? GROUP_LIMITS.defaultGraceSeconds;
  return Math.max(agreed, list?.grace_seconds ?? 0);
}

function membersOf(setting: GroupSetting, list: GroupList, records: MemberRecords, presentId: PresentId) {
  const { joins, members: declared = [], approve = [], approveAll = false } = setting;
  const named = new Map([...declared, ...(joins ? [joins] : [])].map((one) => [presentId(one.nodeID), one.endpoints]));
  const isNamed = isAmong([...approve, ...declared.map(({ nodeID }) => nodeID)], presentId);
  const members = new Map<string, RosterMember>();
  const add = (nodeId: string, addresses: readonly string[], isRemoved: boolean): void => {
    const { approved = approveAll || isNamed(nodeId), endpoints = [] } = records.get(nodeId)?.record ?? {};
    const given = { addresses: addressesOf({ addresses }), endpoints: named.get(nodeId) ?? endpoints };
    members.set(nodeId, { nodeId, ...given, isChosen: approved, isRemoved });
  };
  for (const { node_id, addresses } of list.members) {
    const nodeId = presentId(node_id);
    if ((records.get(nodeId)?.record.confirmedIn ?? 0) <= list.version) add(nodeId, addresses, false);
  }
  for (const [nodeId, { record }] of records) {
    if (record.dropped && !members.has(nodeId)) add(nodeId, record.dropped, true);
  }
  return [...members.values()];
}

/** @param joined - the `joinsMark` with which this archive has become a member; absent if it is none */
function awaitedBy(
  { joins, leave }: GroupSetting,
  joined: string | undefined,
  presentId: PresentId,
): Roster["awaited"] {
  if (joins === undefined || leave !== undefined || joined === joinsMark(joins)) return undefined;
  const { nodeID, endpoints = [] } = joins;
  return { nodeId: presentId(nodeID), addresses: [], endpoints, isChosen: false, isRemoved: false };
}

export interface DerivedPeers extends Required<Pick<TrustDocument, "members" | "formerMembers">> {
  readonly peers: readonly PeerSetting[];
}

function formerMembersOf({ list, hasLeft, records, members }: Roster): readonly string[] {
  const known = [...records.keys(), ...(hasLeft && list ? list.members.map(({ node_id }) => node_id) : [])];
  const present = new Set([SELF, ...members.map(({ nodeId }) => nodeId)]);
  return known.filter((nodeId) => !present.has(nodeId));
}

/** An approved member is a trusted peer. The others have no role but `search`, so that no policy matches them. */
export function peersOf(rosters: readonly Roster[], contacted: readonly RosterMember[] = []): DerivedPeers {
  const all = rosters.flatMap(({ setting, members, awaited }) => [
    ...members.map((member) => ({ ...member, groups: [setting.name] })),
    ...(awaited === undefined ? [] : [{ ...awaited, groups: [] }]),
  ]);
  all.push(...contacted.map((member) => ({ ...member, groups: [] })));
  const nodes = [...Map.groupBy(all, ({ nodeId }) => nodeId)];
  return {
    formerMembers: rosters.flatMap(formerMembersOf),
    members: nodes.map(([nodeID, found]) => ({
      nodeID,
      groups: found.flatMap(({ groups }) => groups),
      addresses: [...new Set(found.flatMap(({ addresses }) => addresses))],
    })),
    peers: nodes.map(([nodeID, found]): PeerSetting => {
      const endpoints = [...new Set(found.flatMap((one) => one.endpoints))].slice(0, INVITATION_LIMITS.addresses);
      if (found.some(({ isChosen }) => isChosen)) return { nodeID, endpoints };
      return { nodeID, trust: [], ...(endpoints.length > 0 && { endpoints, roles: ["search"] }) };
    }),
  };
}
