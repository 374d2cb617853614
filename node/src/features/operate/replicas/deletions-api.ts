/** `/api/v1/members/deletions`: tells a read replica on which objects in the bucket it must not rely yet. */
import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import Type from "typebox";
import { MEMBER_PATHS } from "../../../model/replicas/member-api.ts";
import { requestSignal } from "../../../web/requests/request-signal.ts";
import { Hash } from "../../../web/responses/schemas.ts";
import { MEMBERS } from "./api.ts";

export interface DeletionRoutesOptions {
  /** Absent on a read replica; then there is no such route. */
  readonly mayBeDeleting: ((hash: string, signal: AbortSignal) => Promise<boolean>) | undefined;
}

export const deletionRoutes: FastifyPluginAsyncTypebox<DeletionRoutesOptions> = async (app, { mayBeDeleting }) => {
  if (mayBeDeleting === undefined) return;
  const schema = { ...({ hide: true } as object), params: Type.Object({ hash: Hash }) };
  app.get(`${MEMBER_PATHS.deletions}/:hash`, { config: MEMBERS, schema }, async (request) => ({
    mayArrive: await mayBeDeleting(request.params.hash, requestSignal(request)),
  }));
};
