/** `/withdrawal-requests`: withdrawal requests from peers, and their responses to this archive's requests. */

import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import Type from "typebox";
import type { AccessPolicy } from "../../archive/access.ts";
import { authorOf } from "../../archive/caller.ts";
import type { AuditLogService } from "../../archive/edits/audit-log.ts";
import type { FederationEditors } from "../../federation/settings/editors.ts";
import type { ReceivedRequests } from "../../federation/withdrawals/received-requests.ts";
import type { SentRequests } from "../../federation/withdrawals/sent-requests.ts";
import type { CallerOf } from "../../web/requests/authenticate.ts";
import { ADMINISTRATION } from "../../web/requests/declarations.ts";
import { withoutIdleLimit } from "../../web/requests/idle-limit.ts";
import { formRoute, pageRoute } from "../../web/requests/page-routes.ts";
import { requestSignal } from "../../web/requests/request-signal.ts";
import { sendPage } from "../../web/responses/send-page.ts";
import { TEXTS, WITHDRAWAL_REQUESTS_PATH, withdrawalRequestsPage } from "./pages.ts";

export interface WithdrawalRequestPagesOptions {
  readonly access: AccessPolicy;
  readonly callerOf: CallerOf;
  readonly changes: AuditLogService;
  readonly federation: Pick<FederationEditors, "names">;
  readonly withdrawalRequests: {
    readonly received: Pick<ReceivedRequests, "all" | "decide">;
    readonly sent: Pick<SentRequests, "all" | "send" | "sendAll">;
  };
}

const Decision = Type.Object({
  peer: Type.String({ maxLength: 128 }),
  id: Type.String({ maxLength: 64 }),
  note: Type.String({ default: "", maxLength: 500 }),
  decision: Type.Union([Type.Literal("accept"), Type.Literal("reject")]),
});

export const withdrawalRequestPageRoutes: FastifyPluginAsyncTypebox<WithdrawalRequestPagesOptions> = async (
  app,
  { access, callerOf, changes, federation, withdrawalRequests: { received, sent } },
) => {
  app.get(
    WITHDRAWAL_REQUESTS_PATH,
    pageRoute({ ...ADMINISTRATION, card: { texts: TEXTS, section: "collections" } }),
    async (request, reply) => {
      const { formToken } = request;
      const collections = access.allReadable(callerOf(request)).map(({ name }) => name);
      const page = {
        received: received.all(),
        sent: sent.all(),
        collections,
        formToken,
        peerName: federation.names.of,
      };
      return sendPage(reply, (language) => withdrawalRequestsPage(page, language));
    },
  );

  app.post(`${WITHDRAWAL_REQUESTS_PATH}/ask`, formRoute(ADMINISTRATION), async (_request, reply) => {
    void sent.sendAll();
    return reply.redirect(WITHDRAWAL_REQUESTS_PATH, 303);
  });

  app.post(WITHDRAWAL_REQUESTS_PATH, formRoute(ADMINISTRATION, { body: Decision }), async (request, reply) => {
    const { peer, id, note, decision } = request.body;
    const caller = callerOf(request);
    const author = authorOf(caller);
    const isAccepted = decision === "accept";
    const decided = await withoutIdleLimit(request, () =>
      received.decide({ peer, id }, { isAccepted, note: note.trim(), author }, requestSignal(request)),
    );
    // Another user may have decided in the meantime.
    if (decided !== undefined) {
      const subject = `${decided.file ?? decided.address ?? ""}, asked for by ${federation.names.inText(peer)}`;
      await changes.record(author, { action: isAccepted ? "withdraw" : "reject-withdrawal", subject });
    }
    return reply.redirect(WITHDRAWAL_REQUESTS_PATH, 303);
  });
};
