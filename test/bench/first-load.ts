/** Bench `first-load`: from adding a folder whose files stay in place until all captures are served, next to `cdxj-indexer`. */
import { execFile } from "node:child_process";
import { mkdir, readdir, readFile, stat, utimes, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { PYTHON_PINS, pythonEnv } from "../interop/python-env.ts";
import { inPlaceNode } from "../testkit/in-place-node.ts";
import { tempDir } from "../testkit/temp-dir.ts";
import { waitUntil } from "../testkit/wait-until.ts";
import { crawledFile } from "./crawled-files.ts";
import { processorMs } from "./processes.ts";
import { table } from "./table.ts";

const FILES = Number(process.env["BENCH_LOAD_FILES"] ?? 16);
const CAPTURES_PER_FILE = 8_000;
const WAIT = { deadlineMs: 3_600_000, everyMs: 100 };

interface Measured {
  readonly captures: number;
  readonly elapsedMs: number;
  readonly usedMs: number;
}

export async function run(): Promise<void> {
  await using temp = await tempDir("first-load");
  const folder = process.env["BENCH_LOAD_DIR"] ?? (await generate(join(temp.path, "warcs")));
  const files = (await readdir(folder)).map((name) => join(folder, name));
  const bytes = (await Promise.all(files.map((file) => stat(file)))).reduce((sum, { size }) => sum + size, 0);
  const peer = await indexWithPeer(files, join(temp.path, "index.cdxj"));
  const own = await load(folder);
  const rate = ({ captures, elapsedMs }: Measured): number => captures / (elapsedMs / 1e3);
  const row = (name: string, one: Measured) => {
    const { captures, elapsedMs, usedMs } = one;
    return [name, captures, elapsedMs / 1e3, usedMs / 1e3, rate(one), bytes / 1e3 / elapsedMs, rate(one) / rate(peer)];
  };
  const head = ["program", "captures", "elapsed s", "processor s", "captures/s", "MB/s", "ratio"];
  console.log(table(head, [row("cdxj-indexer", peer), row("source in place", own)]));
  console.log(`\n${files.length} files, ${Math.round(bytes / 1e6)} MB`);
}

async function generate(folder: string): Promise<string> {
  await mkdir(folder);
  for (let id = 0; id < FILES; id += 1) {
    const file = join(folder, `crawl-${id}.warc.gz`);
    await writeFile(file, crawledFile(id, CAPTURES_PER_FILE));
    // A file that has just been written counts as growing.
    await utimes(file, 1, 1);
  }
  return folder;
}

async function indexWithPeer(files: readonly string[], index: string): Promise<Measured> {
  const { bin } = await pythonEnv(PYTHON_PINS.readers);
  const ofChildren = async () =>
    (await processorMs(process.pid, { withChildren: true })) - (await processorMs(process.pid));
  const [usedBefore, beganMs] = [await ofChildren(), performance.now()];
  await promisify(execFile)(join(bin, "cdxj-indexer"), ["--sort", "--output", index, ...files]);
  const elapsedMs = performance.now() - beganMs;
  const captures = (await readFile(index, "latin1")).split("\n").length - 1;
  return { captures, elapsedMs, usedMs: (await ofChildren()) - usedBefore };
}

async function load(folder: string): Promise<Measured> {
  await using node = await inPlaceNode({ allowInBrowser: { folders: [folder] } });
  const [usedBefore, beganMs] = [await processorMs(node.pid), performance.now()];
  const source = { collection: "default", inPlace: true, from: { folder } };
  const added = await node.archive.send("PUT", "/api/v1/sources/bench", source);
  if (added.status >= 300) throw new Error(added.text);
  await waitUntil("the load to end", async () => (await node.status("bench")).state !== "checking", WAIT);
  const [elapsedMs, usedMs] = [performance.now() - beganMs, (await processorMs(node.pid)) - usedBefore];
  const listed = await node.archive.get("/api/v1/collections/default/warcs?limit=1000");
  const { blobs } = listed.json as { blobs: readonly { captures: number }[] };
  return { captures: blobs.reduce((sum, { captures }) => sum + captures, 0), elapsedMs, usedMs };
}
