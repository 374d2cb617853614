import type { Page } from "playwright-core";
import { expect, test } from "vitest";
import { runSteps, stepsFor } from "./page-steps.ts";

test("a wait in vain is a timeout only if the step before it has found its element", async () => {
  const element = { count: async () => 0, waitFor: () => Promise.reject(new DOMException("late", "TimeoutError")) };
  const empty = { locator: () => ({ first: () => element }), isClosed: () => false, mainFrame: () => ({}) };
  const steps = stepsFor("a", [{ url: "a", do: [{ wait: "main" }, { click: "#more" }, { wait: ".result" }] }]);
  const { results } = await runSteps(empty as unknown as Page, steps, { settle: async () => undefined });
  expect(results.map(({ outcome }) => outcome)).toEqual(["timeout", "missing", "missing"]);
});
