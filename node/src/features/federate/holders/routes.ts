/** `/collection/holders`: shows which rules the holders of a collection have confirmed, and admits another one. */

import type { FastifyReply } from "fastify";
import Type from "typebox";
import { NodeIdSchema } from "../../../contract/documents/documents.ts";
import { OperationError } from "../../../operations/errors.ts";
import { needsCustody } from "../../../protocol/collection-record.ts";
import { adminIn } from "../../../web/requests/declarations.ts";
import { formRoute, pageRoute } from "../../../web/requests/page-routes.ts";
import { requestSignal } from "../../../web/requests/request-signal.ts";
import { CollectionName } from "../../../web/responses/schemas.ts";
import { sendPage } from "../../../web/responses/send-page.ts";
import { callsOf } from "../../calls.ts";
import { collectionSettingsPath } from "../../curate/collection-settings/pages.ts";
import { trustedPeers } from "../../curate/collection-settings/trusted-peers.ts";
import { onPrimary } from "../../member-routes.ts";
import type { FeatureNeeds } from "./needs.ts";
import { HOLDER_OPERATIONS } from "./operations.ts";
import { HOLDERS_PATH, type HoldersPage, holdersPage, holdersPath } from "./pages.ts";

const { call } = callsOf(HOLDER_OPERATIONS);

const Query = Type.Object({ name: CollectionName, admitted: Type.Optional(Type.String({ maxLength: 64 })) });
const Form = Type.Object({ name: CollectionName, peer: NodeIdSchema });

interface Result extends Pick<HoldersPage, "problem"> {
  /** The node id of the peer whose admission the page confirms. */
  readonly admitted?: string | undefined;
}

export const holderPageRoutes = onPrimary<FeatureNeeds>(async (app, options) => {
  const { access, callerOf, collectionHolders, federation } = options;
  const show = async (reply: FastifyReply, name: string, { admitted, ...result }: Result) => {
    const { request } = reply;
    const collection = access.manageable(callerOf(request), name);
    const report = await collectionHolders.report(collection, requestSignal(request));
    const isAdmitted = (id: string) =>
      report.holders.some(({ nodeId, enforcesRules }) => nodeId === id && enforcesRules);
    const candidates = (needsCustody(collection) ? trustedPeers(options) : [])
      .filter((nodeId) => !isAdmitted(nodeId))
      .map((nodeId) => ({ nodeId, name: federation.names.of(nodeId) }));
    const page = {
      name,
      report,
      candidates,
      ...result,
      hasAdmitted: admitted !== undefined && isAdmitted(admitted),
      settingsPath: collectionSettingsPath(name),
      formToken: request.formToken,
    };
    return sendPage(reply, (language) => holdersPage(page, language));
  };

  app.get(HOLDERS_PATH, pageRoute(adminIn("query.name"), { querystring: Query }), ({ query }, reply) =>
    show(reply, query.name, { admitted: query.admitted }),
  );

  app.post(HOLDERS_PATH, formRoute(adminIn("body.name"), { body: Form }), async (request, reply) => {
    const { name, peer } = request.body;
    try {
      await call(options, request, "collection-admit", { name, peer });
    } catch (error) {
      if (!(error instanceof OperationError && error.code === "HOLDER_NOT_ADMITTED")) throw error;
      return show(reply.code(400), name, { problem: error.details.problem });
    }
    return reply.redirect(`${holdersPath(name)}&admitted=${peer}`, 303);
  });
});
