/**
 * The files, captures, text and withdrawals of every release open in the current version.
 *
 * @module-tag system
 * @module-tag gate
 */
import { join } from "node:path";
import { expect, test } from "vitest";
import { releasedProgram } from "../../../tools/cluster/released-program.mjs";
import { RELEASES, releasesSince } from "../../../tools/cluster/releases.mjs";
import { NodeArchive, sampleFile } from "../../testkit/clients/uploads.ts";
import { startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { tempDir } from "../../testkit/temp-dir.ts";

const kept = sampleFile({ name: "kept", pages: 3 });
const gone = sampleFile({ name: "gone", pages: 1 });

for (const commit of RELEASES) {
  const canWithdraw = releasesSince("6c026ec4").includes(commit);
  // `released-data.test.ts` opens these and more of the later releases.
  const tags = releasesSince("9619e632").includes(commit) ? ["full"] : [];
  test(`what ${commit} stored opens completely, and stays withdrawn`, { tags, timeout: 600_000 }, async () => {
    const program = await releasedProgram(commit);
    await using folder = await tempDir("released-files");
    const dataDir = join(folder.path, "data");
    await using former = await startArchiveNode({ program, dataDir });
    {
      await using archive = new NodeArchive(former);
      for (const { bytes } of [kept, gone]) expect((await archive.upload(bytes)).status).toBe(201);
      await archive.searchable(gone.sha256);
      if (canWithdraw) expect((await archive.withdraw(gone.sha256)).status).toBe(204);
    }
    await former.stop();
    await using node = await startArchiveNode({ dataDir });
    await using archive = new NodeArchive(node);
    expect(node.nodeId).toBe(former.nodeId);
    const hashes = [kept.sha256, ...(canWithdraw ? [] : [gone.sha256])];
    expect((await archive.hashes()).toSorted()).toEqual(hashes.toSorted());
    for (const url of kept.urls) expect(await archive.cdx(url)).toHaveLength(1);
    await archive.searchable(kept.sha256);
    expect(await archive.search(kept.word)).toHaveLength(3);
    expect(await archive.search(gone.word)).toHaveLength(canWithdraw ? 0 : 1);
    expect((await archive.upload(gone.bytes)).status).toBe(canWithdraw ? 409 : 200);
  });
}
