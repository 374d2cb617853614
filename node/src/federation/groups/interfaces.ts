/**
 * The parts of a group, as they see each other. All node ids are present ones, and groups are given by their local names.
 * Getters are synchronous and cheap.
 */

import type { NewEdit } from "../../archive/edits/edits.ts";
import type { WithPresentIds } from "../../contract/collections/placement.ts";
import type { PresentNodeId } from "../../contract/identity/present-id.ts";
import type { GroupHandover, GroupState, GroupView, KeptState } from "../../contract/reports/group-view.ts";
import type { GroupSetting } from "../../contract/settings/groups.ts";
import type { GroupNotice, SignedGroupList } from "../../protocol/group-list.ts";
import type { KeptCollection, MemberStatus, OwnCollection } from "../../protocol/group-status.ts";

interface Changing {
  /** @returns a function that ends the subscription */
  readonly onChange: (listener: () => void) => () => void;
}

export interface Member {
  readonly nodeId: PresentNodeId;
  /** From the list. They pass the address filter. */
  readonly addresses: readonly string[];
  /** It is a trusted peer of this archive. */
  readonly isApproved: boolean;
  /** An administrator has decided not to approve it. */
  readonly isDeclined?: boolean;
  readonly isBlocked: boolean;
  /** See `giveUp`. */
  readonly isGivenUp?: boolean;
  /** The list no longer has it, and no administrator has confirmed that. It gets nothing new, and loses nothing. */
  readonly isRemoved: boolean;
}

/** An entry of the kind `groups`, with the last list. */
export interface HeldGroup {
  readonly setting: GroupSetting;
  readonly state: GroupState;
  readonly message?: string | undefined;
  /** Absent until a list has arrived. */
  readonly id?: string | undefined;
  readonly coordinator?: string | undefined;
  readonly successors: readonly string[];
  /** The list has this archive only under an identity whose key it lacks. */
  readonly hasNewIdentity?: boolean;
  /** That of the list, unless this archive has only agreed to a longer one. */
  readonly graceSeconds: number;
  /** Without this archive. */
  readonly members: readonly Member[];
}

export interface Memberships extends Changing {
  /** The same objects until they change. */
  readonly all: () => readonly HeldGroup[];
  readonly get: (group: string) => HeldGroup | undefined;
}

/** The methods write the audit log, and can be repeated. @throws {GroupError} */
export interface GroupEditor {
  /** Founds a group, or changes the entry of one, for example to leave. */
  readonly save: (setting: GroupSetting, author: string) => Promise<void>;
  readonly invite: (group: string, fields: InviteFields, author: string) => Promise<GroupInvitation>;
  /** Uses nothing up. */
  readonly inspect: (invitation: string, signal: AbortSignal) => Promise<InvitedGroup>;
  /** @returns the local name of the group */
  readonly join: (fields: JoinFields, author: string, signal: AbortSignal) => Promise<string>;
  readonly approve: (group: string, member: string, isApproved: boolean, author: string) => Promise<void>;
  /** The coordinator removes the member. Any other archive confirms its removal. */
  readonly removeMember: (group: string, member: string, author: string) => Promise<void>;
  /** Decides on `removeMember` in advance. It happens once it is possible, and the member has no orphan here. */
  readonly giveUp: (group: string, member: string, author: string) => Promise<void>;
  /** The coordinator hands its role over. Any other archive accepts a successor, or with its own id offers to be one. */
  readonly setCoordinator: (group: string, member: string, author: string) => Promise<void>;
  /** Removes the entry at once, without waiting for other copies. The files that it keeps for others stay. */
  readonly remove: (group: string, author: string) => Promise<void>;
}

export interface InviteFields {
  /** A note on whom it is for. */
  readonly name?: string | undefined;
  readonly lifetimeMs?: number | undefined;
}

export interface GroupInvitation {
  /** Contains the secret, and cannot be shown again. */
  readonly text: string;
  /** RFC 3339. */
  readonly expiresAt: string;
}

export interface InvitedGroup {
  /** Is free at this archive. */
  readonly suggestedName: string;
  readonly coordinator: string;
  readonly members: readonly { readonly nodeId: string; readonly name: string }[];
}

