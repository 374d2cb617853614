/** The type checker runs this test too: it fails if one of these comparisons compiles. */
import { expect, test } from "vitest";
import type { Placement } from "../collections/placement.ts";
import type { MirrorSetting } from "../settings/mirrors.ts";
import type { PresentId } from "./present-id.ts";

const presentId: PresentId = (nodeId) => (nodeId === "former" ? "present" : nodeId);
const self = presentId("present");
const { holders }: Pick<Placement, "holders"> = { holders: ["former"] };
const entryOf = (peer: string): Pick<MirrorSetting, "peer"> => ({ peer });

test("a comparison that misses a change of keys does not compile", () => {
  // @ts-expect-error: a setting and a present id
  expect(entryOf("former").peer === self).toBe(false);
  // @ts-expect-error: a document and a present id
  expect(holders.includes(self)).toBe(false);
  // @ts-expect-error: two sources
  expect(holders[0] === entryOf("present").peer).toBe(false);
  expect(holders.map(presentId).includes(self)).toBe(true);
});
