/** Lets a former primary look up withdrawals, and record those of files that the promoted one never had (`archive/promotion/hand-over.ts`). */
import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import Type from "typebox";
import type { WithdrawalService } from "../../archive/archive.ts";
import { RETURNED_WITHDRAWALS_PATH } from "../../contract/primary-assignment.ts";
import { requestSignal } from "../../web/requests/request-signal.ts";
import { CollectionName, Hash } from "../../web/responses/schemas.ts";
import { MEMBERS } from "./api.ts";

interface ReturnedWithdrawalsOptions {
  readonly withdrawals: Pick<WithdrawalService, "withdrawnAt" | "isTakenDown" | "withdraw">;
}

const PATH = `${RETURNED_WITHDRAWALS_PATH}/:name/:hash`;
const HIDDEN = { hide: true } as object;
const TrashName = Type.String({ pattern: "^trash\\.[-_a-z0-9]{1,63}$" });
const Params = Type.Object({ name: Type.Union([CollectionName, TrashName]), hash: Hash });
const Query = Type.Object({
  trashedAt: Type.Optional(Type.String({ format: "date-time" })),
  replacedBy: Type.Optional(Hash),
});

export const returnedWithdrawalRoutes: FastifyPluginAsyncTypebox<ReturnedWithdrawalsOptions> = async (
  app,
  { withdrawals },
) => {
  const schema = { ...HIDDEN, params: Params };

  app.get(PATH, { config: { ...MEMBERS, runsOn: "any" }, schema }, async (request) => {
    const { name, hash } = request.params;
    return {
      withdrawnAt: await withdrawals.withdrawnAt(name, hash, requestSignal(request)),
      isTakenDown: await withdrawals.isTakenDown({ collection: name, hash }),
    };
  });

  app.put(PATH, { config: MEMBERS, schema: { ...schema, querystring: Query } }, async (request, reply) => {
    const { name, hash } = request.params;
    await withdrawals.withdraw(name, hash, requestSignal(request), {
      evenIfUnknown: true,
      cause: request.query.replacedBy ? "replaced" : "takedown",
      keepIn: request.query.trashedAt ? "trash" : undefined,
      keptAt: request.query.trashedAt,
      successor: request.query.replacedBy,
      withVersions: request.query.replacedBy === undefined ? "returned" : undefined,
    });
    return reply.code(204).send();
  });
};
