/** The exchange in which an invitee presents the secret of an invitation. It replaces the second round of a handshake. */
import Type, { type Static } from "typebox";
import { InvitationSecretSchema } from "../contract/identity/invitation.ts";

export const INVITATION_PROTOCOL = {
  feature: "invite",
  path: "/invitation",
  /** A handshake round and the secret. */
  bodyBytes: 9 * 1024,
  /** With the list of a group and its notice. */
  groupResponseBytes: 1024 * 1024,
  /** Per address group, or per trusted peer. */
  attemptsPerMinute: 10,
} as const;

export const InvitationRequestSchema = Type.Object({
  /** The second round of a handshake on this connection. */
  round: Type.Object({}, { additionalProperties: true }),
  secret: InvitationSecretSchema,
  /** The id of the group that the caller wants to join. An invitation to a group is valid only with it. */
  group: Type.Optional(Type.String({ maxLength: 32 })),
  /** With `group`: the caller only asks for the list, and the invitation stays open. */
  inspect: Type.Optional(Type.Boolean()),
});
export type InvitationRequest = Static<typeof InvitationRequestSchema>;

export const INVITATION_STATUSES = [
  "accepted",
  /** By another node. */
  "used",
  "expired",
  "revoked",
  /** It was open during a restore, a failover or a forced promotion. */
  "cancelled",
  "unknown",
  /** The caller has used it, and is no longer trusted. */
  "removed",
  /** The inviter does not admit the caller, whatever it presents. */
  "refused",
] as const;
export type InvitationStatus = (typeof INVITATION_STATUSES)[number];

export const InvitationResponseSchema = Type.Object({
  /** One of `INVITATION_STATUSES`. Others mean `refused`. */
  status: Type.String({ maxLength: 32 }),
  /** Whether the inviter trusts the caller now, by this invitation or otherwise. */
  trusted: Type.Boolean(),
  /** With `group` and `accepted`: the signed list of its members. */
  list: Type.Optional(Type.Unknown()),
  /** With `list`: the caller has taken part in the group before. */
  returning: Type.Optional(Type.Boolean()),
});

export interface InvitationResponse {
  readonly status: InvitationStatus;
  readonly trusted: boolean;
  readonly list?: unknown;
  readonly returning?: boolean;
}
