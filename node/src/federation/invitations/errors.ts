/** Why an invitation is not issued, revoked or accepted. Codes appear in logs and the API: add new ones, never rename. */
import { errorKind } from "../../contract/coded-error.ts";
import {
  INVITATION_TEXT_PROBLEMS,
  type InvitationTextProblem,
  parseInvitation,
} from "../../contract/identity/invitation.ts";

const OTHER_WAY = "invite the other archive from here instead, or switch on relaying at a peer that both archives have";

export const InvitationError = errorKind("InvitationError", {
  NOT_AN_INVITATION: () => INVITATION_TEXT_PROBLEMS.NotAnInvitation,
  CUT_OFF: () => INVITATION_TEXT_PROBLEMS.CutOff,
  MISTYPED: () => INVITATION_TEXT_PROBLEMS.Mistyped,
  OTHER_VERSION: () => INVITATION_TEXT_PROBLEMS.OtherVersion,
  FOR_GROUP: () => "this is an invitation to join a group; use archive-node group join",
  OWN: () => "this is an invitation of this archive itself; accept it at the other archive",
  /** This archive has blocked the inviter. */
  BLOCKED: ({ nodeId }: { nodeId: string }) =>
    `the inviter is blocked here, and an invitation does not lift a block; run archive-node peer unblock ${nodeId} first`,
  /** An entry of another owner, or the trust document, does not admit the inviter. */
  NOT_ADMITTED: ({ nodeId }: { nodeId: string }) =>
    `the configuration of this archive does not admit the inviter ${nodeId}, and an invitation cannot change that`,
  FORBIDDEN: () => "the peers of this archive are managed externally (in Kubernetes by FederationPeer objects)",
  USED: () => "the invitation has already been used by another archive; ask for a new one",
  EXPIRED: () => "the invitation has expired; ask for a new one",
  REVOKED: () => "the invitation has been revoked; ask for a new one",
  CANCELLED: () => "the invitation was cancelled by a restore or a failover of the inviter; ask for a new one",
  UNKNOWN: () => "the inviter does not know this invitation; ask for a new one",
  REMOVED: () =>
    "this archive has already used the invitation, and the inviter has removed it since; ask for a new one",
  REFUSED: () => "the inviter refuses this archive, for example because it is blocked there; ask its administrators",
  UNSUPPORTED: () => "one of the two archives runs a release that is too old for this invitation; upgrade it",
  OTHER_NODE: ({ reason }: { reason: string }) =>
    `the archive at this address is not the inviter, so the secret was not sent: ${reason}`,
  UNREACHABLE: ({ reason }: { reason: string }) => `the inviter cannot be reached (${reason}); try again, ${OTHER_WAY}`,
  NO_ROUTE: () => `the inviter has no address, and no peer relays to it; ${OTHER_WAY}`,
  RATE_LIMITED: () => "the inviter has seen too many attempts; try again in a minute",
  BAD_NAME: () => "the name must be one line of at most 100 characters",
  BAD_LIFETIME: () => "an invitation can be valid for 1 second to 90 days; give a duration such as 12h or 7d",
  BAD_OFFER: ({ name }: { name: string }) =>
    `cannot offer "${name}": this archive does not own such a collection, or its custodians and holders are set in the configuration`,
  TOO_MANY_OFFERS: ({ most }: { most: number }) => `an invitation can offer at most ${most} collections`,
  TOO_MANY: ({ most }: { most: number }) => `${most} invitations are open; revoke some first`,
  NOT_FOUND: () => "this id does not identify one invitation; see archive-node peer invitations",
  ALREADY_USED: ({ nodeId }: { nodeId: string }) =>
    `the invitation has already been used; remove or block the peer ${nodeId} instead`,
});
export type InvitationError = typeof InvitationError.prototype;

/** Whether the same invitation may be accepted later. */
export function isTemporary(code: InvitationError["code"]): boolean {
  return code === "UNREACHABLE" || code === "NO_ROUTE" || code === "OTHER_NODE" || code === "RATE_LIMITED";
}

const TEXT_CODES = {
  NotAnInvitation: "NOT_AN_INVITATION",
  CutOff: "CUT_OFF",
  Mistyped: "MISTYPED",
  OtherVersion: "OTHER_VERSION",
} as const satisfies Record<InvitationTextProblem, InvitationError["code"]>;

/** @throws {InvitationError} also for an invitation to a group */
export function readPeerInvitation(text: string) {
  const invitation = readInvitation(text);
  if (invitation.group !== undefined) throw new InvitationError("FOR_GROUP", {});
  return invitation;
}

/** Like `parseInvitation`, but throws an `InvitationError` for a problem. */
export function readInvitation(text: string) {
  const parsed = parseInvitation(text);
  if ("problem" in parsed) throw new InvitationError(TEXT_CODES[parsed.problem], {});
  return parsed.invitation;
}
