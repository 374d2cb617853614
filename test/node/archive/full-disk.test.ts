/**
 * On a volume without a free byte or inode, a node starts, restricts and deletes. The volume is filled before each step.
 *
 * @module-tag system
 */

import { existsSync } from "node:fs";
import { mkdir, readFile, rm, stat, symlink, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { nodeIdIn } from "../../../node/src/cli/stopped/stopped-identity.ts";
import { blobPath, dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { logIn } from "../../testkit/clients/logged-in.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { NodeArchive, sampleFile } from "../../testkit/clients/uploads.ts";
import { startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { operatedArchive } from "../../testkit/nodes/operated-archive.ts";
import { sourceFolder } from "../../testkit/samples/source-folder.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { smallVolume } from "../../testkit/volumes/small-volume.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const VOLUME_BYTES = 96 * 1024 ** 2;
const SOON = { deadlineMs: 60_000 };
const COLLECTIONS = ["closed", "excluding", "deleted", "file", "page", "offline", "trashed", "open"];
const fileOf = (name: string) => sampleFile({ name, pages: 1 });
const FILES = new Map([...COLLECTIONS, "default"].map((name) => [name, fileOf(name)]));
const urlIn = (name: string): string => FILES.get(name)?.urls[0] ?? "";
const hashIn = (name: string): string => FILES.get(name)?.sha256 ?? "";

async function command(dataDir: string, ...args: readonly string[]): Promise<string> {
  const { exitCode, stdout, stderr } = await runCommandInProcess(...args, "--data", dataDir);
  expect(exitCode, `${args.join(" ")}: ${stderr}`).toBe(0);
  return stdout.trim();
}

test.each(["bytes", "inodes"] as const)(
  "without free %s, restrictions are stored and survive a kill",
  { timeout: 300_000 },
  async (lacking) => {
    using volume = smallVolume(VOLUME_BYTES);
    await using cleanUp = new AsyncDisposableStack();
    const dataDir = join(volume.path, "data");
    const elsewhere = cleanUp.use(await tempDir("full-disk")).path;
    const placed = fileOf("placed");
    const { source } = cleanUp.use(await sourceFolder(placed));
    const configFile = join(elsewhere, "config.json");
    const configure = (access: string) =>
      writeFile(
        configFile,
        JSON.stringify({ collections: [{ name: "default", access }], sources: [source], limits: { reserveBytes: 0 } }),
      );
    const start = async () => {
      const node = cleanUp.use(await startArchiveNode({ dataDir, web: true, args: ["--config", configFile] }));
      const isShown = async (name: string) =>
        (await fetch(`${node.webUrl}/${name}/2020id_/${urlIn(name)}`, { method: "HEAD" })).ok;
      return { node, isShown, archive: cleanUp.use(new NodeArchive(node)) };
    };
    const whileFull = async <T>(step: () => Promise<T>): Promise<T> => {
      await (lacking === "bytes" ? volume.fill(0) : volume.useAllInodes());
      return step();
    };
    const isStored = (name: string) => existsSync(blobPath(dataFiles(dataDir).blobs, hashIn(name)));

    await configure("Public");
    const first = await start();
    for (const name of COLLECTIONS) await command(dataDir, "collection", "add", name);
    for (const [name, { bytes }] of FILES) expect((await first.archive.upload(bytes, name)).status).toBe(201);
    for (const hash of [hashIn("default"), placed.sha256]) await first.archive.searchable(hash);
    await command(dataDir, "token", "create", "guest", "--role", "reader");
    const [token] = JSON.parse(await command(dataDir, "token", "list", "--json")) as { id: string }[];
    const peer = await nodeIdIn(join(elsewhere, "peer"));
    await first.node.stop();

    await whileFull(() => command(dataDir, "withdraw", hashIn("offline"), "--erase", "--collection", "offline"));
    const { node, archive, isShown } = await whileFull(start);
    const person = await whileFull(() => logIn(node));
    const forms = [
      ["/collection", { name: "closed", access: "Private", do: "save" }],
      ["/collection", { name: "excluding", access: "Public", exclude: urlIn("excluding"), do: "save" }],
      ["/collection/delete", { name: "deleted", confirm: "deleted", trash: "false" }],
    ] as const;
    for (const [path, fields] of forms)
      expect(await whileFull(() => person.send("/collection", path, fields)), fields.name).toBe(303);
    await waitUntil("the file of the deleted collection to go", () => !isStored("deleted"), SOON);
    await whileFull(() => command(dataDir, "withdraw-page", urlIn("page"), "--collection", "page", "--reason", "law"));
    await whileFull(() => command(dataDir, "peer", "block", peer));
    await whileFull(() => command(dataDir, "token", "revoke", token?.id ?? ""));
    expect((await whileFull(() => archive.withdraw(hashIn("file"), "file"))).status).toBe(204);
    expect(await archive.search(fileOf("file").word, "file")).toEqual([]);
    expect((await whileFull(() => archive.withdraw(placed.sha256))).status).toBeLessThan(300);
    await whileFull(() => command(dataDir, "withdraw", hashIn("trashed"), "--collection", "trashed", "--trash"));
    await whileFull(() => configure("Private"));
    await waitUntil("the configuration to apply", async () => !(await isShown("default")), SOON);
    await node.kill();

    const last = await whileFull(start);
    for (const name of FILES.keys()) expect(await last.isShown(name), name).toBe(name === "open");
    expect(["offline", "file", "deleted", "trashed"].filter(isStored)).toEqual(["trashed"]);
    expect(await command(dataDir, "token", "list", "--json")).toBe("[]");
    expect(await command(dataDir, "peer", "list")).toMatch(/blocked/i);
    expect(await last.archive.search(fileOf("open").word, "open")).toHaveLength(1);
  },
);

test("a pod starts on a full volume, stores the operator's documents, and refills its reserve later", async () => {
  await using operated = await operatedArchive(1);
  const [member] = operated.members;
  if (member === undefined) throw new Error("there is one member");
  using volume = smallVolume(VOLUME_BYTES);
  const { dataDir } = member.place;
  await symlink(volume.path, dataDir);
  await member.start();
  const reservedBytes = async () => (await stat(join(dataFiles(dataDir).reserve, "space"))).size;
  const before = await reservedBytes();
  await member.place.end();
  await operated.publish({});
  const free = await volume.fill(0);
  await member.start();
  await volume.fill(0);
  await operated.publish({});
  expect(JSON.parse(await readFile(dataFiles(dataDir).federation, "utf8"))).toMatchObject({ sequence: 2 });
  expect(await reservedBytes()).toBeLessThan(before);
  await free();
  await waitUntil("the reserve to be refilled", async () => (await reservedBytes()) === before, SOON);
});

test("a node without a reserve deletes partial downloads to start", async () => {
  using volume = smallVolume(VOLUME_BYTES);
  const dataDir = join(volume.path, "data");
  const { reserve, transfers } = dataFiles(dataDir);
  await (await startArchiveNode({ dataDir })).stop();
  await rm(reserve, { recursive: true });
  await mkdir(transfers, { recursive: true });
  await writeFile(join(transfers, "part"), Buffer.alloc(2 * 1024 ** 2));
  await volume.fill(0);
  await using node = await startArchiveNode({ dataDir });
  await using archive = new NodeArchive(node);
  expect((await archive.get("/readyz")).status).toBe(200);
});
