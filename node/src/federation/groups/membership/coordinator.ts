/** Signs the lists of the groups that this archive coordinates. */
import { randomBytes } from "node:crypto";
import type { ArchiveServices } from "../../../archive/archive.ts";
import type { NewEdit } from "../../../archive/edits/edits.ts";
import { isLoopbackUrl } from "../../../contract/identity/federation-url.ts";
import { cleanName } from "../../../contract/identity/peer-name.ts";
import type { PresentNodeId } from "../../../contract/identity/present-id.ts";
import { GROUP_LIMITS } from "../../../contract/settings/groups.ts";
import {
  LIST_LIMITS,
  type ListContent,
  type ListedMember,
  type ListSigner,
  signGroupList,
} from "../../../protocol/group-list.ts";
import { isReturning } from "../../../protocol/group-status.ts";
import type { InvitationResponse, InvitationStatus } from "../../../protocol/invitation-messages.ts";
import type { PeerRecord } from "../../../protocol/peer-record.ts";
import { isAhead, needsNewVersion } from "../../../protocol/signed-versions.ts";
import type { Peering } from "../../create-peering.ts";
import type { GroupInvitee } from "../../invitations/invitation-responder.ts";
import { addressesOf, type Invitations } from "../../invitations/invitations.ts";
import { GroupError } from "../errors.ts";
import type { FetchList, MemberStatuses, ReceiveList } from "../interfaces.ts";
import { confirmed, type MemberRecord, SELF } from "./member-records.ts";
import type { Roster } from "./roster.ts";
import type { Rosters } from "./rosters.ts";

interface CoordinatorParts {
  readonly services: Pick<ArchiveServices, "invitationStore">;
  readonly rosters: Rosters;
  readonly peers: Pick<Peering, "table" | "links">;
  readonly invitations: Pick<Invitations, "inviter" | "issued">;
  readonly keys: () => Omit<ListSigner, "nowMs">;
  readonly nodeId: () => PresentNodeId;
  readonly statuses: Pick<MemberStatuses, "of">;
  readonly fetchList: FetchList;
  readonly receive: ReceiveList;
}

export interface ListChange {
  /** With what is noted about them, and their peer record if the table lacks it. */
  readonly add?: readonly { readonly nodeId: string; readonly noted: MemberRecord; readonly record?: PeerRecord }[];
  /** The coordinator needs no further confirmation of these. */
  readonly remove?: readonly string[];
  readonly handOverTo?: string | undefined;
  readonly author?: string;
  readonly edits?: readonly NewEdit[];
}

/** Well within the time that an invitee waits. */
const ASK_MS = 5_000;
/** All members must fit into a list. */
const ADDRESS_CHARS = 256;
const KEPT_VERSIONS = 32;

export class Coordinator {
  readonly #parts: CoordinatorParts;
  /** Ids of the groups whose list is known to be the latest. */
  readonly #current = new Set<string>();

  constructor(parts: CoordinatorParts) {
    this.#parts = parts;
  }

