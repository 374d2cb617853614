/** Rules for the call that attests a capture. */
import { ATTEST } from "../../node/src/protocol/attestation.ts";
import type { ScriptedResponse } from "../testkit/federation/scripted-peer.ts";
import { must, mustBeProblem, NotApplicable, type Rule, type Visit } from "./rule.ts";

const UNKNOWN = {
  owner: "0".repeat(64),
  collection: "unknown",
  url: "https://example.org/",
  timestamp: "20240506070809",
};

async function ask(visit: Visit, request: object): Promise<ScriptedResponse> {
  const headers = await visit.authorization();
  const { features } = (await visit.session()).answer.record.record;
  if (!features.includes(ATTEST.feature)) throw new NotApplicable("the node does not attest captures");
  const response = await (await visit.connect()).post(ATTEST.path, request, headers);
  if (response.status === 401 || response.status === 403)
    throw new NotApplicable("the node does not trust this program");
  return response;
}

export const ATTESTATION_RULES: readonly Rule[] = [
  {
    id: "attest-unknown-collection",
    says: "A collection that the node does not hold is answered like a missing capture",
    check: async (visit) => {
      const { status, body } = await ask(visit, UNKNOWN);
      must(status === 200, `it is answered with ${status} instead of 200`);
      must(JSON.stringify(body["attestations"]) === "[]", "the response has no empty list of attestations");
    },
  },
  {
    id: "attest-invalid",
    says: "A request with an incomplete timestamp is refused",
    check: async (visit) => mustBeProblem(await ask(visit, { ...UNKNOWN, timestamp: "2024" }), [400, 422]),
  },
];
