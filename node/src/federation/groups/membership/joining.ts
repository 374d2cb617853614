/** Gets the first list of a group: with an invitation, or from the coordinator that an entry names. */
import { isDeepStrictEqual } from "node:util";
import Value from "typebox/value";
import type { ArchiveServices } from "../../../archive/archive.ts";
import type { AuditLogService } from "../../../archive/edits/audit-log.ts";
import { messageOf } from "../../../contract/coded-error.ts";
import { type Invitation, invitationId } from "../../../contract/identity/invitation.ts";
import { isAmong } from "../../../contract/identity/present-id.ts";
import { isPeerError } from "../../../platform/outgoing/errors.ts";
import { backoffMs } from "../../../platform/scheduling/backoff.ts";
import { isListed, listFlaw, type SignedGroupList, SignedGroupListSchema } from "../../../protocol/group-list.ts";
import type { Peering } from "../../create-peering.ts";
import { InvitationError, isTemporary, readInvitation } from "../../invitations/errors.ts";
import { readInvitationFile } from "../../invitations/invitation-files.ts";
import { addressesOf, type Invitations } from "../../invitations/invitations.ts";
import type { CollectionRecords } from "../../mirrors/records/interfaces.ts";
import { GroupError } from "../errors.ts";
import type { GivenList, ReceiveList } from "../interfaces.ts";
import { type EarlierMembershipParts, wasMember } from "./earlier-membership.ts";
import type { HeldGroups, Setback } from "./held-groups.ts";
import { type MemberRecord, SELF } from "./member-records.ts";
import { joinsMark, type Roster, type RosterMember } from "./roster.ts";
import type { RosterChange, Rosters } from "./rosters.ts";

interface JoiningParts extends EarlierMembershipParts {
  readonly services: Pick<ArchiveServices, "collectionList">;
  readonly records: Pick<CollectionRecords, "own">;
  readonly rosters: Rosters;
  readonly groups: Pick<HeldGroups, "report" | "contact">;
  readonly peers: Pick<Peering, "trust" | "links" | "table">;
  readonly invitations: Pick<Invitations, "present">;
  readonly changes: Pick<AuditLogService, "record">;
  readonly receive: ReceiveList;
}

export type GroupInvitationText = Invitation & Required<Pick<Invitation, "group">>;

interface Entering extends Pick<RosterChange, "author" | "edits">, Pick<GivenList, "returning"> {
  readonly invitation?: Invitation;
  /** Absent: all that are listed, unless this archive has revoked their approval before. */
  readonly approve?: readonly string[] | undefined;
  /** What to note instead about a member on which nobody has decided. */
  readonly undecided?: (nodeId: string) => MemberRecord;
}

interface Attempt {
  /** What was tried. A change starts a new attempt at once. */
  readonly input: string;
  readonly failures: number;
  /** Monotonic. */
  readonly retryAtMs: number;
}

const RETRY = { firstMs: 1_000, maxMs: 30_000, jitter: 0.2 };
/** After a refused invitation or a removal, only a change at the coordinator helps. */
const REFUSED_RETRY = { firstMs: 30_000, maxMs: 300_000, jitter: 0.2 };
/** How often an invitation file is read while the archive is not a member, and while it is one. */
const FILE_CHECK_MS = { joining: 2_000, member: 60_000 };

/** @throws {InvitationError} @throws {GroupError} */
export function readGroupInvitation(text: string): GroupInvitationText {
  const { group, ...invitation } = readInvitation(text);
  if (group === undefined) throw new GroupError("PEER_INVITATION", {});
  return { ...invitation, group };
}

export class Joining {
  readonly #parts: JoiningParts;
  readonly #attempts = new Map<string, Attempt>();

  constructor(parts: JoiningParts) {
    this.#parts = parts;
  }

  /** @returns the list, which has this archive unless it only inspects. @throws {InvitationError} @throws {GroupError} */
  async present(invitation: GroupInvitationText, inspect: boolean, signal: AbortSignal): Promise<GivenList> {
    const { rosters, peers, invitations, nodeId } = this.#parts;
    const inviter = rosters.presentId(invitation.node_id);
    if (inviter === nodeId()) throw new InvitationError("OWN", {});
    if (rosters.isBlocked(inviter)) throw new InvitationError("BLOCKED", { nodeId: inviter });
    const { list: signed, returning } = await invitations.present({ ...invitation, node_id: inviter }, signal, {
      inspect,
    });
    if (!Value.Check(SignedGroupListSchema, signed)) throw new GroupError("BAD_LIST", { reason: "it is malformed" });
    const { list } = signed;
    const isExpected = list.id === invitation.group.id && isListed(list, inviter, rosters.presentId);
    const lacksSelf = !inspect && !isListed(list, nodeId(), rosters.presentId);
    const reason = isExpected && !lacksSelf ? listFlaw(signed, Date.now()) : "it is not that of the invitation";
    if (reason !== undefined) throw new GroupError("BAD_LIST", { reason });
    peers.links.resetBackoff(inviter);
    return { signed, returning };
  }

