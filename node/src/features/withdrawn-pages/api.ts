/** `/api/v1/collections/{name}/withdrawn-pages`: withdraws pages by URL, and restores them. */
import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import Type from "typebox";
import Value from "typebox/value";
import { type AccessPolicy, requireRole } from "../../archive/access.ts";
import { authorOf } from "../../archive/caller.ts";
import type { AuditLogService } from "../../archive/edits/audit-log.ts";
import type { PageWithdrawalService, WithdrawnPage } from "../../archive/services/withdrawal-service.ts";
import { type AddressInTime, addressProblem, hasInvalidDate } from "../../contract/address-in-time.ts";
import { type Bounds, dateProblemText, parseBounds } from "../../contract/date-input.ts";
import { type PageWithdrawal, PageWithdrawalSchema } from "../../contract/page-withdrawal.ts";
import type { RequestedWithdrawal, SentRequests } from "../../federation/withdrawals/sent-requests.ts";
import type { CallerOf } from "../../web/requests/authenticate.ts";
import { requestSignal } from "../../web/requests/request-signal.ts";
import { typedDate } from "../../web/requests/typed-date.ts";
import { HttpProblem } from "../../web/responses/problem.ts";
import { CollectionName, ProblemReplies } from "../../web/responses/schemas.ts";

export interface WithdrawnPageRoutesOptions {
  readonly access: AccessPolicy;
  readonly callerOf: CallerOf;
  readonly withdrawnPages: PageWithdrawalService;
  readonly changes: AuditLogService;
  readonly withdrawalRequests: { readonly sent: Pick<SentRequests, "send"> };
}

/** Suffix of the audit log subject of a withdrawal that was also requested of peers. */
export const PEERS_ASKED = " (request sent to peers)";

const PATH = "/api/v1/collections/:name/withdrawn-pages";
const MANAGING = { role: "administrator", in: "params.name", runsOn: "primary" } as const;
const Params = Type.Object({ name: CollectionName });
const PageParams = Type.Object({
  name: CollectionName,
  id: Type.String({ pattern: "^[0-9a-f]{16}$", description: "`id` of the withdrawal" }),
});
const WithdrawnPageSchema = Type.Object({
  id: Type.String({ description: "Derived from the address and the time range" }),
  ...PageWithdrawalSchema.properties,
  author: Type.String({ description: "Who withdrew it, as given at the login" }),
  withdrawnAt: Type.String({ description: "When it was withdrawn" }),
  problem: Type.Optional(
    Type.String({ description: "Set if a date is impossible or ambiguous: what is hidden, and what to do" }),
  ),
});
const Withdrawn = Type.Object({
  ...WithdrawnPageSchema.properties,
  captures: Type.Integer({ minimum: 0, description: "Captures in the collection that it hides" }),
  isCut: Type.Boolean({ description: "Whether there are more than were counted" }),
  stillIn: Type.Array(Type.String(), {
    description: "Other collections that the caller may read and that still show such captures",
  }),
});
const INVALID_DATE =
  "a date is impossible or ambiguous, so its whole year is hidden, or all times if the year is unclear: withdraw " +
  "the page with the right dates, then restore this withdrawal";
const from = Type.Optional(typedDate("Only captures from this time on"));
const to = Type.Optional(typedDate("Only captures up to this time, inclusive"));
const AskPeers = Type.Object(
  {
    askPeers: Type.Boolean({
      default: false,
      description:
        "Also ask this archive's trusted peers to withdraw it; each decides for itself. For administrators of " +
        "the whole archive",
    }),
  },
  { additionalProperties: false },
);
const Body = Type.Object({
  ...PageWithdrawalSchema.properties,
  from,
  to,
  tellReaders: Type.Optional(PageWithdrawalSchema.properties.tellReaders),
});
const { address } = PageWithdrawalSchema.properties;
const Preview = Type.Object({
  captures: Type.Integer({ minimum: 0, description: "Currently visible captures that would be hidden" }),
  isCut: Type.Boolean({ description: "Whether there are more" }),
  addresses: Type.Array(Type.String(), { description: "The first of their URLs" }),
  first: Type.Optional(Type.String({ description: "Time of the oldest" })),
  last: Type.Optional(Type.String({ description: "Time of the newest" })),
});

