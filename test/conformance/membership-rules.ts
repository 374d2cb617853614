/** Rules for the peer list and for gossip. */
import { randomBytes } from "node:crypto";
import Value from "typebox/value";
import { FEDERATION_PATH } from "../../node/src/contract/identity/federation-url.ts";
import { checkPeerRecord } from "../../node/src/protocol/peer-record.ts";
import { PEERS_PUSH, PeersPageSchema, peersDigest } from "../../node/src/protocol/peers-page.ts";
import { PROBE } from "../../node/src/protocol/probe.ts";
import { signRevocation } from "../../node/src/protocol/revocation.ts";
import { signSuspicion } from "../../node/src/protocol/suspicion.ts";
import { type ScriptedResponse, scriptedPeer } from "../testkit/federation/scripted-peer.ts";
import { waitUntil } from "../testkit/wait-until.ts";
import { must, mustBeProblem, NotApplicable, type Rule, Visit } from "./rule.ts";

/** @param query - with its question mark */
async function peerList(visit: Visit, query = ""): Promise<ScriptedResponse> {
  const connection = await visit.connect();
  const open = await connection.get(`/peers${query}`);
  return open.status === 401 ? connection.get(`/peers${query}`, await visit.authorization()) : open;
}

async function mustOffer(visit: Visit, feature: string): Promise<void> {
  const { answer } = await visit.session();
  if (!answer.features.includes(feature)) throw new NotApplicable(`the node does not offer ${feature}`);
}

const idsOf = ({ body }: ScriptedResponse) => {
  must(Value.Check(PeersPageSchema, body), "the list does not have the shape of a page");
  return body.peers.map(({ node_id }) => node_id);
};

/** A node calls newly learnt peers within a few seconds. */
const SOON = { deadlineMs: 15_000, everyMs: 500 };

