/** How long a pin counts that was replaced in a FederationPeer. */
import type { TrustEntry } from "@archivestream/node/contract";
import { expect, test } from "vitest";
import { withFormerPins } from "./former-pins.ts";

const HOUR_MS = 3_600_000;
const START_MS = Date.parse("2026-11-24T00:00:00Z");
const OLD = `sha256:${"1".repeat(64)}`;
const NEW = `sha256:${"2".repeat(64)}`;
const NEWER = `sha256:${"3".repeat(64)}`;
const grace = (hours: number, graceMs = 24 * HOUR_MS) => ({
  graceMs,
  now: new Date(START_MS + hours * HOUR_MS),
  most: 10,
});
const peer = (...pins: readonly string[]): TrustEntry => ({ nodeID: "a".repeat(64), pins: [...pins], peerUID: "uid" });
const after = (hours: number) => new Date(START_MS + hours * HOUR_MS).toISOString().replace(".000", "");

test("a replaced pin counts beside the new one until the time is over, and the end does not move", () => {
  const replaced = withFormerPins([peer(NEW)], [peer(OLD)], grace(0));
  expect(replaced).toEqual([{ ...peer(OLD, NEW), notAfter: after(24) }, peer(NEW)]);
  expect(withFormerPins([peer(NEW)], replaced, grace(23))).toEqual(replaced);
  expect(withFormerPins([peer(NEW)], replaced, grace(24))).toEqual([peer(NEW)]);
});

test("a second change keeps both former pins, and restarts the grace period", () => {
  const replaced = withFormerPins([peer(NEW)], [peer(OLD)], grace(0));
  const again = withFormerPins([peer(NEWER)], replaced, grace(1));
  expect(again).toEqual([{ ...peer(OLD, NEW, NEWER), notAfter: after(25) }, peer(NEWER)]);
});

test("nothing is kept without a time to keep it, without a pin before, or when any key will do", () => {
  expect(withFormerPins([peer(NEW)], [peer(OLD)], grace(0, 0))).toEqual([peer(NEW)]);
  expect(withFormerPins([peer(NEW)], [peer()], grace(0))).toEqual([peer(NEW)]);
  expect(withFormerPins([peer()], [peer(OLD)], grace(0))).toEqual([peer()]);
  expect(withFormerPins([peer(OLD, NEW)], [peer(OLD)], grace(0))).toEqual([peer(OLD, NEW)]);
});

test("trust that ends sooner ends for the old pin too", () => {
  const ending = { ...peer(NEW), notAfter: after(2) };
  expect(withFormerPins([ending], [peer(OLD)], grace(0))[0]?.notAfter).toBe(after(2));
});
