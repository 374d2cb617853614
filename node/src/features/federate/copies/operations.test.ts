import { expect, test } from "vitest";
import { timeoutOf } from "../../../operations/operation.ts";
import { AUDIT } from "../../../protocol/audit.ts";
import { COPY_OPERATIONS } from "./operations.ts";

test("a copy can be freed although several peers are unresponsive", () => {
  expect(timeoutOf(COPY_OPERATIONS.free)).toBeGreaterThan(10 * AUDIT.responseMs);
});