  /** Needs the lock. Stores the list, and approves its members. @throws {GroupError} `JOINED` */
  async enter(
    roster: Roster,
    signed: SignedGroupList,
    { invitation, approve, returning, undecided = () => ({ approved: true }), ...change }: Entering,
  ): Promise<void> {
    const { rosters, nodeId: self } = this.#parts;
    const { presentId } = rosters;
    const { name, joins } = roster.setting;
    const other = rosters.all().find(({ setting, list }) => setting.name !== name && list?.id === signed.list.id);
    if (other !== undefined) throw new GroupError("JOINED", { group: other.setting.name });
    const chosen = approve && new Set(approve.map(presentId));
    const inviter = invitation && presentId(invitation.node_id);
    const listed = signed.list.members.map(({ node_id }) => presentId(node_id)).filter((id) => id !== self());
    const records = (recordOf: Roster["recordOf"]): (readonly [string, MemberRecord])[] => [
      ...listed.map((nodeId) => {
        const approved = chosen?.has(nodeId) ?? recordOf(nodeId).approved;
        const decision = approved === undefined ? undecided(nodeId) : { approved };
        const endpoints = invitation && nodeId === inviter && { endpoints: [...addressesOf(invitation)] };
        return [nodeId, { ...recordOf(nodeId), ...decision, ...endpoints }] as const;
      }),
      [
        SELF,
        {
          ...recordOf(SELF),
          graceSeconds: signed.list.grace_seconds,
          ...(returning && { returning }),
          ...(joins && { joins: joinsMark(joins) }),
          ...(invitation && { invitation: invitationId(invitation.secret) }),
        },
      ],
    ];
    const held = roster.isListed && roster.list?.id === signed.list.id ? roster.held?.signed : undefined;
    await rosters.store(roster, held && held.list.version > signed.list.version ? held : signed, {
      ...change,
      records,
    });
  }

  /** For an entry that joins by itself. @returns when to run again, in milliseconds */
  async run(group: string, signal: AbortSignal): Promise<number | undefined> {
    const { rosters, groups } = this.#parts;
    const roster = rosters.get(group);
    if (roster !== undefined) return this.#attempt(roster, signal);
    if (this.#attempts.delete(group)) groups.report(group, "joining", undefined);
    return undefined;
  }

  async #attempt(roster: Roster, signal: AbortSignal): Promise<number> {
    const { name, joins, invitationFile, leave } = roster.setting;
    const file = leave === undefined ? invitationFile : undefined;
    const text = file === undefined ? undefined : await readInvitationFile(file);
    const input = JSON.stringify([joins, text, leave, roster.isListed]);
    const last = this.#attempts.get(name);
    let attempt = last?.input === input ? last : { input, failures: 0, retryAtMs: 0 };
    if (performance.now() >= attempt.retryAtMs) {
      const joined = file === undefined ? this.#ask(roster, signal) : this.#useFile(roster, text, signal);
      const setback = await joined.catch((error: unknown) => setbackOf(error));
      signal.throwIfAborted();
      this.#parts.groups.report(name, "joining", setback);
      const failures = attempt.failures + 1;
      attempt = { input, failures, retryAtMs: performance.now() + retryMs(roster, setback, failures) };
      this.#attempts.set(name, attempt);
    }
    const checkMs =
      file === undefined ? Number.POSITIVE_INFINITY : FILE_CHECK_MS[roster.isListed ? "member" : "joining"];
    return Math.max(0, Math.min(attempt.retryAtMs - performance.now(), checkMs));
  }

