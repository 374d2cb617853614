import { expect, test } from "vitest";
import { type ChartsPage, chartsPage } from "./pages.ts";

const HEAD = { name: "web", description: { title: "", text: "", contact: "" } } as unknown as ChartsPage["head"];
const values = [{ value: "a.example", count: 1 }];
const facets = { host: values, type: values, language: [], year: [] };
const NOTES = /Only the 1 largest|Only the newest 10,000 files|numbers may be too low/g;

test("a chart that a limit has shortened says so", () => {
  const whole = { found: { facets, totalIsLowerBound: false }, growth: { values, newestFiles: undefined } };
  expect(chartsPage({ head: HEAD, ...whole }, "en").match(NOTES)).toBeNull();
  const found = { facets, cutFacets: ["host" as const], totalIsLowerBound: true };
  expect(chartsPage({ head: HEAD, found, growth: { values, newestFiles: 10_000 } }, "en").match(NOTES)).toHaveLength(3);
});