export interface JoinFields
  extends Pick<GroupSetting, "space" | "site" | "approveAll" | "show" | "fullText" | "consent"> {
  readonly invitation: string;
  readonly name?: string | undefined;
  /** The listed members to approve. Absent: all that are listed at this moment. */
  readonly approve?: readonly string[] | undefined;
}

export interface HeldList {
  readonly signed: SignedGroupList;
  /** Of a later version that no longer lists this archive. The list is not served then. */
  readonly removedBy?: GroupNotice | undefined;
}

/** The lists that this archive has accepted or signed. They are in the journal, so read replicas have them too. */
export interface GroupLists extends Changing {
  /** The same object until it changes. */
  readonly get: (group: string) => HeldList | undefined;
  /** Checks nothing. Callers must not change one group concurrently. @param others - are stored in the same write */
  readonly save: (group: string, held: HeldList, ...others: readonly NewEdit[]) => Promise<void>;
  readonly remove: (group: string, ...others: readonly NewEdit[]) => Promise<void>;
}

/** The signatures are verified, but not who may sign: see `standingOf`. */
export type ReceivedList = GivenList | { readonly notice: GroupNotice };

/**
 * Asks a peer for a list, by the group's id or, if the peer is its coordinator, by the founder's name for it.
 *
 * @returns `undefined` if the peer has no such group, or tells this archive nothing of it
 * @throws if the peer does not respond, or the response is invalid
 */
export type FetchList = (
  peer: string,
  group: { readonly id: string } | { readonly name: string },
  signal: AbortSignal,
) => Promise<ReceivedList | undefined>;

export interface GivenList {
  readonly signed: SignedGroupList;
  /** The giver says that this archive has taken part in the group before. Earlier releases never do. */
  readonly returning?: boolean | undefined;
}

/**
 * Decides about what a member has, if that is not the held list: a newer or older one, or a successor's offer. It is called
 * when that or the held list changes, and after a start; also concurrently. If it rejects, it is called again later.
 */
export type ReceiveList = (group: string, from: string, received: ReceivedList) => Promise<void>;

/** Asks a peer for the ids of the groups that it shares with this archive. Earlier releases name none. */
export type FetchMemberships = (peer: string, signal: AbortSignal) => Promise<readonly string[]>;

/** Asks a member for its status now. @param id - of the group @returns `undefined` if it gives none, for whatever reason */
export type FetchStatus = (member: string, id: string, signal: AbortSignal) => Promise<MemberStatus | undefined>;

/** What the other members report. */
export interface MemberStatuses extends Changing {
  /** The last one, also while the member is away and after a restart. Its node ids are as the member sent them. */
  readonly of: (group: string, member: string) => MemberStatus | undefined;
  /**
   * `awayMs` counts only the time in which this archive ran and tried to reach it, over restarts. `lost`: for longer than
   * the grace period, without the time since its removal. A member becomes `lost` with a call of the listeners.
   */
  readonly presenceOf: (group: string, member: string) => Presence;
}

export type Presence =
  { readonly health: "connected" | "unknown" } | { readonly health: "away" | "lost"; readonly sinceMs: number };

/** The owner's side: where this archive's collections are kept. */
export interface Placements extends Changing {
  /** @param member - who is told; this archive's own id for everything */
  readonly report: (group: string, member: string) => readonly OwnCollection[];
}

/** A collection of another member that this archive keeps, stands by for, or has declined. */
export interface KeptCopy {
  readonly owner: string;
  readonly collection: string;
  /** The name of its mirror; absent if it was declined. */
  readonly local?: string | undefined;
  readonly state: KeptState;
  readonly bytes: number;
  /** The last that is known of it, also without its owner. `holders` includes the substitutes that have stepped in. */
  readonly known: WithPresentIds<OwnCollection>;
  /** Those that the record names. A former holder among them is told of this copy, so that it can count it. */
  readonly signedMembers?: readonly string[];
  /** This archive cannot leave until it is verified elsewhere. */
  readonly isAwaited?: boolean;
  /** It is released, and this archive has verified enough other copies to delete it. */
  readonly isSpare?: boolean;
  /** The owner has withdrawn files or wants fewer copies, and the holder has not consented. */
  readonly lacksConsent?: boolean;
  /** In a departure that deletes copies: when the last promise to keep one of its files ends. */
  readonly promisedUntil?: string | undefined;
}

