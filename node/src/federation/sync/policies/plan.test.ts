import { expect, test } from "vitest";
import type { PolicyEntry } from "../../../contract/documents/documents.ts";
import { type PlanInput, planTargets, suspendedTargets, targetVersions } from "./plan.ts";

const id = (letter: string) => letter.repeat(64);
const SELF = id("0");
const COLLECTIONS = ["web", "news"].map((name) => ({
  name,
  access: "Public" as const,
  embargoSeconds: 0,
  exclude: [],
}));
const policy = (name: string, rest: Partial<PolicyEntry> = {}): PolicyEntry => ({ name, intervalSeconds: 10, ...rest });

function plan(policies: readonly PolicyEntry[], suspended: readonly string[] = []): readonly string[] {
  const peers = [SELF, id("a"), id("b")].map((nodeID) => ({
    nodeID,
    endpoints: [],
    ...(suspended.includes(nodeID) ? { suspend: true } : {}),
  }));
  const document = { peers, policies: [...policies] };
  return planTargets({ document, nodeId: SELF, collections: COLLECTIONS }).map(
    (target) => `${target.policy.name}:${target.peer[0]}/${target.collection}${target.isNamed ? "!" : ""}`,
  );
}

test.each([
  [
    "without lists: every peer but this node, every collection",
    [policy("p")],
    ["p:a/web", "p:a/news", "p:b/web", "p:b/news"],
  ],
  ["named peers and collections", [policy("p", { peers: [id("b")], include: ["news"] })], ["p:b/news!"]],
  ["a peer that the document does not list", [policy("p", { peers: [id("c")], include: ["web"] })], ["p:c/web!"]],
  ["never this node", [policy("p", { peers: [SELF] })], []],
  ["a collection that is left out", [policy("p", { peers: [id("a")], exclude: ["web"] })], ["p:a/news"]],
  ["one that is both named and left out", [policy("p", { include: ["web"], exclude: ["web"] })], []],
  ["one that is not here", [policy("p", { include: ["elsewhere"] })], []],
  [
    "the first policy that matches has the pair",
    [policy("first", { peers: [id("a")], include: ["web"] }), policy("second", { peers: [id("a")] })],
    ["first:a/web!", "second:a/news"],
  ],
] as const)("%s", (_name, policies, expected) => {
  expect(plan(policies)).toEqual(expected);
});

test("targets of a suspended peer are planned separately, so that their data is kept", () => {
  const peers = [
    { nodeID: id("a"), endpoints: [], suspend: true },
    { nodeID: id("b"), endpoints: [] },
  ];
  const document = { peers, policies: [policy("p", { include: ["web"] })] };
  const input = { document, nodeId: SELF, collections: COLLECTIONS };
  expect(suspendedTargets(input).map(({ peer, collection }) => [peer, collection])).toEqual([[id("a"), "web"]]);
});

test("a suspended peer is skipped, also by a policy that names it", () => {
  expect(plan([policy("p", { include: ["web"] })], [id("a")])).toEqual(["p:b/web!"]);
  expect(plan([policy("p", { peers: [id("a")] })], [id("a")])).toEqual([]);
});

test("a change restarts only the targets that depend on it", () => {
  const peers = ["a", "b"].map((letter) => ({ nodeID: id(letter), endpoints: [] }));
  const policies = [policy("p", { peers: [id("a")] }), policy("q", { include: ["web"] })];
  const before: PlanInput = { document: { peers, policies }, nodeId: SELF, collections: COLLECTIONS };
  const versionsOf = (input: PlanInput) => targetVersions(planTargets(input), input);
  const restarted = (change: Partial<PlanInput["document"]>, collections = before.collections) =>
    [...versionsOf({ ...before, document: { peers, policies, ...change }, collections })]
      .filter(([key, version]) => versionsOf(before).get(key) !== version)
      .map(([key]) => key.slice(63));
  expect(restarted({ peers: [...peers, { nodeID: id("c"), endpoints: [] }] })).toEqual(["c/web"]);
  expect(restarted({ policies: policies.with(0, policy("p", { peers: [id("a"), id("c")] })) })).toEqual([
    "c/web",
    "c/news",
  ]);
  expect(restarted({ policies: policies.with(1, policy("q", { include: ["web"], maxTransfers: 1 })) })).toEqual([
    "b/web",
  ]);
  const restricted = COLLECTIONS.map((one) => (one.name === "news" ? { ...one, access: "Private" as const } : one));
  expect(restarted({}, restricted)).toEqual(["a/news"]);
});

test("no policy applies to a mirror, which copies from its sources under their names", () => {
  const mirror = { owner: id("a"), collection: "theirs", custodians: [] };
  const sources = [id("a"), SELF].map((peer) => ({ peer, collection: "theirs" }));
  const input: PlanInput = {
    document: { peers: ["a", "b"].map((one) => ({ nodeID: id(one), endpoints: [] })), policies: [policy("all")] },
    nodeId: SELF,
    collections: COLLECTIONS.map((one) => ({ ...one, mirror })),
    mirrors: [{ collection: "news", owner: id("a"), sources }],
  };
  expect(planTargets(input)).toMatchObject([
    { peer: id("a"), collection: "news", mirror: { remote: "theirs", isOwner: true } },
  ]);
});

test("all targets of a divided mirror restart when its holders change, and those of other mirrors do not", () => {
  const versionAmong = (peers: readonly string[], copies?: { minCopies: 2; targetCopies: 3; maxCopies: 5 }) => {
    const sources = peers.map((peer) => ({ peer, collection: "news" }));
    const mirrors = [{ collection: "news", owner: "owner", sources, copies }];
    const input = { document: { peers: [], policies: [] }, nodeId: "self", collections: [], mirrors };
    return targetVersions(planTargets(input), input).get("owner/news");
  };
  const copies = { minCopies: 2, targetCopies: 3, maxCopies: 5 } as const;
  expect(versionAmong(["owner", "a"], copies)).not.toBe(versionAmong(["owner", "a", "b"], copies));
  expect(versionAmong(["owner", "a"])).toBe(versionAmong(["owner", "a", "b"]));
});
