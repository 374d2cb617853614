/** How the list joins its sources, and what the operator and Prometheus get of it. */
import { Registry } from "prom-client";
import Value from "typebox/value";
import { expect, test } from "vitest";
import { AdminStatusSchema } from "../../../contract/admin/admin-api.ts";
import { PROBLEM_KINDS, SUMMARY_LIMITS } from "../../../contract/admin/archive-problems.ts";
import { NodeState } from "../../../platform/lifecycle/node-state.ts";
import type { StateItem } from "./archive-state.ts";
import { createProblemMetrics } from "./metrics.ts";
import { ProblemList } from "./problem-list.ts";

function listOf(sources: Readonly<Record<string, () => readonly StateItem[] | Promise<never>>>) {
  const state = new NodeState();
  const clock = { nowMs: 0 };
  const parts = { state, monotonicMs: () => clock.nowMs, logger: { warn: () => {} } };
  state.setPhase("Serving");
  return { state, clock, list: new ProblemList({ ...parts, sources: () => Object.entries(sources) }) };
}

test("a source that throws or never answers is an error, and hides no other problem", async () => {
  const { list } = listOf({
    watches: () => [{ name: "moss", state: "Failed", level: "watch-failing" }],
    broken: () => {
      throw new Error("the database is locked");
    },
    stuck: () => new Promise(() => {}),
  });
  expect((await list.read("en")).map(({ severity, code, subject }) => `${severity} ${code} ${subject}`)).toEqual([
    "error check-failed Check of broken",
    "error check-failed Check of stuck",
    "warning watch-failing moss",
  ]);
}, 30_000);

test("the operator and the metric get no confidential subjects and causes, in a bounded size", async () => {
  const item = {
    name: "https://hidden.example/",
    state: "?",
    reason: "in dossiers",
    level: "withdrawal-misdated",
  } as const;
  const { list, state } = listOf({ withdrawals: () => Array.from({ length: 1_000 }, () => item) });
  state.reporter("source-failing")("x".repeat(5_000));
  state.reporter("opensearch-copying")("copying: 17%");
  const registry = new Registry();
  createProblemMetrics(registry, list);
  const [{ problems }, metrics] = [await list.report(), await registry.metrics()];
  expect(problems?.map(({ code }) => code)).toEqual(["source-failing", "withdrawal-misdated", "opensearch-copying"]);
  expect(Value.Check(AdminStatusSchema.properties.problems, problems)).toBe(true);
  expect(Object.keys(PROBLEM_KINDS).length).toBeLessThanOrEqual(SUMMARY_LIMITS.codes);
  expect(JSON.stringify(problems) + metrics).not.toMatch(/hidden\.example|dossiers|17%/);
  expect(metrics).toContain('archivestream_node_problems{code="withdrawal-misdated",severity="error"} 1000');
});

test("pollers share a reading, and the operator hears of an absent peer only if it stays away", async () => {
  let readings = 0;
  const { list, clock } = listOf({
    peers: () => [{ name: "a", state: "Unreachable", facts: [`attempt ${++readings}`], level: "peer-unreachable" }],
  });
  expect(await Promise.all([list.report(), list.report()])).toEqual([{ problems: [] }, { problems: [] }]);
  expect(readings).toBe(1);
  clock.nowMs += 5 * 60_000;
  const report = await list.report();
  expect(report.problems).toMatchObject([{ code: "peer-unreachable" }]);
  clock.nowMs += 60_000;
  expect([await list.report(), readings]).toEqual([report, 3]);
});

test("a node that stops does not claim to have no problems", async () => {
  const { list, state } = listOf({});
  state.setPhase("Draining");
  expect(await list.report()).toEqual({});
});

test("the operator learns subject and cause, but nothing that changes with each file or a peer's restart", async () => {
  const peers = ["Museum"];
  let files = 0;
  const { list, clock } = listOf({
    peers: () => peers.map((name) => ({ name, state: "Failed", reason: "no answer", level: "peer-unreachable" })),
    copies: () => [{ name: "Copies of news", state: "Too few", reason: `${++files} files`, level: "copies-too-few" }],
  });
  const after = async (minutes: number) => {
    clock.nowMs += minutes * 60_000;
    return (await list.report()).problems?.map(({ message }) => message);
  };
  await after(0);
  const expected = ["Museum (Failed: no answer)", "Copies of news (Too few)"];
  expect(await after(5)).toEqual(expected);
  peers.push("C", "B", "A");
  expect(await after(1)).toEqual(expected);
  expect((await after(5))?.[0]).toMatch(/^A .*, B .*, C .*, and others$/);
});
