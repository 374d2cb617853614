/** What happens to a discovered peer's object, given the reports and limits of the nodes in its namespace. */
import type { ArchiveNode } from "@archivestream/crds";
import { expect, test } from "vitest";
import { discoveredName } from "../../model/generated-names.ts";
import { resolvePeer } from "../../model/resolved-peers.ts";
import { allotmentOf } from "./allotment.ts";
import { type DiscoveryView, nextStep, type Reporter, type StoredPeer } from "./desired-peer.ts";
import { SilenceTracker } from "./silence-tracker.ts";

const ID = "a".repeat(64);

function reporter(name: string, discovery: ArchiveNode["spec"]["discovery"], ...nodeIDs: readonly string[]): Reporter {
  const metadata = { namespace: "archives", name, uid: `uid-${name}` };
  const object = { apiVersion: "archivestream.io/v1alpha1", kind: "ArchiveNode", metadata, spec: { discovery } };
  const node = object as unknown as ArchiveNode;
  const found = { endpoints: ["https://peer.example"], capabilities: [], source: "gossip" as const };
  const discoveries = { discoveries: nodeIDs.map((nodeID) => ({ nodeID, ...found })), overBudget: false };
  const reports = [{ discoveries }];
  const inFlight = [{ ...object, metadata: { name, ownerReferences: [ownerOf(name)] }, spec: { nodeID: ID } }];
  return { node, reports, allotment: allotmentOf({ node, reports, peers: [], inFlight }) };
}

const ownerOf = (name: string) => ({ apiVersion: "", kind: "ArchiveNode", name, uid: `uid-${name}` });
const full = (one: Reporter): Reporter => ({ ...one, allotment: { kept: new Set(), isExceeded: true } });
const silentNow = (...names: readonly string[]) => new Set(names.map((name) => `uid-${name}`));

const view = (reporters: readonly Reporter[], stored?: StoredPeer): DiscoveryView => ({
  nodeID: ID,
  namespace: "archives",
  reporters,
  peers: [],
  stored,
});

function stored(reporters: readonly Reporter[], admission?: "Approved" | "Blocked"): StoredPeer {
  const step = nextStep(view(reporters));
  if (step.do !== "apply") throw new Error("nothing to store");
  const metadata = { ...step.object.metadata, ...(admission === "Blocked" && { ownerReferences: [] }) };
  return { ...step.object, metadata, spec: { ...step.object.spec, ...(admission && { admission }) } } as StoredPeer;
}

function ownersAfter(given: DiscoveryView, expired?: ReadonlySet<string>): readonly string[] {
  const step = nextStep(given, expired);
  return step.do === "apply" ? (step.object.metadata.ownerReferences ?? []).map(({ name }) => name) : [step.do];
}

const ONE = reporter("one", { mode: "Propose" }, ID);

test("a name is a digest in base32, the same each time", () => {
  expect(discoveredName(ID)).toMatch(/^gp-[a-z2-7]{24}$/);
  expect(discoveredName(ID)).not.toBe(discoveredName("b".repeat(64)));
});

test("every node that vouches owns the object, but not one that denies, has no room or only observes", () => {
  const reporters = [
    ONE,
    reporter("two", { mode: "AutoAdmit" }, ID),
    reporter("denies", { mode: "Propose", deny: [ID] }, ID),
    full(reporter("full", { mode: "Propose" }, ID)),
    reporter("observes", { mode: "Observe" }, ID),
  ];
  expect(stored(reporters).metadata.ownerReferences?.map(({ name }) => name)).toEqual(["one", "two"]);
  expect(nextStep(view(reporters, stored(reporters)))).toEqual({ do: "nothing" });
});

test("no object is created when no node has a free slot", () => {
  expect(nextStep(view([full(ONE)]))).toEqual({ do: "nothing" });
});

test("an empty report removes nothing until the node was silent for too long", () => {
  const silent = [reporter("one", { mode: "Propose" })];
  expect(nextStep(view(silent, stored([ONE])))).toEqual({ do: "nothing" });
  expect(nextStep(view(silent, stored([ONE])), silentNow("one"))).toEqual({ do: "remove" });
  for (const admission of ["Approved", "Blocked"] as const)
    expect(nextStep(view(silent, stored([ONE], admission)), silentNow("one"))).toEqual({ do: "nothing" });
});

test("of two owners the one that was silent for too long is removed, and the object stays", () => {
  const both = [ONE, reporter("two", { mode: "Propose" }, ID)];
  const now = [reporter("one", { mode: "Propose" }), reporter("two", { mode: "Propose" }, ID)];
  expect(ownersAfter(view(now, stored(both)))).toEqual(["nothing"]);
  expect(ownersAfter(view(now, stored(both)), silentNow("one"))).toEqual(["two"]);
});

