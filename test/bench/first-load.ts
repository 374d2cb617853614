/**
 * Bench `first-load`: from adding a folder whose files stay in place until all captures are served, next to `cdxj-indexer`,
 * and from then until their text is searchable, next to the last release. On one core and on two.
 */
import { execFile } from "node:child_process";
import { mkdir, readdir, readFile, stat, utimes, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { releasedFolder } from "../../tools/cluster/released-program.mjs";
import { LAST_RELEASE } from "../../tools/cluster/releases.mjs";
import { PYTHON_PINS, pythonEnv } from "../interop/python-env.ts";
import { inPlaceNode } from "../testkit/nodes/in-place-node.ts";
import { gzipEach } from "../testkit/samples/warc-builder.ts";
import { tempDir } from "../testkit/temp-dir.ts";
import { waitUntil } from "../testkit/wait-until.ts";
import { pinToCores } from "./cores.ts";
import { openOriginals } from "./corpus/originals.ts";
import { realCaptures, recordsOf } from "./corpus/pages.ts";
import { anonymousBytes, processorMs } from "./processes.ts";
import { table } from "./table.ts";

const FILES = Number(process.env["BENCH_LOAD_FILES"] ?? 4);
const PAGES_PER_FILE = 500;
const OTHER_FILES = process.env["BENCH_LOAD_DIR"];
const WAIT = { deadlineMs: 3_600_000, everyMs: 100 };

interface Measured {
  readonly captures: number;
  readonly elapsedMs: number;
  readonly usedMs: number;
}

interface Loaded extends Measured {
  readonly cores: number;
  readonly text: Omit<Measured, "captures"> & { readonly peakBytes: number };
}

export async function run(): Promise<void> {
  await using temp = await tempDir("first-load");
  const folder = OTHER_FILES ?? (await writeFiles(join(temp.path, "warcs")));
  const files = (await readdir(folder)).map((name) => join(folder, name));
  const bytes = (await Promise.all(files.map((file) => stat(file)))).reduce((sum, { size }) => sum + size, 0);
  const peer = await indexWithPeer(files, join(temp.path, "index.cdxj"));
  const [one, two] = [await load(folder, 1), await load(folder, 2)];
  const released = await load(folder, 2, {
    program: join(await releasedFolder(LAST_RELEASE), "node/bin/archive-node"),
  });
  const rate = ({ captures, elapsedMs }: Measured): number => captures / (elapsedMs / 1e3);
  const row = (name: string, measured: Measured) => {
    const { captures, elapsedMs, usedMs } = measured;
    return [
      name,
      captures,
      elapsedMs / 1e3,
      usedMs / 1e3,
      rate(measured),
      bytes / 1e3 / elapsedMs,
      rate(measured) / rate(peer),
    ];
  };
  const head = ["program", "captures", "elapsed s", "processor s", "captures/s", "MB/s", "ratio"];
  console.log(
    table(head, [row("cdxj-indexer", peer), row("in place, one core", one), row("in place, two cores", two)]),
  );
  const texts = [one, two, released].map((loaded) => {
    const { cores, captures, text } = loaded;
    const name = loaded === released ? `${cores}, ${LAST_RELEASE}` : cores;
    return [name, text.elapsedMs / 1e3, text.usedMs / 1e3, rate({ captures, ...text }), text.peakBytes / 1e6];
  });
  console.log(`\n${table(["full text, cores", "elapsed s", "processor s", "captures/s", "peak MB"], texts)}`);
  const [ofCaptures, ofText] = [one.elapsedMs / two.elapsedMs, one.text.elapsedMs / two.text.elapsedMs];
  console.log(
    `\nTwo cores against one (target: 1.7): captures ${ofCaptures.toFixed(2)}, full text ${ofText.toFixed(2)}`,
  );
  console.log(`\n${files.length} files, ${Math.round(bytes / 1e6)} MB`);
}

async function writeFiles(folder: string): Promise<string> {
  await mkdir(folder);
  const originals = await openOriginals();
  for (let id = 0; id < FILES; id += 1) {
    const file = join(folder, `crawl-${id}.warc.gz`);
    const captures = realCaptures(originals, id * PAGES_PER_FILE, (id + 1) * PAGES_PER_FILE);
    await writeFile(file, gzipEach(captures.flatMap((capture) => recordsOf(capture))));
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

async function load(folder: string, cores: number, options: { readonly program?: string } = {}): Promise<Loaded> {
  await using _pinned = await pinToCores(cores);
  await using node = await inPlaceNode({ allowInBrowser: { folders: [folder] } }, options);
  const [usedBefore, beganMs] = [await processorMs(node.pid), performance.now()];
  const source = { collection: "default", inPlace: true, from: { folder } };
  const added = await node.archive.send("PUT", "/api/v1/sources/bench", source);
  if (added.status >= 300) throw new Error(added.text);
  await waitUntil("the load to end", async () => (await node.status("bench")).state !== "checking", WAIT);
  const [elapsedMs, usedMs] = [performance.now() - beganMs, (await processorMs(node.pid)) - usedBefore];
  const listed = await node.archive.get("/api/v1/collections/default/warcs?limit=1000");
  const { blobs } = listed.json as { blobs: readonly { hash: string; captures: number }[] };
  let peakBytes = 0;
  for (const { hash } of blobs) {
    const isSearchable = async (): Promise<boolean> => {
      peakBytes = Math.max(peakBytes, await anonymousBytes(node.pid));
      return (await node.archive.state(hash)) === "searchable";
    };
    await waitUntil("the full text", isSearchable, { ...WAIT, everyMs: 250 });
  }
  const text = {
    elapsedMs: performance.now() - beganMs - elapsedMs,
    usedMs: (await processorMs(node.pid)) - usedBefore - usedMs,
    peakBytes,
  };
  return { captures: blobs.reduce((sum, { captures }) => sum + captures, 0), elapsedMs, usedMs, cores, text };
}
