/** What only the simulation can do. `contracts` compares the rest with Node. */
import { spawn } from "node:child_process";
import { Socket } from "node:net";
import { tmpdir } from "node:os";
import { afterEach, expect, test, vi } from "vitest";
import { background } from "../../../node/src/platform/scheduling/background.ts";
import { peersOf } from "../clients/running-node.ts";
import { sampleFile } from "../clients/uploads.ts";
import { startNodePair, startSyncNode, stopNodes, untilCopied, upload } from "../federation/sync-nodes.ts";
import { simulation } from "./core/simulation.ts";
import { world } from "./world.ts";

afterEach(stopNodes);

async function copyingPair() {
  const { a, b } = await startNodePair();
  await b.command("policy", "add", "copies", "--peer", a.node.nodeId, "--interval", "30s");
  await untilCopied(b, 0);
  return { a, b };
}

test("a seed repeats its events and logs, and another seed has others", { tags: "system" }, async () => {
  const run = async (seed: number) => {
    world.reset(seed);
    const { a, b } = await copyingPair();
    await upload(a, sampleFile({ name: "fern", pages: 1 }), "fern.warc.gz");
    await untilCopied(b, 1);
    await stopNodes();
    return { trace: world.trace(), log: (a.node.log() + b.node.log()).replaceAll(tmpdir(), "") };
  };
  const [first, other] = [await run(7), await run(8)];
  expect(await run(7)).toEqual(first);
  expect(other.trace).not.toBe(first.trace);
});

test("while time passes, files are copied and live peers stay connected", async () => {
  const { a, b } = await copyingPair();
  const leaving = await startSyncNode();
  for (const other of [a, b]) await Promise.all([other.addPeer(leaving), leaving.addPeer(other)]);
  await world.pass("5s");
  await upload(a, sampleFile({ name: "fern", pages: 1 }), "fern.warc.gz");
  await leaving.end();
  await world.pass("1m");
  expect(await b.ask("policy-list", {})).toMatchObject([{ held: 1 }]);
  const states = Object.fromEntries((await peersOf(a)).map(({ node_id, state }) => [node_id, state]));
  expect(states).toEqual({ [b.node.nodeId]: "alive", [leaving.node.nodeId]: "dead" });
});

test("nothing crosses a partition until it ends, and a clock is wrong at one node only", async () => {
  const { a, b } = await copyingPair();
  world.partition([a], [b]);
  await upload(a, sampleFile({ name: "fern", pages: 1 }), "fern.warc.gz");
  await world.pass("1m");
  expect(await b.ask("policy-list", {})).toMatchObject([{ held: 0 }]);
  world.heal();
  await untilCopied(b, 1);
  world.setClockOffset(b, "-3h");
  const responses = await Promise.all([a, b].map(({ node }) => fetch(`${node.metricsUrl}/metrics`)));
  const behindMs = responses.map(({ headers }) => Date.now() - Date.parse(headers.get("date") ?? ""));
  expect(behindMs.map((ms) => Math.round(ms / 3_600_000))).toEqual([0, 3]);
});

test("a skip runs periodic work once, and leaves the deadline of a request running", async () => {
  const [startMs, task] = [Date.now(), vi.fn()];
  const timer = background.every(10_000, task);
  const deadlines = [AbortSignal.timeout(30_000), AbortSignal.timeout(3_600_000)];
  await world.skip("7d");
  timer.cancel();
  expect(task).toHaveBeenCalledOnce();
  expect(deadlines.map(({ aborted }) => aborted)).toEqual([false, true]);
  expect((Date.now() - startMs) / 86_400_000).toBeCloseTo(7);
});

test("what is not simulated fails", () => {
  expect(() => spawn("true", [])).toThrow("is not simulated");
  expect(() => new Socket().connect(`${tmpdir()}/socket`)).toThrow("is not simulated");
  expect(simulation().refusals.splice(0)).toHaveLength(2);
});
