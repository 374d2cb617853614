/** Rules for tunnels. They open them at the address under test, which may be the node's own port. */
import { setTimeout as delay } from "node:timers/promises";
import type { FirstResponse } from "../../node/src/protocol/handshake.ts";
import { TUNNEL } from "../../node/src/protocol/tunnel.ts";
import { type ScriptedTunnel, scriptedTunnel } from "../testkit/federation/scripted-tunnel.ts";
import { must, NotApplicable, type Rule, type Visit } from "./rule.ts";

/** Shorter than the time after which any unauthenticated tunnel is closed. */
const CLOSE_MS = 15_000;

async function openTunnel(visit: Visit): Promise<ScriptedTunnel> {
  const { answer } = await visit.session();
  if (!answer.record.record.features.includes(TUNNEL.feature)) throw new NotApplicable("the node takes no tunnels");
  return scriptedTunnel(visit.subject.url);
}

function closes(id: string, says: string, message: string | Buffer): Rule {
  const check = async (visit: Visit) => {
    using tunnel = await openTunnel(visit);
    tunnel.stream.resume();
    tunnel.webSocket.send(message);
    const isClosed = await Promise.race([tunnel.closed.then(() => true), delay(CLOSE_MS, false, { ref: false })]);
    must(isClosed, "the tunnel stays open");
  };
  return { id, says, check };
}

export const TUNNEL_RULES: readonly Rule[] = [
  {
    id: "tunnel-handshake",
    says: "A handshake inside a tunnel is bound to the inner TLS connection",
    check: async (visit) => {
      using tunnel = await openTunnel(visit);
      const connection = await visit.peer.connect(visit.subject.url, tunnel.stream);
      const first = visit.peer.firstRound(visit.subject.nodeId ?? null);
      const answer = await visit.shake(connection, first);
      must(answer.status === 200, `the first round is answered with ${answer.status} instead of 200`);
      const second = visit.peer.secondRound(first, answer.body as unknown as FirstResponse, connection);
      const { status } = await visit.shake(connection, second);
      const direct = await visit.session();
      must(status === direct.status, `the second round is answered with ${status}, and directly with ${direct.status}`);
    },
  },
  {
    id: "tunnel-not-nested",
    says: "There is no tunnel inside a tunnel",
    check: async (visit) => {
      using tunnel = await openTunnel(visit);
      const connection = await visit.peer.connect(visit.subject.url, tunnel.stream);
      const { status } = await connection.get(TUNNEL.path);
      must(status === 404, `it is answered with ${status} instead of 404`);
    },
  },
  closes("tunnel-binary", "A text message closes a tunnel", "\u0016"),
  closes(
    "tunnel-message-size",
    "A message of more than 128 KiB closes a tunnel",
    Buffer.alloc(TUNNEL.messageBytes + 1),
  ),
];
