/** What a member does with a request for a tunnel: the primary accepts it, and a read replica passes it to the primary. */
import { pipeline } from "node:stream";
import type { FastifyReply, FastifyRequest } from "fastify";
import { FEDERATION_PATH } from "../../contract/identity/federation-url.ts";
import { MEMBER_CLIENT_HEADER, MEMBER_PROOF_HEADER } from "../../model/replicas/member-api.ts";
import type { MemberConnection } from "../../platform/outgoing/member-connection.ts";
import { acceptWebSocket } from "../../platform/outgoing/web-socket.ts";
import { TUNNEL } from "../../protocol/tunnel.ts";
import { requestSignal } from "../requests/request-signal.ts";
import { takeUpgrade } from "../requests/upgrade.ts";
import { HttpProblem } from "../responses/problem.ts";
import type { InnerConnections } from "./inner-connections.ts";

/** @throws {HttpProblem} */
export type TunnelEnd = (request: FastifyRequest, reply: FastifyReply) => Promise<void>;

const WEBSOCKET_HEADERS = ["sec-websocket-key", "sec-websocket-version", "sec-websocket-protocol"] as const;

export function acceptTunnels(inner: InnerConnections, isMemberProof: (offered: string) => boolean): TunnelEnd {
  return async (request, reply) => {
    if (!inner.isOpen) throw new HttpProblem("primary-unavailable", "the node is starting or stopping; try again soon");
    const { [MEMBER_PROOF_HEADER]: proof, [MEMBER_CLIENT_HEADER]: client } = request.headers;
    const isFromReplica = typeof proof === "string" && typeof client === "string" && isMemberProof(proof);
    const address = isFromReplica ? client : request.ip;
    acceptWebSocket(request.raw, takeUpgrade(reply), (stream) => inner.accept(stream, address));
  };
}

/** The replica copies bytes without reading the frames, so the limits and pings are those of the primary. */
export function forwardTunnels(primary: Pick<MemberConnection, "upgrade">, memberProof: () => string): TunnelEnd {
  return async (request, reply) => {
    // Two replicas may treat each other as the primary for a moment.
    if (request.headers[MEMBER_PROOF_HEADER] !== undefined) throw unavailable();
    const headers = {
      ...Object.fromEntries(WEBSOCKET_HEADERS.map((name) => [name, request.headers[name] ?? ""])),
      [MEMBER_PROOF_HEADER]: memberProof(),
      [MEMBER_CLIENT_HEADER]: request.ip,
    };
    const upgraded = await primary
      .upgrade({ path: `${FEDERATION_PATH}${TUNNEL.path}`, headers }, requestSignal(request))
      .catch((cause: unknown) => {
        throw unavailable(cause);
      });
    const client = takeUpgrade(reply);
    const lines = Object.entries(upgraded.headers).map(([name, value]) => `${name}: ${String(value)}\r\n`);
    client.write(`HTTP/1.1 101 Switching Protocols\r\n${lines.join("")}\r\n`);
    pipeline(client, upgraded.socket, () => undefined);
    pipeline(upgraded.socket, client, () => client.destroy());
  };
}

function unavailable(cause?: unknown): HttpProblem {
  return new HttpProblem("primary-unavailable", "the primary does not accept the tunnel; try again soon", { cause });
}
