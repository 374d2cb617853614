import { Registry } from "prom-client";
import { expect, test } from "vitest";
import type { GroupView } from "../../../contract/reports/group-view.ts";
import { createGroupMetrics } from "./metrics.ts";

test.each([
  [false, [{ isAtRisk: false }], [0]],
  [true, [{ isAtRisk: false }], [1]],
  [true, [], []],
])("collections at risk, if unconfirmed is %s, of %j", async (isUnconfirmed, collections, expected) => {
  const registry = new Registry();
  createGroupMetrics(registry, () => [{ name: "heritage", isUnconfirmed, collections } as unknown as GroupView]);
  const metric = await registry.getSingleMetric("archivestream_node_group_collections_at_risk")?.get();
  expect(metric?.values.map(({ value }) => value)).toEqual(expected);
});
