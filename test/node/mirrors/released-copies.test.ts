/**
 * Audit results and promises that a release has stored, after an upgrade.
 *
 * @module-tag system
 */
import { execFile } from "node:child_process";
import { randomBytes } from "node:crypto";
import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { blobPath, dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { releasedProgram } from "../../../tools/cluster/released-program.mjs";
import { NodeArchive, sampleFile } from "../../testkit/clients/uploads.ts";
import { SYNC_TIMEOUT_MS, SyncNode } from "../../testkit/federation/sync-nodes.ts";
import { freePort } from "../../testkit/free-port.ts";
import { tempDir } from "../../testkit/temp-dir.ts";

const SKIPPING_CLOCK = new URL("../../testkit/clocks/hasty-clock.mjs?monotonic=660", import.meta.url);
const POLL = { timeout: SYNC_TIMEOUT_MS, interval: 200 };
const collection = "default";

async function restart(node: SyncNode, program: string | undefined, whileStopped?: () => Promise<void>): Promise<void> {
  await node.end();
  await whileStopped?.();
  node.program = program;
  await node.start();
}

test("an upgrade keeps audits and promises", { timeout: 600_000 }, async () => {
  await using cleanUp = new AsyncDisposableStack();
  const folder = cleanUp.use(await tempDir("released-copies")).path;
  const release = await releasedProgram("9619e632");
  const [sound, promised] = [sampleFile({ name: "sound", pages: 1 }), sampleFile({ name: "promised", pages: 1 })];
  const rotten = sampleFile({ name: "rotten", pages: 1, padding: randomBytes(3 * 1024 ** 2) });
  const startReleased = async (name: string): Promise<SyncNode> => {
    const env = { NODE_OPTIONS: `--import=${SKIPPING_CLOCK.href}` };
    const node = cleanUp.adopt(new SyncNode(join(folder, name), await freePort(), [], env), (one) => one.end());
    await restart(node, release);
    await using api = new NodeArchive(node.node);
    for (const { bytes, sha256 } of [sound, promised, rotten]) {
      await api.upload(bytes);
      await api.searchable(sha256);
    }
    return node;
  };
  const [archive, partner] = [await startReleased("archive"), await startReleased("partner")];
  const path = blobPath(dataFiles(partner.dataDir).blobs, rotten.sha256);
  await restart(partner, release, () => writeFile(path, Buffer.alloc(rotten.bytes.length)));
  await Promise.all([archive.addPeer(partner), partner.addPeer(archive)]);
  for (const node of [archive, partner])
    await node.ask("policy-add", { name: "one", intervalSeconds: 60, replication: { minCopies: 1 } });
  const freeing = ["free", promised.sha256, "--collection", collection];
  const free = (node: SyncNode) => node.command(...freeing);
  const expectPartner = (members: object) =>
    expect
      .poll(async () => (await archive.ask("copies-show", { collection })).holders[1], POLL)
      .toMatchObject({ state: "current", ...members });
  await promisify(execFile)(release, [...freeing, "--data", partner.dataDir]);
  await expectPartner({ verified: { files: 2 } });
  // The first audit is due after ten minutes.
  process.kill(archive.process.pid, "SIGUSR2");
  const audited = { verified: { files: 1 }, audits: { confirmed: { files: 1 }, failedFiles: 1 } };
  await expectPartner(audited);

  await restart(partner, undefined);
  await restart(archive, undefined);
  await expectPartner(audited);
  await restart(partner, undefined, () => writeFile(path, rotten.bytes));
  await archive.ask("copies-verify", { collection });
  await expectPartner({ verified: { files: 2 }, audits: { confirmed: { files: 2 }, failedFiles: 0 } });
  await expect(free(archive)).rejects.toThrow("promised");

  await restart(archive, undefined, () => rm(dataFiles(archive.dataDir).wanted));
  await expect(free(archive)).rejects.toThrow("promised");
});
