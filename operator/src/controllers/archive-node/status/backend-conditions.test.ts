import { expect, test } from "vitest";
import { condition, nodeFacts, statusOf } from "../../../../../test/testkit/operator/archive-node-status.ts";

const spec = { storage: { objectStore: { endpoint: "https://s3.example", bucket: "warcs" } } };

test.each([
  [{}, "Unknown", "Pending"],
  [{ isWell: true }, "True", "Storing"],
  [{ isWell: false, message: "create the bucket" }, "False", "Failed"],
] as const)("a pod's bucket report becomes a condition: %j", (objectStore, status, reason) => {
  const found = condition(statusOf({ spec, observed: { facts: nodeFacts({ objectStore }) } }), "ObjectStoreHealthy");
  expect(found).toMatchObject({ status, reason });
});

test("a node without a bucket has no such condition", () => {
  expect(condition(statusOf(), "ObjectStoreHealthy")).toBeUndefined();
});
