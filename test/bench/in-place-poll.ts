/**
 * Bench `in-place-poll`: what a check of a folder with a million files costs. It calls the listing of a source directly,
 * and marks the files as indexed instead of reading them.
 */
import { closeSync, ftruncateSync, futimesSync, mkdirSync, openSync, renameSync, statSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { InPlaceFiles } from "../../node/src/archive/locations/in-place/in-place-files.ts";
import { KnownFiles } from "../../node/src/features/collect/sources/in-place/known-files.ts";
import { scan } from "../../node/src/features/collect/sources/in-place/scan.ts";
import { tempDir } from "../testkit/temp-dir.ts";
import { table } from "./table.ts";

const FILES = Number(process.env["BENCH_POLL_FILES"] ?? 1_000_000);
const PER_FOLDER = 1_000;
/** A folder that has just changed is listed again. */
const SETTLE_MS = 4_000;

function createFile(path: string): void {
  const file = openSync(path, "w");
  ftruncateSync(file, 1_000_000);
  futimesSync(file, 1, 1);
  closeSync(file);
}

export async function run(): Promise<void> {
  await using temp = await tempDir("in-place-poll");
  const folder = join(temp.path, "warcs");
  for (let id = 0; id < FILES; id += 1) {
    const inner = join(folder, `crawl-${Math.floor(id / PER_FOLDER)}`);
    if (id % PER_FOLDER === 0) mkdirSync(inner, { recursive: true });
    createFile(join(inner, `ARCHIVE-20200101000000-${id}.warc.gz`));
  }
  await delay(SETTLE_MS);
  await using files = new InPlaceFiles(join(temp.path, "in-place.db"));
  const known = new KnownFiles(files, "bench");
  const site = { from: { folder } };
  known.register(site, "default");
  const rows: (string | number)[][] = [];
  const measure = async (name: string, isThorough: boolean): Promise<void> => {
    const [beganMs, usage] = [performance.now(), process.cpuUsage()];
    await scan({
      file: files.file,
      source: known.id,
      site,
      collection: "default",
      isThorough,
      progress: new Int32Array(1),
    });
    const { user, system } = process.cpuUsage(usage);
    rows.push([name, (user + system) / 1e6, (performance.now() - beganMs) / 1e3, known.totals.pending.files]);
  };
  await measure("first listing", true);
  files.database.exec("UPDATE files SET state = 'indexed'");
  await measure("unchanged", false);
  await measure("unchanged, looking at every file", true);
  createFile(join(folder, "crawl-0", "new.warc.gz"));
  await measure("one new file", false);
  renameSync(join(folder, "crawl-1"), join(folder, "renamed"));
  await measure(`a folder of ${PER_FOLDER} files renamed`, false);
  console.log(table(["check", "processor s", "elapsed s", "files to read"], rows));
  console.log(`\n${FILES} files; database: ${Math.round(statSync(files.file).size / 1e6)} MB`);
}
