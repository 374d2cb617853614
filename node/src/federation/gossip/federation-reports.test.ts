/** What the admin port reports about discovered nodes once they present a certificate. */
import { X509Certificate } from "node:crypto";
import { expect, test } from "vitest";
import { recordSigner } from "../../../../test/testkit/federation/signed-records.ts";
import { testAuthority } from "../../../../test/testkit/servers/certificate-authority.ts";
import type { FederationDocument, TrustDocument } from "../../contract/documents/documents.ts";
import { PeerTable } from "../peers/peer-table.ts";
import { Trust } from "../peers/trust.ts";
import { GossipReports } from "./federation-reports.ts";

const OWN = "0".repeat(64);
const ISSUE = { sequence: 1, issuedAt: "2026-11-24T00:00:00Z", digest: "", node: "alpha" };

test("a discovered node is certified from the moment that it shows a certificate, and only by those that count", async () => {
  const company = await testAuthority("company");
  const otherAuthority = await testAuthority("stranger");
  const trustDocument: TrustDocument = {
    ...ISSUE,
    mode: "Private",
    require: "KeyAndCA",
    entries: [],
    revoked: [],
    authorities: [company.ca],
  };
  const federation: FederationDocument = { ...ISSUE, peers: [], policies: [], discovery: { mode: "Propose" } };
  const trust = new Trust(
    () => trustDocument,
    () => OWN,
    () => Date.now(),
  );
  const table = new PeerTable(() => false);
  const documents = () => ({ trust: trustDocument, federation });
  const reports = new GossipReports({
    table,
    documents,
    written: documents,
    trust,
    ownNodeId: () => OWN,
    isManaged: true,
    names: { of: () => "Library", version: "" },
    gossip: { version: 0, reportedStateOf: () => "unknown", addresses: { report: [] } } as never,
    bans: { of: () => undefined, peers: [] },
    successions: { current: (id) => id, writtenAs: (id) => id, isFormer: () => false, formerIds: () => [] },
  });
  const signed = recordSigner(Date.now()).record(1);
  table.learn(signed, "proven", "handshake");
  const before = reports.discoveries();
  const shows = async (authority: typeof company) => {
    const { cert } = await authority.issue({ commonName: "a.example", usage: "serverAuth" });
    await trust.admitVerified(signed.record, [new X509Certificate(cert).raw]);
    return reports.discoveries();
  };
  expect(before.discoveries[0]).not.toHaveProperty("certified");
  expect(await shows(otherAuthority)).toBe(before);
  const after = await shows(company);
  expect(after.discoveries).toMatchObject([{ nodeID: signed.record.node_id, certified: true }]);
  // Every handshake presents one, so this is not a change.
  expect(await shows(company)).toBe(after);
});
