/** `/collection/image`: serves, replaces and removes the image of a collection. */

import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import Type from "typebox";
import { authorOf } from "../../archive/caller.ts";
import { checkImage } from "../../contract/raster-image.ts";
import { PUBLIC } from "../../web/requests/declarations.ts";
import { addMultipartForms } from "../../web/requests/multipart-forms.ts";
import { formRoute, pageRoute } from "../../web/requests/page-routes.ts";
import { requestSignal } from "../../web/requests/request-signal.ts";
import { HttpProblem } from "../../web/responses/problem.ts";
import { CollectionName } from "../../web/responses/schemas.ts";
import { COLLECTION_IMAGE_PATH } from "../../web/ui/paths.ts";
import { type CollectionSettingsOptions, savedPath, sendSettings } from "./routes.ts";

const Query = Type.Object({ name: CollectionName });
/** Well above the limit for images, so that a photo from a camera is rejected with a message in the form. */
const FORM_BYTES = 16 * 1024 ** 2;

type ImageOptions = Pick<CollectionSettingsOptions, "access" | "callerOf" | "services">;

/** Also on read replicas. */
export const collectionImageRoutes: FastifyPluginAsyncTypebox<ImageOptions> = async (app, options) => {
  const { access, callerOf, services } = options;
  const { images } = services.collectionList;

  app.get(COLLECTION_IMAGE_PATH, pageRoute(PUBLIC, { querystring: Query }), async (request, reply) => {
    const { name } = access.readable(callerOf(request), request.query.name);
    const etag = `"${images.hashOf(name) ?? "none"}"`;
    reply.headers({ etag, "cache-control": "private, no-cache" });
    if (request.headers["if-none-match"] === etag) return reply.code(304).send();
    const image = await images.read(name, requestSignal(request));
    if (image === undefined) throw new HttpProblem("not-found", "this collection has no image");
    // Nothing runs even if the file is also valid as another type.
    return reply.header("content-security-policy", "default-src 'none'; sandbox").type(image.type).send(image.bytes);
  });
};

export const collectionImageFormRoutes: FastifyPluginAsyncTypebox<CollectionSettingsOptions> = async (app, options) => {
  const { callerOf, services, changes } = options;
  const { images } = services.collectionList;
  // The role is checked before the body is read into memory.
  const form = formRoute(
    { role: "contributor", in: "query.name", runsOn: "primary", isCheckedFirst: true },
    { querystring: Query },
  );
  const record = (author: string, collection: string, subject: string) =>
    changes.record(author, { action: "change-collection", collection, subject });

  addMultipartForms(app);

  app.post(COLLECTION_IMAGE_PATH, { ...form, bodyLimit: FORM_BYTES }, async (request, reply) => {
    const { name } = request.query;
    const file = (request.body as Readonly<Record<string, unknown>> | undefined)?.["image"];
    const bytes = file instanceof Blob ? Buffer.from(await file.arrayBuffer()) : Buffer.alloc(0);
    const checked = checkImage(bytes);
    if ("problem" in checked) {
      return sendSettings(reply.code(400), options, { name, error: { kind: `image-${checked.problem}` } });
    }
    const author = authorOf(callerOf(request));
    await images.save(name, { type: checked.type, bytes }, author);
    await record(author, name, `image of ${name}`);
    return reply.redirect(savedPath(name, "image"), 303);
  });

  app.post(`${COLLECTION_IMAGE_PATH}/remove`, form, async (request, reply) => {
    const { name } = request.query;
    const author = authorOf(callerOf(request));
    await images.remove(name, author);
    await record(author, name, `image of ${name} removed`);
    return reply.redirect(savedPath(name, "image"), 303);
  });
};
