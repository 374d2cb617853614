/** Bench `catalog`: requests among many collections, and queries on a catalog whose rows are multiplied. */
import { hash } from "node:crypto";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { catalogFiles } from "../../node/src/archive/catalog/calls.ts";
import { CaptureIndex } from "../../node/src/archive/catalog/capture-index.ts";
import { indexNotes } from "../../node/src/archive/catalog/notes.ts";
import { MIGRATIONS } from "../../node/src/archive/catalog/schema.ts";
import { restrictedSites } from "../../node/src/archive/catalog/sites/restricted-sites.ts";
import { openForReading, openForWriting } from "../../node/src/archive/storage/database.ts";
import { otherFiles } from "../../node/src/archive/withdrawals/other-files.ts";
import { previewLoss } from "../../node/src/replay/loss-preview.ts";
import { NodeArchive } from "../testkit/clients/uploads.ts";
import { startArchiveNode } from "../testkit/nodes/archive-node-process.ts";
import { httpResponse, warcRecord } from "../testkit/samples/warc-builder.ts";
import { tempDir } from "../testkit/temp-dir.ts";
import { threadProcessorMs } from "./processes.ts";
import { percentile, table } from "./table.ts";

const COLLECTIONS = 200;
const FILES = Number(process.env["BENCH_CATALOG_FILES"] ?? 200_000);
const ROUNDS = 15;

export async function run(): Promise<void> {
  const [one, many] = [await requests(1), await requests(COLLECTIONS)];
  const rows = Array.from(one, ([name, ms]) => [name, ms, many.get(name) ?? 0]);
  console.log(table(["processor ms", "1 collection", `${COLLECTIONS} collections`], rows), "\n");
  console.log(table([`${FILES} files`, "processor ms"], await queries()));
}

async function medianMs(pid: number, rounds: number, work: (round: number) => unknown): Promise<number> {
  const times: number[] = [];
  while (times.length < rounds) {
    const beforeMs = await threadProcessorMs(pid, "");
    await work(times.length);
    times.push((await threadProcessorMs(pid, "")) - beforeMs);
  }
  return percentile(times, 0.5);
}

function fileOf(site: string, pages: number): Buffer {
  const block = httpResponse({ body: `<p>${site}` });
  return Buffer.concat(
    Array.from({ length: pages }, (_none, at) => warcRecord({ uri: `http://${site}.example/${at}`, block })),
  );
}

async function requests(count: number): Promise<ReadonlyMap<string, number>> {
  await using folder = await tempDir("catalog");
  const config = join(folder.path, "config.json");
  const collections = Array.from({ length: count }, (_none, at) => ({
    name: `c${at}`,
    access: "Public",
    embargoSeconds: 0,
    exclude: [],
  }));
  await writeFile(config, JSON.stringify({ collections, appearance: { renderThumbnails: "Never" } }));
  await using node = await startArchiveNode({ args: ["--config", config] });
  await using archive = new NodeArchive(node);
  for (const { name } of collections) await archive.upload(fileOf(name, 1), name);
  const hashes: string[] = [];
  while (hashes.length < ROUNDS) {
    const file = fileOf(`a${hashes.length}`, 50);
    await archive.upload(file, "c0");
    hashes.push(hash("sha256", file));
  }
  for (const one of hashes) await archive.searchable(one, "c0");
  const base = "/api/v1/collections/c0";
  const steps = {
    "withdraw a page": (at: number) =>
      archive.send("POST", `${base}/withdrawn-pages`, { address: `http://a${at}.example/1`, reason: "bench" }),
    "trash a file of 50 pages": (at: number) => archive.send("DELETE", `${base}/warcs/${hashes[at]}?trash=true`),
    "erase it": (at: number) => archive.send("DELETE", `${base}/warcs/${hashes[at]}?erase=true`),
  };
  const times = new Map<string, number>();
  for (const [name, step] of Object.entries(steps)) {
    const checked = async (at: number) => {
      const { status } = await step(at);
      if (status >= 300) throw new Error(`${name}: status ${status}`);
    };
    times.set(name, await medianMs(node.pid, ROUNDS, checked));
  }
  return times;
}