  /**
   * Call it before signing, without the lock. The data folder may be an older copy, so the members are asked once after
   * each start. After a restore or a failover, one of them must respond.
   *
   * @returns false if the list may be outdated
   */
  async catchUp({ setting, list, members, recordOf }: Roster): Promise<boolean> {
    const { services, peers, fetchList, receive } = this.#parts;
    if (list === undefined || this.#current.has(list.id)) return true;
    const signal = AbortSignal.timeout(ASK_MS);
    const asked = members.filter(({ isRemoved }) => !isRemoved);
    const results = await Promise.allSettled(
      asked.map(async ({ nodeId }) => {
        peers.links.resetBackoff(nodeId);
        const received = await fetchList(nodeId, { id: list.id }, signal);
        if (received !== undefined) await receive(setting.name, nodeId, received);
      }),
    );
    const isHeard = asked.length === 0 || results.some(({ status }) => status === "fulfilled");
    if (isHeard || recordOf(SELF).epoch === (await services.invitationStore.epoch())) this.#current.add(list.id);
    return this.#current.has(list.id);
  }

  isCurrent({ list }: Roster): boolean {
    return list !== undefined && this.#current.has(list.id);
  }

  /** Whether the members reject the list, or would prefer one that it has replaced, because a clock was far ahead. */
  isMisdated(roster: Roster): boolean {
    const [readersMs, { replaced = [] }] = [this.#membersTimeMs(roster), roster.recordOf(SELF)];
    return readersMs !== undefined && needsNewVersion(roster.list?.version ?? 0, replaced, readersMs);
  }

  /** This archive's clock may be behind. The members' list would then replace a lower one, and undo its changes. */
  #membersTimeMs({ members }: Roster): number | undefined {
    const nodeIds = members.map(({ nodeId }) => nodeId);
    return nodeIds.length === 0 ? Date.now() : this.#parts.peers.links.latestTimeMs(nodeIds);
  }

  /** What the list should say now. */
  contentOf({ setting, list, members }: Roster, { add = [], remove = [] }: ListChange = {}): ListContent {
    const { rosters, peers, invitations, nodeId: self } = this.#parts;
    const before = new Map(list?.members.map((member) => [rosters.presentId(member.node_id), member]));
    const declared = new Map(setting.members?.map(({ nodeID, endpoints }) => [rosters.presentId(nodeID), endpoints]));
    const records = new Map(add.map(({ nodeId, record }) => [nodeId, record]));
    const listed = (nodeId: string): ListedMember => {
      const record = records.get(nodeId) ?? peers.table.get(nodeId)?.signed?.record;
      const announced = record && [record.endpoint, record.tunnel_endpoint ?? []].flat();
      const addresses = [...(declared.get(nodeId) ?? []), ...(announced ?? before.get(nodeId)?.addresses ?? [])];
      return listedMember(nodeId, listedName(record, before.get(nodeId)), addresses);
    };
    const staying = members.filter(({ nodeId, isRemoved }) => !isRemoved && !remove.includes(nodeId));
    const others = [...new Set([...staying, ...add].map(({ nodeId }) => nodeId))].map(listed);
    const { name, addresses } = invitations.inviter();
    const isFounder = setting.joins === undefined && setting.invitationFile === undefined;
    return {
      grace_seconds:
        setting.graceSeconds ?? (isFounder ? undefined : list?.grace_seconds) ?? GROUP_LIMITS.defaultGraceSeconds,
      members: [listedMember(self(), name, addresses), ...others],
    };
  }

  /** Needs the lock. Without a list it founds the group, and with that of another coordinator it makes an offer. */
  async sign(roster: Roster, change: ListChange = {}): Promise<void> {
    const { services, rosters, keys } = this.#parts;
    const { add = [], remove = [], handOverTo, author = "", edits = [] } = change;
    const content = this.contentOf(roster, change);
    if (content.members.length > GROUP_LIMITS.members) throw new GroupError("FULL", { most: GROUP_LIMITS.members });
    const epoch = await services.invitationStore.epoch();
    const origin = roster.list ?? { name: roster.setting.name, nonce: randomBytes(16).toString("hex") };
    const readersMs = this.#membersTimeMs(roster);
    const signer = { ...keys(), nowMs: Date.now(), readersMs, replaced: roster.recordOf(SELF).replaced };
    const signed = signGroupList(origin, { ...content, handOverTo }, signer);
    const { version } = signed.list;
    if (handOverTo !== undefined) this.#checkClock(roster, handOverTo, version);
    // A removal in a replaced version would keep the member from joining again.
    const redated = (record: MemberRecord): MemberRecord =>
      (record.confirmedIn ?? 0) > version ? { ...record, confirmedIn: version } : record;
    const records = (recordOf: Roster["recordOf"]) => [
      ...add.map(({ nodeId, noted }) => [nodeId, { ...redated(recordOf(nodeId)), ...noted }] as const),
      ...remove.map((nodeId) => [nodeId, confirmed(recordOf(nodeId), version)] as const),
      [SELF, { ...recordOf(SELF), epoch, ...versionsAfter(roster, version) }] as const,
    ];
    await rosters.store(roster, signed, { author, records, edits });
    this.#current.add(signed.list.id);
  }

  /** A former coordinator cannot sign the list again. One that has started with a wrong clock reaches no member. */
  #checkClock({ members }: Roster, successor: string, version: number): void {
    const { peers, nodeId: self } = this.#parts;
    if (successor === self()) return;
    const nodeIds = [successor, ...members.map(({ nodeId }) => nodeId)];
    const member = nodeIds.find((nodeId) => peers.links.timeOf(nodeId) !== undefined);
    if (member === undefined) throw new GroupError("CLOCK_UNCHECKED", { member: successor });
    if (isAhead(version, peers.links.timeOf(member) ?? version)) throw new GroupError("CLOCK_AHEAD", { member });
  }

