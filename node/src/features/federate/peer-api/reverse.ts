/** `GET /api/v1/federation/{control,calls/ID,relay/NODE}`: requests of trusted peers and members that become byte streams. */
import type { Duplex } from "node:stream";
import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import type { FastifyReply } from "fastify";
import Type from "typebox";
import { NodeIdSchema } from "../../../contract/documents/documents.ts";
import { FEDERATION_PATH, NO_ADDRESS } from "../../../contract/identity/federation-url.ts";
import { ReverseError } from "../../../federation/reverse/errors.ts";
import type { Accept, IncomingControls } from "../../../federation/reverse/incoming-controls.ts";
import type { Relay } from "../../../federation/reverse/relay.ts";
import { SocketStream } from "../../../platform/outgoing/socket-stream.ts";
import { CallIdSchema, REVERSE } from "../../../protocol/reverse.ts";
import type { CallerOf } from "../../../web/requests/authenticate.ts";
import { asPeer } from "../../../web/requests/enforce-roles.ts";
import { requestSignal } from "../../../web/requests/request-signal.ts";
import { takeUpgrade, upgradeOf } from "../../../web/requests/upgrade.ts";
import { HttpProblem, type ProblemCode } from "../../../web/responses/problem.ts";
import { ProblemReplies } from "../../../web/responses/schemas.ts";

export interface ReverseRoutesOptions {
  readonly callerOf: CallerOf;
  readonly controls: Pick<IncomingControls, "open" | "answer">;
  readonly relay: Pick<Relay, "connect">;
}

const PROBLEMS: Readonly<Record<ReverseError["code"], ProblemCode>> = {
  NOT_RELAYING: "feature-unsupported",
  NOT_CONNECTED: "not-found",
  NOT_ANSWERED: "not-found",
  CALL_UNKNOWN: "not-found",
  TOO_MANY: "rate-limited",
  SUSPENDED: "trust-too-low",
  STOPPING: "draining",
};
const RETRY_AFTER_MS = 1_000;
const INDIRECT_HOST = new URL(NO_ADDRESS).host;

const config = { role: "trusted-peer", admitsMembers: true, runsOn: "primary", isCheckedFirst: true } as const;
const description = `For trusted peers and members of groups. Send \`Connection: Upgrade\` and \`Upgrade: ${REVERSE.upgrade}\`.`;
const response = { 101: { description: "The connection is now a byte stream", type: "null" }, ...ProblemReplies };

export const reverseRoutes: FastifyPluginAsyncTypebox<ReverseRoutesOptions> = async (app, options) => {
  const { callerOf, controls, relay } = options;
  const upgrade = async (reply: FastifyReply, use: (peer: string, accept: Accept) => void | Promise<void>) => {
    const { request } = reply;
    if (request.headers.host === INDIRECT_HOST) {
      throw new HttpProblem("not-found", "this needs a direct connection or a tunnel");
    }
    if (upgradeOf(request) !== REVERSE.upgrade) {
      throw new HttpProblem("bad-request", `send the headers Connection: Upgrade and Upgrade: ${REVERSE.upgrade}`);
    }
    try {
      await use(asPeer(callerOf(request)).nodeId, () => switchProtocols(reply));
    } catch (error) {
      if (!(error instanceof ReverseError)) throw error;
      const { code, message } = error as ReverseError;
      throw new HttpProblem(PROBLEMS[code], message, code === "TOO_MANY" ? { retryAfterMs: RETRY_AFTER_MS } : {});
    }
  };

  app.get(
    `${FEDERATION_PATH}${REVERSE.controlPath}`,
    {
      config,
      schema: { summary: "Open a control connection, over which this node asks for calls", description, response },
    },
    (_request, reply) => upgrade(reply, (peer, accept) => controls.open(peer, accept)),
  );
  app.get(
    `${FEDERATION_PATH}${REVERSE.callsPath}/:id`,
    {
      config,
      schema: {
        summary: "Open the connection for a call",
        description,
        params: Type.Object({ id: CallIdSchema }),
        response,
      },
    },
    ({ params }, reply) => upgrade(reply, (peer, accept) => controls.answer(peer, params.id, accept)),
  );
  app.get(
    `${FEDERATION_PATH}${REVERSE.relayPath}/:node_id`,
    {
      config,
      schema: {
        summary: "Connect to another peer through this node",
        description,
        params: Type.Object({ node_id: NodeIdSchema }),
        response,
      },
    },
    (request, reply) =>
      upgrade(reply, (peer, accept) => relay.connect(peer, request.params.node_id, accept, requestSignal(request))),
  );
};

function switchProtocols(reply: FastifyReply): Duplex {
  const socket = takeUpgrade(reply);
  // Whoever uses the stream limits how long it may be idle.
  socket.setTimeout(0);
  socket.write(`HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: ${REVERSE.upgrade}\r\n\r\n`);
  return new SocketStream(socket);
}
