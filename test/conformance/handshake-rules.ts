/** Rules for identity and handshake: which identity the node proves, and whose proofs it accepts. */
import { connect } from "node:tls";
import Value from "typebox/value";
import {
  AcceptedSchema,
  FirstResponseSchema,
  type HandshakeContext,
  responderTranscript,
  verifyResponderProof,
} from "../../node/src/protocol/handshake.ts";
import { checkPeerRecord } from "../../node/src/protocol/peer-record.ts";
import type { SecondRoundChange } from "../testkit/federation/scripted-peer.ts";
import { type Met, must, type Rule, type Visit } from "./rule.ts";

function meetingOf({ connection, first, answer }: Met): HandshakeContext {
  const { authority, channel } = connection;
  return { from: first.node_id, to: answer.node_id, authority, offered: first, answered: answer, channel };
}

/** A second round that must be refused as unproven. */
function refuses(id: string, says: string, change: (met: Met, visit: Visit) => SecondRoundChange): Rule {
  const check = async (visit: Visit) => {
    const met = await visit.meet();
    const second = visit.peer.secondRound(met.first, met.answer, met.connection, change(met, visit));
    const { status, body } = await visit.shake(met.connection, second);
    must(status === 401, `it is answered with ${status} instead of 401`);
    must(typeof body["challenge"] === "string", "the refusal brings no fresh challenge");
  };
  return { id, says, check };
}

export const HANDSHAKE_RULES: readonly Rule[] = [
  {
    id: "tls-1.3-only",
    says: "Connections of TLS 1.2 are refused",
    check: async ({ subject }) => {
      const { hostname, port } = new URL(subject.url);
      const socket = connect({ host: hostname, port: Number(port), maxVersion: "TLSv1.2", rejectUnauthorized: false });
      const isOpen = await new Promise<boolean>((done) => {
        socket.once("secureConnect", () => done(true));
        socket.once("error", () => done(false));
        socket.once("close", () => done(false));
      });
      socket.destroy();
      must(!isOpen, "a connection of TLS 1.2 was accepted");
    },
  },
  {
    id: "document-handshake",
    says: "`{node_id, version, endpoint}` is accepted with a challenge, or refused with 403 by a node that accepts no unverified peers",
    check: async (visit) => {
      const { nodeId, endpoint } = visit.peer;
      const answer = await visit.shake(await visit.connect(), { node_id: nodeId, version: "1.0", endpoint });
      if (answer.status === 403) return;
      const { status, challenge } = answer.body;
      must(answer.status === 200 && status === "accepted", `it is answered with ${answer.status}`);
      must(
        typeof challenge === "string" && challenge.length <= 512,
        "the answer has no challenge of at most 512 letters",
      );
    },
  },
  {
    id: "proves-itself-first",
    says: "The answer to the first round proves the node's key for this very connection, before the caller proves anything",
    check: async (visit) => {
      const met = await visit.meet();
      must(Value.Check(FirstResponseSchema, met.answer), "the answer lacks members of a first answer");
      const record = checkPeerRecord(met.answer.record, Date.now());
      must(!("refused" in record), `its record cannot be used: ${"refused" in record ? record.refused : ""}`);
      must(record.record.node_id === met.answer.node_id, "its record is of another node");
      const transcript = responderTranscript(meetingOf(met), met.first.nonce, record.signed);
      must(verifyResponderProof(transcript, met.answer.proof, record.serviceKey), "its proof does not verify");
      const { nodeId } = visit.subject;
      must(nodeId === undefined || nodeId === met.answer.node_id, `it proves to be ${met.answer.node_id}`);
    },
  },
  {
    id: "second-round",
    says: "A verified unknown peer gets a session (200), waits for approval (202) or is refused (403)",
    check: async (visit) => {
      const met = await visit.meet();
      const second = visit.peer.secondRound(met.first, met.answer, met.connection);
      const { status, body } = await visit.shake(met.connection, second);
      must([200, 202, 403].includes(status), `it is answered with ${status}`);
      if (status === 200) must(Value.Check(AcceptedSchema, body), "the answer has no usable session");
      if (status === 202) must(body["status"] === "pending", "the answer does not say `pending`");
    },
  },
  refuses("bound-to-connection", "A proof made over another connection is refused", () => ({
    meeting: { channel: Buffer.alloc(32, 1) },
  })),
  refuses("bound-to-node", "A proof made for another node is refused", () => ({ meeting: { to: "ab".repeat(32) } })),
  refuses("bound-to-address", "A proof made for another address is refused", () => ({
    meeting: { authority: "elsewhere.example:8443" },
  })),
  refuses(
    "bound-to-features",
    "A proof over other features is refused, so that an intermediary cannot remove any",
    () => ({
      meeting: { offered: { versions: ["1.0"], features: [] } },
    }),
  ),
  refuses("own-challenge", "A challenge that the node did not give is refused", () => ({
    challenge: Buffer.alloc(59, 3).toString("base64url"),
  })),
  refuses("first-round-repeated", "A second round that repeats another first round is refused", () => ({
    members: { nonce: "B".repeat(32) },
  })),
  {
    id: "other-major",
    says: "A caller of another major version gets 426 with the versions that are spoken",
    check: async (visit) => {
      const first = visit.peer.firstRound(null, { version: "2.0", versions: ["2.0"] });
      const { status, body } = await visit.shake(await visit.connect(), first);
      must(status === 426, `it is answered with ${status} instead of 426`);
      must(Array.isArray(body["versions"]), "the answer does not list `versions`");
    },
  },
  {
    id: "unknown-members",
    says: "Unknown members are ignored, and covered by what is signed",
    check: async (visit) => {
      const met = await visit.meet({ colour: "blue" } as object);
      const second = visit.peer.secondRound(met.first, met.answer, met.connection);
      const { status } = await visit.shake(met.connection, second);
      must([200, 202, 403].includes(status), `the second round is answered with ${status}`);
    },
  },
];
