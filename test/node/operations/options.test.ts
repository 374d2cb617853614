/**
 * A misplaced option is refused, and commands report what became of theirs. `web/unknown-input.test.ts` has the unknown ones.
 *
 * @module-tag system
 */
import { execFile } from "node:child_process";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, test } from "vitest";
import { releasedProgram } from "../../../tools/cluster/released-program.mjs";
import { LAST_RELEASE } from "../../../tools/cluster/releases.mjs";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { sendNodeCommand } from "../../testkit/clients/running-node.ts";
import { NodeArchive, sampleFile } from "../../testkit/clients/uploads.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import type { TestNode } from "../../testkit/nodes/test-node.ts";
import { tempDir } from "../../testkit/temp-dir.ts";

let node: TestNode;
beforeAll(async () => {
  node = await startTestNode({ web: true });
});
afterAll(() => node[Symbol.asyncDispose]());

async function send(method: string, path: string, body?: string, type = "application/json") {
  const headers = { authorization: `Bearer ${node.token}`, ...(body && { "content-type": type }) };
  const response = await fetch(`${node.webUrl}${path}`, { method, headers, ...(body && { body }) });
  return `${response.status} ${await response.text()}`;
}

test("the refusal of an option in the body says where it belongs", async () => {
  for (const path of ["default", `default/warcs/${"a".repeat(64)}`])
    expect
      .soft(await send("DELETE", `/api/v1/collections/${path}`, '{"trash": true}'), path)
      .toContain("send it in the query");
});

test("commands report what the node did", async () => {
  const run = (...args: string[]) => runCommandInProcess(...args, "--data", node.dataDir);
  await using archive = new NodeArchive(node);
  const { bytes, sha256 } = sampleFile({ name: "reported", pages: 1 });
  await archive.upload(bytes);
  expect(JSON.parse((await run("withdraw", sha256, "--trash", "--json")).stdout)).toMatchObject({ isInTrash: true });
  expect(JSON.parse((await run("withdraw", sha256, "--erase", "--json")).stdout)).toMatchObject({ isInTrash: false });
  expect(await run("withdraw", sha256, "--trash")).toMatchObject({ exitCode: 1, stdout: "" });
  await sendNodeCommand(node.dataDir, "collection-add", { name: "twice", access: "Public" });
  expect((await run("collection", "remove", "twice", "--erase")).stderr).toBe("");
  expect((await run("collection", "remove", "twice", "--erase")).stderr).toContain("nothing was changed");
});

test("the commands of the last release work with this node", { timeout: 300_000 }, async () => {
  const program = await releasedProgram(LAST_RELEASE);
  const run = async (...args: string[]) =>
    (await promisify(execFile)(process.execPath, [program, ...args, "--data", node.dataDir])).stdout;
  await using folder = await tempDir("released-commands");
  const { bytes, sha256, urls } = sampleFile({ name: "released", pages: 1 });
  await writeFile(join(folder.path, "one.warc.gz"), bytes);
  expect(await run("collection", "add", "earlier", "--access", "Private")).toContain("created (Private)");
  expect(await run("upload", join(folder.path, "one.warc.gz"), "--collection", "earlier")).toContain(sha256);
  expect(await run("export", "--collection", "earlier")).toContain(urls[0]);
  expect(await run("withdraw", sha256, "--collection", "earlier", "--trash")).toContain("into the trash");
  expect(await run("collection", "list")).toContain("earlier");
});
