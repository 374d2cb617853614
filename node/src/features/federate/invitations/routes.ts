/** `/invitations`: administrators invite archives, and accept their invitations. */

import type { FastifyReply } from "fastify";
import Type from "typebox";
import { INVITATION_LIMITS } from "../../../contract/identity/invitation.ts";
import { InvitationError, readPeerInvitation } from "../../../federation/invitations/errors.ts";
import { ADMINISTRATION } from "../../../web/requests/declarations.ts";
import { formRoute, pageRoute } from "../../../web/requests/page-routes.ts";
import { sendPage } from "../../../web/responses/send-page.ts";
import { callsOf } from "../../calls.ts";
import { REVIEW } from "../../curate/change-previews/pages.ts";
import { sendReview } from "../../curate/change-previews/send-review.ts";
import { onPrimary } from "../../member-routes.ts";
import type { FeatureNeeds } from "./needs.ts";
import { INVITATION_OPERATIONS } from "./operations.ts";
import {
  connectedPath,
  INVITATION_TEXTS,
  type InvitationsPage,
  invitationsPage,
  previewPage,
  sentInvitation,
} from "./pages.ts";

const { call, previewCall } = callsOf(INVITATION_OPERATIONS);

const Short = Type.String({ maxLength: 1_000 });
const Invite = Type.Record(Type.String(), Short);
const Pasted = Type.Object({
  invitation: Type.String({ maxLength: INVITATION_LIMITS.textChars }),
  name: Type.Optional(Short),
});
const Id = Type.Object({ id: Short });

export const invitationPageRoutes = onPrimary<FeatureNeeds>(async (app, options) => {
  const { invitations } = options;

  const sendList = (reply: FastifyReply, view: Pick<InvitationsPage, "created" | "refusal" | "typed"> = {}) => {
    const { isAllowed, issued } = invitations;
    const page = {
      isAllowed,
      rows: issued.list(),
      unaccepted: invitations.unacceptedFiles(),
      shared: invitations.sharedCollections(),
      offerable: invitations.offerableCollections(),
      ...view,
    };
    const { formToken } = reply.request;
    return sendPage(reply, (language) => invitationsPage({ ...page, formToken }, language));
  };

  /** Does not contact the inviter, because the administrator has not seen its addresses yet. */
  const sendPreview = (reply: FastifyReply, text: string, name?: string, refusal?: InvitationError) => {
    try {
      const invitation = readPeerInvitation(text);
      invitations.check(invitation);
      const isExpired = Date.now() >= invitation.expires_at;
      const page = { invitation, text, name, refusal, isExpired, shared: invitations.sharedCollections() };
      const { formToken } = reply.request;
      return sendPage(reply, (language) => previewPage({ ...page, formToken }, language));
    } catch (error) {
      return sendList(reply.code(400), { refusal: refusalOf(error), typed: { invitation: text } });
    }
  };

  app.get(
    "/invitations",
    pageRoute({
      ...ADMINISTRATION,
      card: { texts: INVITATION_TEXTS, section: "partners", position: 30, rank: "advanced", related: ["/connected"] },
    }),
    (_request, reply) => sendList(reply),
  );

  app.post("/invitations", formRoute(ADMINISTRATION, { body: Invite }), async ({ body }, reply) => {
    const typed = sentInvitation(body);
    try {
      const created = await call(options, reply.request, "peer-invite", typed);
      return await sendList(reply, { created });
    } catch (error) {
      return sendList(reply.code(400), { refusal: refusalOf(error), typed });
    }
  });

  app.post(`/invitations/revoke${REVIEW}`, formRoute(ADMINISTRATION, { body: Id }), async (request, reply) => {
    const { id } = request.body;
    const effects = await previewCall(options, request, "peer-revoke", { id });
    return sendReview(reply, { effects, question: "revoke", subject: id, back: "/invitations" });
  });

  app.post("/invitations/revoke", formRoute(ADMINISTRATION, { body: Id }), async ({ body }, reply) => {
    try {
      await call(options, reply.request, "peer-revoke", { id: body.id });
      return await reply.redirect("/invitations", 303);
    } catch (error) {
      return sendList(reply.code(400), { refusal: refusalOf(error) });
    }
  });

  app.post("/invitations/preview", formRoute(ADMINISTRATION, { body: Pasted }), ({ body }, reply) =>
    sendPreview(reply, body.invitation),
  );

  app.post("/invitations/accept", formRoute(ADMINISTRATION, { body: Pasted }), async (request, reply) => {
    const { invitation: text, name } = request.body;
    try {
      const accepted = await call(options, request, "peer-accept", { text, name });
      return await reply.redirect(connectedPath(accepted.node_id), 303);
    } catch (error) {
      return sendPreview(reply.code(400), text, name, refusalOf(error));
    }
  });
});

/** @throws the error itself, if it is of another kind */
function refusalOf(error: unknown): InvitationError {
  if (error instanceof InvitationError) return error;
  throw error;
}
