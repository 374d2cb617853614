/** What peers are told about this node's calls to their advertised addresses. */
import { expect, test } from "vitest";
import { recordSigner } from "../../../../test/testkit/federation/signed-records.ts";
import type { PeerFailure } from "../../contract/reports/federation-reports.ts";
import { endpointFinding } from "./endpoint-finding.ts";

const findingFor = (endpoint: string, reason: PeerFailure["reason"], isTrusted: boolean) => {
  const { record, sig } = recordSigner(Date.now()).record(1);
  const entry = { failure: { reason, message: "as the log has it" }, signed: { record: { ...record, endpoint }, sig } };
  const finding = endpointFinding(entry, isTrusted);
  return finding && [finding.code, finding.reason];
};

test("an untrusted peer cannot distinguish closed ports, other services and internal names", () => {
  for (const reason of ["DialFailed", "TLSFailed", "IdentityMismatch", "AddressForbidden"] as const) {
    expect(findingFor("https://vault.internal.example", reason, false)).toEqual(["endpoint-unreachable", "Unproven"]);
  }
  expect(findingFor("https://10.0.0.1:8443", "AddressForbidden", false)).toEqual([
    "endpoint-forbidden",
    "AddressForbidden",
  ]);
});

test("a trusted peer gets the reason, and a reachable peer gets no finding", () => {
  expect(findingFor("https://a.example", "TLSFailed", true)).toEqual(["endpoint-unreachable", "TLSFailed"]);
  expect(findingFor("https://a.example", "AddressForbidden", true)).toEqual(["endpoint-forbidden", "AddressForbidden"]);
  expect(findingFor("https://a.example", "NotAdmitted", true)).toBeUndefined();
});
