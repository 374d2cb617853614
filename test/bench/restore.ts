/**
 * Bench `restore`: the share of its size that an archive in a real S3 service reads after the loss of its volume, until it
 * replays and until it is searchable. The proxy delays the text index, so that the first figure shows what replay needs.
 */
import { hash, randomBytes } from "node:crypto";
import { readdir, readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { runNodeCommand } from "../testkit/clients/node-command.ts";
import { NodeArchive, sampleFile } from "../testkit/clients/uploads.ts";
import { bucketProxy } from "../testkit/networks/bucket-proxy.ts";
import { startArchiveNode } from "../testkit/nodes/archive-node-process.ts";
import { httpResponse, warcRecord } from "../testkit/samples/warc-builder.ts";
import { tempDir } from "../testkit/temp-dir.ts";
import { type BenchBucket, startBenchBucket } from "./bench-bucket.ts";
import { crawledFile } from "./crawled-files.ts";
import { table } from "./table.ts";

const FILES = 4;
const CAPTURES = 500;
const PHOTOS = { count: 125, bytes: 200_000 };

function* generated(photos: number): Generator<Buffer, void> {
  for (let file = 0; file < FILES; file += 1) {
    const records = Array.from({ length: photos }, (_none, at) => {
      const block = httpResponse({ headers: { "Content-Type": "image/jpeg" }, body: randomBytes(PHOTOS.bytes) });
      return gzipSync(warcRecord({ uri: `https://photos.example/${file}/${at}.jpg`, block }), { level: 0 });
    });
    yield Buffer.concat([crawledFile(file, CAPTURES), ...records]);
  }
}

export async function run(): Promise<void> {
  await using folder = await tempDir("bench-bucket");
  await using s3 = await startBenchBucket(folder.path);
  const paths = process.env["BENCH_RESTORE_FILES"]?.split(":");
  const archives = paths
    ? { "given files": await Promise.all(paths.map((path) => readFile(path))) }
    : { "with photos": generated(PHOTOS.count), "mostly text": generated(0) };
  const rows = [];
  for (const [name, files] of Object.entries(archives))
    rows.push([name, ...(await measure(s3, files as Iterable<Buffer>))]);
  console.log(table(["archive", "MB", "replay %", "search %", "catalog %", "text index %"], rows));
}

async function measure({ settings }: BenchBucket, files: Iterable<Buffer>): Promise<readonly number[]> {
  using proxy = await bucketProxy(settings.endpoint);
  await using folder = await tempDir("bench-restore");
  const [dataDir, config] = [join(folder.path, "data"), join(folder.path, "config.json")];
  const { credentials: destination, bucket } = settings;
  const place = { endpoint: proxy.endpoint, bucket, prefix: `${randomBytes(4).toString("hex")}/` };
  for (const [name, value] of Object.entries(place)) await writeFile(join(destination, name), value);
  const start = async (more: object) => {
    const objectStore = { ...settings, ...place, freePercent: 1 };
    await writeFile(config, JSON.stringify({ objectStore, backup: { destination }, ...more }));
    return startArchiveNode({ dataDir, args: ["--config", config] });
  };
  const last = sampleFile({ name: "last", pages: 1 });
  const hashes: string[] = [];
  let size = 0;
  {
    await using node = await start({});
    await using api = new NodeArchive(node);
    for (const bytes of [...files, last.bytes]) {
      const { status, text } = await api.upload(bytes);
      if (status !== 201) throw new Error(text);
      const sha256 = hash("sha256", bytes);
      await api.searchable(sha256);
      hashes.push(sha256);
      size += bytes.length;
    }
    const { exitCode, stderr } = await runNodeCommand("backup", "--data", dataDir);
    if (exitCode !== 0) throw new Error(stderr);
  }
  for (const name of await readdir(dataDir)) if (name !== "keys") await rm(join(dataDir, name), { recursive: true });
  proxy.reset();
  const release = proxy.hold("fulltext.db");
  const percent = (part?: string) => (100 * proxy.bytes(part)) / size;
  await using node = await start({ restoreFrom: destination });
  await using api = new NodeArchive(node);
  if ((await api.get(`/default/2026id_/${last.urls[0]}`)).status !== 200) throw new Error("the last page is missing");
  const replay = percent();
  release();
  for (const sha256 of hashes) await api.searchable(sha256);
  if ((await api.search(last.word)).length !== 1) throw new Error("the last page is not found");
  return [size / 1e6, replay, percent(), percent("catalog.db"), percent("fulltext.db")];
}
