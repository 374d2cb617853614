/** `/withdrawal-requests`: withdrawal requests from peers, and their responses to this archive's requests. */

import Type from "typebox";
import { OperationError } from "../../../../operations/errors.ts";
import { ADMINISTRATION } from "../../../../web/requests/declarations.ts";
import { formRoute, pageRoute } from "../../../../web/requests/page-routes.ts";
import { sendPage } from "../../../../web/responses/send-page.ts";
import { callsOf } from "../../../calls.ts";
import { onPrimary } from "../../../member-routes.ts";
import { queryOf, withId } from "../../../operate/decisions/decision-list.ts";
import { REVIEW } from "../../change-previews/pages.ts";
import { sendOutcome, sendReview } from "../../change-previews/send-review.ts";
import type { FeatureNeeds } from "../needs.ts";
import { withdrawalDecisions } from "./decisions.ts";
import { WITHDRAWAL_REQUEST_OPERATIONS } from "./operations.ts";
import { TEXTS, WITHDRAWAL_REQUESTS_PATH, withdrawalRequestsPage } from "./pages.ts";

const { call, previewCall } = callsOf(WITHDRAWAL_REQUEST_OPERATIONS);

const Decision = Type.Object({
  peer: Type.String({ maxLength: 128 }),
  id: Type.String({ maxLength: 64 }),
  note: Type.String({ default: "", maxLength: 500 }),
  decision: Type.Union([Type.Literal("accept"), Type.Literal("reject")]),
});

export const withdrawalRequestPageRoutes = onPrimary<FeatureNeeds>(async (app, options) => {
  const { federation, withdrawalRequests } = options;

  app.get(
    WITHDRAWAL_REQUESTS_PATH,
    pageRoute({ ...ADMINISTRATION, card: { texts: TEXTS, section: "collections", position: 30 } }),
    async (request, reply) => {
      const { formToken } = request;
      const waiting = await withdrawalDecisions(options, queryOf(request));
      const page = {
        decisions: waiting.map(withId),
        received: withdrawalRequests.received.all(),
        sent: withdrawalRequests.sent.all(),
        formToken,
        peerName: federation.names.of,
      };
      return sendPage(reply, (language) => withdrawalRequestsPage(page, language));
    },
  );

  app.post(`${WITHDRAWAL_REQUESTS_PATH}/ask`, formRoute(ADMINISTRATION), async (request, reply) => {
    await call(options, request, "withdrawal-request-refresh", {});
    return reply.redirect(WITHDRAWAL_REQUESTS_PATH, 303);
  });

  app.post(
    `${WITHDRAWAL_REQUESTS_PATH}${REVIEW}`,
    formRoute(ADMINISTRATION, { body: Decision }),
    async (request, reply) => {
      const { peer, id } = request.body;
      const found = withdrawalRequests.received.all().find(({ request: one }) => one.from === peer && one.id === id);
      if (found?.state !== "received") return reply.redirect(WITHDRAWAL_REQUESTS_PATH, 303);
      const effects = await previewCall(options, request, "withdrawal-request-decide", request.body);
      const subject = found.request.address ?? found.request.file ?? "";
      return sendReview(reply, { effects, question: "withdraw", subject, back: WITHDRAWAL_REQUESTS_PATH });
    },
  );

  app.post(WITHDRAWAL_REQUESTS_PATH, formRoute(ADMINISTRATION, { body: Decision }), async (request, reply) => {
    try {
      await call(options, request, "withdrawal-request-decide", request.body);
    } catch (error) {
      // Another user may have decided in the meantime. The page shows how.
      if (!(error instanceof OperationError && ["REFUSED", "WITHDRAWAL_REQUEST_UNKNOWN"].includes(error.code)))
        throw error;
    }
    return sendOutcome(reply, WITHDRAWAL_REQUESTS_PATH);
  });
});
