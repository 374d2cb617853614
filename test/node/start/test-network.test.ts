/** The clock of a test network drives the background work of whole nodes. */
import { pbkdf2 } from "node:crypto";
import { expect, test, vi } from "vitest";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { peersOf, sendNodeCommand } from "../../testkit/clients/running-node.ts";
import { DEFAULT_COLLECTION, NodeArchive, sampleFile } from "../../testkit/clients/uploads.ts";
import { testNetwork } from "../../testkit/nodes/test-network.ts";

test("while the clock advances, files are copied and live peers stay connected", async () => {
  await using network = await testNetwork(3);
  const [owner, holder, leaving] = network.nodes;
  await using archive = new NodeArchive(owner);
  const options = ["--peer", owner.nodeId, "--interval", "30s", "--data", holder.dataDir];
  const policy = await runCommandInProcess("policy", "add", "copies", ...options);
  expect(policy.exitCode).toBe(0);
  const hasRun = async () => (await sendNodeCommand(holder.dataDir, "policy-list", {}))[0]?.held === 0;
  await network.until("the first run", hasRun, { deadlineMs: 120_000 });
  await network.idle();
  expect((await archive.upload(sampleFile({ name: "fern", pages: 1 }).bytes, DEFAULT_COLLECTION)).status).toBe(201);
  await leaving.stop();
  await network.advance("1m");
  expect(await sendNodeCommand(holder.dataDir, "policy-list", {})).toMatchObject([{ held: 1 }]);
  const states = Object.fromEntries((await peersOf(owner)).map(({ node_id, state }) => [node_id, state]));
  expect(states).toEqual({ [holder.nodeId]: "alive", [leaving.nodeId]: "dead" });
});

test("a network waits for other threads, skips no deadline of I/O, and restores the time", async () => {
  const HOUR_MS = 3_600_000;
  const startMs = Date.now();
  {
    await using network = await testNetwork(0);
    await expect(testNetwork(0)).rejects.toThrow("one clock");
    const deadline = AbortSignal.timeout(HOUR_MS / 2);
    const hashed = vi.fn();
    pbkdf2("fern", "moss", 300_000, 32, "sha256", hashed);
    await network.advance("60m");
    expect(hashed).toHaveBeenCalledOnce();
    await expect(network.until("nothing", () => false, { deadlineMs: 30_000 })).rejects.toThrow("waited 30000 ms");
    expect(deadline.aborted).toBe(false);
    expect(Date.now() - startMs).toBeGreaterThan(HOUR_MS / 2);
  }
  expect(Date.now() - startMs).toBeLessThan(HOUR_MS / 2);
});
