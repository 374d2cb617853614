/**
 * `POST /api/v1/federation/handshake`: both rounds of the handshake, and the short form with three fields of the
 * protocol document.
 */
import type { TLSSocket } from "node:tls";
import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import type { FastifyRequest } from "fastify";
import Type from "typebox";
import { FEDERATION_PATH } from "../../../contract/identity/federation-url.ts";
import { CHANNEL, DocumentHandshakeSchema, HANDSHAKE_PATH } from "../../../protocol/handshake.ts";
import { ASFP_LIMITS } from "../../../protocol/limits.ts";
import { HANDSHAKE_NEEDS_TLS } from "../../../protocol/malformed-requests.ts";
import { HttpProblem } from "../../../web/responses/problem.ts";
import { ProblemReplies } from "../../../web/responses/schemas.ts";

export interface HandshakeResponder {
  /** @throws {HandshakeError} */
  answer(call: {
    readonly body: unknown;
    readonly authority: string;
    readonly channel: Uint8Array;
    readonly address: string;
  }): Promise<{ readonly status: 200 | 202; readonly body: object }>;
}

export interface HandshakeRoutesOptions {
  readonly handshakes: HandshakeResponder;
}

const Reply = Type.Object({ status: Type.String(), challenge: Type.String() }, { additionalProperties: true });

export const handshakeRoutes: FastifyPluginAsyncTypebox<HandshakeRoutesOptions> = async (app, { handshakes }) => {
  app.post(
    `${FEDERATION_PATH}${HANDSHAKE_PATH}`,
    {
      config: { role: "anyone", runsOn: "primary", isFenced: false },
      bodyLimit: ASFP_LIMITS.handshakeBodyBytes,
      schema: {
        summary: "Authenticate as a node and get a session",
        // The service validates the body, so that it checks exactly what was signed.
        body: DocumentHandshakeSchema,
        response: { 200: Reply, 202: Reply, ...ProblemReplies },
      },
      // Fastify's own validation would coerce fields to the expected types.
      validatorCompiler: () => (body: unknown) => ({ value: body }),
      serializerCompiler: () => (reply: unknown) => JSON.stringify(reply),
    },
    async (request, reply) => {
      const { status, body } = await handshakes.answer(handshakeCallOf(request));
      return reply
        .code(status)
        .header("cache-control", "no-store")
        .send(body as { status: string; challenge: string });
    },
  );
};

export function handshakeCallOf(request: FastifyRequest): Parameters<HandshakeResponder["answer"]>[0] {
  return {
    body: request.body,
    authority: request.headers.host ?? "",
    channel: channelOf(request),
    address: request.ip,
  };
}

function channelOf(request: FastifyRequest): Uint8Array {
  const socket = request.raw.socket as Partial<TLSSocket>;
  if (socket.exportKeyingMaterial === undefined) throw new HttpProblem("bad-request", HANDSHAKE_NEEDS_TLS);
  return socket.exportKeyingMaterial(CHANNEL.bytes, CHANNEL.label, Buffer.alloc(0));
}
