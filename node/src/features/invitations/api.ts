/** `/api/v1/invitations`: administrators issue, list, revoke and accept invitations. */
import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import Type from "typebox";
import { authorOf } from "../../archive/caller.ts";
import { INVITATION_LIMITS, InvitationOfferSchema } from "../../contract/invitation.ts";
import { readInvitation } from "../../federation/invitations/errors.ts";
import { ADMINISTRATION } from "../../web/requests/declarations.ts";
import { requestSignal } from "../../web/requests/request-signal.ts";
import { ProblemReplies } from "../../web/responses/schemas.ts";
import type { FeatureOptions } from "../options.ts";

const PATH = "/api/v1/invitations";

const Row = Type.Object({
  id: Type.String(),
  state: Type.Enum(["open", "used", "expired", "revoked", "cancelled"], {
    description: "`cancelled`: it was open during a restore or a promotion",
  }),
  name: Type.String({ description: "The local name for the invitee; may be empty" }),
  author: Type.String(),
  created_at: Type.String(),
  expires_at: Type.String(),
  offers: Type.Optional(Type.Array(InvitationOfferSchema)),
  used_by: Type.Optional(Type.Object({ node_id: Type.String(), name: Type.String(), at: Type.String() })),
});
const Issued = Type.Object({
  ...Row.properties,
  text: Type.String({ description: "The invitation. It contains the secret, and is not shown again" }),
});
const name = Type.Optional(Type.String({ maxLength: 1_000, description: "The local name for the other archive" }));
const expires = Type.Optional(Type.String({ maxLength: 100, description: "Such as `12h`. Default: `7d`" }));
const offers = Type.Optional(
  Type.Array(Type.String({ maxLength: 63 }), {
    maxItems: INVITATION_LIMITS.offers,
    description: "Collections to mirror. The invitee becomes a custodian of restricted ones, and can read their files",
  }),
);
const Acceptance = Type.Object({ text: Type.String({ maxLength: INVITATION_LIMITS.textChars }), name });
const Accepted = Type.Object({
  node_id: Type.String(),
  name: Type.String(),
  connected: Type.Boolean({ description: "False while the first connection is pending" }),
});

export const invitationApiRoutes: FastifyPluginAsyncTypebox<FeatureOptions> = async (app, options) => {
  const { invitations, callerOf } = options;
  const config = ADMINISTRATION;
  const security = [{ token: [] }];

  const listed = { 200: Type.Object({ invitations: Type.Array(Row) }), ...ProblemReplies };
  app.get(PATH, { config, schema: { summary: "Invitations, newest first", security, response: listed } }, async () => ({
    invitations: [...invitations.issued.list()],
  }));

  app.post(
    PATH,
    {
      config,
      schema: {
        summary: "Invite another archive",
        security,
        body: Type.Object({ name, expires, offers }),
        response: { 201: Issued, ...ProblemReplies },
      },
    },
    async (request, reply) => {
      const issued = await invitations.invite(request.body, authorOf(callerOf(request)));
      return reply.code(201).header("cache-control", "no-store").send(issued);
    },
  );

  app.delete(
    `${PATH}/:id`,
    {
      config,
      schema: {
        summary: "Revoke an invitation",
        security,
        params: Type.Object({ id: Type.String({ maxLength: 64 }) }),
        response: { 204: { description: "It can no longer be used", type: "null" }, ...ProblemReplies },
      },
    },
    async (request, reply) => {
      await invitations.issued.revoke(request.params.id, authorOf(callerOf(request)));
      return reply.code(204).send(null);
    },
  );

  app.post(
    `${PATH}/accept`,
    {
      config,
      schema: {
        summary: "Accept the invitation of another archive",
        description: "Connects to the addresses in the invitation, including internal ones. It can be repeated.",
        security,
        body: Acceptance,
        response: { 200: Accepted, ...ProblemReplies },
      },
    },
    async (request) => {
      const { body } = request;
      const author = authorOf(callerOf(request));
      return invitations.accept(readInvitation(body.text), body.name, author, requestSignal(request));
    },
  );
};
