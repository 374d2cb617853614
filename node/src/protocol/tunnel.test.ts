import { expect, test } from "vitest";
import { NO_ADDRESS, preferredAddress } from "../contract/identity/federation-url.ts";
import { tunnelEndpointOf } from "./tunnel.ts";

const TUNNEL_ENDPOINT = "https://example.org/wayback/api/v1/federation";

test("only a web address with TLS is announced", () => {
  const addresses = ["https://example.org/wayback/", "http://example.org", undefined];
  expect(addresses.map(tunnelEndpointOf)).toEqual([TUNNEL_ENDPOINT, undefined, undefined]);
});

test.each([
  ["https://127.0.0.1:8443/api/v1/federation", true],
  ["https://[::1]:8443/api/v1/federation", true],
  [NO_ADDRESS, true],
  ["https://127.example.org:8443/api/v1/federation", false],
  ["https://library.archives.svc:8443/api/v1/federation", false],
])("the tunnel is preferred to %s: %s", (endpoint, isReplaced) => {
  expect(preferredAddress(endpoint, TUNNEL_ENDPOINT)).toBe(isReplaced ? TUNNEL_ENDPOINT : endpoint);
  expect(preferredAddress(endpoint, undefined)).toBe(endpoint);
});