export const withdrawnPageRoutes: FastifyPluginAsyncTypebox<WithdrawnPageRoutesOptions> = async (app, options) => {
  const { access, callerOf, withdrawnPages, changes, withdrawalRequests } = options;
  const security = [{ token: [] }];

  app.get(
    PATH,
    {
      config: { ...MANAGING, runsOn: "any" },
      schema: {
        summary: "Pages that were withdrawn from a collection, newest first",
        security,
        params: Params,
        response: { 200: Type.Object({ pages: Type.Array(WithdrawnPageSchema) }), ...ProblemReplies },
      },
    },
    async (request) => {
      const { name } = request.params;
      return { pages: withdrawnPages.of(name).map(pageReply) };
    },
  );

  app.get(
    `${PATH}/preview`,
    {
      config: { ...MANAGING, runsOn: "any" },
      schema: {
        summary: "What a withdrawal would hide",
        security,
        params: Params,
        querystring: Type.Object({ address, from, to }, { additionalProperties: false }),
        response: { 200: Preview, ...ProblemReplies },
      },
    },
    async (request) => {
      const { name } = request.params;
      const { first, last, addresses, ...found } = await withdrawnPages.preview(
        name,
        withdrawnBy(request.query),
        requestSignal(request),
      );
      return {
        ...found,
        addresses: [...addresses],
        ...(first === undefined ? {} : { first }),
        ...(last === undefined ? {} : { last }),
      };
    },
  );

  app.post(
    PATH,
    {
      config: MANAGING,
      // Runs before the standard validation, which coerces `null` to `false`.
      preValidation: async ({ body }) => {
        if (Value.Check(Body, body)) return;
        throw new HttpProblem("bad-query", "the body does not match the schema");
      },
      schema: {
        summary: "Withdraw a page",
        description:
          "Its captures are hidden in lists, searches and archived pages, including future captures and those of " +
          "peers. The stored files keep them; only token holders can download these files. Repeating the request " +
          "updates the reason.",
        security,
        params: Params,
        querystring: AskPeers,
        body: Body,
        response: { 200: Withdrawn, ...ProblemReplies },
      },
    },
    async (request) => {
      const caller = callerOf(request);
      const { name } = request.params;
      // Peers treat the request as coming from the whole archive.
      if (request.query.askPeers) requireRole(caller, "administrator");
      const { reason, tellReaders = true } = request.body;
      const withdrawal = { ...withdrawnBy(request.body), reason, tellReaders };
      const page = await withdrawnPages.withdraw(name, withdrawal, authorOf(caller));
      await changes.record(authorOf(caller), {
        action: "withdraw",
        collection: name,
        subject: `${subjectOf(page)}: ${page.reason}${request.query.askPeers ? PEERS_ASKED : ""}`,
      });
      if (request.query.askPeers) await withdrawalRequests.sent.send(requestFor(page), authorOf(caller));
      const { captures, isCut } = await withdrawnPages.covered(name, page, requestSignal(request));
      const stillIn = await withdrawnPages.stillShownIn(name, page, access.allReadable(caller), requestSignal(request));
      return { ...pageReply(page), captures, isCut, stillIn };
    },
  );

  app.delete(
    `${PATH}/:id`,
    {
      config: MANAGING,
      schema: {
        summary: "Restore a withdrawn page",
        security,
        params: PageParams,
        response: { 204: { description: "Its captures are visible again", type: "null" }, ...ProblemReplies },
      },
    },
    async (request, reply) => {
      const caller = callerOf(request);
      const { name } = request.params;
      const page = await withdrawnPages.restore(name, request.params.id, authorOf(caller));
      if (page === undefined)
        throw new HttpProblem("withdrawal-unknown", `nothing with this id is withdrawn from ${name}`);
      await changes.record(authorOf(caller), { action: "restore", collection: name, subject: subjectOf(page) });
      return reply.code(204).send(null);
    },
  );
};

/** The address and the period as typed, with the dates as digits. @throws {HttpProblem} `bad-query` */
export function withdrawnBy(typed: AddressInTime): Bounds & { readonly address: string } {
  const period = parseBounds(typed);
  if ("cause" in period) throw new HttpProblem("bad-query", `${period.bound}: ${dateProblemText(period)}`);
  const address = typed.address.trim();
  const problem = addressProblem({ address });
  if (problem !== undefined) throw new HttpProblem("bad-query", problem);
  return { address, ...period };
}

/** The equivalent withdrawal request for peers. */
export function requestFor({ address, from, to, reason }: Omit<PageWithdrawal, "tellReaders">): RequestedWithdrawal {
  const since = from === undefined ? {} : { since: from };
  const until = to === undefined ? {} : { until: to };
  return { address, ...since, ...until, reason };
}

/** For the log of changes. */
export function subjectOf({ address, from, to }: AddressInTime): string {
  const since = from === undefined ? "" : ` from ${from}`;
  const until = to === undefined ? "" : ` to ${to}`;
  return `${address}${since}${until}`;
}

function pageReply({ collection: _collection, ...page }: WithdrawnPage) {
  return hasInvalidDate(page) ? { ...page, problem: INVALID_DATE } : page;
}