export const MEMBERSHIP_RULES: readonly Rule[] = [
  {
    id: "peer-list",
    says: "`GET /peers` lists records that verify, with the digest of what it lists",
    check: async (visit) => {
      const { status, body } = await peerList(visit);
      must(status === 200, `it is answered with ${status}`);
      must(Value.Check(PeersPageSchema, body), "the list does not have the shape of a page");
      const records = body.peers.flatMap(({ record, sig }) => (record === undefined ? [] : [{ record, sig }]));
      const checked = records.map((record) => checkPeerRecord(record, Date.now()));
      const bad = checked.find((record) => "refused" in record);
      must(bad === undefined, `it passes on a record that cannot be used: ${JSON.stringify(bad)}`);
      const { digest } = body as { readonly digest?: unknown };
      if (digest === undefined || body.more === true || records.length < body.peers.length) return;
      const own = peersDigest(checked.flatMap((record) => ("refused" in record ? [] : [record.record])));
      must(digest === own, "`digest` is not that of the listed records");
    },
  },
  {
    id: "unchanged-list",
    says: "A list that has not changed is answered by 304 to who shows its ETag",
    check: async (visit) => {
      const connection = await visit.connect();
      const headers = (await connection.get("/peers")).status === 401 ? await visit.authorization() : {};
      // The list may legitimately change between two requests.
      for (let tries = 0; tries < 3; tries += 1) {
        const { headers: answered } = await connection.get("/peers", headers);
        const { etag } = answered;
        if (typeof etag !== "string") throw new NotApplicable("the node sends no ETag");
        if ((await connection.get("/peers", { ...headers, "if-none-match": etag })).status === 304) return;
      }
      must(false, "it is sent again in full");
    },
  },
  {
    id: "forged-gossip",
    says: "Records without a valid signature are not passed on",
    check: async (visit) => {
      const headers = await visit.authorization();
      const { answer } = await visit.session();
      const connection = await visit.connect();
      if (!answer.features.includes(PEERS_PUSH.feature)) throw new NotApplicable("the node takes no pushes");
      const { record } = visit.peer.record({ seq: 1 });
      const forged = { ...record, node_id: randomBytes(32).toString("hex") };
      const peers = [{ node_id: forged.node_id, record: forged, sig: "AAAA" }];
      const { status, body } = await connection.post("/peers", { peers }, headers);
      must(status === 200, `the push is answered with ${status}`);
      must(!JSON.stringify(body).includes(forged.node_id), "the forged record is listed");
    },
  },
  {
    id: "list-in-pages",
    says: "`limit` bounds a page, `more` says that there is another one, and `cursor` leads to it",
    check: async (visit) => {
      const first = await peerList(visit, "?limit=1");
      const { cursor, more } = first.body;
      must(idsOf(first).length <= 1, "a page of one has more than one peer");
      if (typeof cursor !== "string") throw new NotApplicable("the node gives no cursor");
      const next = await peerList(visit, `?limit=1&since=${encodeURIComponent(cursor)}`);
      const again = idsOf(next).filter((nodeId) => idsOf(first).includes(nodeId));
      must(again.length === 0, "the page after the cursor has the same peer");
      must(more !== true || idsOf(next).length > 0, "`more` was said, and nothing follows");
    },
  },
  {
    id: "unknown-probe",
    says: "Who asks whether the node reaches one that it does not know is answered with 404",
    check: async (visit) => {
      const headers = await visit.authorization();
      await mustOffer(visit, PROBE.feature);
      const body = { node_id: randomBytes(32).toString("hex") };
      mustBeProblem(await (await visit.connect()).post(PROBE.path, body, headers), [404]);
    },
  },
  {
    id: "own-address",
    says: "Who asks whether the node reaches itself, and named an address at which it cannot be met, is told so with 422 and a `reason`",
    check: async (visit) => {
      await mustOffer(visit, PROBE.feature);
      await using peer = await scriptedPeer();
      const unknownPeer = new Visit(visit.subject, peer, visit.wait);
      // In a network reserved for documentation (RFC 5737).
      const endpoint = `https://192.0.2.1:8443${FEDERATION_PATH}`;
      const headers = await unknownPeer.authorization({ endpoint, record: peer.record({ endpoint, seq: Date.now() }) });
      const connection = await unknownPeer.connect();
      const ask = async () => {
        const answer = await connection.post(PROBE.path, { node_id: peer.nodeId }, headers);
        return answer.status !== 404 && answer;
      };
      const answer = await waitUntil("what the node found at the address", ask, { deadlineMs: 20_000, everyMs: 1_500 });
      mustBeProblem(answer, [422]);
      must(typeof answer.body["reason"] === "string", "the problem has no `reason`");
    },
  },
  {
    id: "refutation",
    says: "A node that is suspected to be gone says with a higher `incarnation` that it lives",
    check: async (visit) => {
      const headers = await visit.authorization();
      await mustOffer(visit, PEERS_PUSH.feature);
      const { peer } = visit;
      // Only reports from peers that were reached count.
      await waitUntil("the node's call", () => peer.requests.length > 0, SOON).catch(() => {
        throw new NotApplicable(`the node does not call this visitor at ${peer.endpoint}`);
      });
      const { node_id: about, record } = (await visit.meet()).answer;
      const incarnation = record.record.incarnation ?? 0;
      const isRefuted = async () => {
        const suspicion = { about, incarnation, by: peer.nodeId, at: Date.now() };
        const suspicions = [signSuspicion(suspicion, peer.keys.serviceKey)];
        const push = await (await visit.connect()).post("/peers", { peers: [], suspicions }, headers);
        must(push.status === 200, `the push is answered with ${push.status}`);
        const { answer } = await visit.meet();
        return (answer.record.record.incarnation ?? 0) > incarnation;
      };
      await waitUntil(`a record with a higher incarnation than ${incarnation}`, isRefuted, SOON);
    },
  },
  {
    id: "revocation",
    says: "An identity that its owner revokes is let in no more, and others are told of it",
    check: async (visit) => {
      const headers = await visit.authorization();
      await mustOffer(visit, PEERS_PUSH.feature);
      await using peer = await scriptedPeer();
      const leaving = new Visit(visit.subject, peer);
      await leaving.authorization();
      // Any peer may relay it, because the owner has signed it.
      const revocations = [signRevocation(peer.identityKey, Date.now())];
      const push = await (await visit.connect()).post("/peers", { peers: [], revocations }, headers);
      must(push.status === 200, `the push is answered with ${push.status}`);
      must(JSON.stringify(push.body["revocations"] ?? []).includes(peer.nodeId), "the revocation is not passed on");
      const { status } = await leaving.shake(await leaving.connect(), peer.firstRound(visit.subject.nodeId ?? null));
      must(status === 403, `its next handshake is answered with ${status} instead of 403`);
    },
  },
];
