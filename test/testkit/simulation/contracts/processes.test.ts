/**
 * The processes of a node behave alike in the simulation and on the machine.
 *
 * @module-tag system
 */
import { setTimeout as delay } from "node:timers/promises";
import { expect, test } from "vitest";
import { runNodeCommand } from "../../clients/node-command.ts";
import { peersOf } from "../../clients/running-node.ts";
import { freePort } from "../../free-port.ts";
import { startArchiveNode } from "../../nodes/archive-node-process.ts";
import { tempDir } from "../../temp-dir.ts";

test("a command has its own output and exit code", async () => {
  const [version, unknown] = await Promise.all([runNodeCommand("--version"), runNodeCommand("fern")]);
  expect([version, unknown]).toMatchObject([
    { exitCode: 0, stderr: "" },
    { exitCode: 2, stdout: "" },
  ]);
  expect(version.stdout).toMatch(/^archive-node \d/);
  expect(unknown.stderr).toContain("fern");
});

test("a suspended node responds later, a killed one frees its folder and port, and a stopped one drains", async () => {
  await using folder = await tempDir("processes");
  const place = { dataDir: folder.path, port: await freePort() };
  await using first = await startArchiveNode(place);
  await expect(startArchiveNode(place)).rejects.toThrow("another archive-node is using this folder");
  process.kill(first.pid, "SIGSTOP");
  const peers = peersOf(first);
  const early = await Promise.race([peers, delay(500, "silent")]);
  process.kill(first.pid, "SIGCONT");
  expect([early, await peers]).toEqual(["silent", []]);
  await first.kill();
  expect([await first.exited, first.log().includes("draining")]).toEqual([null, false]);
  await expect(peersOf(first)).rejects.toThrow("no node runs");
  await using second = await startArchiveNode(place);
  expect([second.nodeId, await second.stop(), second.log().includes("draining")]).toEqual([first.nodeId, 0, true]);
});
