import { expect, test } from "vitest";
import { requestedWaitMs } from "./retry-after.ts";

const NOW = Date.parse("2001-01-01T12:00:00Z");

test.each([
  ["2", 2_000],
  [" 0.5 ", 500],
  ["Mon, 01 Jan 2001 12:00:30 GMT", 30_000],
  ["86400", 3_600_000],
  ["Fri, 01 Jan 2100 00:00:00 GMT", 3_600_000],
  ["Mon, 01 Jan 2001 11:00:00 GMT", undefined],
  ["0", undefined],
  ["-5", undefined],
  ["soon", undefined],
  ["", undefined],
  [undefined, undefined],
])("Retry-After %j asks for a wait of %s ms", (value, expected) => {
  expect(requestedWaitMs(value, NOW)).toBe(expected);
});
