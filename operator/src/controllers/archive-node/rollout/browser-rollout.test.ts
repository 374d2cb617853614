import { expect, test } from "vitest";
import { archiveNode } from "../../../../../test/testkit/archive-node-builder.ts";
import { RUNNING, SETTINGS } from "../../../../../test/testkit/archive-node-status.ts";
import { effectiveNode } from "../effective.ts";
import type { ObservedStatefulSet } from "../observed.ts";
import { FleetRollout } from "./fleet-rollout.ts";
import { browserImageNow, browserRolloutsInProgress, browserStage } from "./rollouts.ts";

const FORMER = "example.test/archive-browser:1";
const NEXT = "example.test/archive-browser:2";
const SERVING: ObservedStatefulSet = { ...RUNNING.statefulSet!, image: FORMER };
const LACKING: ObservedStatefulSet = { ...SERVING, image: NEXT, readyReplicas: 0 };

function archive(name: string, statefulSet: ObservedStatefulSet | undefined, mode?: "Always") {
  const spec = mode === undefined ? {} : { browser: { mode } };
  const browser = { statefulSet, pods: [], leavingPods: [] };
  return { node: effectiveNode(archiveNode({ name, spec }), SETTINGS), observed: { browser } };
}

test("one browser pod gets a new image first, and the others keep theirs until it works", () => {
  const rollout = new FleetRollout({ atOnce: 5, underWay: () => [] });
  const told: string[] = [];
  rollout.turns.listen(({ name }) => told.push(name));
  const imageOf = (name: string) => browserImageNow(rollout, archive(name, SERVING, "Always"), NEXT);
  const note = (set: ObservedStatefulSet) => {
    const alpha = archive("alpha", set, "Always");
    rollout.note({ ...alpha.node, image: NEXT }, browserStage(alpha, NEXT));
  };
  expect(["alpha", "beta", "gamma"].map(imageOf)).toEqual([NEXT, FORMER, FORMER]);
  note(LACKING);
  expect([told, imageOf("beta")]).toEqual([[], FORMER]);
  note({ ...SERVING, image: NEXT });
  expect(told).toEqual(["beta", "gamma"]);
  expect(["beta", "gamma"].map(imageOf)).toEqual([NEXT, NEXT]);
});

test("a browser pod that does not work, or is not there yet, waits for no other", () => {
  const rollout = new FleetRollout({ atOnce: 1, underWay: () => [{ namespace: "archives", name: "another" }] });
  const imageOf = (set: ObservedStatefulSet | undefined) =>
    browserImageNow(rollout, archive("alpha", set, "Always"), NEXT);
  expect(imageOf(SERVING)).toBe(FORMER);
  expect(imageOf({ ...SERVING, readyReplicas: 0 })).toBe(NEXT);
  expect(imageOf(undefined)).toBe(NEXT);
});

test("an archive without a browser takes no turn", () => {
  expect(browserStage(archive("alpha", SERVING), NEXT)).toBeUndefined();
});

test("after a restart of the operator, an image with which no browser works holds up the others", () => {
  const found = (name: string, statefulSet: ObservedStatefulSet | undefined) => ({
    node: { namespace: "archives", name },
    statefulSet,
  });
  const alpha = found("alpha", LACKING);
  const beta = found("beta", SERVING);
  expect(browserRolloutsInProgress([alpha, beta, found("gamma", undefined)], NEXT)).toEqual([alpha.node]);
  expect(browserRolloutsInProgress([alpha, found("beta", { ...SERVING, image: NEXT })], NEXT)).toEqual([]);
});
