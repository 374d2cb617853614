/** `POST /collection/custody`: sets who may mirror a collection, and how many copies it should have. */
import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import Type from "typebox";
import { authorOf } from "../../archive/caller.ts";
import { custodyText, withCustodyFields } from "../../contract/settings/custody-fields.ts";
import { formRoute } from "../../web/requests/page-routes.ts";
import { CollectionName } from "../../web/responses/schemas.ts";
import { CUSTODY_PATH, custodyFieldsIn, custodyFingerprint } from "./custody-forms.ts";
import { type CollectionSettingsOptions, savedPath, sendSettings, trustedPeers } from "./routes.ts";

/** The names of the checkboxes contain node ids. */
const Form = Type.Object({ name: CollectionName }, { additionalProperties: Type.String({ maxLength: 200 }) });

export const custodyRoutes: FastifyPluginAsyncTypebox<CollectionSettingsOptions> = async (app, options) => {
  const { access, callerOf, services, changes } = options;
  const declared = { role: "administrator", in: "body.name", runsOn: "primary" } as const;
  app.post(CUSTODY_PATH, formRoute(declared, { body: Form }), async (request, reply) => {
    const form: Readonly<Record<string, string>> = request.body;
    const { name } = request.body;
    const entry = access.manageable(callerOf(request), name);
    if (services.collectionList.isDeclared(name))
      return sendSettings(reply.code(400), options, { name, error: { kind: "declared" } });
    if (form["opened"] !== undefined && form["opened"] !== custodyFingerprint(entry)) {
      return sendSettings(reply.code(409), options, { name, error: { kind: "custody-changed" } });
    }
    const typedCustody = custodyFieldsIn(form);
    const custody = withCustodyFields(entry, typedCustody, (id) => trustedPeers(options).includes(id));
    if (typeof custody === "string") {
      return sendSettings(reply.code(400), options, { name, typedCustody, error: { kind: `custody-${custody}` } });
    }
    const author = authorOf(callerOf(request));
    await services.collectionList.save(name, services.collectionList.asWritten(entry), author, custody);
    await changes.record(author, {
      action: "change-collection",
      collection: name,
      subject: `${name}: ${custodyText(custody)}`,
    });
    return reply.redirect(savedPath(name, "settings"), 303);
  });
};
