/**
 * Restricts an app to peers that present a client certificate. Other clients are rejected before their requests are
 * read.
 */
import type { TLSSocket } from "node:tls";
import type { FastifyInstance, FastifyRequest } from "fastify";
import type { PeerCaller } from "../../archive/caller.ts";
import { FEDERATION_PATH } from "../../contract/identity/federation-url.ts";
import { CERTIFICATE_PROFILE } from "../../protocol/certificate-profile.ts";
import { HANDSHAKE_PATH } from "../../protocol/handshake.ts";
import { HttpProblem } from "../responses/problem.ts";

export interface ClientCertificates {
  /** Whether the client presented a certificate. */
  readonly connected: (connection: TLSSocket) => boolean;
  readonly callerOf: (connection: TLSSocket) => PeerCaller | undefined;
  /** Records the caller of a request. */
  readonly recognise: (request: FastifyRequest, caller: PeerCaller) => void;
}

/** To be called before routes are added. */
export function addClientCertificates(app: FastifyInstance, certificates: ClientCertificates): void {
  const { connected, callerOf, recognise } = certificates;
  app.addHook("onRequest", async (request, reply) => {
    const connection = request.raw.socket as TLSSocket;
    if (!connected(connection)) {
      throw new HttpProblem("auth-required", "connect with the certificate that your peer record names");
    }
    // Other credentials take precedence over the certificate.
    const { authorization, "signature-input": signature } = request.headers;
    if (authorization !== undefined || signature !== undefined) return;
    const caller = callerOf(connection);
    if (caller !== undefined) {
      recognise(request, caller);
      reply.header(CERTIFICATE_PROFILE.callerHeader, caller.nodeId);
    } else if (request.url !== `${FEDERATION_PATH}${HANDSHAKE_PATH}`) {
      // Treated as anonymous, the peer would silently get less than it is entitled to.
      throw new HttpProblem("auth-required", "no admitted peer has this certificate: handshake first");
    }
  });
}
