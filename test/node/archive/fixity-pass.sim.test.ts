/**
 * The fixity pass of whole nodes.
 *
 * @module-tag system
 */
import { randomBytes } from "node:crypto";
import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { blobPath, dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { NodeArchive, type SampleFile, sampleFile } from "../../testkit/clients/uploads.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import type { SyncNode } from "../../testkit/federation/sync-nodes.ts";
import { archiveMembers } from "../../testkit/nodes/archive-members.ts";
import { world } from "../../testkit/simulation/world.ts";
import { tempDir } from "../../testkit/temp-dir.ts";

const COMPLETED = "archivestream_fixity_last_complete_timestamp_seconds";
const CHECKED = "archivestream_fixity_checked_ratio";
const DAMAGED = "archivestream_damaged_files";

const sample = (name: string, bytes = 100) => sampleFile({ name, pages: 1, padding: randomBytes(bytes) });
const problemsOf = async (place: SyncNode) => (await place.ask("status", {})).problems.map(({ code }) => code);

function damage({ dataDir }: SyncNode, { bytes, sha256 }: SampleFile): Promise<void> {
  const changed = Buffer.from(bytes);
  changed.writeUInt8(changed.readUInt8(changed.length - 60) ^ 1, changed.length - 60);
  return writeFile(blobPath(dataFiles(dataDir).blobs, sha256), changed);
}

test("a node that restarts ten times during one pass, once with a new catalog, finds damage in its newest file", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { archive } = await MirrorArchive.startAll(cleanUp, "archive");
  const { place } = archive;
  // The newest file is the last one in every order. The pass takes half a second, and no run has that much time for it.
  const files = Array.from({ length: 30 }, (_, number) => sample(`file${number}`, 560_000));
  files.sort((one, other) => (one.sha256 < other.sha256 ? -1 : 1));
  await archive.upload("default", ...files);
  await world.pass("10s");
  let checked = 0;
  for (let restarts = 0; restarts < 10; restarts += 1) {
    await world.skip("10m", "0.02s");
    await archive.restart(async () => {
      if (restarts !== 5) return;
      expect(await runCommandInProcess("rebuild", "--data", place.dataDir)).toMatchObject({ exitCode: 0 });
    });
    await world.pass("10s");
    if (restarts === 5) await damage(place, files.at(-1)!);
    expect(await place.metric(CHECKED)).toBeGreaterThan(checked);
    checked = await place.metric(CHECKED);
    expect([await place.metric(COMPLETED), await place.metric(DAMAGED)]).toEqual([0, 0]);
  }
  await world.skip("10m", "0.42s");
  expect((await archive.api.get("/api/v1/damaged-files")).text).toContain(files.at(-1)!.sha256);
  expect(await place.metric(COMPLETED)).toBeCloseTo(Date.now() / 1_000, -1);
});

test("while the files cannot be reached, no pass is complete, and the problem appears and ends", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const share = cleanUp.use(await tempDir("files"));
  const marker = join(share.path, "archive-folder.txt");
  await writeFile(marker, "");
  const { archive } = await MirrorArchive.startAll(cleanUp, "archive");
  const { place } = archive;
  await archive.restart(() => archive.configure({ objectStore: { folder: share.path, freePercent: 100 } }));
  await archive.upload("default", sample("fern", 700_000));
  await world.pass("1m");
  await world.skip("10m");
  const completed = await place.metric(COMPLETED);
  expect(completed).toBeGreaterThan(0);

  await rm(marker);
  await world.skip("31d", "1m");
  expect(await problemsOf(place)).not.toContain("fixity-overdue");
  await world.skip("30d", "1m");
  await archive.restart();
  expect(await problemsOf(place)).toContain("fixity-overdue");
  expect(await place.metric('archivestream_node_problems{code="fixity-overdue",severity="error"}')).toBe(1);
  expect([await place.metric(COMPLETED), await place.metric(DAMAGED)]).toEqual([completed, 0]);

  await writeFile(marker, "");
  await world.skip("10m", "1m");
  await world.skip("1h", "1m");
  expect(await problemsOf(place)).not.toContain("fixity-overdue");
  expect(await place.metric(COMPLETED)).toBeGreaterThan(completed);
});

test("a read replica finds damage on its own volume, and repairs it from the primary", async () => {
  await using members = await archiveMembers(2);
  await using api = new NodeArchive(await members.startNewPrimary());
  const file = sample("moss");
  await api.upload(file.bytes);
  const replica = members.places[1]!;
  await replica.start();
  await world.pass("10s");
  await damage(replica, file);
  await world.skip("10m", "10s");
  expect((await replica.storedFile(file.sha256)).equals(file.bytes)).toBe(true);
  expect(await replica.metric(COMPLETED)).toBeGreaterThan(0);
});
