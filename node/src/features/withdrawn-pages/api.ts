/** The routes below `/api/v1/collections/{name}/withdrawn-pages` that accept dates as people type them. */
import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import Type from "typebox";
import Value from "typebox/value";
import { type AddressInTime, addressProblem } from "../../contract/address-in-time.ts";
import { type Bounds, dateProblemText, parseBounds } from "../../contract/date-input.ts";
import type { AnyOperation } from "../../operations/operation.ts";
import { type PerformServices, perform } from "../../web/requests/perform.ts";
import { typedDate } from "../../web/requests/typed-date.ts";
import { HttpProblem } from "../../web/responses/problem.ts";
import { CollectionName, ProblemReplies } from "../../web/responses/schemas.ts";
import { ASK_PEERS } from "../withdrawals/reach.ts";
import { type PageWithdrawalNeeds, WITHDRAWN_PAGE_OPERATIONS, WITHDRAWN_PAGES_API } from "./operations.ts";

const { "withdraw-page": withdraw, "withdrawn-page-preview": preview } = WITHDRAWN_PAGE_OPERATIONS;

const MANAGING = { role: "administrator", in: "params.name", runsOn: "primary" } as const;
const { address, reason, tellReaders } = withdraw.input.properties;
const from = Type.Optional(typedDate("Only captures from this time on"));
const to = Type.Optional(typedDate("Only captures up to this time, inclusive"));
const Typed = Type.Object({ address, from, to }, { additionalProperties: false });
const AskPeers = Type.Object(
  { askPeers: Type.Boolean({ default: false, description: ASK_PEERS }) },
  { additionalProperties: false },
);
const Body = Type.Object({ address, from, to, reason, tellReaders });

const described = ({ summary, description, output }: AnyOperation) => ({
  summary,
  ...(description !== undefined && { description }),
  security: [{ token: [] }],
  params: Type.Object({ name: CollectionName }),
  response: { 200: output, ...ProblemReplies },
});

export const withdrawnPageRoutes: FastifyPluginAsyncTypebox<PageWithdrawalNeeds & PerformServices> = async (
  app,
  options,
) => {
  app.get(
    `${WITHDRAWN_PAGES_API}/preview`,
    { config: { ...MANAGING, runsOn: "any" }, schema: { ...described(preview), querystring: Typed } },
    (request) => perform(options, request, preview, { collection: request.params.name, ...withdrawnBy(request.query) }),
  );

  app.post(
    WITHDRAWN_PAGES_API,
    {
      config: MANAGING,
      // Runs before the standard validation, which coerces `null` to `false`.
      preValidation: async ({ body }) => {
        if (Value.Check(Body, body)) return;
        throw new HttpProblem("bad-query", "the body does not match the schema");
      },
      schema: { ...described(withdraw), querystring: AskPeers, body: Body },
    },
    (request) => {
      const { params, query, body } = request;
      const page = { ...withdrawnBy(body), reason: body.reason, tellReaders: body.tellReaders };
      return perform(options, request, withdraw, { collection: params.name, ...page, askPeers: query.askPeers });
    },
  );
};

/** The address and the period as typed, with the dates as digits. @throws {HttpProblem} `bad-query` */
export function withdrawnBy(typed: AddressInTime): Bounds & { readonly address: string } {
  const period = parseBounds(typed);
  if ("cause" in period) throw new HttpProblem("bad-query", `${period.bound}: ${dateProblemText(period)}`);
  const trimmed = { address: typed.address.trim() };
  const problem = addressProblem(trimmed);
  if (problem !== undefined) throw new HttpProblem("bad-query", problem);
  return { ...trimmed, ...period };
}
