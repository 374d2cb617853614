/** `/withdraw-page`: hides captures by their address, with a reason, and shows them again. */
import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import Type from "typebox";
import { type AccessPolicy, requireRole } from "../../../archive/access.ts";
import { authorOf, hasRole } from "../../../archive/caller.ts";
import type { AuditLogService } from "../../../archive/edits/audit-log.ts";
import type { PageWithdrawal, PageWithdrawalService } from "../../../archive/services/withdrawal-service.ts";
import { addressProblem } from "../../../contract/address-in-time.ts";
import type { Logins } from "../../login/logins.ts";
import {
  type TypedAddress,
  WITHDRAWN_PAGES_PATH,
  type WithdrawnPagesPage,
  withdrawnPagesPage,
  withdrawnPagesPath,
} from "../../pages/withdrawn-pages-page.ts";
import type { CallerOf } from "../../requests/authenticate.ts";
import { requestSignal } from "../../requests/request-signal.ts";
import { HttpProblem } from "../../responses/problem.ts";
import { CollectionName } from "../../responses/schemas.ts";
import { PAGE_ROUTE, sendPage } from "../../responses/send-page.ts";
import { PEERS_ASKED, requestFor, subjectOf } from "../withdrawn-pages.ts";
import { withSession } from "./with-session.ts";
import type { WithdrawalRequestPagesOptions } from "./withdrawal-requests.ts";

export interface WithdrawnPagesOptions extends Pick<WithdrawalRequestPagesOptions, "withdrawalRequests"> {
  readonly logins: Logins;
  readonly access: AccessPolicy;
  readonly callerOf: CallerOf;
  readonly services: { readonly withdrawnPages: PageWithdrawalService };
  readonly changes: AuditLogService;
}

const typedTime = Type.String({ default: "", maxLength: 20 });
const Typed = Type.Object({
  collection: CollectionName,
  address: Type.String({ default: "", maxLength: 2048 }),
  from: typedTime,
  to: typedTime,
});
const Form = Type.Object({
  ...Typed.properties,
  reason: Type.String({ minLength: 1, maxLength: 500 }),
  /** Checkboxes. */
  tell: Type.Optional(Type.String()),
  ask: Type.Optional(Type.String()),
});
const Restored = Type.Object({ collection: CollectionName, id: Type.String({ maxLength: 64 }) });
const FORM_ROUTE = { config: { ...PAGE_ROUTE.config, form: "checked" } } as const;

export const withdrawnPagesRoutes: FastifyPluginAsyncTypebox<WithdrawnPagesOptions> = async (app, options) => {
  const { logins, access, callerOf, services, changes, withdrawalRequests } = options;
  const { withdrawnPages } = services;

  app.get(
    WITHDRAWN_PAGES_PATH,
    { ...PAGE_ROUTE, schema: { ...PAGE_ROUTE.schema, querystring: Typed } },
    async (request, reply) =>
      withSession(request, reply, logins, async ({ formToken }) => {
        const caller = callerOf(request);
        const { name: collection } = access.manageable(caller, request.query.collection);
        const typed = request.query;
        const requested = typed.address === "" ? undefined : withdrawnBy(typed);
        const refusal = requested && refusalOf(requested);
        const preview =
          requested === undefined || refusal !== undefined
            ? undefined
            : await withdrawnPages.preview(collection, requested, requestSignal(request));
        const withdrawn = withdrawnPages.of(collection);
        const mayAskPeers = hasRole(caller, "administrator");
        const page = { collection, typed, preview, refusal, withdrawn, mayAskPeers, formToken };
        return sendPage(reply, (language) => withdrawnPagesPage(page, language));
      }),
  );

  app.post(
    WITHDRAWN_PAGES_PATH,
    { ...FORM_ROUTE, schema: { ...PAGE_ROUTE.schema, body: Form } },
    async (request, reply) => {
      const { reason, tell, ask } = request.body;
      const caller = callerOf(request);
      const { name: collection } = access.manageable(caller, request.body.collection);
      // Peers treat the request as coming from the whole archive.
      if (ask !== undefined) requireRole(caller, "administrator");
      const requested = withdrawnBy(request.body);
      const problem =
        refusalOf(requested) === "time" ? "from, to: write a year, month or day" : addressProblem(requested);
      if (problem !== undefined) throw new HttpProblem("bad-query", problem);
      const author = authorOf(caller);
      await withdrawnPages.withdraw(collection, { ...requested, reason, tellReaders: tell !== undefined }, author);
      const subject = `${subjectOf(requested)}: ${reason}${ask === undefined ? "" : PEERS_ASKED}`;
      await changes.record(author, { action: "withdraw", collection, subject });
      if (ask !== undefined) await withdrawalRequests.sent.send(requestFor({ ...requested, reason }), author);
      return reply.redirect(withdrawnPagesPath(collection), 303);
    },
  );

  app.post(
    `${WITHDRAWN_PAGES_PATH}/restore`,
    { ...FORM_ROUTE, schema: { ...PAGE_ROUTE.schema, body: Restored } },
    async (request, reply) => {
      const caller = callerOf(request);
      const { name: collection } = access.manageable(caller, request.body.collection);
      const page = await withdrawnPages.restore(collection, request.body.id, authorOf(caller));
      // Another user may have done it in the meantime.
      if (page !== undefined) {
        await changes.record(authorOf(caller), { action: "restore", collection, subject: subjectOf(page) });
      }
      return reply.redirect(withdrawnPagesPath(collection), 303);
    },
  );
};

type Withdrawn = Pick<PageWithdrawal, "address" | "from" | "to">;

/** The input of the form, without the separators in its times. */
function withdrawnBy({ address, from, to }: TypedAddress): Withdrawn {
  return { address: address.trim(), ...boundOf("from", from), ...boundOf("to", to) };
}

function boundOf<const N extends "from" | "to">(name: N, typed: string): { readonly [K in N]?: string } {
  const digits = typed.replace(/[\s./:-]/g, "");
  return digits === "" ? {} : ({ [name]: digits } as { readonly [K in N]: string });
}

/** Year first. Months above 12 are rejected, because they come from dates such as 31.05.2014. */
const TIME = /^\d{4}(?:(?:0[1-9]|1[0-2])(?:\d\d){0,4})?$/;

function refusalOf(requested: Withdrawn): WithdrawnPagesPage["refusal"] {
  if ([requested.from, requested.to].some((time) => time !== undefined && !TIME.test(time))) return "time";
  if (addressProblem({ address: requested.address }) !== undefined) return "url";
  return addressProblem(requested) === undefined ? undefined : "order";
}
