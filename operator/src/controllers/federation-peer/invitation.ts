/** Reads the invitation of `spec.invitationRef`, and reports whether the inviter has honoured it. Pure. */
import {
  type FederationPeer,
  type FederationPeerReason,
  type FederationPeerStatus,
  INVITATION_KEY,
} from "@archivestream/crds";
import type { SecretObject } from "@archivestream/kube-runtime/client/secret-object.ts";
import {
  cleanName,
  INVITATION_TEXT_PROBLEMS,
  type InvitationResult,
  parseInvitation,
} from "@archivestream/node/contract";
import { endpointsAmong } from "../../cluster/peer-address.ts";
import { type Verdict, wholeSeconds } from "../../model/kstatus.ts";
import type { Refusal } from "../../model/resolved-peers.ts";

export interface ReadInvitation {
  /** The last valid one in this Secret. Peering outlasts the Secret, and a mistake in it. */
  readonly invitation: FederationPeerStatus["invitation"];
  readonly problem: Refusal | undefined;
}

/** @param secret - undefined if it does not exist */
export function readInvitation(
  { status }: FederationPeer,
  secretName: string,
  secret: Pick<SecretObject, "data"> | undefined,
): ReadInvitation {
  const stored = status?.invitation?.secretName === secretName ? status.invitation : undefined;
  const failed = (reason: Refusal["reason"], message: string) => ({ invitation: stored, problem: { reason, message } });
  if (secret === undefined) {
    const isAccepted = status?.conditions?.some((one) => one.type === "InvitationAccepted" && one.status === "True");
    if (stored !== undefined && isAccepted === true) return { invitation: stored, problem: undefined };
    return failed("SecretNotFound", `Secret ${secretName} does not exist; create it with the key ${INVITATION_KEY}`);
  }
  const encoded = secret.data?.[INVITATION_KEY];
  if (encoded === undefined)
    return failed("InvitationMistyped", `Secret ${secretName} lacks the key ${INVITATION_KEY}; add it`);
  const parsed = parseInvitation(Buffer.from(encoded, "base64").toString());
  if ("problem" in parsed)
    return failed("InvitationMistyped", `Secret ${secretName}: ${INVITATION_TEXT_PROBLEMS[parsed.problem]}`);
  if (parsed.invitation.group !== undefined)
    return failed(
      "InvitationMistyped",
      `Secret ${secretName} has an invitation to a group; use it in a FederationGroup`,
    );
  if (parsed.invitation.group !== undefined)
    return failed(
      "InvitationMistyped",
      `Secret ${secretName}: this invitation is for a group; use it in a FederationGroup`,
    );
  const { node_id: nodeID, addresses, expires_at: expiresMs } = parsed.invitation;
  const name = cleanName(parsed.invitation.name);
  const endpoints = endpointsAmong(addresses);
  const invitation = {
    secretName,
    nodeID,
    expires: wholeSeconds(new Date(expiresMs)),
    ...(name === undefined ? {} : { name }),
    ...(endpoints.length === 0 ? {} : { endpoints }),
  };
  return { invitation, problem: undefined };
}

/** The matched ArchiveNodes, including those without pods. */
export interface Invitee {
  readonly node: string;
  readonly result: InvitationResult | undefined;
  /** The pod's explanation of the result. */
  readonly message: string | undefined;
}

type Reason = FederationPeerReason<"InvitationAccepted">;

const REPLACE = "ask for a new one, and put it into the Secret";
const REFUSALS: Readonly<Record<Exclude<InvitationResult, "accepted" | "pending">, readonly [Reason, string]>> = {
  used: [
    "InvitationUsed",
    `the invitation was used by another archive, or the inviter has removed this one since; ${REPLACE}`,
  ],
  expired: ["InvitationExpired", `the invitation has expired; ${REPLACE}`],
  revoked: ["InvitationRevoked", "the inviter has revoked the invitation; ask its administrator"],
  unknown: ["InvitationUnknown", `the inviter does not know the invitation; ${REPLACE}`],
  refused: ["InvitationRefused", "the inviter refuses this archive; ask its administrator"],
};

/** Whether the inviter has refused, as opposed to the invitation not having been presented. */
export function isRefusal(reason: string): boolean {
  return Object.values(REFUSALS).some(([refusal]) => refusal === reason);
}

export const INVITATION_PENDING = verdict("Unknown", "Pending", "waiting for the inviter to respond");

/** @returns undefined while the result is unknown, as after a restart of the pod or of the operator */
export function invitationVerdict([only, ...others]: readonly Invitee[]): Verdict<"InvitationAccepted"> | undefined {
  if (only === undefined) return undefined;
  if (others.length > 0) {
    const message = `an invitation is valid for one archive, but ${others.length + 1} ArchiveNodes match; set spec.nodeName to one of them, such as ${only.node}`;
    return verdict("False", "SeveralNodes", message);
  }
  const { result, message } = only;
  if (result === undefined) return undefined;
  if (result === "accepted") return verdict("True", "Accepted", `the inviter trusts ArchiveNode ${only.node}`);
  // This result has several causes.
  if (result === "refused" && message !== undefined) return verdict("False", "InvitationRefused", message);
  return result === "pending" ? undefined : verdict("False", ...REFUSALS[result]);
}

function verdict(status: "True" | "False" | "Unknown", reason: Reason, message: string): Verdict<"InvitationAccepted"> {
  return { type: "InvitationAccepted", status, reason, message };
}
