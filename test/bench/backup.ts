/**
 * Bench `backup`: the processor time of a first backup into a folder, and of its restore on an empty volume, next to restic with
 * the same files. `BENCH_BACKUP_PAGES` sets the number of real pages in the smaller archives.
 */
import { existsSync } from "node:fs";
import { mkdir, readdir, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { initializeFolder } from "../../node/src/archive/bucket/open-bucket.ts";
import { dataFiles } from "../../node/src/platform/config/data-files.ts";
import { CACHE } from "../../tools/cluster/cache-folder.mjs";
import { output } from "../../tools/scripts/command.mjs";
import { runCommandInProcess } from "../testkit/clients/node-command.ts";
import { NodeArchive, sha256Of } from "../testkit/clients/uploads.ts";
import { type ArchiveNodeProcess, startArchiveNode } from "../testkit/nodes/archive-node-process.ts";
import { gzipEach } from "../testkit/samples/warc-builder.ts";
import { tempDir } from "../testkit/temp-dir.ts";
import { waitUntil } from "../testkit/wait-until.ts";
import { openOriginals } from "./corpus/originals.ts";
import { realCaptures, recordsOf } from "./corpus/pages.ts";
import { descendantsProcessorMs } from "./processes.ts";
import { untilIdle } from "./replay.ts";
import { selected } from "./selected.ts";
import { digestsIn } from "./sync/files.ts";
import { table } from "./table.ts";

const PAGES = Number(process.env["BENCH_BACKUP_PAGES"] ?? 160);
const ARCHIVES = {
  few: { pages: PAGES, pagesPerFile: PAGES / 4 },
  "few-large": { pages: 10 * PAGES, pagesPerFile: (10 * PAGES) / 4 },
  many: { pages: PAGES, pagesPerFile: 2 },
  "many-large": { pages: 10 * PAGES, pagesPerFile: 2 },
};
const RESTIC = join(CACHE, "restic-0.18.1");
const NEVER = "0 0 29 2 *";
const WAIT = { deadlineMs: 600_000, everyMs: 10 };

type Shape = (typeof ARCHIVES)[keyof typeof ARCHIVES];

export async function run(): Promise<void> {
  if (!existsSync(join(RESTIC, "bin/restic")))
    await output("micromamba", [
      "create",
      "-qy",
      "-p",
      RESTIC,
      "--override-channels",
      "-c",
      "conda-forge",
      "restic=0.18.1",
    ]);
  const rows: (readonly number[])[] = [];
  for (const name of selected("BENCH_BACKUP_ARCHIVES", Object.keys(ARCHIVES) as (keyof typeof ARCHIVES)[]))
    rows.push(await measure(ARCHIVES[name]));
  const restore = ["restore of files", "restic", "then replay", "then search"];
  console.log(table(["files", "MB", "backup", "restic", ...restore, "empty start"], rows));
}

/** The function gives the processor seconds that the programs of this process have used since its last call. */
function stopwatch(): () => Promise<number> {
  let lastMs = 0;
  return async () => {
    const beforeMs = lastMs;
    lastMs = await descendantsProcessorMs(process.pid);
    return (lastMs - beforeMs) / 1_000;
  };
}

const lap = stopwatch();

async function measure(shape: Shape): Promise<readonly number[]> {
  await using temp = await tempDir("bench-backup");
  const [dataDir, folder, config] = [join(temp.path, "data"), join(temp.path, "share"), join(temp.path, "config.json")];
  const { blobs, journal } = dataFiles(dataDir);
  await mkdir(folder);
  await initializeFolder(folder, AbortSignal.timeout(WAIT.deadlineMs));
  const start = async (settings: object) => {
    await writeFile(config, JSON.stringify(settings));
    return startArchiveNode({ dataDir, args: ["--config", config], readyMs: WAIT.deadlineMs });
  };
  await lap();
  await using original = await start({ backup: { destination: { folder }, schedule: NEVER } });
  const emptyStart = await lap();
  const sizes = await fill(original, shape);
  const hashes = [...sizes.keys()];
  await lap();
  const { exitCode, stderr } = await runCommandInProcess("backup", "--data", dataDir);
  if (exitCode !== 0) throw new Error(stderr);
  const backup = await lap();
  await original.stop();
  const restic = await measureRestic(blobs, temp.path);
  for (const name of await readdir(dataDir)) if (name !== "keys") await rm(join(dataDir, name), { recursive: true });
  const restoring = start({ restoreFrom: { folder } });
  // A restore puts the journal in place last.
  await Promise.race([restoring, waitUntil("the journal", async () => existsSync(journal), WAIT)]);
  const files = await lap();
  await using restored = await restoring;
  const replay = await lap();
  await using api = new NodeArchive(restored);
  for (const hash of hashes.toReversed()) await api.searchable(hash);
  const search = await lap();
  if ((await digestsIn(blobs)) !== hashes.toSorted().join("\n")) throw new Error("the restored files differ");
  const bytes = sizes.values().reduce((sum, size) => sum + size, 0);
  return [hashes.length, bytes / 1e6, backup, restic.backup, files, restic.restore, replay, search, emptyStart];
}

/** @returns the sizes of the files by hash, when the node is idle again */
async function fill(node: ArchiveNodeProcess, { pages, pagesPerFile }: Shape): Promise<ReadonlyMap<string, number>> {
  await using api = new NodeArchive(node);
  const originals = await openOriginals();
  const sizes = new Map<string, number>();
  for (let page = 0; page < pages; page += pagesPerFile) {
    const file = gzipEach(realCaptures(originals, page, page + pagesPerFile).flatMap((one) => recordsOf(one)));
    const { status, text } = await api.upload(file);
    if (status !== 201) throw new Error(text);
    sizes.set(sha256Of(file), file.length);
  }
  for (const hash of sizes.keys()) await api.searchable(hash);
  await untilIdle(node.pid);
  return sizes;
}

/** With its defaults, so it also derives a key, compresses and encrypts. */
async function measureRestic(files: string, temp: string): Promise<Record<"backup" | "restore", number>> {
  const password = join(temp, "password");
  await writeFile(password, "bench");
  const options = ["--repo", join(temp, "restic"), "--password-file", password, "--cache-dir", join(temp, "cache")];
  const restic = async (...args: readonly string[]): Promise<number> => {
    await output(join(RESTIC, "bin/restic"), [...options, ...args]);
    return lap();
  };
  await restic("init");
  return {
    backup: await restic("backup", files),
    restore: await restic("restore", "latest", "--target", join(temp, "restored")),
  };
}
