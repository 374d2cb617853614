import { expect, test } from "vitest";
import { firstFederationDocument, firstTrustDocument } from "../../../federation/identity/first-documents.ts";
import { peerRows } from "../../../federation/settings/peer-rows.ts";
import { type PolicyRow, policyRows } from "./policy-rows.ts";

const NOW = new Date("2026-12-01T00:00:00Z");
const ids = ["d", "c", "b", "a"].map((letter) => letter.repeat(64));
const [approved = "", blocked = "", authored = "", discovered = ""] = ids;

test("peers are those of the documents and those that were discovered, each once", () => {
  const trust = { ...firstTrustDocument("n", NOW), entries: [{ nodeID: approved, pins: [] }], revoked: [blocked] };
  const peers = [
    { nodeID: authored, endpoints: ["https://y"] },
    { nodeID: approved, endpoints: ["https://x"] },
  ];
  const federation = { ...firstFederationDocument("n", NOW), peers };
  const seen = [
    { nodeId: discovered, endpoints: ["https://z"], state: "unknown", trust: "proven" },
    { nodeId: approved, endpoints: ["https://worked"], state: "alive", trust: "verified" },
  ] as const;
  const none = { state: "unknown", trust: "unknown" };
  expect(peerRows({ trust, federation }, seen)).toEqual([
    { node_id: authored, endpoint: "https://y", origin: "authored", admission: "pending", ...none },
    {
      node_id: approved,
      endpoint: "https://worked",
      origin: "authored",
      admission: "approved",
      state: "alive",
      trust: "verified",
    },
    { node_id: blocked, endpoint: null, origin: "authored", admission: "blocked", ...none },
    {
      node_id: discovered,
      endpoint: "https://z",
      origin: "discovered",
      admission: "pending",
      state: "unknown",
      trust: "proven",
    },
  ]);
});

test("policy rows show the results of runs, or else what the policy names", () => {
  const run = { name: "b", peer: approved, collection: "c", wanted: 2, held: 1, missing: [] };
  const policies = [{ name: "a", peers: ids.slice(0, 2), include: ["x"] }, { name: "b" }, { name: "c" }];
  const unknown = { wanted: null, held: null, missing: [] };
  expect(policyRows(policies, [run])).toEqual([
    { name: "a", peer: approved, collection: "x", ...unknown },
    { name: "a", peer: blocked, collection: "x", ...unknown },
    run,
    { name: "c", peer: "all", collection: "*", ...unknown },
  ]);
});

test("a policy says so when this archive lacks a collection that it names", () => {
  const run = { name: "a", peer: approved, collection: "town", wanted: 2, held: 1, missing: [] };
  const policies = [{ name: "a", peers: [approved], include: ["town", "tonw"] }];
  const problems = (running: readonly PolicyRow[]) =>
    policyRows(policies, running, ["default", "town"]).map(({ collection, problem = "" }) => [collection, problem]);
  const lacks = "this archive has no collection of this name";
  expect(problems([run])).toEqual([
    ["town", ""],
    ["tonw", lacks],
  ]);
  expect(problems([])).toEqual([
    ["town", ""],
    ["tonw", lacks],
  ]);
});

test("a blocked peer is named as the cause, and its earlier failure is not shown", () => {
  const documents = { trust: { ...firstTrustDocument("n", NOW), revoked: [blocked] }, federation: undefined };
  const failure = { reason: "DialFailed", message: "ECONNREFUSED" } as const;
  const [row] = peerRows(documents, [{ nodeId: blocked, endpoints: [], state: "dead", trust: "unknown", failure }]);
  expect([row?.admission, row?.failure]).toEqual(["blocked", undefined]);
  const run = { name: "a", peer: blocked, collection: "c", wanted: null, held: null, missing: [] };
  const policies = [{ name: "a" }, { name: "b", peers: [blocked, approved] }];
  const problems = policyRows(policies, [run], ["c"], documents).map(({ problem }) => problem);
  expect(problems).toEqual(["the peer is blocked", "the peer is blocked", undefined]);
});

test("a policy that copies nothing by design says why", () => {
  const policies = [
    { name: "a", suspend: true },
    { name: "b", direction: "Announce" as const },
    { name: "c", dryRun: true },
  ];
  const counted = [{ name: "c", files: 2, bytes: 9, isComplete: true }];
  expect(policyRows(policies, [], [], undefined, counted).map(({ problem }) => problem)).toEqual([
    "the policy is suspended",
    "the policy only announces new files",
    "dry run: would copy 2 files (9 bytes) in all",
  ]);
});
