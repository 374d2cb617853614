/** `/identity`: downloads the identity key, encrypted with a passphrase. */

import type { FastifyReply } from "fastify";
import Type from "typebox";
import { authorOf } from "../../../archive/caller.ts";
import { PASSPHRASE_CHARS } from "../../../contract/identity/identity-export.ts";
import { ADMINISTRATION } from "../../../web/requests/declarations.ts";
import { formRoute, pageRoute } from "../../../web/requests/page-routes.ts";
import { sendPage } from "../../../web/responses/send-page.ts";
import { onPrimary } from "../../member-routes.ts";
import type { FeatureNeeds } from "./needs.ts";
import { IDENTITY_PATH, type IdentityPage, identityPage, TEXTS } from "./pages.ts";

const Passphrase = Type.String({ default: "", maxLength: PASSPHRASE_CHARS.max });
const Form = Type.Object({ passphrase: Passphrase, repeated: Passphrase });

export const identityPageRoutes = onPrimary<FeatureNeeds>(async (app, options) => {
  const { identityExports, changes, callerOf } = options;
  const show = async (reply: FastifyReply, refusal?: IdentityPage["refusal"]) => {
    const { formToken } = reply.request;
    const isDamaged = (await identityExports.verify()).length > 0;
    const page = { ...identityExports.state(), nodeId: options.nodeId(), owner: options.owner, formToken, refusal };
    return sendPage(reply, (language) => identityPage({ ...page, isDamaged }, language));
  };

  app.get(
    IDENTITY_PATH,
    pageRoute({ ...ADMINISTRATION, card: { texts: TEXTS, section: "settings", position: 50 } }),
    async (_request, reply) => show(reply),
  );

  app.post(IDENTITY_PATH, formRoute(ADMINISTRATION, { body: Form }), async (request, reply) => {
    const { passphrase, repeated } = request.body;
    if (!identityExports.state().hasKey) return show(reply.code(409));
    if (passphrase.length < PASSPHRASE_CHARS.min) return show(reply.code(400), "tooShort");
    if (passphrase !== repeated) return show(reply.code(400), "different");
    if ((await identityExports.verify()).length > 0) return show(reply.code(409));
    const { nodeId, text } = await identityExports.create(passphrase);
    await changes.record(authorOf(callerOf(request)), { action: "export-identity", subject: nodeId });
    const disposition = `attachment; filename="identity-${nodeId.slice(0, 12)}.pem"`;
    reply.headers({ "content-disposition": disposition, "cache-control": "no-store" });
    return reply.type("application/x-pem-file").send(text);
  });
});
