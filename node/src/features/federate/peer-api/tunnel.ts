/** `GET /api/v1/federation/tunnel`: a WebSocket that carries a peer's TLS connection. */
import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import { FEDERATION_PATH } from "../../../contract/identity/federation-url.ts";
import { TUNNEL } from "../../../protocol/tunnel.ts";
import { PUBLIC } from "../../../web/requests/declarations.ts";
import { upgradeOf } from "../../../web/requests/upgrade.ts";
import { HttpProblem } from "../../../web/responses/problem.ts";
import { ProblemReplies } from "../../../web/responses/schemas.ts";
import type { TunnelEnd } from "../../../web/tunnels/tunnel-ends.ts";

export const tunnelRoutes: FastifyPluginAsyncTypebox<{ readonly tunnels: TunnelEnd }> = async (app, { tunnels }) => {
  app.get(
    `${FEDERATION_PATH}${TUNNEL.path}`,
    {
      config: PUBLIC,
      schema: {
        summary: "Open a WebSocket that carries a peer's TLS connection",
        response: { 101: { description: "The WebSocket is open", type: "null" }, ...ProblemReplies },
      },
    },
    async (request, reply) => {
      const { origin, "sec-websocket-protocol": offered = "" } = request.headers;
      if (upgradeOf(request) !== "websocket") {
        throw new HttpProblem("websocket-required", "the request arrived without the headers Upgrade and Connection");
      }
      // Otherwise any website could reach an internal archive through the browser of a visitor.
      if (origin !== undefined) throw new HttpProblem("cross-site", "tunnels are for peers, not for browsers");
      if (!offered.split(",").some((name) => name.trim() === TUNNEL.subprotocol)) {
        throw new HttpProblem("bad-request", `Sec-WebSocket-Protocol: offer ${TUNNEL.subprotocol}`);
      }
      await tunnels(request, reply);
    },
  );
};
