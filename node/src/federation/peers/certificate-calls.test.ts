/** Which addresses are called with a certificate, given that a peer's record can name any address. */
import { expect, test } from "vitest";
import type { Channel } from "../../platform/outgoing/channel.ts";
import { CERTIFICATE_PROFILE } from "../../protocol/certificate-profile.ts";
import type { PeerRecord } from "../../protocol/peer-record.ts";
import { CertificateCalls, certificateTarget, type VerifiedPeer } from "./certificate-calls.ts";

const HERE = "https://archive.example:8445/api/v1/federation";
const ELSEWHERE = "https://victim.example:8445/api/v1/federation";
const NETWORKS = ["10.0.0.0/8"];

function ruleOf(
  advertised: string | undefined,
  peer: Partial<Omit<VerifiedPeer, "record">> = {},
  features = ["token", "mtls"],
) {
  const record = { features, ...(advertised === undefined ? {} : { mtls_endpoint: advertised }) } as PeerRecord;
  const at = { endpoint: "https://archive.example/api/v1/federation", rule: { kind: "learnt", allowed: [] } } as const;
  return certificateTarget({ record, at, authored: [], isNamed: false, ...peer }, NETWORKS)?.rule;
}

test("an untrusted peer is called only on the host of its handshake", () => {
  expect(ruleOf(HERE)).toEqual({ kind: "learnt", allowed: [] });
  expect(ruleOf(ELSEWHERE)).toBeUndefined();
});

test("a trusted peer may advertise another host, which must pass the address filter unless it is also configured", () => {
  expect(ruleOf(ELSEWHERE, { isNamed: true })).toEqual({ kind: "learnt", allowed: NETWORKS });
  expect(ruleOf(ELSEWHERE, { isNamed: true, authored: [ELSEWHERE] })).toEqual({ kind: "authored" });
});

test("a peer that does not offer it is called with its session token", () => {
  expect(ruleOf(undefined)).toBeUndefined();
  expect(ruleOf("https://")).toBeUndefined();
  expect(ruleOf(HERE, {}, ["token"])).toBeUndefined();
});

test("a peer that did not know the certificate yet is retried with backoff", async () => {
  let nowMs = 0;
  let trials = 0;
  let known = "somebody else";
  const body = { dump: async () => undefined };
  const request = async () => {
    trials += 1;
    return { status: 200, headers: { [CERTIFICATE_PROFILE.callerHeader]: known }, body };
  };
  const calls = new CertificateCalls({ usePool: () => {}, request } as unknown as Channel, "me", () => nowMs);
  const trialsAt = async (seconds: number) => {
    nowMs = seconds * 1_000;
    await calls.request({ method: "GET", path: "/peers", headers: {} }, AbortSignal.timeout(1_000));
    await new Promise((done) => setImmediate(done));
    return trials;
  };
  expect([await trialsAt(0), await trialsAt(14), await trialsAt(15), await trialsAt(44)]).toEqual([1, 1, 2, 2]);
  expect(calls.isWorking).toBe(false);
  known = "me";
  await trialsAt(45);
  expect(calls.isWorking).toBe(true);
});