/** The holder's side. */
export interface Keeping extends Changing {
  /** False after a start, until the reports below are complete. No status may be sent before. */
  readonly isReady: (group: string) => boolean;
  readonly all: (group: string) => readonly KeptCopy[];
  /** @param member - who is told; this archive's own id for everything */
  readonly report: (
    group: string,
    member: string,
  ) => Pick<MemberStatus, "space" | "used" | "available"> & { readonly kept: readonly KeptCollection[] };
  /** Absent unless the entry has `leave`, and the copies have been counted since. Nothing remains once all copies are verified elsewhere. */
  readonly leaving: (group: string) => GroupView["leaving"];
  /** Deletes a copy in the state `released`. @throws {GroupError} unless enough other copies are verified */
  readonly free: (group: string, local: string, author: string, signal: AbortSignal) => Promise<void>;
  /** Throws what `free` would throw. */
  readonly checkFree: (group: string, local: string, signal: AbortSignal) => Promise<void>;
  /** The stored copies, and whether they would stay in a departure that deletes them. @throws {GroupError} `CONSENT_PENDING` */
  readonly checkDeletions: (
    group: string,
    signal: AbortSignal,
  ) => Promise<readonly { readonly local: string; readonly stays: boolean; readonly isPromised: boolean }[]>;
}

/** Changes of owner. The methods write the audit log, and can be repeated. @throws {GroupError} */
export interface Handovers {
  /** The open offers from and to this archive. */
  readonly list: (group: string) => readonly GroupHandover[];
  /** Throws what `offer` would throw; without a collection, only what concerns the member. */
  readonly check: (group: string, to: string, collection?: string) => void;
  readonly offer: (group: string, collection: string, to: string, author: string) => Promise<void>;
  readonly cancel: (group: string, collection: string, author: string) => Promise<void>;
  /** @returns the name that the collection will have */
  readonly accept: (
    group: string,
    offered: { readonly mirror: string; readonly as?: string | undefined },
    author: string,
    signal: AbortSignal,
  ) => Promise<string>;
}

/** A collection here whose owner is lost, or that another member says it has adopted. */
export interface Orphan {
  /** It need not be a member any more. This archive's own id if another member has adopted a collection of it. */
  readonly owner: string;
  /** The owner's name for it. */
  readonly collection: string;
  readonly local: string;
  /**
   * `open`: an administrator has to decide. `adopting`: this archive gets the newest record and missing files, and then owns
   * it. `confirmed`: the copy follows the first of `adopters` once that has all its files.
   */
  readonly state: "open" | "adopting" | "confirmed";
  /** The approved members that claim it. */
  readonly adopters: readonly string[];
  /** This archive has restored it from a backup of `owner`, without that key. */
  readonly isRestored: boolean;
}

/** Changes of owner without its signature. The methods write the audit log, and can be repeated. @throws {GroupError} {MirrorError} */
export interface Adoptions {
  readonly list: (group: string) => readonly Orphan[];
  /** The collections that this archive has adopted. @param member - who is told; its own id for everything */
  readonly report: (group: HeldGroup, member: string) => MemberStatus["adopted"];
  /**
   * Adopts the collections of a member that this archive keeps, stands by for, or has restored. If files are missing, that
   * continues in the background. @returns their local names
   */
  readonly adopt: (group: string, member: string, author: string, signal: AbortSignal) => Promise<readonly string[]>;
  /** The same for one mirror. @returns `false` if no group keeps it here */
  readonly adoptMirror: (local: string, author: string, signal: AbortSignal) => Promise<boolean>;
  /**
   * Accepts the claims to a member's collections. With this archive's own id, they become mirrors of the adopter.
   *
   * @param choice - `adopter` is needed if several members claim one collection
   * @returns their local names
   */
  readonly confirm: (
    group: string,
    choice: { readonly member: string; readonly adopter?: string | undefined },
    author: string,
    signal: AbortSignal,
  ) => Promise<readonly string[]>;
}
