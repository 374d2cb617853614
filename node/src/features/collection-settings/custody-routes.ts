/** `POST /collection/custody`: sets who may mirror a collection, and how many copies it should have. */

import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import Type from "typebox";
import { withCustodyFields } from "../../contract/settings/custody-fields.ts";
import { formRoute } from "../../web/requests/page-routes.ts";
import { perform } from "../../web/requests/perform.ts";
import { CollectionName } from "../../web/responses/schemas.ts";
import type { FeatureOptions } from "../options.ts";
import { CUSTODY_PATH, custodyFieldsIn, custodyFingerprint } from "./custody-forms.ts";
import { COLLECTION_OPERATIONS } from "./operations.ts";
import { savedPath, sendSettings } from "./routes.ts";
import { trustedPeers } from "./trusted-peers.ts";

/** The names of the checkboxes contain node ids. */
const Form = Type.Object({ name: CollectionName }, { additionalProperties: Type.String({ maxLength: 200 }) });

export const custodyRoutes: FastifyPluginAsyncTypebox<FeatureOptions> = async (app, options) => {
  const { access, callerOf, services } = options;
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
    await perform(options, request, COLLECTION_OPERATIONS["collection-set"], { name, fields: typedCustody });
    return reply.redirect(savedPath(name, "settings"), 303);
  });
};
