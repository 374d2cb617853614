import { expect, test } from "vitest";
import { condition, nodeFacts, POD, statusOf } from "../../../../../test/testkit/operator/archive-node-status.ts";

const damaged = { files: 3, example: "ab".repeat(32) };

test("damaged files are a condition until they are repaired, and do not make the archive unready", () => {
  const status = statusOf({ observed: { facts: nodeFacts({ damaged }) } });
  expect(condition(status, "FilesDamaged")).toMatchObject({
    status: "True",
    reason: "NotRepaired",
    message: expect.stringContaining(
      `3 stored files of pod alpha-0 are missing or damaged, such as ${damaged.example}`,
    ) as string,
  });
  expect(condition(status, "Ready")?.status).toBe("True");
  // An operator that was restarted has no reports from the pods yet.
  expect(statusOf({ status, observed: { facts: { pods: new Map() } } })).toEqual(status);
  expect(condition(statusOf({ status }), "FilesDamaged")).toBeUndefined();
});

test("damage stays known while the primary is replaced, whatever the read replicas report", () => {
  const status = statusOf({ observed: { facts: nodeFacts({ damaged }) } });
  const report = nodeFacts({ member: "replica" }).pods.get("alpha-0")!;
  const observed = {
    pods: [{ ...POD, name: "alpha-1" }],
    facts: { ...nodeFacts(), pods: new Map([["alpha-1", report]]) },
  };
  const later = statusOf({ spec: { replicas: 2 }, status, observed });
  expect(condition(later, "FilesDamaged")).toEqual(condition(status, "FilesDamaged"));
});
