/**
 * `/api/v1/members/ledger`: lets a new primary fetch the ledger from the former primary. The ledger is the local database
 * that records what the OpenSearch index must contain. Without it, the new primary would have to read all files again.
 */
import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import Type from "typebox";
import { MEMBER_PATHS } from "../../../model/replicas/member-api.ts";
import type { LedgerOffer } from "../../../search/opensearch/handover/ledger-offer.ts";
import { withoutIdleLimit } from "../../../web/requests/idle-limit.ts";
import { HttpProblem } from "../../../web/responses/problem.ts";
import { MEMBERS } from "./api.ts";

export interface LedgerRoutesOptions {
  readonly ledger: Pick<LedgerOffer, "describe" | "read" | "discard">;
}

const HIDDEN = { hide: true } as object;
const ONE = { ...HIDDEN, params: Type.Object({ id: Type.String({ maxLength: 64 }) }) };
const PART = { ...ONE, querystring: Type.Object({ start: Type.Integer({ minimum: 0, maximum: 2 ** 50 }) }) };

const noLedger = (): HttpProblem => new HttpProblem("blob-unknown", "this member offers no such ledger");

export const ledgerRoutes: FastifyPluginAsyncTypebox<LedgerRoutesOptions> = async (app, options) => {
  const { ledger } = options;
  const config = { ...MEMBERS, runsOn: "any" } as const;
  app.get(MEMBER_PATHS.ledger, { config, schema: HIDDEN }, async (request) => {
    const offered = await withoutIdleLimit(request, () => ledger.describe());
    if (offered === undefined) throw noLedger();
    return offered;
  });
  app.get(`${MEMBER_PATHS.ledger}/:id`, { config, schema: PART }, async (request, reply) => {
    const content = await ledger.read(request.params.id, request.query.start);
    if (content === undefined) throw noLedger();
    return reply.type("application/octet-stream").send(content);
  });
  app.delete(`${MEMBER_PATHS.ledger}/:id`, { config, schema: ONE }, async (request, reply) => {
    await ledger.discard(request.params.id);
    return reply.code(204).send();
  });
};
