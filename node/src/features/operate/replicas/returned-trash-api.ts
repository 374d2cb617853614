/** Lets a former primary put a file into the trash without showing it first (`archive/promotion/hand-over.ts`). */
import { finished } from "node:stream/promises";
import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import Type from "typebox";
import type { ArchiveServices } from "../../../archive/archive.ts";
import { RETURNED_TRASH_PATH } from "../../../contract/admin/primary-assignment.ts";
import { withoutIdleLimit } from "../../../web/requests/idle-limit.ts";
import { type BodyLimits, pacedBody } from "../../../web/requests/paced-body.ts";
import { requestSignal } from "../../../web/requests/request-signal.ts";
import { CollectionName, Hash } from "../../../web/responses/schemas.ts";
import { MEMBERS } from "./api.ts";
import { handedOverOrigin, type MemberCheck } from "./member-check.ts";

interface ReturnedTrashOptions extends MemberCheck {
  readonly services: Pick<ArchiveServices, "withdrawals" | "uploads">;
  readonly body: BodyLimits;
}

const schema = {
  ...({ hide: true } as object),
  params: Type.Object({ name: CollectionName, hash: Hash }),
  querystring: Type.Object({ filename: Type.Optional(Type.String()) }),
};

export const returnedTrashRoutes: FastifyPluginAsyncTypebox<ReturnedTrashOptions> = async (app, options) => {
  const { withdrawals, uploads } = options.services;
  app.removeAllContentTypeParsers();
  app.addContentTypeParser("*", (_request, _payload, done) => done(null));
  const route = { config: MEMBERS, bodyLimit: Number.MAX_SAFE_INTEGER, schema };

  app.post(`${RETURNED_TRASH_PATH}/:name/:hash`, route, async (request, reply) => {
    const { name, hash } = request.params;
    const origin = handedOverOrigin(request, options);
    const file = {
      filename: request.query.filename,
      sizeBytes: undefined,
      sha256: hash,
      origin,
      // It may have expired from the trash before.
      again: true,
      isExempt: true,
    };
    await withdrawals.keepInTrash({ collection: name, hash }, (collection) =>
      withoutIdleLimit(request, () =>
        uploads.upload(pacedBody(request.raw, options.body), { ...file, collection }, requestSignal(request)),
      ),
    );
    // A response before the end of an unneeded body would look like a broken connection.
    if (!request.raw.complete) await finished(request.raw.resume());
    return reply.code(204).send();
  });
};
