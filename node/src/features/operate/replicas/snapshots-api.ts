/** `/api/v1/members/snapshot`: tells a new read replica from which index snapshot in the bucket it can start. */
import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import Type from "typebox";
import type { SnapshotSource } from "../../../archive/replica/primary.ts";
import { MEMBER_PATHS } from "../../../model/replicas/member-api.ts";
import { requestSignal } from "../../../web/requests/request-signal.ts";
import { MEMBERS } from "./api.ts";

export interface SnapshotRoutesOptions {
  /** Absent without an object store; then there is no such route. */
  readonly snapshots: SnapshotSource | undefined;
}

const Query = Type.Object({ unusable: Type.Optional(Type.String({ maxLength: 64 })) });

export const snapshotRoutes: FastifyPluginAsyncTypebox<SnapshotRoutesOptions> = async (app, options) => {
  const { snapshots } = options;
  if (snapshots === undefined) return;
  const schema = { ...({ hide: true } as object), querystring: Query };
  app.post(MEMBER_PATHS.snapshot, { config: MEMBERS, schema }, async (request, reply) => {
    const response = await snapshots.snapshot(request.query.unusable, requestSignal(request));
    if (response.state === "available") return reply.send(response.snapshot);
    if (response.state === "pending") return reply.code(202).send({ message: response.message });
    return reply.code(204).send();
  });
};
