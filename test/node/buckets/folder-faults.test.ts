/**
 * An archive with its files and backups on a share loses its server, or the share hangs or fills up.
 *
 * @module-tag system
 */
import { randomBytes } from "node:crypto";
import { mkdir, readdir, rename, rm, symlink, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { DRAFTS, MARKER } from "../../../node/src/archive/locations/folders/object-names.ts";
import { splitVolumeProblem } from "../../../node/src/archive/storage/split-volume.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { NodeArchive, sampleFile } from "../../testkit/clients/uploads.ts";
import { startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { BUCKET_WAIT, offloaded } from "../../testkit/nodes/archive-with-bucket.ts";
import { isOnVolume } from "../../testkit/nodes/stored-files.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { fileServer } from "../../testkit/volumes/file-server.ts";
import { smallVolume } from "../../testkit/volumes/small-volume.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const LONG = { timeout: 300_000 };
/** Large enough to be evicted. */
const fileOf = (name: string) => sampleFile({ name, pages: 80 });
const backupTo = (folder: string) => ({ backup: { destination: { folder }, schedule: "0 0 29 2 *" } });

async function serverWith(config: object, cleanUp: AsyncDisposableStack) {
  const { path } = cleanUp.use(await tempDir("server"));
  const [dataDir, file] = [join(path, "data"), join(path, "config.json")];
  await mkdir(dataDir);
  await writeFile(file, JSON.stringify({ name: "library", ...config }));
  const command = (...args: readonly string[]) => runCommandInProcess(...args, "--data", dataDir);
  return {
    dataDir,
    command,
    succeed: async (...args: readonly string[]) => expect(await command(...args)).toMatchObject({ exitCode: 0 }),
    reports: (text: string) =>
      waitUntil(text, async () => (await command("status", "--json")).stdout.includes(text), BUCKET_WAIT),
    start: async () => {
      const node = cleanUp.use(await startArchiveNode({ dataDir, args: ["--config", file] }));
      const archive = cleanUp.use(new NodeArchive(node));
      return { node, archive, replay: async (url = "") => (await archive.get(`/default/2026id_/${url}`)).status };
    },
  };
}

test(
  "a lost server returns from the backups in a folder, and a page that was taken down stays hidden",
  LONG,
  async () => {
    await using cleanUp = new AsyncDisposableStack();
    const [folder, safe] = [cleanUp.use(await tempDir("share")).path, cleanUp.use(await tempDir("safe")).path];
    const config = { ...backupTo(folder), restoreFrom: { folder }, restoreIfPresent: true };
    const key = [join(safe, "identity.pem"), "--passphrase-file", join(safe, "passphrase")];
    await writeFile(join(safe, "passphrase"), randomBytes(12).toString("hex"));
    const { bytes, sha256, word, urls } = sampleFile({ name: "news", pages: 2 });
    const [shown, hidden = ""] = urls;

    expect((await runCommandInProcess("folder", "init", folder)).stdout).toContain("is now initialized");
    const lost = await serverWith(config, cleanUp);
    const first = await lost.start();
    await first.archive.upload(bytes);
    await lost.succeed("identity", "export", ...key);
    await lost.succeed("backup");
    await lost.succeed("withdraw-page", hidden, "--collection", "default", "--reason", "law");
    const isSaved = async () =>
      (await readdir(folder, { recursive: true })).some((name) => name.endsWith("restrictions.ndjson"));
    await waitUntil("the takedown to be saved", isSaved, BUCKET_WAIT);
    await first.node.kill();
    await rm(lost.dataDir, { recursive: true });

    const next = await serverWith(config, cleanUp);
    await next.succeed("identity", "import", ...key);
    await rename(join(folder, MARKER), join(safe, MARKER));
    await expect(next.start()).rejects.toThrow(/mount the share that has the backups.*start the archive empty/);
    await rename(join(safe, MARKER), join(folder, MARKER));
    const { node, archive, replay } = await next.start();
    expect(node.nodeId).toBe(first.node.nodeId);
    expect([await replay(shown), await replay(hidden)]).toEqual([200, 404]);
    await archive.searchable(sha256);
    expect(await archive.search(word)).toEqual([shown]);
    await next.succeed("backup");
    await next.succeed("restore", "--from-folder", folder);
  },
);

test("with files and backups in folders, a drill, a recovery and a restore from the snapshot work", LONG, async () => {
  await using cleanUp = new AsyncDisposableStack();
  const [folder, files] = [cleanUp.use(await tempDir("backups")).path, cleanUp.use(await tempDir("files")).path];
  for (const path of [folder, files]) await runCommandInProcess("folder", "init", path);
  const objectStore = { folder: files, freePercent: 100 };
  const config = { ...backupTo(folder), objectStore, restoreFrom: { folder }, restoreIfPresent: true };
  const [file, deleted] = [fileOf("kept"), sampleFile({ name: "deleted", pages: 2 })];
  const lost = await serverWith(config, cleanUp);
  const first = await lost.start();
  await lost.succeed("collection", "add", "town", "--access", "Public");
  await first.archive.upload(deleted.bytes, "town");
  await first.archive.upload(file.bytes);
  await first.archive.searchable(file.sha256);
  await offloaded(lost.dataDir, file);
  await lost.succeed("backup");
  await lost.succeed("backup", "drill");
  await lost.succeed("withdraw-page", deleted.urls[1] ?? "", "--collection", "town", "--reason", "law");
  await lost.succeed("collection", "remove", "town", "--erase");
  await offloaded(lost.dataDir, deleted);
  await lost.succeed("backup");
  await lost.succeed("collection", "recover", "town");
  await lost.succeed("backup");
  await first.node.kill();

  const next = await serverWith(config, cleanUp);
  await rename(join(lost.dataDir, "keys"), join(next.dataDir, "keys"));
  const { node, archive, replay } = await next.start();
  expect(await replay(file.urls[0])).toBe(200);
  expect(await Promise.all(deleted.urls.map((url) => archive.get(`/town/2026id_/${url}`)))).toMatchObject([
    { status: 200 },
    { status: 404 },
  ]);
  await archive.searchable(file.sha256);
  expect(node.log()).toContain("restored the full-text index from the snapshot");
  expect(isOnVolume(next.dataDir, file)).toBe(false);
});

test("a share that is new, full or hangs is reported, stops nothing else, and loses nothing", LONG, async () => {
  await using cleanUp = new AsyncDisposableStack();
  const disk = cleanUp.use(smallVolume(8 * 1024 ** 2));
  const share = cleanUp.use(await fileServer(disk.path, "rw"));
  const config = { ...backupTo(share.path), objectStore: { folder: share.path, freePercent: 100 } };
  const { dataDir, command, succeed, reports, start } = await serverWith(config, cleanUp);
  const [sent, early, late] = [fileOf("sent"), fileOf("early"), fileOf("late")];
  const { node, archive, replay } = await start();
  await reports(`has no file ${MARKER}`);
  expect(await readdir(disk.path)).toEqual([]);
  await succeed("folder", "init", "--for", "files");

  // The share has this file, as if it had been sent earlier.
  await mkdir(join(disk.path, "warcs", node.nodeId), { recursive: true });
  await writeFile(join(disk.path, "warcs", node.nodeId, sent.sha256), sent.bytes);
  const free = await disk.fill(8_192);
  for (const { bytes } of [early, sent]) expect((await archive.upload(bytes)).status).toBe(201);
  await offloaded(dataDir, sent);
  await reports("is full");
  expect((await command("backup")).stderr).toContain(`the folder ${share.path} is full`);
  expect(isOnVolume(dataDir, early)).toBe(true);
  await free();
  await offloaded(dataDir, early);
  expect(await readdir(join(disk.path, DRAFTS))).toEqual([]);

  using paused = new DisposableStack();
  paused.use(share.pause());
  const waiting = Promise.all([command("backup"), ...early.urls.slice(0, 8).map((url) => replay(url))]);
  await reports("folder-unresponsive");
  expect((await archive.upload(late.bytes)).status).toBe(201);
  await archive.searchable(late.sha256);
  expect(await replay(late.urls[0])).toBe(200);
  const [backup, ...statuses] = await waiting;
  expect(backup.stderr).toContain("does not respond");
  expect(new Set(statuses)).toEqual(new Set([503]));
  process.kill(node.pid, "SIGTERM");
  expect(await node.exited).toBe(0);

  const again = await start();
  expect(await again.replay(late.urls[0])).toBe(200);
  paused.dispose();
  await offloaded(dataDir, late);
  expect(await again.replay(early.urls[0])).toBe(200);
  await succeed("backup");
});

test("a missing share is one problem, which ends by itself when the share is back", LONG, async () => {
  await using cleanUp = new AsyncDisposableStack();
  const folder = cleanUp.use(await tempDir("share")).path;
  await runCommandInProcess("folder", "init", folder);
  const { command, succeed, reports, start } = await serverWith(backupTo(folder), cleanUp);
  const problems = async () => (await command("status", "--json")).stdout.match(/(?<="code": ?")backup-[\w-]+/g) ?? [];
  const { bytes, urls } = sampleFile({ name: "news", pages: 2 });
  await (await start()).archive.upload(bytes);
  await succeed("backup");
  await rm(join(folder, MARKER));
  await succeed("withdraw-page", urls[0] ?? "", "--collection", "default", "--reason", "law");
  await reports("Folder for backups");
  expect((await command("backup")).stderr).toContain("mount its share");
  expect(await problems()).toEqual(["backup-bucket-unusable"]);
  await writeFile(join(folder, MARKER), "");
  await waitUntil("the next backup", async () => (await problems()).length === 0, BUCKET_WAIT);
});

test("blobs/ on another mount is reported at start, but a link within the volume is not", LONG, async () => {
  await using cleanUp = new AsyncDisposableStack();
  const share = cleanUp.use(smallVolume(1024 ** 2));
  const { dataDir, start, reports } = await serverWith({}, cleanUp);
  await symlink(share.path, join(dataDir, "blobs"));
  const { archive } = await start();
  await reports("volume-split");
  expect((await archive.upload(fileOf("one").bytes)).status).toBe(503);

  await mkdir(join(dataDir, "../beside/sha256"), { recursive: true });
  await rm(join(dataDir, "blobs"));
  await symlink("../beside", join(dataDir, "blobs"));
  expect(await splitVolumeProblem(dataDir)).toBeUndefined();
});