  /** An invitation is the coordinator's approval of the invitee. */
  readonly answer = async (invitee: GroupInvitee): Promise<Omit<InvitationResponse, "trusted">> => {
    const { rosters, invitations, statuses } = this.#parts;
    const nodeId = invitee.signed.record.node_id;
    const find = () => rosters.all().find(({ list, isListed }) => isListed && list?.id === invitee.group);
    let status = await invitations.issued.useForGroup({ ...invitee, nodeId });
    const found = status === "accepted" ? find() : undefined;
    if (found?.isCoordinator === true) await this.catchUp(found);
    using _permit = await rosters.lock();
    if (status === "accepted") status = await this.#admit(find(), invitee);
    const roster = find();
    // A member may repeat its request at any time.
    const isMember = roster?.members.some((member) => member.nodeId === nodeId && !member.isRemoved) === true;
    if (status !== "accepted" && !isMember) return { status };
    const returning = isReturning(roster && statuses.of(roster.setting.name, nodeId));
    return { status: "accepted", list: roster?.held?.signed, ...(returning && { returning }) };
  };

  /** Invitations end with the role of the coordinator. */
  async #admit(roster: Roster | undefined, invitee: GroupInvitee): Promise<InvitationStatus> {
    const { peers, invitations } = this.#parts;
    const { signed, isInspecting } = invitee;
    const nodeId = signed.record.node_id;
    if (roster?.isCoordinator !== true || !this.isCurrent(roster)) return "revoked";
    const add = [{ nodeId, noted: { approved: true }, record: signed.record }];
    if (this.contentOf(roster, { add }).members.length > GROUP_LIMITS.members) return "refused";
    if (isInspecting) return "accepted";
    return invitations.issued.useForGroup({ ...invitee, nodeId }, async (used) => {
      await this.sign(roster, { add, author: used.author, edits: [used] });
      peers.table.learn(signed, "proven", "handshake");
    });
  }
}

/** What the coordinator notes about itself when it signs this version. */
function versionsAfter({ list, recordOf }: Roster, version: number): Pick<MemberRecord, "signed" | "replaced"> {
  const { signed = [], replaced = [] } = recordOf(SELF);
  const higher = new Set([...replaced, ...signed, list?.version ?? 0].filter((one) => one > version));
  return { signed: [...signed, version].slice(-KEPT_VERSIONS), replaced: [...higher].slice(-KEPT_VERSIONS) };
}

/** A member that is being rebuilt announces at most its host name, and takes its real name back from the list. */
export function listedName(
  record: Pick<PeerRecord, "name" | "tunnel_endpoint"> | undefined,
  before: ListedMember | undefined,
): unknown {
  const isHost = record?.name === URL.parse(record?.tunnel_endpoint ?? "")?.hostname;
  const wasHost = before?.addresses.some((address) => URL.parse(address)?.hostname === before.name);
  return isHost && !wasHost && before?.name ? before.name : (record?.name ?? before?.name);
}

/** Other machines cannot use a loopback address, so it is listed only if there is no other. */
function listedMember(nodeId: string, name: unknown, given: readonly string[]): ListedMember {
  const all = [...new Set(addressesOf({ addresses: given }))].filter(({ length }) => length <= ADDRESS_CHARS);
  const remote = all.filter((address) => !isLoopbackUrl(address));
  const addresses = (remote.length > 0 ? remote : all).slice(0, LIST_LIMITS.addresses);
  return { node_id: nodeId, name: cleanName(name) ?? "", addresses };
}
