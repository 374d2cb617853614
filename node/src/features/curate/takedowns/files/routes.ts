/** `/withdraw`: withdraws a file from a collection, with a reason. */

import Type from "typebox";
import { originFor } from "../../../../archive/access.ts";
import { hasRole } from "../../../../archive/caller.ts";
import { adminIn } from "../../../../web/requests/declarations.ts";
import { formRoute, pageRoute } from "../../../../web/requests/page-routes.ts";
import { copiesRemovedBy } from "../../../../web/requests/perform.ts";
import { requestSignal } from "../../../../web/requests/request-signal.ts";
import { HttpProblem } from "../../../../web/responses/problem.ts";
import { CollectionName, Hash } from "../../../../web/responses/schemas.ts";
import { sendPage } from "../../../../web/responses/send-page.ts";
import { filesPath } from "../../../../web/ui/paths.ts";
import { callsOf } from "../../../calls.ts";
import { onPrimary } from "../../../member-routes.ts";
import { sendOutcome } from "../../change-previews/send-review.ts";
import { FILE_OPERATIONS } from "../../files/operations.ts";
import type { FeatureNeeds } from "../needs.ts";
import { withNames } from "../reach.ts";
import { otherFilesPage, withdrawPage } from "./pages.ts";

const { call, previewCall } = callsOf(FILE_OPERATIONS);

const OfFile = Type.Object({ collection: CollectionName, hash: Hash });
const Form = Type.Object({
  ...OfFile.properties,
  reason: Type.String({ minLength: 1, maxLength: 500 }),
  trash: Type.Optional(Type.String()),
  /** A checkbox. */
  ask: Type.Optional(Type.String()),
});

export const fileWithdrawalFormRoutes = onPrimary<FeatureNeeds>(async (app, options) => {
  const { callerOf, services } = options;

  app.get("/withdraw", pageRoute(adminIn("query.collection"), { querystring: OfFile }), async (request, reply) => {
    const { formToken } = request;
    const { hash } = request.query;
    const caller = callerOf(request);
    const { collection } = request.query;
    const file = await services.blobs.blob(collection, hash, requestSignal(request));
    if (file === undefined) throw new HttpProblem("blob-unknown", `${collection} does not have this file`);
    const mayAskPeers = hasRole(caller, "administrator");
    const effects = await previewCall(options, request, "withdraw", { collection, hash, trash: true });
    const origin = originFor(caller, file.origin);
    const page = { collection, file, origin, peerName: options.peerName, effects, mayAskPeers, formToken };
    return sendPage(reply, (language) => withdrawPage(page, language));
  });

  app.post("/withdraw", formRoute(adminIn("body.collection"), { body: Form }), async (request, reply) => {
    const { collection, hash, reason, ask } = request.body;
    const { otherFiles = [], areOtherFilesCut: isCut = false } = await call(options, request, "withdraw", {
      collection,
      hash,
      reason,
      trash: request.body.trash === "true",
      erase: request.body.trash === "false",
      askPeers: ask !== undefined,
    });
    if (otherFiles.length === 0 && !isCut) return sendOutcome(reply, filesPath(collection));
    const asking = { caller: callerOf(request), signal: requestSignal(request) };
    const { files } = await withNames(services, { files: otherFiles, isCut }, asking);
    return sendPage(reply, (language) =>
      otherFilesPage({ collection, files, isCut }, language, copiesRemovedBy(request)),
    );
  });
});
