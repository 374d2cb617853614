/**
 * `peer` and `policy` commands on the folder of a running and of a stopped node.
 *
 * @module-tag system
 */
import { execFile } from "node:child_process";
import { mkdir, readFile, rename, rm, stat, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import type { FederationDocument, TrustDocument } from "../../../node/src/contract/documents/documents.ts";
import { documentDigest } from "../../../node/src/contract/documents/sequenced-documents.ts";
import type { PolicyRow } from "../../../node/src/features/federate/sync-policies/policy-rows.ts";
import { blobPath } from "../../../node/src/platform/config/data-files.ts";
import { releasedProgram } from "../../../tools/cluster/released-program.mjs";
import { logIn } from "../../testkit/clients/logged-in.ts";
import { nodeCommandJson, runCommandInProcess, runNodeCommand } from "../../testkit/clients/node-command.ts";
import { peersOf, sendNodeCommand } from "../../testkit/clients/running-node.ts";
import { NodeArchive, sampleFile } from "../../testkit/clients/uploads.ts";
import { startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import { tempDir } from "../../testkit/temp-dir.ts";

const PEER = "ab".repeat(32);
const OTHER = "cd".repeat(32);
const ADDRESS = "https://127.0.0.1:9";
const BASE = `${ADDRESS}/api/v1/federation`;

async function documentsIn(dataDir: string) {
  const read = async (name: string): Promise<unknown> => JSON.parse(await readFile(join(dataDir, name), "utf8"));
  return {
    trust: (await read("trust.json")) as TrustDocument,
    federation: (await read("federation.json")) as FederationDocument,
  };
}

/** Every change of peers and policies, each seen in what the next command prints. */
async function tellAll(data: string) {
  const on = ["--data", data];
  const json = async (...args: readonly string[]): Promise<unknown> =>
    JSON.parse((await runCommandInProcess(...args, ...on, "--json")).stdout);
  const peers = () => json("peer", "list");
  const done = async (...args: readonly string[]) =>
    expect(await runCommandInProcess(...args, ...on)).toMatchObject({ exitCode: 0 });
  await done("peer", "add", ADDRESS, "--node-id", PEER);
  await done("peer", "add", ADDRESS, "--node-id", ` ${PEER.toUpperCase()}\n`);
  expect(await peers()).toMatchObject([
    { node_id: PEER, endpoint: BASE, origin: "authored", admission: "approved", trust: "unknown" },
  ]);
  await done("peer", "block", PEER.toUpperCase());
  expect(await peers()).toMatchObject([{ node_id: PEER, endpoint: BASE, admission: "blocked" }]);
  const blocked = await runCommandInProcess("peer", "add", ADDRESS, "--node-id", PEER, ...on);
  expect(blocked.exitCode).toBe(1);
  expect(blocked.stderr).toContain(`peer approve ${PEER}`);
  await done("peer", "approve", PEER);
  expect(await peers()).toMatchObject([{ node_id: PEER, endpoint: BASE, admission: "approved" }]);
  await done("policy", "add", "copies", "--peer", PEER, "--collection", "default", "--interval", "10s");
  await done("policy", "add", "more", "--peer", "all");
  expect(await runCommandInProcess("policy", "add", "more", "--peer", PEER, ...on)).toMatchObject({ exitCode: 1 });
  const rows = (await json("policy", "list")) as readonly PolicyRow[];
  expect(rows.map(({ name, peer, collection }) => [name, peer, collection])).toContainEqual([
    "copies",
    PEER,
    "default",
  ]);
  await done("policy", "remove", "more");
  await done("peer", "remove", PEER);
  expect(await peers()).toEqual([]);
  for (const unknown of [
    ["peer", "remove", OTHER],
    ["peer", "approve", OTHER],
    ["policy", "remove", "more"],
  ]) {
    expect(await runCommandInProcess(...unknown, ...on)).toMatchObject({ exitCode: 1, stdout: "" });
  }
}

test("a stopped node's folder needs an identity first, then accepts peers and policies, and a node starts with them", async () => {
  await using folder = await tempDir("peers");
  const id = await runNodeCommand("identity", "--data", folder.path);
  expect(id.exitCode).toBe(0);
  expect(id.stdout).toMatch(/^[0-9a-f]{64}\n$/);
  await tellAll(folder.path);
  const before = await documentsIn(folder.path);
  for (const document of Object.values(before)) expect(document.digest).toBe(documentDigest(document));
  await using node = await startTestNode({ dataDir: folder.path });
  expect(`${node.nodeId}\n`).toBe(id.stdout);
  expect(await runNodeCommand("identity", "--data", folder.path)).toEqual(id);
  expect(await documentsIn(folder.path)).toEqual(before);
  expect(await sendNodeCommand(folder.path, "policy-show", { name: "copies" })).toMatchObject({
    policy: { name: "copies", peers: [PEER], include: ["default"], intervalSeconds: 10 },
    owner: "user",
  });
  const itself = await runNodeCommand("peer", "add", ADDRESS, "--node-id", node.nodeId, "--data", folder.path);
  expect(itself.exitCode).toBe(1);
  expect(itself.stderr).toContain("is this node itself");
});

test.each([
  ["a folder", "a"],
  ["a folder whose path is too long for a socket", join("x".repeat(100), "y".repeat(100))],
])("a running node on %s accepts them through its socket, which others cannot open", async (_name, below) => {
  await using folder = await tempDir("peers");
  const dataDir = join(folder.path, below);
  await mkdir(dataDir, { recursive: true });
  await using node = await startArchiveNode({ dataDir });
  expect((await stat(join(dataDir, "control.sock"))).mode & 0o777).toBe(0o600);
  await tellAll(dataDir);
  await node.kill();
  // The socket still exists, but nothing listens on it.
  expect(await nodeCommandJson("peer", "list", "--data", dataDir)).toEqual([]);
  expect(await nodeCommandJson("policy", "list", "--data", dataDir)).toMatchObject([{ name: "copies" }]);
});

test("peers and policies of the configuration file are read-only, and commands have all options of a SyncPolicy", async () => {
  await using folder = await tempDir("peers");
  const file = join(folder.path, "config.json");
  const peers = [{ nodeID: PEER, name: "Town", endpoints: [BASE] }];
  await writeFile(file, JSON.stringify({ peers, policies: [{ name: "declared", intervalSeconds: 60 }] }));
  await using node = await startTestNode({ args: ["--config", file] });
  const run = (...args: readonly string[]) => runCommandInProcess(...args, "--data", node.dataDir);
  expect(await peersOf(node)).toMatchObject([{ node_id: PEER, name: "Town", admission: "approved" }]);
  for (const args of [
    ["peer", "remove", PEER],
    ["policy", "set", "declared", "--interval", "1h"],
  ]) {
    expect((await run(...args)).stderr).toContain("only in the configuration file");
  }
  await run(
    "policy",
    "add",
    "night",
    "--window",
    "Sat-Sun 22:00-06:00 1Mi",
    "--window",
    "1:00-2:00",
    "--target-copies",
    "4",
  );
  await run("policy", "set", "night", "--schedule", "@daily", "--mode", "DryRun");
  expect((await run("policy", "show", "night")).stdout).toBe(
    "owner: user\n--mode DryRun\n--schedule @daily\n--window Sat,Sun 22:00-06:00 1Mi\n--window 01:00-02:00\n--target-copies 4\n",
  );
  expect((await run("policy", "set", "night", "--schedule", "0 0 30 2 *")).stderr).toContain("matches no future date");
  expect((await run("peer", "set", "town", "--name", "Old town")).stdout).toContain(`peer ${PEER} changed`);
  await writeFile(file, JSON.stringify({ peers: [{ ...peers[0], blocked: true }] }));
  await expect
    .poll(() => peersOf(node), { timeout: 30_000 })
    .toMatchObject([{ name: "Old town", admission: "blocked" }]);
});

test("the trust mode is as given, else by seeds in a new folder, else as before", async () => {
  await using folder = await tempDir("peers");
  const modeAfter = async (...args: readonly string[]) => {
    const node = await startTestNode({ dataDir: folder.path, args });
    await node.stop();
    return (await documentsIn(folder.path)).trust.mode;
  };
  expect(await modeAfter("--seed", ADDRESS)).toBe("Public");
  expect(await modeAfter("--trust", "Private")).toBe("Private");
  expect(await modeAfter("--seed", ADDRESS)).toBe("Private");
});

test.each([
  [["peer", "add", "http://a.example"], "URL"],
  [["peer", "add", "https://a.example", "--node-id", "A"], "not a node id"],
  [["peer", "approve"], "PEER is missing"],
  [["peer", "approve", "5f2d3c9c"], "give the whole node id"],
  [["policy", "add", "p", "--interval", "10"], "--interval"],
  [["policy", "add", "p", "--collection", "../x"], "--collection"],
  [["peer", "lost"], "unknown command"],
])("%j is a usage error", async (args, said) => {
  await using folder = await tempDir("peers");
  const ended = await runCommandInProcess(...args, "--data", folder.path);
  expect([ended.exitCode, ended.stdout]).toEqual([2, ""]);
  expect(ended.stderr).toContain(said);
});

test("the status page and the policy list name a blocked peer, an unknown collection and a deleted file", async () => {
  await using node = await startTestNode();
  const on = ["--data", node.dataDir];
  for (const args of [
    ["peer", "add", ADDRESS, "--node-id", PEER],
    ["policy", "add", "copies"],
    ["policy", "add", "oops", "--collection", "nwes"],
    ["peer", "block", PEER],
  ]) {
    expect(await runCommandInProcess(...args, ...on)).toMatchObject({ exitCode: 0 });
  }
  await using archive = new NodeArchive(node);
  const { bytes, sha256 } = sampleFile({ name: "lost", pages: 1 });
  await archive.upload(bytes);
  await rm(join(node.dataDir, "blobs", "sha256", sha256.slice(0, 2), sha256.slice(2, 4), sha256));
  await runCommandInProcess("verify", ...on);
  const person = await logIn(node);
  const page = async () => (await person.get("/state")).text;
  for (const text of ["The peer 127.0.0.1:9 is blocked.", "this archive lacks: nwes.", "The stored file is missing,"]) {
    await expect.poll(page, { timeout: 20_000 }).toContain(text);
  }
  expect((await runCommandInProcess("policy", "list", ...on)).stdout).toContain("the peer is blocked");
});

test("a command on a stopped node does not drop a file that is not on the volume, as with a bucket", async () => {
  await using folder = await tempDir("peers");
  const dataDir = join(folder.path, "data");
  await mkdir(dataDir);
  await using node = await startArchiveNode({ dataDir });
  await using archive = new NodeArchive(node);
  const { bytes, sha256 } = sampleFile({ name: "elsewhere", pages: 1 });
  await archive.upload(bytes);
  await node.stop();
  const [stored, elsewhere] = [blobPath(join(dataDir, "blobs"), sha256), join(folder.path, sha256)];
  await rename(stored, elsewhere);
  const add = () => runNodeCommand("policy", "add", "copies", "--data", dataDir);
  expect(await add()).toMatchObject({ exitCode: 0, stdout: "policy copies added\n", stderr: "" });
  for (const end of ["", "-wal", "-shm"]) await rm(join(dataDir, `catalog.db${end}`), { force: true });
  expect(await add()).toMatchObject({ exitCode: 1, stderr: expect.stringContaining("start the node") as unknown });
  await rename(elsewhere, stored);
  expect(await add()).toMatchObject({ exitCode: 0 });
});

test("what the commands of a released version wrote is moved to the journal once, and can be changed", {
  tags: "system",
}, async () => {
  await using folder = await tempDir("peers");
  const program = await releasedProgram("d9011c4e");
  const on = ["--data", folder.path];
  for (const args of [
    ["peer", "add", ADDRESS, "--node-id", PEER],
    ["peer", "add", ADDRESS, "--node-id", OTHER],
    ["peer", "block", OTHER],
    ["policy", "add", "older", "--collection", "default"],
    ["policy", "add", "newer", "--peer", PEER],
  ]) {
    await promisify(execFile)(process.execPath, [program, ...args, ...on]);
  }
  await using node = await startArchiveNode({ dataDir: folder.path });
  expect(await peersOf(node)).toMatchObject([
    { node_id: PEER, endpoint: BASE, admission: "approved" },
    { node_id: OTHER, endpoint: BASE, admission: "blocked" },
  ]);
  const names = async () => [
    ...new Set((await sendNodeCommand(folder.path, "policy-list", {})).map(({ name }) => name)),
  ];
  expect(await names()).toEqual(["older", "newer"]);
  for (const args of [
    ["peer", "approve", OTHER],
    ["peer", "remove", PEER],
    ["policy", "remove", "older"],
  ]) {
    expect(await runCommandInProcess(...args, ...on)).toMatchObject({ exitCode: 0 });
  }
  await node.stop();
  expect(await nodeCommandJson("peer", "list", ...on)).toMatchObject([{ node_id: OTHER, admission: "approved" }]);
  expect(await nodeCommandJson("policy", "list", ...on)).toMatchObject([{ name: "newer" }]);
});
