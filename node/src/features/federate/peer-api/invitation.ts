/** `POST /api/v1/federation/invitation`: an invitee presents the secret of an invitation. */
import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import { FEDERATION_PATH } from "../../../contract/identity/federation-url.ts";
import type { InvitationResponder } from "../../../federation/invitations/invitation-responder.ts";
import {
  INVITATION_PROTOCOL,
  InvitationRequestSchema,
  InvitationResponseSchema,
} from "../../../protocol/invitation-messages.ts";
import { ProblemReplies } from "../../../web/responses/schemas.ts";
import { handshakeCallOf } from "./handshake.ts";

export interface InvitationRouteOptions {
  readonly invitees: Pick<InvitationResponder, "answer">;
}

export const invitationRoute: FastifyPluginAsyncTypebox<InvitationRouteOptions> = async (app, { invitees }) => {
  app.post(
    `${FEDERATION_PATH}${INVITATION_PROTOCOL.path}`,
    {
      config: { role: "anyone", runsOn: "primary" },
      bodyLimit: INVITATION_PROTOCOL.bodyBytes,
      schema: {
        summary: "Present the secret of an invitation, in place of the second round of a handshake",
        body: InvitationRequestSchema,
        response: { 200: InvitationResponseSchema, ...ProblemReplies },
      },
      // The responder validates the body, so that it checks exactly what was signed.
      validatorCompiler: () => (body: unknown) => ({ value: body }),
    },
    async (request, reply) =>
      reply.header("cache-control", "no-store").send(await invitees.answer(handshakeCallOf(request))),
  );
};
