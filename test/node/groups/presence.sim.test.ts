/**
 * What whole nodes know of the other members of their group.
 *
 * @module-tag system
 */
import { expect, test } from "vitest";
import { sendNodeCommand } from "../../testkit/clients/running-node.ts";
import { GROUP } from "../../testkit/federation/group-archives.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import type { TestNode } from "../../testkit/nodes/test-node.ts";
import { world } from "../../testkit/simulation/world.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const name = GROUP;
const SOON = { deadlineMs: 120_000 };
const args = ["--allow-net", "127.0.0.0/8"];

async function seen(at: TestNode, { nodeId }: TestNode) {
  const { members } = await sendNodeCommand(at.dataDir, "group-show", { name });
  return members.find((member) => member.nodeId === nodeId);
}

test("the grace period runs only while an archive runs, and its last knowledge survives a restart", async () => {
  await using folder = await tempDir("presence");
  await using cleanUp = new AsyncDisposableStack();
  const start = async (dataDir?: string) => cleanUp.use(await startTestNode({ args, ...(dataDir && { dataDir }) }));
  const [founder, watcher, gone] = [await start(), await start(folder.path), await start()];
  const until = (at: TestNode, member: TestNode, health: string) =>
    waitUntil(`a member to be ${health}`, async () => (await seen(at, member))?.health === health, SOON);
  await sendNodeCommand(founder.dataDir, "group-create", { name, space: 1_000 });
  for (const { dataDir } of [watcher, gone]) {
    const { text: invitation } = await sendNodeCommand(founder.dataDir, "group-invite", { name });
    await sendNodeCommand(dataDir, "group-join", { invitation, space: 2_000 });
  }
  for (const at of [founder, watcher]) await until(at, gone, "connected");
  await gone.stop();
  for (const at of [founder, watcher]) await until(at, gone, "away");
  await world.skip("4d");
  await watcher.stop();
  await until(founder, watcher, "away");
  await world.skip("4d");
  // Nobody has responded to the founder since.
  expect((await seen(founder, gone))?.health).toBe("away");

  const restarted = await start(folder.path);
  expect(await seen(restarted, gone)).toMatchObject({ health: "away", space: 2_000 });
  await until(restarted, founder, "connected");
  await until(founder, restarted, "connected");
  await world.skip("2d");
  expect((await seen(restarted, gone))?.health).toBe("away");
  await world.skip("2d");
  for (const at of [founder, restarted]) expect((await seen(at, gone))?.health).toBe("lost");
});

test("a removed member goes on giving its status, and is not lost until its removal is confirmed", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const start = async () => cleanUp.use(await startTestNode({ args }));
  const [founder, watcher, removed] = [await start(), await start(), await start()];
  const until = (what: string, members: object) =>
    waitUntil(what, async () => expect(await seen(watcher, removed)).toMatchObject(members) ?? true, SOON);
  await sendNodeCommand(founder.dataDir, "group-create", { name, space: 1_000 });
  for (const { dataDir } of [watcher, removed]) {
    const { text: invitation } = await sendNodeCommand(founder.dataDir, "group-invite", { name });
    await sendNodeCommand(dataDir, "group-join", { invitation, space: 2_000 });
  }
  await until("the member", { health: "connected" });
  await sendNodeCommand(founder.dataDir, "group-remove-member", { name, member: removed.nodeId });
  const isTold = async () => (await sendNodeCommand(removed.dataDir, "group-show", { name })).state === "Removed";
  await waitUntil("the notice", isTold, SOON);
  await sendNodeCommand(removed.dataDir, "group-set", { name, site: "North" });
  await until("its status", { health: "connected", departure: "removed", site: "North" });

  await removed.stop();
  await until("it to be away", { health: "away" });
  await world.skip("8d");
  expect((await seen(watcher, removed))?.health).toBe("away");
});