test("each node's own TTL applies, from the first check that finds it silent", () => {
  const before = stored([ONE, reporter("two", { mode: "Propose" }, ID)]);
  const silent = [reporter("one", { mode: "Propose", ttl: "1h" }), reporter("two", { mode: "Propose", ttl: "2h" })];
  const silence = new SilenceTracker();
  const hourMs = 3_600_000;
  expect(silence.update("a", view(silent, before), 5)).toEqual({ expired: new Set(), leftMs: hourMs });
  expect(silence.update("a", view(silent, before), 5 + hourMs)).toEqual({ expired: silentNow("one"), leftMs: hourMs });
  const speaking = [ONE, silent[1] as Reporter];
  silence.update("a", view(speaking, before), 6 + hourMs);
  expect(silence.update("a", view(silent, before), 7 + hourMs).expired.size).toBe(0);
});

test("a denied Pending peer is deleted immediately, unless another node vouches", () => {
  const denying = reporter("one", { mode: "Propose", deny: [ID] });
  const two = reporter("two", { mode: "Propose" }, ID);
  expect(nextStep(view([denying], stored([ONE])))).toEqual({ do: "remove" });
  expect(nextStep(view([denying], stored([ONE], "Approved")))).toEqual({ do: "nothing" });
  expect(ownersAfter(view([denying, two], stored([ONE, two])))).toEqual(["two"]);
});

test("a node whose limit was lowered releases its Pending peers", () => {
  expect(nextStep(view([full(ONE)], stored([ONE])))).toEqual({ do: "remove" });
});

test("a node that has not reported yet, or whose list is truncated, still vouches for what it owns", () => {
  const starting = { ...ONE, reports: [] };
  const cut = { ...ONE, reports: [{ discoveries: { discoveries: [], overBudget: true } }] };
  for (const one of [starting, cut]) {
    expect(nextStep(view([one], stored([ONE])), silentNow("one"))).toEqual({ do: "nothing" });
  }
});

test("a new address is written while the peer is Pending, but not after its approval", () => {
  const [page] = ONE.reports;
  const elsewhere = page?.discoveries?.discoveries.map((one) => ({ ...one, endpoints: ["https://other.example"] }));
  const moved = { ...ONE, reports: [{ discoveries: { discoveries: elsewhere ?? [], overBudget: false } }] };
  const step = nextStep(view([moved], stored([ONE])));
  expect(step.do === "apply" && step.object.spec.endpoints).toEqual([{ name: "e1", url: "https://other.example" }]);
  expect(nextStep(view([moved], stored([ONE], "Approved")))).toEqual({ do: "nothing" });
});

test("an accepted invitation replaces a discovered peer, unless that is blocked", () => {
  const status = { conditions: [{ type: "Accepted", status: "True" }] };
  const object = {
    metadata: { name: "city" },
    spec: { invitationRef: { name: "city" } },
    status,
  } as unknown as StoredPeer;
  const peers = [resolvePeer(object, () => undefined)];
  expect(nextStep({ ...view([ONE], stored([ONE])), peers })).toEqual({ do: "remove" });
  expect(nextStep({ ...view([ONE], stored([ONE], "Blocked")), peers })).toEqual({ do: "nothing" });
});

test("a block loses its owners, so that it outlives them, and it stays when a person changes it to Pending", () => {
  const found = stored([ONE]);
  const step = nextStep(view([ONE], { ...found, spec: { ...found.spec, admission: "Blocked" } }));
  expect(step).toMatchObject({ do: "apply", object: { metadata: { ownerReferences: [] }, spec: found.spec } });
  const blocked = stored([ONE], "Blocked");
  for (const reporters of [[ONE], []]) expect(nextStep(view(reporters, blocked))).toEqual({ do: "nothing" });
  const waiting: StoredPeer = { ...blocked, spec: { ...blocked.spec, admission: "Pending" } };
  expect(nextStep(view([reporter("one", { mode: "Propose" })], waiting))).toEqual({ do: "nothing" });
  expect(ownersAfter(view([ONE], waiting))).toEqual(["one"]);
});

const SILENT = [reporter("one", { mode: "Propose", ttl: "1h" }), reporter("two", { mode: "Propose", ttl: "2h" })];

test.each<[string, StoredPeer["spec"], readonly Reporter[], number]>([
  ["removed", {}, SILENT, 2],
  ["changed to Pending", { admission: "Pending" }, SILENT, 2],
  ["removed without any ArchiveNode", {}, [], 72],
])("after a block is %s, the object of a silent peer stays for the TTL", (_how, spec, reporters, hours) => {
  const blocked = stored([ONE], "Blocked");
  const lifted = view(reporters, { ...blocked, spec: { ...stored([ONE]).spec, ...spec } });
  const silence = new SilenceTracker();
  const stepAt = (nowMs: number) => nextStep(lifted, silence.update("a", lifted, nowMs).expired).do;
  const ttlMs = hours * 3_600_000;
  expect(silence.update("a", view(reporters, blocked), 0).leftMs).toBeUndefined();
  expect([ttlMs, 2 * ttlMs - 1, 2 * ttlMs].map(stepAt)).toEqual(["nothing", "nothing", "remove"]);
  expect(ownersAfter({ ...lifted, reporters: [ONE] })).toEqual(["one"]);
});
