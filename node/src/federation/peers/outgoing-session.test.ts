/** Requests are signed with the peer's time, and only the peer's own response to the request is accepted. */
import { expect, test } from "vitest";
import { recordSigner } from "../../../../test/testkit/federation/signed-records.ts";
import { requestSigner, signResponse } from "../../protocol/message-signature.ts";
import { signedCall } from "./outgoing-session.ts";

const NOW_MS = Date.UTC(2026, 11, 1);
const OWN = recordSigner(NOW_MS);
const PEER = recordSigner(NOW_MS);
const OTHER = recordSigner(NOW_MS);
const ENDPOINT = "https://peer.example:8443/api/v1/federation";
const REQUEST = { method: "POST", path: "/peers", headers: {}, body: "{}" } as const;
const PLAIN = { method: REQUEST.method, url: `${ENDPOINT}${REQUEST.path}` };

function called(clockAheadMs = 0) {
  const call = signedCall(REQUEST, { signed: PEER.record(1), endpoint: ENDPOINT, clockAheadMs }, OWN, NOW_MS);
  if (call === undefined) throw new Error("the call is not signed");
  return call;
}

test.each([0, 40_000, -86_400_000])(
  "a peer whose clock is ahead by %d ms gets signatures in its own time",
  async (aheadMs) => {
    const { headers } = called(aheadMs);
    const { created } = await requestSigner({ ...PLAIN, headers }, () => OWN.serviceKey);
    expect(created * 1_000).toBe(NOW_MS + aheadMs);
  },
);

test("a response that was modified in transit, or belongs to another request, is rejected", async () => {
  const call = called();
  const before = called();
  const body = Buffer.from('{"peers":[]}');
  const answerTo = ({ headers }: typeof call, by = PEER, status = 200) => ({
    status,
    headers: signResponse({ status, headers: {}, body }, { ...PLAIN, headers }, by, NOW_MS),
  });
  await expect(call.check(answerTo(call), body)).resolves.toBeUndefined();
  const refused = { code: "BAD_ANSWER" };
  await expect(call.check(answerTo(call), Buffer.from('{"peers":{}}'))).rejects.toMatchObject(refused);
  await expect(call.check(answerTo(before), body)).rejects.toMatchObject(refused);
  await expect(call.check(answerTo(call, OTHER), body)).rejects.toMatchObject(refused);
  await expect(call.check({ ...answerTo(call, PEER, 201), status: 200 }, body)).rejects.toMatchObject(refused);
  await expect(call.check({ status: 200, headers: {} }, body)).rejects.toMatchObject(refused);
});
