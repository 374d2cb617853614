/**
 * This version continues on the folders and translations of a release, and restores them on a new server.
 *
 * @module-tag system
 * @module-tag gate
 */
import { mkdir, rename, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { releasedProgram } from "../../../tools/cluster/released-program.mjs";
import { releasesSince } from "../../../tools/cluster/releases.mjs";
import { output } from "../../../tools/scripts/command.mjs";
import { sendNodeCommand } from "../../testkit/clients/running-node.ts";
import { NodeArchive, sampleFile } from "../../testkit/clients/uploads.ts";
import { startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { offloaded } from "../../testkit/nodes/archive-with-bucket.ts";
import { tempDir } from "../../testkit/temp-dir.ts";

/** Large enough to leave the volume. */
const file = sampleFile({ name: "news", pages: 80 });
const [shown, hidden = ""] = file.urls;

test.each(releasesSince("f827afeb"))("files, backups and translations of %s stay usable", async (commit) => {
  await using folder = await tempDir("released-folders");
  const pathOf = (name: string) => join(folder.path, name);
  const [backups, files, old, next] = [pathOf("backups"), pathOf("files"), pathOf("old"), pathOf("next")];
  const program = await releasedProgram(commit);
  const runReleased = (...words: string[]) => output(process.execPath, [program, ...words]);
  for (const path of [backups, files, next]) await mkdir(path);
  for (const path of [backups, files]) await runReleased("folder", "init", path);
  const config = {
    name: "library",
    backup: { destination: { folder: backups }, schedule: "0 0 29 2 *" },
    objectStore: { folder: files, freePercent: 100 },
    restoreFrom: { folder: backups },
    restoreIfPresent: true,
  };
  await writeFile(pathOf("config.json"), JSON.stringify(config));
  const args = ["--config", pathOf("config.json")];
  {
    await using node = await startArchiveNode({ program, dataDir: old, args });
    await using archive = new NodeArchive(node);
    await archive.upload(file.bytes);
    await archive.searchable(file.sha256);
    await offloaded(old, file);
    await sendNodeCommand(old, "translation-set", { language: "fr", catalog: '{"layout.search": "Chercher"}' });
    await runReleased("withdraw-page", hidden, "--collection", "default", "--reason", "law", "--data", old);
    await runReleased("backup", "--data", old);
  }
  const expectEverything = async (dataDir: string) => {
    await using node = await startArchiveNode({ dataDir, args });
    await using archive = new NodeArchive(node);
    const pages = await Promise.all([shown, hidden].map((url) => archive.get(`/default/2026id_/${url}`)));
    expect(pages.map(({ status }) => status)).toEqual([200, 404]);
    expect((await sendNodeCommand(dataDir, "translation-export", { language: "fr" })).catalog).toContain("Chercher");
  };
  await expectEverything(old);
  await rename(join(old, "keys"), join(next, "keys"));
  await expectEverything(next);
});
