/** `GET /_logo`: the logo of the archive, which may also be its icon. */
import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import Type from "typebox";
import { appearanceOf } from "../../../web/requests/appearance.ts";
import { PUBLIC } from "../../../web/requests/declarations.ts";
import { pageRoute } from "../../../web/requests/page-routes.ts";
import { HttpProblem } from "../../../web/responses/problem.ts";
import { LOGO_PATH } from "../../../web/ui/appearance.ts";

const Query = Type.Object({ v: Type.Optional(Type.String()) });

export const logoRoutes: FastifyPluginAsyncTypebox = async (app) => {
  app.get(LOGO_PATH, pageRoute({ ...PUBLIC, isDescription: true }, { querystring: Query }), async (request, reply) => {
    const { logo } = appearanceOf(request);
    if (logo === undefined) throw new HttpProblem("not-found", "this archive has no logo");
    return reply
      .headers({
        // A read replica may be asked for a logo that it does not have yet.
        "cache-control": request.query.v === logo.hash ? "max-age=31536000, immutable" : "no-cache",
        // Nothing runs even if the file is also valid as another type.
        "content-security-policy": "default-src 'none'; sandbox",
      })
      .type(logo.type)
      .send(logo.bytes);
  });
};
