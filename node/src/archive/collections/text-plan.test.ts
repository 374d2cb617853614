import { expect, test } from "vitest";
import { rulesOf } from "../../contract/collections/collection-rules.ts";
import { COLLECTIONS, DEFAULT_COLLECTION } from "../../contract/settings/collections.ts";
import { isClosedBriefly, type MirrorState, mirroredCollection } from "./mirror-states.ts";
import { whyNoText } from "./text-plan.ts";

const PUBLIC = rulesOf(DEFAULT_COLLECTION);
const PRIVATE = { ...PUBLIC, access: "Private" } as const;
const stateWith = (change: Partial<MirrorState>): MirrorState => ({
  ...{ owner: "a".repeat(64), collection: "news", rules: PUBLIC },
  ...change,
});

test.each<[string, Partial<MirrorState>, ReturnType<typeof whyNoText>]>([
  ["is public", {}, undefined],
  ["is hidden on the site, but searched by peers", { show: "Hidden" }, undefined],
  ["is closed while withdrawals are applied", { isHiding: true }, undefined],
  ["is being taken over", { transition: { type: "taking-over", rules: PUBLIC } }, undefined],
  ["is private", { rules: PRIVATE }, "unsearchable"],
  ["is private, while withdrawals are applied", { rules: PRIVATE, isHiding: true }, "unsearchable"],
  ["is for the owner's trusted peers", { rules: { ...PUBLIC, access: "Federation" } }, "unsearchable"],
  ["is private by the holder's rules", { localRules: PRIVATE }, "unsearchable"],
  ["has lost touch with its owner", { ownerTie: "parted" }, "unsearchable"],
  ["is switched off", { isTextOff: true }, "switched-off"],
  ["has become divided", { isTextOff: true, isDivided: true }, undefined],
  ["is index-only", { isTextOff: true, isIndexOnly: true }, undefined],
])("a mirror that %s", (_case, change, reason) => {
  const state = stateWith(change);
  expect(whyNoText(mirroredCollection("news", state, undefined), isClosedBriefly(state, undefined))).toBe(reason);
});

test("an own private collection is indexed", () => {
  expect(whyNoText({ name: "own", ...PRIVATE }, false)).toBeUndefined();
});

test.each<[Partial<MirrorState>, boolean, false | undefined]>([
  [{}, false, false],
  [{ isTextOff: true }, true, false],
  [{ isDivided: true }, false, undefined],
])("the mirror %o under a declared collection with fullText %s has %s", (change, fullText, expected) => {
  const mirror = mirroredCollection("news", stateWith(change), undefined);
  expect(COLLECTIONS.overriding?.(mirror, { name: "news", ...PUBLIC, fullText }).fullText).toBe(expected);
});
