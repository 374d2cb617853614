import { expect, test } from "vitest";
import { createFakeClock } from "../../../../../test/testkit/clocks/fake-clock.ts";
import { CONTEST_RETRY_MS, ContestedFields, changedBy } from "./contested-fields.ts";

const SIGNAL = new AbortController().signal;
const OWNER = { namespace: "n", name: "alpha", uid: "u" };
const reference = { apiVersion: "archivestream.io/v1alpha1", kind: "ArchiveNode", name: "alpha", uid: "u" };
const managed = (manager: string, time: string, fieldsV1: object) => ({ manager, time, fieldsV1 });
const SET = {
  apiVersion: "apps/v1",
  kind: "StatefulSet",
  metadata: {
    name: "alpha",
    namespace: "n",
    ownerReferences: [reference],
    managedFields: [
      managed("archivestream-node", "2026-01-03", { "f:spec": { "f:replicas": {} } }),
      managed("old-scaler", "2026-01-01", { "f:spec": { "f:replicas": {} } }),
      managed("scaler", "2026-01-02", { "f:spec": { "f:replicas": {} } }),
      managed("labeller", "2026-01-02", { "f:metadata": { "f:annotations": { "f:example.org/hash": {} } } }),
    ],
  },
};

function contests() {
  const clock = createFakeClock();
  let live: typeof SET | undefined = SET;
  const remove = () => {
    live = undefined;
  };
  return { clock, remove, contests: new ContestedFields({ clock, read: async () => live }) };
}

test("a field that another manager keeps reverting is yielded, and that manager is named; other fields are not yielded", async () => {
  const world = contests();
  const rounds = Array.from({ length: 8 }, () => world.contests.shouldYield(SET, "spec.replicas"));
  expect(rounds).toEqual([false, false, false, false, false, true, true, true]);
  expect(world.contests.shouldYield(SET, "spec.template")).toBe(false);
  expect(await world.contests.of(OWNER, SIGNAL)).toMatchObject([
    { what: "scaler keeps changing spec.replicas of StatefulSet alpha", isSecuritySetting: false },
  ]);
  expect(await world.contests.of({ ...OWNER, uid: "another" }, SIGNAL)).toEqual([]);
  world.contests.settled(SET);
  expect(await world.contests.of(OWNER, SIGNAL)).toEqual([]);
});

test("a child that was deleted meanwhile is no longer reported", async () => {
  const { contests: lost, remove } = contests();
  for (let round = 0; round < 6; round += 1) lost.shouldYield(SET, "spec.replicas");
  expect(await lost.of(OWNER, SIGNAL)).toHaveLength(1);
  remove();
  expect(await lost.of(OWNER, SIGNAL)).toEqual([]);
});

test("a yielded field is retried every ten minutes, and an occasional change is always reverted", () => {
  const { clock, contests: lost } = contests();
  for (let round = 0; round < 6; round += 1) lost.shouldYield(SET, "spec.replicas");
  clock.advance(CONTEST_RETRY_MS);
  expect([lost.shouldYield(SET, "spec.replicas"), lost.shouldYield(SET, "spec.replicas")]).toEqual([false, true]);
  for (let day = 0; day < 20; day += 1) {
    clock.advance(24 * 3_600_000);
    expect(lost.shouldYield(SET, "spec.replicas")).toBe(false);
  }
});

test("a security setting is reverted every ten seconds, and reported until it has long been unchanged", async () => {
  const { clock, contests: lost } = contests();
  const policy = { ...SET, kind: "NetworkPolicy" };
  const isLeft = () => lost.shouldYield(policy, "spec.ingress");
  for (let round = 0; round < 5; round += 1) expect(isLeft()).toBe(false);
  for (let minute = 0; minute < 60; minute += 1) {
    expect(isLeft()).toBe(true);
    clock.advance(10_000);
    expect(isLeft()).toBe(false);
    lost.settled(policy);
    expect(await lost.of(OWNER, SIGNAL)).toMatchObject([{ isSecuritySetting: true, retryMs: 10_000 }]);
  }
  clock.advance(CONTEST_RETRY_MS);
  lost.settled(policy);
  expect(await lost.of(OWNER, SIGNAL)).toEqual([]);
});

test("the last manager of a field is read from managedFields", () => {
  expect(changedBy(SET, "spec.replicas", "archivestream-node")).toBe("scaler");
  expect(changedBy(SET, "metadata.annotations.example.org/hash", "archivestream-node")).toBe("labeller");
  expect(changedBy(SET, "spec.template", "archivestream-node")).toBeUndefined();
});
