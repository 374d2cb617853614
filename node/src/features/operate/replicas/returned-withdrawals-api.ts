/** Lets a former primary look up withdrawals, and record those of files that the promoted one never had (`archive/promotion/hand-over.ts`). */

import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import Type from "typebox";
import type { WithdrawalService } from "../../../archive/archive.ts";
import { ReturnedQuery, returnedDecision } from "../../../archive/history/returned-withdrawal.ts";
import { RETURNED_WITHDRAWALS_PATH } from "../../../contract/admin/primary-assignment.ts";
import { requestSignal } from "../../../web/requests/request-signal.ts";
import { CollectionName, Hash } from "../../../web/responses/schemas.ts";
import { MEMBERS } from "./api.ts";

interface ReturnedWithdrawalsOptions {
  readonly withdrawals: Pick<WithdrawalService, "withdrawnAt" | "isTakenDown" | "withdraw">;
}

const PATH = `${RETURNED_WITHDRAWALS_PATH}/:name/:hash`;
const HIDDEN = { hide: true } as object;
const Params = Type.Object({ name: CollectionName, hash: Hash });

export const returnedWithdrawalRoutes: FastifyPluginAsyncTypebox<ReturnedWithdrawalsOptions> = async (
  app,
  { withdrawals },
) => {
  const schema = { ...HIDDEN, params: Params };

  app.get(PATH, { config: { ...MEMBERS, runsOn: "any" }, schema }, async (request) => {
    const { name, hash } = request.params;
    return {
      withdrawnAt: await withdrawals.withdrawnAt(name, hash, requestSignal(request)),
      // Without it, a former primary of the last release sends no file to the trash.
      isTakenDown: await withdrawals.isTakenDown({ collection: name, hash }),
    };
  });

  app.put(PATH, { config: MEMBERS, schema: { ...schema, querystring: ReturnedQuery } }, async (request, reply) => {
    const { name, hash } = request.params;
    const decision = returnedDecision(request.query);
    await withdrawals.withdraw(name, hash, requestSignal(request), {
      ...decision,
      evenIfUnknown: true,
      withVersions: decision.cause === "replaced" ? undefined : "returned",
    });
    return reply.code(204).send();
  });
};
