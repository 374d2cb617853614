/** An image on every host of an archived site. The replay page loads it to learn whether the browser can reach that host. */

import type { FastifyPluginAsync } from "fastify";
import { PUBLIC } from "../../../web/requests/declarations.ts";
import { SITE_PATH } from "../../../web/requests/site-request.ts";

const PIXEL = '<svg xmlns="http://www.w3.org/2000/svg" width="1" height="1"/>';

export const siteProbeRoutes: FastifyPluginAsync = async (app) => {
  app.get(`${SITE_PATH}probe.svg`, { config: PUBLIC }, async (_request, reply) =>
    reply.type("image/svg+xml").header("cache-control", "no-store").send(PIXEL),
  );
};
