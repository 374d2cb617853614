/**
 * Administrators give a peer the role `index` and take it away, by command and on the peer's page.
 *
 * @module-tag system
 */
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { releasedProgram } from "../../../tools/cluster/released-program.mjs";
import { AdministratorInBrowser } from "../../testkit/clients/administrator-in-browser.ts";
import { hasBrowser, openBrowser } from "../../testkit/clients/browser.ts";
import { logIn } from "../../testkit/clients/logged-in.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { peersOf } from "../../testkit/clients/running-node.ts";
import { editFederationDocument } from "../../testkit/federation/federation-document.ts";
import { startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import type { TestNode } from "../../testkit/nodes/test-node.ts";
import { tempDir } from "../../testkit/temp-dir.ts";

const PEER = "ab".repeat(32);
const ADDRESS = "https://127.0.0.1:9";
const BASE = `${ADDRESS}/api/v1/federation`;
const ALL = ["crawl", "search", "store", "index"];

const peer = ({ dataDir }: TestNode, ...args: readonly string[]) =>
  runCommandInProcess("peer", ...args, "--data", dataDir);

async function rolesAt(node: TestNode): Promise<readonly string[] | undefined> {
  const rows = await peersOf(node);
  expect(rows).toHaveLength(1);
  return rows[0]?.roles;
}

async function rolesAfter(node: TestNode, ...args: readonly string[]): Promise<readonly string[] | undefined> {
  expect(await peer(node, ...args)).toMatchObject({ exitCode: 0 });
  return rolesAt(node);
}

test("commands add the role to the default ones, keep it through other changes, and restore the default", async () => {
  await using node = await startTestNode();
  expect(await rolesAfter(node, "add", ADDRESS, "--node-id", PEER, "--index", "true")).toEqual(ALL);
  expect((await peer(node, "list")).stdout).toMatch(/ROLES.*\n.* crawl,search,store,index/);
  expect(await rolesAfter(node, "set", PEER, "--weight", "5")).toEqual(ALL);
  expect(await rolesAfter(node, "add", ADDRESS, "--node-id", PEER)).toEqual(ALL);
  expect(await rolesAfter(node, "set", PEER, "--index", "false")).toBeUndefined();
  expect((await peer(node, "list")).stdout).toMatch(/ROLES.*\n.* default/);
  expect(await rolesAfter(node, "set", PEER, "--index", "true")).toEqual(ALL);
  expect(await rolesAfter(node, "set", PEER, "--index", "")).toBeUndefined();

  for (const [args, said] of [
    [["set", PEER, "--index", "maybe"], "true or false"],
    [["set", "self", "--index", "true"], "this node itself"],
    [["add", ADDRESS, "--protocol", "cdx", "--index", "true"], "--index is not for"],
  ] as const) {
    const { exitCode, stderr } = await peer(node, ...args);
    expect(exitCode).not.toBe(0);
    expect(stderr).toContain(said);
  }
  expect(await rolesAt(node)).toBeUndefined();
});

test("the roles that a release has stored stay after the upgrade", {
  tags: "system",
}, async () => {
  await using folder = await tempDir("roles");
  const dataDir = folder.path;
  const program = await releasedProgram("d9011c4e");
  await (await startArchiveNode({ dataDir, program })).stop();
  await editFederationDocument(dataDir, { peers: [{ nodeID: PEER, endpoints: [BASE], roles: ["store"] }] });

  await using node = await startTestNode({ dataDir });
  expect(await rolesAt(node)).toEqual(["store"]);
  expect(await rolesAfter(node, "set", PEER, "--index", "false")).toEqual(["store"]);
  expect(await rolesAfter(node, "set", PEER, "--index", "true")).toEqual(["store", "search", "index"]);
  expect(await rolesAfter(node, "set", PEER, "--index", "false")).toEqual(["store", "search"]);
});

test("the roles of a peer in the configuration file are shown, and cannot be changed", async () => {
  await using folder = await tempDir("roles");
  const file = join(folder.path, "config.json");
  await writeFile(file, JSON.stringify({ peers: [{ nodeID: PEER, endpoints: [BASE], roles: ["search", "index"] }] }));
  await using node = await startTestNode({ args: ["--config", file] });
  expect((await peer(node, "set", PEER, "--index", "false")).stderr).toContain("only in the configuration file");
  const admin = await logIn(node);
  const path = `/peer?id=${PEER}`;
  for (const { text } of [await admin.get("/peers"), await admin.get(path)]) {
    for (const fact of ["index for other archives", "no shared crawls", "left out of policies"])
      expect(text).toContain(fact);
    expect(text).not.toContain('name="index"');
  }
  expect(await admin.send(path, "/peer", { nodeId: PEER, index: "false" })).toBe(400);
  expect(await admin.send(path, "/peer", { nodeId: PEER, name: "Town" })).toBe(303);
  expect(await rolesAt(node)).toEqual(["search", "index"]);
});

test.skipIf(!hasBrowser())("a peer that came by invitation gets and loses the role on its page", async () => {
  await using node = await startTestNode();
  await using index = await startTestNode();
  expect(await rolesAfter(node, "accept", (await peer(index, "invite")).stdout, "--name", "Union")).toBeUndefined();
  await using browser = await openBrowser();
  const admin = await AdministratorInBrowser.logIn(browser, node);
  const { page } = admin;
  const box = page.getByRole("checkbox", { name: "Index: answers searches for other archives" });
  for (const isIndex of [true, false]) {
    await page.goto(`/peer?id=${index.nodeId}`);
    await page.locator("summary", { hasText: "Advanced" }).click();
    expect(await box.isChecked()).toBe(!isIndex);
    await box.setChecked(isIndex);
    await page.getByRole("button", { name: "Save", exact: true }).click();
    await page.getByText("Saved.").waitFor();
    expect(await rolesAt(node)).toEqual(isIndex ? ALL : undefined);
    expect((await admin.peerEntry("Union")).includes("index for other archives")).toBe(isIndex);
  }
});
