/**
 * A custodian with a read replica keeps a private collection. Nothing there shows it or changes it.
 *
 * @module-tag system
 */
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { readNodeKeys } from "../../../node/src/federation/identity/key-files.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { addPeer, sendNodeCommand } from "../../testkit/clients/running-node.ts";
import { NodeArchive, sampleFile } from "../../testkit/clients/uploads.ts";
import { archiveMembers } from "../../testkit/nodes/archive-members.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const DEADLINE_MS = 240_000;
const file = sampleFile({ name: "secret", pages: 1 });

test("a dark copy is closed on every member of the custodian", { tags: "full", timeout: DEADLINE_MS }, async () => {
  await using dir = await tempDir("dark-copy");
  await using members = await archiveMembers(2);
  const { nodeId } = await readNodeKeys(members.keys);
  const ownerConfig = join(dir.path, "config.json");
  await writeFile(
    ownerConfig,
    JSON.stringify({ collections: [{ name: "news", access: "Private", custodians: [nodeId] }] }),
  );
  await using owner = await startTestNode({ args: ["--config", ownerConfig] });
  await using atOwner = new NodeArchive(owner);
  await atOwner.upload(file.bytes, "news");
  const added = {
    peers: [{ nodeID: owner.nodeId, endpoints: [`${owner.url}/api/v1/federation`] }],
    mirrors: [{ name: "dark", peer: owner.nodeId, collection: "news" }],
  };
  const config = JSON.parse(await readFile(members.configFile, "utf8")) as object;
  await writeFile(members.configFile, JSON.stringify({ ...config, ...added }));
  const primary = await members.startNewPrimary();
  await addPeer(owner, { url: primary.url, nodeId });
  await members.places[1]?.start();

  const token = (await readFile(members.tokenFile, "utf8")).trim();
  for (const place of members.places) {
    await using archive = new NodeArchive({ ...place.node, token });
    const hasFile = async () => /dark copy.*1 file/s.test((await archive.get("/dark/")).text);
    await waitUntil("the file to arrive", hasFile, { deadlineMs: DEADLINE_MS / 2 });
    expect(await place.storedFile(file.sha256)).toEqual(file.bytes);
    const paths = [
      `/dark/2026id_/${file.urls[0]}`,
      `/_thumbnails/dark/20260102030405?url=${file.urls[0]}`,
      `/api/v1/collections/dark/warcs/${file.sha256}/content`,
      `/api/v1/federation/blob/${file.sha256}`,
      `/api/v1/members/files/${file.sha256}`,
    ];
    const statuses = await Promise.all(paths.map(async (path) => (await archive.get(path)).status));
    expect(statuses).toEqual([404, 404, 404, 404, 401]);
  }

  const target = { collection: "dark", hash: file.sha256 };
  const page = { collection: "dark", address: "example.org", reason: "a test", tellReaders: true };
  await expect(sendNodeCommand(primary.dataDir, "withdraw", { ...target, erase: true })).rejects.toThrow("is a mirror");
  await expect(sendNodeCommand(primary.dataDir, "withdraw-page", page)).rejects.toThrow("is a mirror");
  const crawl = { seed: `${owner.webUrl}/`, collection: "dark" };
  await expect(sendNodeCommand(primary.dataDir, "crawl-start", crawl)).rejects.toThrow("mirror");
  await members.places[0]?.end();
  const stopped = await runCommandInProcess(
    "withdraw",
    file.sha256,
    "--erase",
    "--collection",
    "dark",
    "--data",
    primary.dataDir,
  );
  expect(stopped.stderr).toContain("is a mirror");
});
