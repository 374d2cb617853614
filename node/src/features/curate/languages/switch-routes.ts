/** `/language`: the language switch. Stores the choice in a cookie and returns to the previous page. */

import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import Type from "typebox";
import { LANGUAGE_TAG } from "../../../contract/settings/appearance.ts";
import { withoutPrefix } from "../../../web/links.ts";
import { PUBLIC } from "../../../web/requests/declarations.ts";
import { languageCookie } from "../../../web/requests/language.ts";
import { pageRoute } from "../../../web/requests/page-routes.ts";

const Query = Type.Object({ to: Type.String(LANGUAGE_TAG) });

export const languageSwitchRoutes: FastifyPluginAsyncTypebox = async (app) => {
  app.get("/language", pageRoute(PUBLIC, { querystring: Query }), (request, reply) =>
    reply
      .headers({ "set-cookie": languageCookie(request.query.to, request.pathPrefix), "cache-control": "no-store" })
      .redirect(previousPath(request.headers.referer, request.pathPrefix), 303),
  );
};

/** Only path and query are used, so the redirect never leaves this archive. */
function previousPath(referer: string | undefined, prefix: string): string {
  const url = URL.parse(referer ?? "");
  if (url === null) return "/";
  const path = withoutPrefix(url.pathname, prefix) ?? url.pathname;
  return /^\/[^/\\]/.test(path) && path !== "/language" ? `${path}${url.search}` : "/";
}
