/** Lets a former primary send the files of trials, for which no user has a path (`archive/promotion/hand-over.ts`). */
import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import Type from "typebox";
import type { ArchiveServices } from "../../../archive/archive.ts";
import { RETURNED_TRIALS_PATH } from "../../../contract/admin/primary-assignment.ts";
import { COMPANION_PATTERN } from "../../../contract/collections/companion-name.ts";
import { declaredSha256 } from "../../../web/requests/digest-fields.ts";
import { withoutIdleLimit } from "../../../web/requests/idle-limit.ts";
import { type BodyLimits, pacedBody } from "../../../web/requests/paced-body.ts";
import { requestSignal } from "../../../web/requests/request-signal.ts";
import { MEMBERS } from "./api.ts";
import { handedOverOrigin, type MemberCheck } from "./member-check.ts";

interface ReturnedTrialOptions extends MemberCheck {
  readonly services: Pick<ArchiveServices, "uploads">;
  readonly body: BodyLimits;
}

const schema = {
  ...({ hide: true } as object),
  params: Type.Object({ id: Type.String({ pattern: COMPANION_PATTERN }) }),
  querystring: Type.Object({ filename: Type.Optional(Type.String()), again: Type.Boolean({ default: false }) }),
};

export const returnedTrialRoutes: FastifyPluginAsyncTypebox<ReturnedTrialOptions> = async (app, options) => {
  app.removeAllContentTypeParsers();
  app.addContentTypeParser("*", (_request, _payload, done) => done(null));
  const route = { config: MEMBERS, bodyLimit: Number.MAX_SAFE_INTEGER, schema };

  app.post(`${RETURNED_TRIALS_PATH}/:id`, route, async (request, reply) => {
    const file = {
      collection: request.params.id,
      filename: request.query.filename,
      sizeBytes: undefined,
      sha256: declaredSha256(request.headers),
      origin: handedOverOrigin(request, options),
      again: request.query.again,
      isExempt: true,
    };
    await withoutIdleLimit(request, () =>
      options.services.uploads.upload(pacedBody(request.raw, options.body), file, requestSignal(request)),
    );
    return reply.code(201).send();
  });
};
