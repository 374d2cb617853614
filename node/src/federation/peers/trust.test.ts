/** Admission by key, by certificate, or by both, as the trust document requires. */
import { expect, test } from "vitest";
import { testAuthority } from "../../../../test/testkit/servers/certificate-authority.ts";
import type { TrustDocument } from "../../contract/documents/documents.ts";
import { firstTrustDocument } from "../identity/first-documents.ts";
import { certificateDigest } from "./certificate-path.ts";
import { type Admission, admission, type Presented, Trust } from "./trust.ts";

const NAMED = "a".repeat(64);
const UNKNOWN_PEER = "b".repeat(64);
const NARROWED = "c".repeat(64);
const company = (await testAuthority("company")).ca;
const partner = (await testAuthority("partner")).ca;
const digests = (...pems: readonly string[]) => new Set(pems.map((pem) => certificateDigest(pem) ?? ""));

const outcome = (given: Admission) => (given.kind === "refused" ? given.reason : given.kind);

function asked(change: Partial<TrustDocument>) {
  const document: TrustDocument = {
    sequence: 1,
    issuedAt: "2026-11-24T00:00:00Z",
    node: "n",
    digest: "",
    mode: "Private",
    require: "KeyOrCA",
    revoked: [],
    authorities: [company],
    peerAuthorities: [partner],
    entries: [{ nodeID: NAMED, pins: [] }],
    conditional: [{ nodeID: NARROWED, pins: [], authorities: [...digests(partner)], minVersion: "1.2" }],
    ...change,
  };
  return (nodeID: string, shown: Presented = {}) => outcome(admission(document, nodeID, 0, shown));
}

const byCompany = { authorities: digests(company) };
const byPartner = { authorities: digests(partner) };

test.each([
  ["Private", "Key", ["trusted", "trusted", "pending", "pending"]],
  ["Private", "KeyOrCA", ["trusted", "trusted", "pending", "trusted"]],
  ["Private", "KeyAndCA", ["certificate", "trusted", "pending", "pending"]],
  ["Private", "CA", ["certificate", "trusted", "authority", "trusted"]],
  ["Public", "Key", ["trusted", "trusted", "open", "open"]],
  ["Public", "KeyOrCA", ["trusted", "trusted", "open", "trusted"]],
  ["Public", "KeyAndCA", ["open", "trusted", "open", "open"]],
  ["Public", "CA", ["open", "trusted", "open", "trusted"]],
] as const)("%s with %s: listed, listed with a certificate, unlisted, unlisted with one", (mode, require, expected) => {
  const ask = asked({ mode, require });
  const given = [ask(NAMED), ask(NAMED, byCompany), ask(UNKNOWN_PEER), ask(UNKNOWN_PEER, byCompany)];
  expect(given).toEqual(expected);
});

test("an authority of one peer vouches for that peer alone, and no other vouches for it", () => {
  const ask = asked({});
  expect([ask(NARROWED), ask(NARROWED, byCompany), ask(NARROWED, byPartner)]).toEqual([
    "certificate",
    "certificate",
    "trusted",
  ]);
  expect(ask(UNKNOWN_PEER, byPartner)).toBe("pending");
  expect(asked({ mode: "Public" })(NARROWED, byCompany)).toBe("certificate");
});

test("a CA that is removed from the document no longer validates any node", () => {
  expect(asked({ authorities: [] })(UNKNOWN_PEER, byCompany)).toBe("pending");
  expect(asked({ authorities: ["-----BEGIN CERTIFICATE-----"] })(UNKNOWN_PEER, byCompany)).toBe("pending");
  expect(asked({ revoked: [UNKNOWN_PEER] })(UNKNOWN_PEER, byCompany)).toBe("revoked");
});

test("a peer that supports only older versions is refused", () => {
  const speaking = (...versions: readonly string[]) => asked({})(NARROWED, { ...byPartner, versions });
  expect([speaking("1.0", "1.1"), speaking("1.0", "1.10"), speaking("2.0")]).toEqual(["version", "trusted", "trusted"]);
});

test.for(["CA", "KeyAndCA"] as const)(
  "with %s, a member is a partner before it presents its certificate",
  (require) => {
    const isPartner = (change: Partial<TrustDocument>) => {
      const document = { ...firstTrustDocument("n", new Date(0)), require, authorities: [company], ...change };
      const trust = new Trust(
        () => document,
        () => "",
        () => 0,
      );
      return trust.isPartner(UNKNOWN_PEER);
    };
    const members = [{ nodeID: UNKNOWN_PEER, groups: ["heritage"], addresses: [] }];
    expect(isPartner({ members })).toBe(true);
    expect([isPartner({}), isPartner({ members, revoked: [UNKNOWN_PEER] })]).toEqual([false, false]);
  },
);
