import { expect, test } from "vitest";
import { type ArchiveNodeParts, archiveNode } from "../../../../../test/testkit/archive-node-builder.ts";
import { RUNNING, SETTINGS, type StatusParts, statusOf } from "../../../../../test/testkit/archive-node-status.ts";
import { effectiveNode } from "../effective.ts";
import { FleetRollout, type FoundArchive, rolloutsInProgress, stageOf, waitsForTurn } from "./fleet-rollout.ts";

const IMAGE = "example.test/archive-node:1.2.3";
const key = (name: string) => ({ namespace: "archives", name, image: IMAGE });

/** With an image that has served already. */
function rolloutOf(atOnce: number, ...underWay: readonly string[]) {
  const rollout = new FleetRollout({ atOnce, underWay: () => underWay.map(key) });
  rollout.note(key("proven"), "done");
  const told: string[] = [];
  rollout.turns.listen(({ name }) => told.push(name));
  const begin = (...names: readonly string[]) => names.filter((name) => rollout.begin(key(name)));
  return { rollout, told, begin };
}

test("so many archives change over at a time, and the next one is told when one is done", () => {
  const { rollout, told, begin } = rolloutOf(2);
  expect(begin("a", "b", "c", "d")).toEqual(["a", "b"]);
  expect(begin("a")).toEqual(["a"]);
  rollout.note(key("a"), undefined);
  expect(told).toEqual(["c"]);
  expect(begin("c", "d")).toEqual(["c"]);
});

test("the first archive with an image is alone until it serves", () => {
  const { rollout, told, begin } = rolloutOf(3);
  const next = (name: string) => ({ ...key(name), image: "example.test/archive-node:next" });
  const beginNext = (...names: readonly string[]) => names.filter((name) => rollout.begin(next(name)));
  expect(beginNext("a", "b", "c", "d", "e")).toEqual(["a"]);
  expect(begin("f")).toEqual(["f"]);
  rollout.note(next("a"), "late");
  expect(told).toEqual([]);
  rollout.note(next("a"), "done");
  expect(told).toEqual(["b", "c"]);
  expect(beginNext("b", "c", "d")).toEqual(["b", "c"]);
});

test("no rollout starts while one is overdue, and waiting nodes are notified when it becomes ready or is deleted", () => {
  const { rollout, told, begin } = rolloutOf(3);
  begin("a");
  rollout.note(key("a"), "late");
  expect(begin("b", "c")).toEqual([]);
  rollout.note(key("a"), "changing");
  expect(told).toEqual(["b", "c"]);
  rollout.note(key("a"), "late");
  rollout.note(key("a"), undefined);
  expect(begin("b", "c")).toEqual(["b", "c"]);
});

test("a turn that is not taken goes to the next one", () => {
  const { rollout, told, begin } = rolloutOf(1);
  begin("a", "b", "c");
  rollout.note(key("a"), undefined);
  rollout.leave(key("b"));
  expect(told).toEqual(["b", "c"]);
});

test("what was begun before the operator led counts", () => {
  expect(rolloutOf(2, "a").begin("b", "c")).toEqual(["b"]);
});

const SET = RUNNING.statefulSet!;

/** An archive whose pods serve, but for what a test says is different. */
function found({
  lacksImage = false,
  statefulSet = SET,
  status = statusOf(),
  ...parts
}: Partial<FoundArchive> & ArchiveNodeParts) {
  return { node: effectiveNode(archiveNode(parts), SETTINGS), status, statefulSet, lacksImage };
}

const namesOf = (...archives: readonly FoundArchive[]) => rolloutsInProgress(archives).map(({ name }) => name);

test("an archive was changing over when its StatefulSet names an image whose version no pod has told", () => {
  const status = { ...statusOf(), version: { current: "1.2.2" } };
  expect(namesOf(found({ status }))).toEqual(["alpha"]);
  const former = { ...SET, image: "example.test/archive-node:1.2.2" };
  expect(namesOf(found({ status, statefulSet: former }))).toEqual([]);
  expect(namesOf(found({}))).toEqual([]);
  expect(namesOf(found({ status: {} }))).toEqual([]);
});

test("an archive that was broken already when the operator began to lead holds up no other", () => {
  const conditions = [
    {
      type: "Reconciling",
      status: "True",
      reason: "TakesLong",
      message: "",
      lastTransitionTime: "2026-11-23T00:00:00Z",
    },
  ] as const;
  expect(namesOf(found({ status: { version: { current: "1.2.2" }, conditions } }))).toEqual([]);
});

test("an archive whose default image cannot be pulled holds up the others until one serves with that image", () => {
  const statefulSet = { ...SET, readyReplicas: 0 };
  const lacking = { lacksImage: true, statefulSet };
  const replacing = found({ name: "beta", statefulSet: { ...SET, updatedReplicas: 0 } });
  expect(namesOf(found(lacking), replacing)).toEqual(["alpha"]);
  expect(namesOf(found(lacking), found({ name: "beta" }))).toEqual([]);
  expect(namesOf(found({ ...lacking, spec: { suspend: true } }))).toEqual([]);
  expect(namesOf(found({ ...lacking, spec: { updateStrategy: { type: "OnDelete" } } }))).toEqual([]);
  expect(namesOf(found({ ...lacking, spec: { version: "1.2.3" } }))).toEqual([]);
});

const HASH = "of its pods";

/** An archive with these pods, while others are wanted unless `podsHash` says so. */
function archiveWith({ observed, ...parts }: StatusParts = {}) {
  const set = { ...RUNNING.statefulSet!, podsHash: HASH, ...observed?.statefulSet };
  const all = { ...RUNNING, ...observed, statefulSet: set };
  const status = statusOf({ ...parts, observed: all });
  const object = archiveNode({ ...parts, status });
  const node = effectiveNode(object, SETTINGS);
  return {
    waits: () => waitsForTurn(rolloutOf(1, "another").rollout, { object, node, observed: all, podsHash: "of others" }),
    stage: () => stageOf({ node, observed: all, podsHash: HASH }, status),
    ready: status.conditions?.find(({ type }) => type === "Ready"),
  };
}

test("an archive whose pods serve waits for its turn, and one that lacks pods does not", () => {
  expect(archiveWith().waits()).toBe(true);
  expect(archiveWith({ observed: { statefulSet: { ...RUNNING.statefulSet!, readyReplicas: 0 } } }).waits()).toBe(false);
  expect(archiveWith({ spec: { replicas: 2 } }).waits()).toBe(false);
});

test("an archive has changed over when its new pods serve, also while it lacks what no pod can give it", () => {
  const addressless = archiveWith({ spec: { endpoint: { service: { type: "LoadBalancer" } } } });
  expect(addressless.ready).toMatchObject({ status: "False", reason: "AddressPending" });
  expect(addressless.stage()).toBe("done");
  const starting = archiveWith({ observed: { statefulSet: { ...RUNNING.statefulSet!, readyReplicas: 0 } } });
  expect(starting.stage()).toBe("changing");
  const replaced = archiveWith({ observed: { statefulSet: { ...RUNNING.statefulSet!, updatedReplicas: 0 } } });
  expect(replaced.stage()).toBe("changing");
});
