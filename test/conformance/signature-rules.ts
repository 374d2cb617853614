/** Rules for signed requests, profile `sig`: each is valid once, for one node, path and body. */

import { FEDERATION_PATH } from "../../node/src/contract/identity/federation-url.ts";
import { type Headers, SIGNATURES, signRequest, verifyResponse } from "../../node/src/protocol/message-signature.ts";
import { checkPeerRecord } from "../../node/src/protocol/peer-record.ts";
import { must, NotApplicable, type Rule, type Visit } from "./rule.ts";

const BODY = JSON.stringify({ peers: [] });

interface Change {
  readonly to?: string;
  readonly path?: string;
  readonly body?: string;
  /** Of the signer's clock. */
  readonly aheadMs?: number;
}

/** A push whose signature covers something other than what is sent. */
async function push(visit: Visit, { to, path = "/peers", body = BODY, aheadMs = 0 }: Change) {
  await visit.authorization();
  const { answer } = await visit.session();
  const connection = await visit.connect();
  if (!answer.record.record.features.includes(SIGNATURES.feature))
    throw new NotApplicable("the node takes no signatures");
  const url = `https://${connection.authority}${FEDERATION_PATH}${path}`;
  const request = { method: "POST", url, headers: { "content-type": "application/json" }, body };
  const headers = signRequest(request, to ?? answer.node_id, visit.peer.keys, Date.now() + aheadMs);
  const send = (sent: Headers = headers) => connection.post("/peers", BODY, sent);
  return { answer, request: { ...request, headers }, send };
}

function refuses(id: string, says: string, change: Change): Rule {
  const check = async (visit: Visit) => {
    const { status } = await (await push(visit, change)).send();
    must(status === 401, `it is answered with ${status} instead of 401`);
  };
  return { id, says, check };
}

/** Behind or ahead by more than the allowed clock skew. */
function inTime(id: string, aheadMs: number, how: string): Rule {
  const check = async (visit: Visit) => {
    const { status, body } = await (await push(visit, { aheadMs })).send();
    must(status === 401, `it is answered with ${status} instead of 401`);
    must(typeof body["server_time"] === "number", "the refusal does not say `server_time`");
  };
  return { id, says: `A request from a clock that is ${how} is refused with \`server_time\``, check };
}

export const SIGNATURE_RULES: readonly Rule[] = [
  {
    id: "signed-once",
    says: "A signed push is taken without a session, answered signed, and refused when it comes again",
    check: async (visit) => {
      const { answer, request, send } = await push(visit, {});
      const first = await send();
      must(first.status === 200, `it is answered with ${first.status} instead of 200`);
      const record = checkPeerRecord(answer.record, Date.now());
      must(!("refused" in record), "the node's record cannot be used");
      const headers = Object.fromEntries(Object.entries(first.headers).map(([name, value]) => [name, String(value)]));
      await verifyResponse(
        { status: first.status, headers, body: Buffer.from(first.text) },
        request,
        record.serviceKey,
      );
      const again = await send();
      must(again.status === 401, `the same request is answered with ${again.status} the second time`);
    },
  },
  refuses("signed-for-node", "A request that was signed for another node is refused", { to: "ab".repeat(32) }),
  refuses("signed-for-path", "A request that was signed for another path is refused", { path: "/probe" }),
  refuses("signed-body", "A request whose body is not the signed one is refused", { body: '{"peers":[],"since":"x"}' }),
  inTime("signed-in-time", -600_000, "ten minutes behind"),
  inTime("signed-ahead", 45_000, "45 seconds ahead"),
];
