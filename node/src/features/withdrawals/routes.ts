/** `/withdraw`: withdraws a file from a collection, with a reason. */

import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import Type from "typebox";
import { type AccessPolicy, originFor, requireRole } from "../../archive/access.ts";
import type { BlobQueries } from "../../archive/archive.ts";
import { authorOf, hasRole } from "../../archive/caller.ts";
import type { AuditLogService } from "../../archive/edits/audit-log.ts";
import type { WithdrawalService } from "../../archive/services/withdrawal-service.ts";
import type { CallerOf } from "../../web/requests/authenticate.ts";
import { withoutIdleLimit } from "../../web/requests/idle-limit.ts";
import { formRoute, pageRoute } from "../../web/requests/page-routes.ts";
import { requestSignal } from "../../web/requests/request-signal.ts";
import { HttpProblem } from "../../web/responses/problem.ts";
import { CollectionName, Hash } from "../../web/responses/schemas.ts";
import { sendPage } from "../../web/responses/send-page.ts";
import { filesPath } from "../../web/ui/paths.ts";
import type { WithdrawalRequestPagesOptions } from "../withdrawal-requests/routes.ts";
import { PEERS_ASKED } from "../withdrawn-pages/api.ts";
import { withdrawPage } from "./pages.ts";
import { remainsNote } from "./remains-note.ts";

export interface WithdrawPagesOptions extends Pick<WithdrawalRequestPagesOptions, "withdrawalRequests"> {
  readonly access: AccessPolicy;
  readonly callerOf: CallerOf;
  readonly services: { readonly blobs: Pick<BlobQueries, "blob">; readonly withdrawals: WithdrawalService };
  readonly peerName: (nodeId: string) => string;
  readonly changes: AuditLogService;
}

const OfFile = Type.Object({ collection: CollectionName, hash: Hash });
const Form = Type.Object({
  ...OfFile.properties,
  reason: Type.String({ minLength: 1, maxLength: 500 }),
  /** A checkbox. */
  ask: Type.Optional(Type.String()),
});

export const withdrawPageRoutes: FastifyPluginAsyncTypebox<WithdrawPagesOptions> = async (app, options) => {
  const { access, callerOf, services, changes, withdrawalRequests } = options;

  app.get(
    "/withdraw",
    pageRoute({ role: "administrator", in: "query.collection", runsOn: "primary" }, { querystring: OfFile }),
    async (request, reply) => {
      const { formToken } = request;
      const { hash } = request.query;
      const caller = callerOf(request);
      const { collection } = request.query;
      const file = await services.blobs.blob(collection, hash, requestSignal(request));
      if (file === undefined) throw new HttpProblem("blob-unknown", `${collection} does not have this file`);
      const mayAskPeers = hasRole(caller, "administrator");
      const readable = access.allReadable(caller);
      const stillIn = await services.withdrawals.stillHeldIn(collection, hash, readable, requestSignal(request));
      const origin = originFor(caller, file.origin);
      const page = { collection, file, origin, peerName: options.peerName, stillIn, mayAskPeers, formToken };
      return sendPage(reply, (language) => withdrawPage(page, language));
    },
  );

  app.post(
    "/withdraw",
    formRoute({ role: "administrator", in: "body.collection", runsOn: "primary" }, { body: Form }),
    async (request, reply) => {
      const { hash, reason, ask } = request.body;
      const caller = callerOf(request);
      const { collection } = request.body;
      // Peers treat the request as coming from the whole archive.
      if (ask !== undefined) requireRole(caller, "administrator");
      const signal = requestSignal(request);
      const file = await services.blobs.blob(collection, hash, signal);
      const withdrawn = await withoutIdleLimit(request, () => services.withdrawals.withdraw(collection, hash, signal));
      if (withdrawn === undefined) throw new HttpProblem("blob-unknown", `${collection} does not have this file`);
      const subject = `${file?.filename ?? hash}: ${reason}${remainsNote(withdrawn)}${ask === undefined ? "" : PEERS_ASKED}`;
      await changes.record(authorOf(caller), { action: "withdraw", collection, subject });
      if (ask !== undefined) await withdrawalRequests.sent.send({ file: hash, reason }, authorOf(caller));
      return reply.redirect(filesPath(collection), 303);
    },
  );
};
