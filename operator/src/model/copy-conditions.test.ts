import { expect, test } from "vitest";
import { consentVerdict, copiesVerdict } from "./copy-conditions.ts";

const SHORT = { node: "library", collection: "news", state: "TooFew", isMirror: false, minCopies: 2 } as const;
const COPYING = { ...SHORT, collection: "films", safety: { state: "copying" } } as const;
const actor = { nodeId: "ab", name: "Museum" };

test("new files are no fault", () => {
  expect(copiesVerdict([COPYING])).toMatchObject({ status: "Unknown", reason: "Copying" });
});

test("the mirror of a deleted collection needs no copies", () => {
  expect(copiesVerdict([{ ...SHORT, safety: { state: "unknown", cause: "deleted" } }])).toBeUndefined();
});

test.for([
  [{}, "news have fewer than 2 verified copies;"],
  [{ safety: { state: "damaged" } }, "news have no intact copy"],
  [{ safety: { state: "at-risk", cause: "unreachable", actor } }, '(unreachable: "Museum")'],
] as const)("a fault has the released reason, and names its cause: %j", ([reported, text]) => {
  const message = expect.stringContaining(text) as unknown;
  expect(copiesVerdict([COPYING, { ...SHORT, ...reported }])).toMatchObject({
    status: "False",
    reason: "TooFew",
    message,
  });
});

test("an owner that only lacks restrictions is not said to want their end", () => {
  const messageFor = (change: { mayBeLost?: true }) => {
    const pending = [{ kind: "opening", id: "a1", summary: "show more", ...change }];
    return consentVerdict([{ node: "annex", name: "news", pending } as never])?.message;
  };
  expect(messageFor({})).toContain("wants to show more; to accept");
  expect(messageFor({ mayBeLost: true })).toMatch(/^the owner of news lacks restrictions that stay in force[^:]*$/);
});
