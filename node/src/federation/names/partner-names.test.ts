import { expect, test } from "vitest";
import { shortId } from "../../contract/identity/peer-name.ts";
import { partnerNames } from "./partner-names.ts";

const PEER = { nodeId: "ab".repeat(32), isTrusted: true, capabilities: ["search", "store"] };

test("a trusted peer that takes part in searches is named", () => {
  expect(partnerNames([PEER], () => "City archive")).toEqual(["City archive"]);
});

test.each([{ isTrusted: false }, { capabilities: ["store"] }, { roles: ["store"] }])("one with %j is not", (change) => {
  expect(partnerNames([{ ...PEER, ...change }], () => "City archive")).toEqual([]);
});

test("one without a name is not", () => {
  expect(partnerNames([PEER], shortId)).toEqual([]);
});
