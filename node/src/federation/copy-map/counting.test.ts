import { expect, test } from "vitest";
import { DEFAULT_COLLECTION } from "../../contract/settings/collections.ts";
import { DAY_MS } from "../../contract/time-units.ts";
import { type CountingRule, copiesOf, copyStateOf, countCopies, withMark } from "./counting.ts";
import { planOf, resolve } from "./plan.ts";
import { pauseAfterMs } from "./verifier.ts";

/** This archive, the owner, a plain peer, and a peer that is down. */
const RULE: CountingRule = { standings: ["counted", "counted", "ignored", "ignored"], ownerSlot: 1, minCopies: 2 };

test.for([
  ["vv", 2, 2],
  ["vc", 1, 2],
  ["v-v", 1, 1],
  ["v--v", 1, 1],
  ["dx", 0, 0],
  ["l", 0, 0],
  ["v--w", 1, 1],
] as const)("a file marked %s has %i verified copies of %i claimed", ([pattern, verified, claimed]) => {
  expect(copiesOf(pattern, RULE)).toMatchObject({ verified, claimed });
});

test.for(["wv", "vw", "l--w", "---w"])("a file marked %s is withdrawn", (pattern) => {
  expect(copiesOf(pattern, RULE)).toBeUndefined();
});

test("the owner's list cannot hide a file of this archive from the check before a deletion", () => {
  const rule = { ...RULE, standings: ["ignored", "counted"], countsOwnFiles: true } as const;
  expect([copiesOf("vw", rule)?.verified, copiesOf("-wv", rule)]).toEqual([0, undefined]);
});

test("removing the last mark restores the pattern", () => {
  expect(withMark("v", 3, "c")).toBe("v--c");
  expect(withMark("v--c", 3, "-")).toBe("v");
});

test.for([
  ["Enough", "vv", 2, false],
  ["Enough", "vv", 3, true],
  ["Unknown", "v", 2, true],
  ["TooFew", "vc", 2, false],
  ["TooFew", "v-v", 2, false],
  ["Unattainable", "v", 1, false],
] as const)("the state is %s for %s with %i holders (reading: %s)", ([state, pattern, holders, isReading]) => {
  const counts = countCopies([{ pattern, files: 1, bytes: 1 }], RULE);
  expect(copyStateOf({ counts, minCopies: 2, holders, isReading })).toBe(state);
});

test("the collection's numbers of copies take precedence over the highest of its policies", () => {
  const policies = [2, 4].map((minCopies) => ({ peers: [], replication: { minCopies, targetCopies: 5 } }));
  expect(planOf(DEFAULT_COLLECTION, policies, []).wanted).toEqual({ minCopies: 4, targetCopies: 5 });
  const own = { ...DEFAULT_COLLECTION, copies: { minCopies: 3 } };
  expect(planOf(own, policies, []).wanted).toEqual({ minCopies: 3, targetCopies: 3 });
});

test.for([
  [{ owner: "self", collection: "news" }, "news"],
  [{ owner: "former", collection: "news", same_name: true }, "theirs"],
  [{ owner: "other", collection: "news" }, undefined],
  [{ owner: "other", collection: "news", same_name: true }, "news"],
  [{ owner: "other", collection: "theirs", same_name: true }, undefined],
  [{ owner: "self", collection: "theirs" }, undefined],
] as const)("%j refers to the collection %s", ([ref, name]) => {
  const collections = [
    { ...DEFAULT_COLLECTION, name: "news" },
    { ...DEFAULT_COLLECTION, name: "theirs", mirror: { owner: "owner", collection: "news", custodians: [] } },
  ];
  const identities = { nodeId: () => "self", currentId: (id: string) => (id === "former" ? "owner" : id) };
  expect(resolve(ref, collections, identities)?.name).toBe(name);
});

test("the pause between runs that peers request grows with their time and bytes, up to a week", () => {
  expect(pauseAfterMs(1_000, 0)).toBe(4_000);
  expect(pauseAfterMs(1_000, 400 * 1024 ** 2)).toBe(100_000);
  expect(pauseAfterMs(1_000, 1024 ** 5)).toBe(7 * DAY_MS);
});
