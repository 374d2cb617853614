/** `POST /collection/custody`: sets who may mirror a collection, and how many copies it should have. */

import type { FastifyReply } from "fastify";
import Type from "typebox";
import { withCustodyFields } from "../../../model/input/custody-fields.ts";
import { adminIn } from "../../../web/requests/declarations.ts";
import { keepOthersChanges } from "../../../web/requests/others-changes.ts";
import { formRoute } from "../../../web/requests/page-routes.ts";
import { CollectionName } from "../../../web/responses/schemas.ts";
import { callsOf } from "../../calls.ts";
import { onPrimary } from "../../member-routes.ts";
import { hasEffects } from "../change-previews/effect-items.ts";
import { REVIEW } from "../change-previews/pages.ts";
import { sendReview } from "../change-previews/send-review.ts";
import { CUSTODY_PATH, custodyFieldsIn, custodyValues } from "./custody-forms.ts";
import type { FeatureNeeds } from "./needs.ts";
import { COLLECTION_OPERATIONS } from "./operations.ts";
import { collectionSettingsPath } from "./pages.ts";
import { savedPath, sendSettings } from "./routes.ts";
import { custodianTest } from "./trusted-peers.ts";

const { call, previewCall } = callsOf(COLLECTION_OPERATIONS);

/** The names of the checkboxes contain node ids. */
const Form = Type.Object(
  { name: CollectionName, opened: Type.Optional(Type.String()) },
  { additionalProperties: Type.String({ maxLength: 200 }) },
);

export const custodyRoutes = onPrimary<FeatureNeeds>(async (app, options) => {
  for (const path of [CUSTODY_PATH, `${CUSTODY_PATH}${REVIEW}`]) {
    app.post(path, formRoute(adminIn("body.name"), { body: Form }), ({ body }, reply) =>
      submit(reply, options, body, path !== CUSTODY_PATH),
    );
  }
});

/** @param asksFirst - if the change adds a custodian, closes a mirror, or reduces the copies */
async function submit(
  reply: FastifyReply,
  options: FeatureNeeds,
  form: Readonly<Record<string, string>>,
  asksFirst: boolean,
): Promise<FastifyReply> {
  const { access, callerOf, collectionList } = options;
  const { request } = reply;
  const { name = "" } = form;
  const entry = collectionList.namedCustody(access.manageable(callerOf(request), name));
  if (collectionList.isDeclared(name))
    return sendSettings(reply.code(400), options, { name, error: { kind: "declared" } });
  // Without a group, the form lacks the ordinary number of copies.
  keepOthersChanges(form, { ...custodyValues(entry), ...(form["copies"] === undefined && { copies: undefined }) });
  const typedCustody = custodyFieldsIn(form, entry);
  const custody = withCustodyFields(entry, typedCustody, custodianTest(options), options.settings.list("groups"));
  if (typeof custody === "string") {
    return sendSettings(reply.code(400), options, { name, typedCustody, error: { kind: `custody-${custody}` } });
  }
  const change = { name, fields: typedCustody };
  const effects = asksFirst ? await previewCall(options, request, "collection-set", change) : undefined;
  if (effects !== undefined && hasEffects(effects))
    return sendReview(reply, {
      effects,
      question: "change",
      subject: { collection: name },
      back: collectionSettingsPath(name),
    });
  await call(options, request, "collection-set", change);
  return reply.redirect(savedPath(name, "settings"), 303);
}
