/** The routes below `/api/v1/collections/{name}/withdrawn-pages` that accept dates as people type them. */

import Type from "typebox";
import Value from "typebox/value";
import { type Bounds, dateProblemText, parseBounds } from "../../../../contract/input/date-input.ts";
import { type AddressInTime, addressProblem } from "../../../../model/takedowns/address-in-time.ts";
import { TAKEDOWN_FIELDS } from "../../../../model/takedowns/page-withdrawal.ts";
import { refuseUnknown } from "../../../../operations/unknown-fields.ts";
import { adminIn } from "../../../../web/requests/declarations.ts";
import type { PerformServices } from "../../../../web/requests/perform.ts";
import { typedDate } from "../../../../web/requests/typed-date.ts";
import { HttpProblem } from "../../../../web/responses/problem.ts";
import { CollectionName } from "../../../../web/responses/schemas.ts";
import { callsOf, tokenRoute } from "../../../calls.ts";
import { type OnAnyMember, onPrimary, type Routes } from "../../../member-routes.ts";
import { ASK_PEERS } from "../reach.ts";
import { type PageWithdrawalNeeds, WITHDRAWN_PAGE_OPERATIONS, WITHDRAWN_PAGES_API } from "./operations.ts";

const { call, describedAs } = callsOf(WITHDRAWN_PAGE_OPERATIONS);

const MANAGING = adminIn("params.name");
const { address, reason, tellReaders } = WITHDRAWN_PAGE_OPERATIONS["withdraw-page"].input.properties;
const from = Type.Optional(typedDate("Only captures from this time on"));
const to = Type.Optional(typedDate("Only captures up to this time, inclusive"));
const Typed = Type.Object({ address, from, to }, { additionalProperties: false });
const AskPeers = Type.Object(
  { askPeers: Type.Boolean({ default: false, description: ASK_PEERS }) },
  { additionalProperties: false },
);
const Body = Type.Object({ address, from, to, reason, tellReaders, ...TAKEDOWN_FIELDS });

const described = (name: keyof typeof WITHDRAWN_PAGE_OPERATIONS) => ({
  ...describedAs(name),
  params: Type.Object({ name: CollectionName }),
  response: { 200: WITHDRAWN_PAGE_OPERATIONS[name].output },
});

type Needs = PageWithdrawalNeeds & PerformServices;

export const withdrawalPreviewApiRoutes: Routes<OnAnyMember<Needs>> = async (app, options) => {
  const preview = { ...described("withdrawn-page-preview"), querystring: Typed };
  app.get(`${WITHDRAWN_PAGES_API}/preview`, tokenRoute({ ...MANAGING, runsOn: "any" }, preview), (request) => {
    const page = { collection: request.params.name, ...withdrawnBy(request.query) };
    return call(options, request, "withdrawn-page-preview", page);
  });
};

export const pageWithdrawalApiRoutes = onPrimary<Needs>(async (app, options) => {
  const withdraw = tokenRoute(
    { ...MANAGING, in: "any-collection" },
    { ...described("withdraw-page"), querystring: AskPeers, body: Body },
  );
  app.post(WITHDRAWN_PAGES_API, { ...withdraw, preValidation: checkBody }, (request) => {
    const { params, query, body } = request;
    const { skipInCrawls, partOf } = body;
    const page = { ...withdrawnBy(body), reason: body.reason, tellReaders: body.tellReaders, skipInCrawls, partOf };
    return call(options, request, "withdraw-page", { collection: params.name, ...page, askPeers: query.askPeers });
  });
});

/** Runs before the standard validation, which coerces `null` to `false`. */
async function checkBody({ body }: { readonly body: unknown }): Promise<void> {
  refuseUnknown(body, Body);
  if (!Value.Check(Body, body)) throw new HttpProblem("bad-query", "the body does not match the schema");
}

/** The address and the period as typed, with the dates as digits. @throws {HttpProblem} `bad-query` */
export function withdrawnBy(typed: AddressInTime): Bounds & { readonly address: string } {
  const period = parseBounds(typed);
  if ("cause" in period) throw new HttpProblem("bad-query", `${period.bound}: ${dateProblemText(period)}`);
  const trimmed = { address: typed.address.trim() };
  const problem = addressProblem(trimmed);
  if (problem !== undefined) throw new HttpProblem("bad-query", problem);
  return { ...trimmed, ...period };
}
