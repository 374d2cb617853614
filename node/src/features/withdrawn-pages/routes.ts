/** `/withdraw-page`: hides captures by their address, with a reason, and shows them again. */

import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import Type from "typebox";
import { type AccessPolicy, requireRole } from "../../archive/access.ts";
import { authorOf, hasRole } from "../../archive/caller.ts";
import type { AuditLogService } from "../../archive/edits/audit-log.ts";
import type { PageWithdrawalService } from "../../archive/services/withdrawal-service.ts";
import { type AddressInTime, addressProblem } from "../../contract/address-in-time.ts";
import { MAX_DATE_CHARS, parseBounds } from "../../contract/date-input.ts";
import type { CallerOf } from "../../web/requests/authenticate.ts";
import { formRoute, pageRoute } from "../../web/requests/page-routes.ts";
import { requestSignal } from "../../web/requests/request-signal.ts";
import { CollectionName } from "../../web/responses/schemas.ts";
import { sendPage } from "../../web/responses/send-page.ts";
import type { WithdrawalRequestPagesOptions } from "../withdrawal-requests/routes.ts";
import { PEERS_ASKED, requestFor, subjectOf, withdrawnBy } from "./api.ts";
import {
  listPath,
  type TypedAddress,
  WITHDRAWN_PAGES_PATH,
  type WithdrawnPagesPage,
  withdrawnPagesPage,
  withdrawnPagesPath,
} from "./pages.ts";

export interface WithdrawnPagesOptions extends Pick<WithdrawalRequestPagesOptions, "withdrawalRequests"> {
  readonly access: AccessPolicy;
  readonly callerOf: CallerOf;
  readonly services: { readonly withdrawnPages: PageWithdrawalService };
  readonly changes: AuditLogService;
}

const typedTime = Type.String({ default: "", maxLength: MAX_DATE_CHARS });
const PageNumber = Type.Integer({ minimum: 1, maximum: 1_000_000, default: 1 });
const Typed = Type.Object({
  collection: CollectionName,
  address: Type.String({ default: "", maxLength: 2048 }),
  from: typedTime,
  to: typedTime,
});
/** `done`: the id of the withdrawal that was just made. */
const Query = Type.Object({
  ...Typed.properties,
  done: Type.Optional(Type.String({ maxLength: 64 })),
  page: PageNumber,
});
const Form = Type.Object({
  ...Typed.properties,
  reason: Type.String({ minLength: 1, maxLength: 500 }),
  /** Checkboxes. */
  tell: Type.Optional(Type.String()),
  ask: Type.Optional(Type.String()),
});
const Restored = Type.Object({ collection: CollectionName, page: PageNumber, id: Type.String({ maxLength: 64 }) });

export const withdrawnPagesRoutes: FastifyPluginAsyncTypebox<WithdrawnPagesOptions> = async (app, options) => {
  const { access, callerOf, services, changes, withdrawalRequests } = options;
  const { withdrawnPages } = services;

  app.get(
    WITHDRAWN_PAGES_PATH,
    pageRoute({ role: "administrator", in: "query.collection", runsOn: "primary" }, { querystring: Query }),
    async (request, reply) => {
      const { formToken } = request;
      const caller = callerOf(request);
      const { collection } = request.query;
      const typed = request.query;
      const signal = requestSignal(request);
      const { refusal, asked } = readTyped(typed);
      const preview = asked && (await withdrawnPages.preview(collection, asked, signal));
      const withdrawn = withdrawnPages.of(collection);
      const done = withdrawn.find(({ id }) => id === typed.done);
      const hidden = done && (await withdrawnPages.covered(collection, done, signal));
      const subject = done ?? asked;
      const readable = access.allReadable(caller);
      const stillIn = subject ? await withdrawnPages.stillShownIn(collection, subject, readable, signal) : [];
      const mayAskPeers = hasRole(caller, "administrator");
      const page = {
        collection,
        typed,
        preview,
        refusal,
        hidden,
        stillIn,
        withdrawn,
        pageNumber: typed.page,
        mayAskPeers,
        formToken,
      };
      return sendPage(reply, (language) => withdrawnPagesPage(page, language));
    },
  );

  app.post(
    WITHDRAWN_PAGES_PATH,
    formRoute({ role: "administrator", in: "body.collection", runsOn: "primary" }, { body: Form }),
    async (request, reply) => {
      const { reason, tell, ask } = request.body;
      const caller = callerOf(request);
      const { collection } = request.body;
      // Peers treat the request as coming from the whole archive.
      if (ask !== undefined) requireRole(caller, "administrator");
      const requested = withdrawnBy(request.body);
      const author = authorOf(caller);
      const withdrawal = { ...requested, reason, tellReaders: tell !== undefined };
      const { id } = await withdrawnPages.withdraw(collection, withdrawal, author);
      const subject = `${subjectOf(requested)}: ${reason}${ask === undefined ? "" : PEERS_ASKED}`;
      await changes.record(author, { action: "withdraw", collection, subject });
      if (ask !== undefined) await withdrawalRequests.sent.send(requestFor({ ...requested, reason }), author);
      return reply.redirect(`${withdrawnPagesPath(collection)}&done=${id}`, 303);
    },
  );

  app.post(
    `${WITHDRAWN_PAGES_PATH}/restore`,
    formRoute({ role: "administrator", in: "body.collection", runsOn: "primary" }, { body: Restored }),
    async (request, reply) => {
      const caller = callerOf(request);
      const { collection } = request.body;
      const page = await withdrawnPages.restore(collection, request.body.id, authorOf(caller));
      // Another user may have done it in the meantime.
      if (page !== undefined) {
        await changes.record(authorOf(caller), { action: "restore", collection, subject: subjectOf(page) });
      }
      return reply.redirect(listPath(collection, request.body.page), 303);
    },
  );
};

/** Neither is set until an address is typed. */
function readTyped(typed: TypedAddress): { refusal?: WithdrawnPagesPage["refusal"]; asked?: AddressInTime } {
  if (typed.address === "") return {};
  const refusal = refusalOf(typed);
  return refusal === undefined ? { asked: withdrawnBy(typed) } : { refusal };
}

function refusalOf(typed: TypedAddress): WithdrawnPagesPage["refusal"] {
  const period = parseBounds(typed);
  if ("cause" in period) return period;
  return addressProblem({ address: typed.address.trim() }) === undefined ? undefined : "url";
}
