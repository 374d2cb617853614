import { expect, test } from "vitest";
import {
  archive,
  context,
  NOW_MS,
  nodeIdOf,
  object,
  peer,
  twoClusters,
} from "../../../test/testkit/operator/map-samples.ts";
import type { KubeObject } from "../cluster.ts";
import type { Reading } from "./archives.ts";
import { mapOf } from "./model.ts";

const short = (id = "?") => (id.startsWith("outside/") ? "outside" : id.replace(/.*\//, ""));
const routesIn = (...readings: readonly Reading[]) =>
  mapOf(readings, NOW_MS).routes.map(({ from, to, state, reason = "" }) =>
    `${short(from)}>${short(to)} ${state} ${reason}`.trim(),
  );
const routesOf = (...objects: readonly KubeObject[]) => routesIn(context("north", objects));
const outdated = (one: KubeObject): KubeObject => ({ ...one, metadata: { ...one.metadata, generation: 2 } });

test("archives of two clusters are matched by node id, with their mirrors", () => {
  const map = mapOf(twoClusters(["a"], ["b"], false), NOW_MS);
  expect(map).toMatchObject({ ok: true, notes: [], archives: [{ label: "a" }, { label: "b" }] });
  expect(map.collections[0]).toEqual({
    name: "web",
    owner: "north/archives/a",
    safety: "safe",
    fewestCopies: 2,
    copies: [{ at: "south/archives/b", by: "mirror", state: "Following" }],
  });
});

test("a cut route has both ends and the reason", () => {
  const readings = twoClusters(["a"], ["b"], true);
  expect(routesIn(...readings)).toEqual(["a>b Cut DialFailed", "b>a Cut DialFailed"]);
  expect(mapOf(readings, NOW_MS).ok).toBe(false);
});

test("a peer that only some archives reach is cut for the others, or unknown if the statuses do not say which", () => {
  expect(routesOf(archive("a", 2, 2), archive("b", 2, 1), peer("x", 2, 1), peer("y", 2, 2))).toEqual([
    "a>outside Connected",
    "a>outside Connected",
    "b>outside Cut SomeUnreachable",
    "b>outside Connected",
  ]);
  const routes = routesOf(archive("a", 2, 1), archive("b", 2, 1), peer("x", 2, 1), peer("y", 2, 1));
  expect(routes.map((route) => route.replace(/\S+ /, ""))).toEqual(Array(4).fill("Unknown PartlyConnected"));
});

test("a cut to peers without a FederationPeer is not lost", () => {
  expect(routesOf(archive("a", 3, 1), peer("x", 1, 1))).toEqual(["a>outside Connected", "a>? Cut SomeUnreachable"]);
});

test.each([
  { nodeName: "b" },
  { nodeSelector: { matchLabels: { name: "b" } } },
  {
    nodeSelector: {
      matchExpressions: [
        { key: "name", operator: "NotIn", values: ["a"] },
        { key: "name", operator: "Exists" },
      ],
    },
  },
])("only the archives that %j selects call the peer", (spec) => {
  expect(routesOf(archive("a", 0, 0), archive("b", 1, 1), peer("x", 1, 1, spec))).toEqual(["b>outside Connected"]);
});

test("blocked peers have no route, and references and former ids lead to their archive", () => {
  const blocked = peer("x", 1, 0, {}, { admission: "Blocked" });
  const moved = archive("b", 1, 1, { formerNodeIDs: [nodeIdOf("old")] });
  const reference = peer("ref", 1, 1, { nodeID: undefined, nodeRef: { name: "a" } });
  expect(routesOf(archive("a", 1, 1), moved, blocked, peer("old", 1, 1), reference)).toEqual([
    "a>b Connected",
    "b>a Connected",
  ]);
});

test("an outdated status, or one without an operator, is unknown", () => {
  const [a, x] = [archive("a", 1, 1), peer("x", 1, 1)];
  expect(routesOf(a, outdated(x))).toEqual(["a>outside Unknown Outdated"]);
  expect(routesOf(outdated(a), x)).toEqual(["a>outside Unknown Outdated"]);
  const later = mapOf(twoClusters(["a"], ["b"], false), NOW_MS + 120_000);
  expect([...later.archives, ...later.routes]).toMatchObject(Array(4).fill({ state: "Unknown", reason: "NoOperator" }));
  expect(later.collections[0]).toMatchObject({ safety: "unknown", copies: [{ state: "Unknown" }] });
});

test("an unknown context, or no archive at all, is not ok", () => {
  const silent = { name: "south", unknown: "no answer", objects: [], leases: undefined };
  const map = mapOf([...twoClusters(["a"], ["b"], false).slice(0, 1), silent], NOW_MS);
  expect(map).toMatchObject({ ok: false, contexts: [{ name: "north" }, { name: "south", unknown: "no answer" }] });
  expect(map.archives[1]).toMatchObject({ state: "Outside", nodeID: nodeIdOf("b") });
  expect(mapOf([context("north", [])], NOW_MS).ok).toBe(false);
});

test("two contexts of one cluster show its archives once, and two archives with one id are pointed out", () => {
  const a = archive("a", 0, 0);
  const withUid = (uid: string) => [{ ...a, metadata: { ...a.metadata, uid } }];
  const map = mapOf(
    [context("one", withUid("1")), context("same", withUid("1")), context("two", withUid("2"))],
    NOW_MS,
  );
  expect(map.archives.map(({ label }) => label)).toEqual(["one/archives/a", "two/archives/a"]);
  expect(map.notes).toEqual(["one/archives/a and two/archives/a have the same node id."]);
});

test("a policy copies the collections that it covers, and other mirrors have no owner", () => {
  const collections = [{ name: "web" }, { name: "news" }];
  const status = { targets: [{ node: "b", state: "Synced" }], peers: [{ nodeID: nodeIdOf("a") }] };
  const copiesBy = (spec: object) => {
    const holder = archive("b", 0, 0, { collections: [...collections, { name: "kept", mirror: true }] });
    const objects = [archive("a", 0, 0, { collections }), holder, object("SyncPolicy", "all", spec, status)];
    return mapOf([context("north", objects)], NOW_MS).collections.flatMap(({ name, owner, copies }) =>
      copies.map(({ at, by }) => `${short(owner)}/${name} ${by} ${short(at)}`),
    );
  };
  expect(copiesBy({ collections: { exclude: ["news"] } })).toEqual(["a/web policy b", "?/kept mirror b"]);
  expect(copiesBy({ mode: "DryRun" })).toEqual(["?/kept mirror b"]);
});