/** Half of the files are in `c1`. Each has five captures of its own site, one of them a revisit. */
function fill(file: string): void {
  using database = openForWriting(file, MIGRATIONS);
  indexNotes(database);
  const upTo = (count: number) => `WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT ${count})`;
  database.exec(`PRAGMA cache_size = -200000; PRAGMA journal_mode = OFF;
    ${upTo(COLLECTIONS)} INSERT INTO collections SELECT i, 'c' || i FROM n;
    ${upTo(FILES)} INSERT INTO blobs (collection, hash, size, format, compression, records, captures, damaged, received_at,
      first_id, last_id, first_time, last_time, notes)
    SELECT iif(i % 2, 1, 1 + i / 2 % ${COLLECTIONS}), format('%064d', i), i, 'warc', 'gzip', 5, 5, '[]', '2024-01-01T00:00:00Z',
      5 * i + 1, 5 * i + 5, 20240101000000, 20240101000000, 0 FROM n;
    ${upTo(5)} INSERT INTO captures (id, blob, collection, urlkey, timestamp, url, mime, digest, offset, length, skip, type)
    SELECT 5 * sequence + i, sequence, collection, format('org,s%07d)/%d', sequence, i), first_time, 'http://example.org/',
      'text/html', 'sha1:' || hex(randomblob(20)), i, 1, 0, iif(i = 5, 'revisit', 'response') FROM blobs CROSS JOIN n;
    ${upTo(FILES / 4)} INSERT INTO withdrawn SELECT ${FILES} + i, 1, 'gone' || i, i, '' FROM n;
    ${upTo(5)} INSERT INTO withdrawn_captures
    SELECT format('org,w%07d)/%d', sequence, i), 20240101000000, sequence FROM withdrawn CROSS JOIN n;
    ${upTo(FILES)} INSERT INTO edits SELECT 'bench', format('%09d', i), '1', NULL, '', '' FROM n`);
}

async function ownMs(rounds: number, work: () => unknown): Promise<number> {
  const times: number[] = [];
  while (times.length < rounds) {
    const before = process.cpuUsage();
    await work();
    const { user, system } = process.cpuUsage(before);
    times.push((user + system) / 1_000);
  }
  return percentile(times, 0.5);
}

async function queries(): Promise<(string | number)[][]> {
  await using folder = await tempDir("catalog");
  const files = catalogFiles(folder.path);
  fill(files.database);
  await using stack = new AsyncDisposableStack();
  const index = stack.adopt(new CaptureIndex({ files, readers: 1, onDamage: () => {} }), (one) => one.close());
  const { signal } = new AbortController();
  const rows = [["first opening after an upgrade", await ownMs(1, () => index.open(signal))]];
  using database = openForReading(files.database);
  const scopes = Array.from({ length: COLLECTIONS }, (_none, at) => ({ name: `c${at + 1}`, cutoff: undefined }));
  const deps = {
    captures: index,
    open: () => Promise.reject(new Error("no revisit has an original")),
    limitMs: 60_000,
  };
  const preview = (at: number) =>
    previewLoss(deps, { before: { name: `c${at}`, cutoff: undefined }, after: `${at}`.padStart(64, "0") }, signal);
  const steps = {
    "totals of all collections": () => index.read("totals", undefined as never),
    "count of files, which replicas compare": () => index.read("count", undefined as never),
    "unfinished files, at each start": () => index.read("unfinishedAfter", { sequence: 0, limit: 100 }),
    "upload above a quota": () => index.read("hasSize", { collection: "c1", sizeBytes: 0 }),
    "whether a file was withdrawn": () => index.read("withdrawn", { collection: "c1", hash: "gone1" }),
    "other files with its captures": () => otherFiles(index, { hash: "gone1", scopes }),
    "restricted sites, after a withdrawal": () => restrictedSites(database)({ keys: [], hidden: [], closed: [] }),
    "last page of edits": () =>
      index.read("edits", { kind: "bench", after: `${FILES - 10}`.padStart(9, "0"), limit: 10 }),
    "preview in a small collection": () => preview(2),
    "preview in the large collection": () => preview(1),
    "middle page of its files in WASAPI": () =>
      index.read("filesOfTime", { collections: ["c1"], skip: FILES / 4, limit: 100 }),
  };
  for (const [name, step] of Object.entries(steps)) rows.push([name, await ownMs(3, step)]);
  return rows;
}
