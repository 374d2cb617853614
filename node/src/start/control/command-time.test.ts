/** Command timeouts must cover the time that peers may take to respond. */
import { expect, test } from "vitest";
import { AUDIT } from "../../protocol/audit.ts";
import { responseTimeoutMs, workingMs } from "./command-time.ts";

test("a copy can be freed although several peers are unresponsive, and the client gets the result", () => {
  expect(workingMs("free")).toBeGreaterThan(10 * AUDIT.responseMs);
  expect(responseTimeoutMs("free")).toBeGreaterThan(workingMs("free"));
});
