/**
 * The route on which a primary asks its successor, the replica that would replace it in a failover, to confirm that it is
 * still the primary. Such a confirmation lets the primary accept writes while it cannot reach the operator.
 */
import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import Type from "typebox";
import type { Successor } from "../../../archive/promotion/fencing/successor.ts";
import { MEMBER_PATHS } from "../../../model/replicas/member-api.ts";
import { MEMBERS } from "./api.ts";

interface ConfirmationRoutesOptions {
  readonly successor: Pick<Successor, "answer">;
}

const HIDDEN = { hide: true } as object;
const Question = Type.Object({ term: Type.Integer({ minimum: 0 }), successor: Type.String({ maxLength: 253 }) });
const STATUSES = { confirmed: 204, unknown: 409, replaced: 410 } as const;

export const confirmationRoutes: FastifyPluginAsyncTypebox<ConfirmationRoutesOptions> = async (app, options) => {
  app.get(
    MEMBER_PATHS.confirmation,
    { config: { ...MEMBERS, runsOn: "any" }, schema: { ...HIDDEN, querystring: Question } },
    async (request, reply) => {
      return reply.code(STATUSES[options.successor.answer(request.query)]).send();
    },
  );
};
