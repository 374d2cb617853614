/** The operations on invitations. Their services write the audit log, without the secret. */
import Type from "typebox";
import { INVITATION_LIMITS } from "../../../contract/identity/invitation.ts";
import { readPeerInvitation } from "../../../federation/invitations/errors.ts";
import type { Invitations, NewInvitation } from "../../../federation/invitations/invitations.ts";
import { InvitationRowSchema } from "../../../federation/invitations/issued-invitations.ts";
import { type HttpBinding, operationsWith } from "../../../operations/operation.ts";
import { entryRemoved } from "../../../operations/preview.ts";

const operation = operationsWith<{ readonly invitations: Invitations }>();
const alsoWhenStopped = operationsWith<{ readonly invitations: Pick<Invitations, "issued"> }>();

const name = Type.Optional(Type.String({ maxLength: 1_000, description: "The local name for the other archive" }));

function inviting(offerLimit: { readonly maxItems?: number }, http?: HttpBinding<NewInvitation>) {
  return operation({
    summary: "Invite another archive",
    input: Type.Object({
      name,
      expires: Type.Optional(Type.String({ maxLength: 100, description: "Such as `12h`. Default: `7d`" })),
      offers: Type.Optional(
        Type.Array(Type.String({ maxLength: 63 }), {
          ...offerLimit,
          description:
            "Collections to mirror. The invitee becomes a custodian of those that are private or hide captures, and can read their files",
        }),
      ),
    }),
    output: Type.Object({
      ...InvitationRowSchema.properties,
      text: Type.String({ description: "The invitation. It contains the secret, and is not shown again" }),
      addresses: Type.Array(Type.String(), { description: "Those of this archive that the invitation names" }),
    }),
    run: ({ invitations }, fields, { author }) => invitations.invite(fields, author),
    audit: "by-service",
    ...(http && { http }),
  });
}

export const INVITATION_OPERATIONS = {
  "peer-invite": inviting({}),
  // The route refuses too many offers by its schema. Forms and commands show the service's explanation.
  "invitation-create": inviting(
    { maxItems: INVITATION_LIMITS.offers },
    { route: "POST /api/v1/invitations", status: 201 },
  ),
  "peer-accept": operation({
    summary: "Accept the invitation of another archive",
    description: "Connects to the addresses in the invitation, including internal ones. It can be repeated.",
    input: Type.Object({ text: Type.String({ maxLength: INVITATION_LIMITS.textChars }), name }),
    output: Type.Object({
      node_id: Type.String(),
      name: Type.String(),
      connected: Type.Boolean({ description: "False while the first connection is pending" }),
    }),
    // Several addresses and relays may not respond.
    timeoutMs: 2 * 60_000,
    run: async ({ invitations }, { text, name }, { author, signal }) =>
      invitations.accept(readPeerInvitation(text), name, author, signal),
    audit: "by-service",
    http: "POST /api/v1/invitations/accept",
  }),
  "peer-invitations": alsoWhenStopped.readOnly({
    summary: "Invitations, newest first",
    output: Type.Array(InvitationRowSchema),
    whenStopped: "invitations",
    run: async ({ invitations }) => invitations.issued.list(),
    http: {
      route: "GET /api/v1/invitations",
      list: { name: "invitations", keyOf: ({ id }) => id, isWholeByDefault: true },
    },
  }),
  "peer-revoke": alsoWhenStopped({
    summary: "Revoke an invitation",
    input: Type.Object({ id: Type.String({ maxLength: 64, description: "Its id, or the beginning of it" }) }),
    output: InvitationRowSchema,
    whenStopped: "invitations",
    run: ({ invitations }, { id }, { author }) => invitations.issued.revoke(id, author),
    preview: async ({ invitations }, { id }) =>
      invitations.issued.revocable(id).revokedMs === undefined
        ? entryRemoved(`the invitation ${id}`)
        : { canUndo: false },
    audit: "by-service",
    http: { route: "DELETE /api/v1/invitations/:id", status: 204 },
  }),
};