  async #useFile(roster: Roster, text: string | undefined, signal: AbortSignal): Promise<Setback | undefined> {
    // The file may be deleted once it has served its purpose.
    if (text === undefined) return roster.isListed ? undefined : { message: "its invitationFile cannot be read" };
    const { rosters, receive } = this.#parts;
    const { name } = roster.setting;
    const invitation = readGroupInvitation(text);
    const isUsed = roster.recordOf(SELF).invitation === invitationId(invitation.secret);
    if (isUsed && roster.isListed) return undefined;
    const given = await this.present(invitation, false, signal);
    // Joining again with the same invitation approves nobody, because the inviter could make that happen at any time.
    if (isUsed) await receive(name, invitation.node_id, given);
    else await this.#enterNow(roster.setting, given, { invitation }, signal);
    return rosters.get(name)?.isListed === false ? NOT_LISTED : undefined;
  }

  async #ask({ setting, awaited, list, recordOf }: Roster, signal: AbortSignal): Promise<Setback | undefined> {
    const { rosters, peers, fetchList, receive, nodeId } = this.#parts;
    const { name, joins } = setting;
    if (awaited === undefined || joins === undefined) return undefined;
    const isSameEntry = list !== undefined && recordOf(SELF).joins === joinsMark(joins);
    peers.links.resetBackoff(awaited.nodeId);
    const received = await fetchList(awaited.nodeId, isSameEntry ? { id: list.id } : { name: joins.group }, signal);
    if (!isSameEntry && peers.table.isPlain(awaited.nodeId)) return TOO_OLD;
    if (received === undefined || "notice" in received) return NOT_LISTED;
    const { signed } = received;
    if (!isListed(signed.list, nodeId(), rosters.presentId)) return NOT_LISTED;
    if (signed.list.id !== list?.id) return this.#enterNow(setting, received, {}, signal).then(() => undefined);
    // Only a changed entry leads into another group and approves members, so a stolen key cannot bring that about.
    await receive(name, awaited.nodeId, { signed });
    using _permit = await rosters.lock();
    const roster = rosters.named(name);
    if (!isSameEntry) await rosters.note(roster, [[SELF, { ...roster.recordOf(SELF), joins: joinsMark(joins) }]], "");
    return roster.isListed ? undefined : NOT_LISTED;
  }

  /**
   * An entry approves the listed members only the first time. Those who know that this archive returns may be away, so
   * `Rejoining` also checks that against the restored records.
   */
  #unattended({ signed: { list }, returning }: GivenList): (nodeId: string) => MemberRecord {
    const { services, records, rosters } = this.#parts;
    // It was invited again, and has lost none of its decisions.
    if (this.#holds(list.id)) return () => ({ approved: true });
    const placements = services.collectionList.own().flatMap(({ name }) => records.own(name)?.placement ?? []);
    const earlier = placements.filter(({ group }) => group === list.id);
    if (earlier.length === 0 && !returning) return () => ({ approved: true, presumedAtMs: Date.now() });
    const wasApproved = isAmong(
      earlier.flatMap(({ custodians = [] }) => custodians),
      rosters.presentId,
    );
    return (nodeId) => (wasApproved(nodeId) ? { approved: true } : {});
  }

  #holds(id: string): boolean {
    return this.#parts.rosters.all().some(({ list }) => list?.id === id);
  }

  #othersIn({ list }: SignedGroupList, invitation: Invitation | undefined): readonly RosterMember[] {
    const { rosters, nodeId: self } = this.#parts;
    return list.members.flatMap(({ node_id, addresses }) => {
      const nodeId = rosters.presentId(node_id);
      if (nodeId === self() || rosters.isBlocked(nodeId)) return [];
      const endpoints = invitation && rosters.presentId(invitation.node_id) === nodeId ? addressesOf(invitation) : [];
      return { nodeId, addresses: addressesOf({ addresses }), endpoints, isChosen: false, isRemoved: false };
    });
  }

  async #enterNow(
    setting: Roster["setting"],
    given: GivenList,
    entering: Entering,
    signal: AbortSignal,
  ): Promise<void> {
    const { rosters, groups, changes } = this.#parts;
    const { signed } = given;
    const asked = given.returning || this.#holds(signed.list.id) ? [] : this.#othersIn(signed, entering.invitation);
    using _contact = groups.contact(asked);
    const ids = asked.map(({ nodeId }) => nodeId);
    const returning = given.returning || (await wasMember(this.#parts, signed.list.id, ids, signal));
    using _permit = await rosters.lock();
    const roster = rosters.named(setting.name);
    if (!isDeepStrictEqual(roster.setting.joins, setting.joins)) throw new Error("its entry has changed meanwhile");
    await this.enter(roster, signed, { ...entering, returning, undecided: this.#unattended({ signed, returning }) });
    await changes.record("", { action: "join-group", subject: setting.name });
  }
}

const NOT_LISTED: Setback = {
  message: "the coordinator does not list this archive; ask it to add this archive's node id to the group's members",
  isRefused: true,
};

const TOO_OLD: Setback = {
  message: "the coordinator runs a release that is too old; ask its administrator to upgrade",
  isRefused: true,
};

function retryMs({ setting, list }: Roster, setback: Setback | undefined, failures: number): number {
  if (setback === undefined) return Number.POSITIVE_INFINITY;
  // The coordinator's entry may arrive a moment after that of a member.
  const isHopeless = setback.isRefused === true && (setting.invitationFile ?? list) !== undefined;
  return backoffMs(isHopeless ? REFUSED_RETRY : RETRY, failures);
}

function setbackOf(error: unknown): Setback {
  if (isPeerError(error, ["NOT_ADMITTED"])) return NOT_LISTED;
  const isRefused = error instanceof GroupError || (error instanceof InvitationError && !isTemporary(error.code));
  return { message: messageOf(error).slice(0, 1024), isRefused };
}
