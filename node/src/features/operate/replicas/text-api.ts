/** `/api/v1/members/text`: the last step of an erasure at a read replica. */
import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import Type from "typebox";
import { type TextServices, textRemover } from "../../../archive/erasure/text-removal.ts";
import { MEMBER_PATHS } from "../../../model/replicas/member-api.ts";
import { requestSignal } from "../../../web/requests/request-signal.ts";
import { MEMBERS } from "./api.ts";

const SCHEMA = { ...({ hide: true } as object), querystring: Type.Object({ bytes: Type.Integer({ minimum: 0 }) }) };

export const textRoutes: FastifyPluginAsyncTypebox<{ readonly services: TextServices }> = async (app, { services }) => {
  const remove = textRemover(services);
  app.delete(MEMBER_PATHS.text, { config: { ...MEMBERS, runsOn: "any" }, schema: SCHEMA }, async (request, reply) =>
    reply.code((await remove(request.query.bytes, requestSignal(request))) ? 204 : 202).send(),
  );
};
