import { X509Certificate } from "node:crypto";
import type { TLSSocket } from "node:tls";
import { expect, test } from "vitest";
import { recordSigner } from "../../../../test/testkit/federation/signed-records.ts";
import { testAuthority } from "../../../../test/testkit/servers/certificate-authority.ts";
import type { TrustDocument } from "../../contract/documents/documents.ts";
import { spkiDigest } from "../../platform/outgoing/spki.ts";
import { CertificateCallers } from "./certificate-callers.ts";
import { PeerTable } from "./peer-table.ts";
import { Trust } from "./trust.ts";

const ISSUE = {
  sequence: 1,
  issuedAt: "2026-11-24T00:00:00Z",
  digest: "",
  node: "alpha",
  mode: "Private",
  require: "Key",
} as const;

/** A node that trusts these peers, and a connection that presents a certificate. */
async function connected(entries: TrustDocument["entries"]) {
  let document: TrustDocument = { ...ISSUE, entries, revoked: [] };
  const { cert } = await (await testAuthority()).issue({ commonName: "peer", usage: "clientAuth" });
  const leaf = new X509Certificate(cert);
  const trust = new Trust(
    () => document,
    () => "0".repeat(64),
    () => Date.now(),
  );
  const table = new PeerTable(() => true);
  const callers = new CertificateCallers(table, trust);
  const socket = { isSessionReused: () => false, getPeerX509Certificate: () => leaf } as unknown as TLSSocket;
  expect(callers.connected(socket)).toBe(true);
  const caller = () => callers.callerOf(socket)?.nodeId;
  const changeTo = (change: Partial<TrustDocument>) => {
    document = { ...document, ...change };
  };
  return { table, caller, changeTo, tls_spki: [spkiDigest(leaf)] };
}

test("a certificate listed in a newer record does not identify a peer that is pinned to another one", async () => {
  const peer = recordSigner(Date.now());
  const { table, caller, changeTo, tls_spki } = await connected([
    { nodeID: peer.nodeId, pins: [`sha256:${"cd".repeat(32)}`] },
  ]);
  table.learn(peer.record(2, { tls_spki }), "proven", "gossip");
  expect(caller()).toBeUndefined();
  changeTo({ entries: [{ nodeID: peer.nodeId, pins: tls_spki }] });
  expect(caller()).toBe(peer.nodeId);
});

test("a connection continues when its peer moves to another identity and keeps the certificate", async () => {
  const before = recordSigner(Date.now());
  const after = recordSigner(Date.now());
  const { table, caller, changeTo, tls_spki } = await connected([{ nodeID: before.nodeId, pins: [] }]);
  table.learn(before.record(1, { tls_spki }), "proven", "handshake");
  expect(caller()).toBe(before.nodeId);
  changeTo({ entries: [{ nodeID: after.nodeId, pins: [] }], revoked: [before.nodeId] });
  expect(caller()).toBeUndefined();
  table.learn(after.record(2, { tls_spki }), "proven", "handshake");
  expect(caller()).toBe(after.nodeId);
});
