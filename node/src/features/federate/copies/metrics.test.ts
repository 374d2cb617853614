import { Registry } from "prom-client";
import { expect, test } from "vitest";
import type { CopySummary } from "../../../contract/reports/copy-map.ts";
import { createCopyMetrics } from "./metrics.ts";

test("collections that are not public share one sample, which has their worst value", async () => {
  const registry = new Registry();
  const summary = (collection: string, fewestCopies: number, filesAtRisk: number) =>
    ({ collection, minCopies: 2, fewestCopies, filesAtRisk }) as CopySummary;
  const all = [summary("news", 3, 0), summary("secret-a", 2, 0), summary("secret-b", 1, 7)];
  createCopyMetrics(
    registry,
    () => all,
    (name) => name === "news",
  );
  const text = await registry.metrics();
  expect(text).not.toContain("secret");
  for (const line of [
    'copies_min{collection="news"} 3',
    'copies_min{collection="(others)"} 1',
    'risk{collection="(others)"} 7',
  ])
    expect(text).toContain(line);
});
