/** Which failure the reports name for a peer that is down. */
import { expect, test } from "vitest";
import type { PeerEntry } from "../peers/peer-table.ts";
import { failureOf } from "./reports.ts";

const failure = { reason: "AddressForbidden", message: "127.0.0.1 is not a public address" } as const;

test.each([
  ["reverse", "DialFailed", "its own connection has ended"],
  ["relay", "DialFailed", "no relay reaches it"],
  ["direct", failure.reason, failure.message],
  [undefined, failure.reason, failure.message],
] as const)("a peer with a refused address whose last route was %s has the reason %s", (route, reason, text) => {
  const reported = failureOf({ route, failure } as PeerEntry, "dead").failure;
  expect([reported?.reason, reported?.message]).toEqual([reason, expect.stringContaining(text)]);
});
