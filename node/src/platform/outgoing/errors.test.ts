import { expect, test } from "vitest";
import { PeerError, peerFailure } from "./errors.ts";

test.each([
  [
    "connect ECONNREFUSED ::1:8443, connect ETIMEDOUT 192.0.2.1:8443",
    "connection refused (::1:8443), connection timed out (192.0.2.1:8443)",
  ],
  ["read ECONNRESET", "connection reset"],
  ["connect EOTHER 192.0.2.1:8443", "connect EOTHER 192.0.2.1:8443"],
])("the failure %j of a peer is reported as %j", (reason, words) => {
  const failure = peerFailure(new PeerError("UNREACHABLE", { endpoint: "museum", reason }));
  expect(failure?.message).toBe(`museum cannot be reached: ${words}; check address and firewall`);
});
