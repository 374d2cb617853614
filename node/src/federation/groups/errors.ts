/** Why a change of a group is refused. Codes appear in logs and the API: add new ones, never rename. */
import { errorKind } from "../../contract/coded-error.ts";

export const GroupError = errorKind(
  "GroupError",
  {
    UNKNOWN: ({ group }: { group: string }) => `this archive has no group "${group}"; see archive-node group list`,
    NAME_TAKEN: ({ group }: { group: string }) => `this archive has another group "${group}"; choose another name`,
    TOO_MANY_GROUPS: ({ most }: { most: number }) => `an archive can be in at most ${most} groups; leave one first`,
    FORBIDDEN: () => "the groups of this archive are managed externally (in Kubernetes by FederationGroup objects)",
    NOT_A_MEMBER: ({ group, member }: { group: string; member: string }) =>
      `${member} is not a member of the group "${group}"`,
    NOT_COORDINATOR: ({ group }: { group: string }) =>
      `only the coordinator of the group "${group}" can do this; ask its administrators`,
    NOT_RELEASED: ({ group, local }: { group: string; local: string }) =>
      `"${local}" is not a copy that the group "${group}" has released; see archive-node group show ${group}`,
    STILL_NEEDED: ({ local }: { local: string }) =>
      `not enough other copies of "${local}" are verified; to delete it anyway, use archive-node mirror remove --delete-files`,
    PROMISED: ({ local, hash, until }: { local: string; hash: string; until: string }) =>
      `this archive has promised a peer to keep the file ${hash} of "${local}" until ${until}; free it then, or delete it anyway with archive-node mirror remove --delete-files`,
    CONSENT_PENDING: ({ local }: { local: string }) =>
      `the owner of "${local}" has withdrawn files or wants fewer copies; decide on that first: archive-node mirror show ${local}`,
    FULL: ({ most }: { most: number }) => `a group can have at most ${most} members; remove one first`,
    NOT_JOINED: ({ group }: { group: string }) => `this archive is not a member of the group "${group}" at present`,
    JOINED: ({ group }: { group: string }) => `this archive is already in this group, under the name "${group}"`,
    BAD_LIST: ({ reason }: { reason: string }) => `the list of the group's members is not valid: ${reason}`,
    BLOCKED: ({ member }: { member: string }) =>
      `${member} is blocked here; run archive-node peer unblock ${member} first`,
    OTHER_ENTRY: ({ member }: { member: string }) =>
      `whether ${member} is trusted is set in its entry as a peer; change or remove that entry, or block the peer`,
    DECLARED: ({ group, member }: { group: string; member: string }) =>
      `${member} is among the \`members\` in the settings of the group "${group}"; remove it there`,
    LEAVING: ({ member }: { member: string }) => `${member} is leaving the group; choose another member`,
    SELF_LEAVING: ({ group }: { group: string }) =>
      `this archive is leaving the group "${group}"; run archive-node group stay ${group} first`,
    NOT_APPROVED: ({ group, member }: { group: string; member: string }) =>
      `a handover needs an approved member; approve ${member} with archive-node group approve ${group} MEMBER`,
    NOT_IN_GROUP: ({ group, collection }: { group: string; collection: string }) =>
      `"${collection}" is not a collection that this archive has put into the group "${group}"`,
    NOT_A_HOLDER: ({ collection, member }: { collection: string; member: string }) =>
      `"${collection}" limits its holders; add ${member} to them first`,
    HANDED_OVER: ({ collection }: { collection: string }) =>
      `"${collection}" is already signed over; ask its new owner to hand it back`,
    NOT_OFFERED: ({ group, local }: { group: string; local: string }) =>
      `no mirror named "${local}" is offered to this archive; archive-node group show ${group} lists the offers, each with its command`,
    NAME_NOT_FREE: ({ as }: { as: string }) => `the name "${as}" is invalid or in use; choose another`,
    ACCEPTED_AS: ({ as }: { as: string }) => `the collection is already accepted under the name "${as}"`,
    RESERVATION_CHANGED: ({ as }: { as: string }) =>
      `the collection "${as}" is reserved for a handover; restore it if it is deleted, and make it private again`,
    NOTHING_TO_ADOPT: ({ group, member }: { group: string; member: string }) =>
      `this archive keeps no collection of ${member} in the group "${group}" that can be adopted; ask one of its holders`,
    NOT_ADOPTED: ({ group, member }: { group: string; member: string }) =>
      `no such adoption of the collections of ${member} is offered: the adopter must be approved, and the owner absent; see archive-node group show ${group}`,
    SEVERAL_ADOPTERS: ({ group, member }: { group: string; member: string }) =>
      `several members have adopted the collections of ${member}; name one of those that archive-node group show ${group} lists`,
    NO_OFFER: ({ group, member }: { group: string; member: string }) =>
      `${member} has not offered to coordinate the group "${group}"; it must name itself first`,
    COORDINATOR_PRESENT: ({ group }: { group: string }) =>
      `the coordinator of the group "${group}" responds; ask it to hand the role over, or block it if its key was stolen`,
    CATCHING_UP: ({ group }: { group: string }) =>
      `after a restore or failover, the list of the group "${group}" may be outdated, and no member responds; wait for one, or name this archive as the coordinator to continue with this list`,
    CLOCK_AHEAD: ({ member }: { member: string }) =>
      `this archive's clock is more than two days ahead of that of ${member}; correct the clock first`,
    CLOCK_UNCHECKED: ({ member }: { member: string }) =>
      `this archive has reached no member since its start; wait for ${member}, or correct the clock if it is wrong`,
    INVALID_RESPONSE: ({ reason }: { reason: string }) => `cannot use what the member sent: ${reason}; try again later`,
    PEER_INVITATION: () => "this is an invitation to become a peer, not to join a group; use archive-node peer accept",
  },
  {
    UNKNOWN: "not-found",
    NAME_TAKEN: "operation-refused",
    TOO_MANY_GROUPS: "operation-refused",
    FORBIDDEN: "operation-refused",
    NOT_A_MEMBER: "not-found",
    NOT_COORDINATOR: "operation-refused",
    NOT_RELEASED: "operation-refused",
    STILL_NEEDED: "operation-refused",
    PROMISED: "operation-refused",
    CONSENT_PENDING: "operation-refused",
    FULL: "operation-refused",
    NOT_JOINED: "operation-refused",
    JOINED: "operation-refused",
    BAD_LIST: "operation-refused",
    BLOCKED: "operation-refused",
    OTHER_ENTRY: "operation-refused",
    DECLARED: "operation-refused",
    LEAVING: "operation-refused",
    SELF_LEAVING: "operation-refused",
    NOT_APPROVED: "operation-refused",
    NOT_IN_GROUP: "operation-refused",
    NOT_A_HOLDER: "operation-refused",
    HANDED_OVER: "operation-refused",
    NOT_OFFERED: "operation-refused",
    NAME_NOT_FREE: "operation-refused",
    ACCEPTED_AS: "operation-refused",
    RESERVATION_CHANGED: "operation-refused",
    NOTHING_TO_ADOPT: "operation-refused",
    NOT_ADOPTED: "operation-refused",
    SEVERAL_ADOPTERS: "operation-refused",
    NO_OFFER: "operation-refused",
    COORDINATOR_PRESENT: "operation-refused",
    CATCHING_UP: "operation-refused",
    CLOCK_AHEAD: "operation-refused",
    CLOCK_UNCHECKED: "operation-refused",
    INVALID_RESPONSE: "operation-refused",
    PEER_INVITATION: "bad-request",
  },
);
export type GroupError = typeof GroupError.prototype;
