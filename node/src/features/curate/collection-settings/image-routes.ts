/** `/collection/image`: serves, replaces and removes the image of a collection. */

import Type from "typebox";
import { checkImage } from "../../../contract/collections/raster-image.ts";
import { PUBLIC } from "../../../web/requests/declarations.ts";
import { addMultipartForms } from "../../../web/requests/multipart-forms.ts";
import { formRoute, pageRoute } from "../../../web/requests/page-routes.ts";
import { requestSignal } from "../../../web/requests/request-signal.ts";
import { HttpProblem } from "../../../web/responses/problem.ts";
import { CollectionName } from "../../../web/responses/schemas.ts";
import { COLLECTION_IMAGE_PATH } from "../../../web/ui/paths.ts";
import { callsOf } from "../../calls.ts";
import { type OnAnyMember, onPrimary, type Routes } from "../../member-routes.ts";
import { REVIEW } from "../change-previews/pages.ts";
import { sendReview } from "../change-previews/send-review.ts";
import type { FeatureNeeds } from "./needs.ts";
import { COLLECTION_OPERATIONS } from "./operations.ts";
import { collectionSettingsPath } from "./pages.ts";
import { savedPath, sendSettings } from "./routes.ts";

const { call, previewCall } = callsOf(COLLECTION_OPERATIONS);

const Query = Type.Object({ name: CollectionName });
/** Well above the limit for images, so that a photo from a camera is rejected with a message in the form. */
const FORM_BYTES = 16 * 1024 ** 2;

/** Also on read replicas. */
export const collectionImageRoutes: Routes<OnAnyMember<FeatureNeeds>> = async (app, options) => {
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

export const collectionImageFormRoutes = onPrimary<FeatureNeeds>(async (app, options) => {
  // The role is checked before the body is read into memory.
  const form = formRoute(
    { role: "contributor", in: "query.name", runsOn: "primary", isCheckedFirst: true },
    { querystring: Query },
  );

  addMultipartForms(app);

  app.post(COLLECTION_IMAGE_PATH, { ...form, bodyLimit: FORM_BYTES }, async (request, reply) => {
    const { name } = request.query;
    const file = (request.body as Readonly<Record<string, unknown>> | undefined)?.["image"];
    const bytes = file instanceof Blob ? Buffer.from(await file.arrayBuffer()) : Buffer.alloc(0);
    const checked = checkImage(bytes);
    if ("problem" in checked) {
      return sendSettings(reply.code(400), options, { name, error: { kind: `image-${checked.problem}` } });
    }
    await call(options, request, "collection-image-save", { name, image: bytes.toString("base64") });
    return reply.redirect(savedPath(name, "image"), 303);
  });

  app.post(`${COLLECTION_IMAGE_PATH}/remove${REVIEW}`, form, async (request, reply) => {
    const { name } = request.query;
    const effects = await previewCall(options, request, "collection-image-remove", { name });
    return sendReview(reply, {
      effects,
      question: "change",
      subject: { collection: name },
      back: collectionSettingsPath(name),
    });
  });

  app.post(`${COLLECTION_IMAGE_PATH}/remove`, form, async (request, reply) => {
    const { name } = request.query;
    await call(options, request, "collection-image-remove", { name });
    return reply.redirect(savedPath(name, "image"), 303);
  });
});
