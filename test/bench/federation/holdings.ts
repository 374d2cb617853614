/**
 * The memory of a node that holds a million files, while fifty peers compare their collections with it and read its list of changes.
 * `BENCH_HOLDINGS_FILES` and `BENCH_HOLDINGS_PEERS` set other numbers, `BENCH_HOLDINGS_DIR` keeps the data folder for another run.
 */
import { randomFillSync } from "node:crypto";
import { mkdir, readFile } from "node:fs/promises";
import { setTimeout as pause } from "node:timers/promises";
import { catalogFiles } from "../../../node/src/archive/catalog/calls.ts";
import { MIGRATIONS } from "../../../node/src/archive/catalog/schema.ts";
import { openForWriting } from "../../../node/src/archive/storage/database.ts";
import { FEDERATION_PATH } from "../../../node/src/contract/identity/federation-url.ts";
import { ItemSet } from "../../../node/src/federation/sync/reconcile/item-set.ts";
import { firstMessage } from "../../../node/src/federation/sync/reconcile/reconcile.ts";
import { ID_BYTES, RECONCILE_TYPE } from "../../../node/src/protocol/reconcile-message.ts";
import { nodeClient } from "../../testkit/clients/node-client.ts";
import { DEFAULT_COLLECTION } from "../../testkit/clients/uploads.ts";
import { type ScriptedPeer, scriptedPeer } from "../../testkit/federation/scripted-peer.ts";
import { type ArchiveNodeProcess, startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { processorMs } from "../processes.ts";
import { table } from "../table.ts";

const FILES = Number(process.env["BENCH_HOLDINGS_FILES"] ?? 1_000_000);
const PEERS = Number(process.env["BENCH_HOLDINGS_PEERS"] ?? 50);
const PAGES = 20;
const FIRST_S = 1_400_000_000;

export async function run(): Promise<void> {
  await using dir = await tempDir("bench-holdings");
  const dataDir = process.env["BENCH_HOLDINGS_DIR"] ?? dir.path;
  await mkdir(dataDir, { recursive: true });
  fill(dataDir);
  await using node = await startArchiveNode({ dataDir, args: ["--trust", "Public"] });
  const rows = [["started", ...(await used(node))]];
  // Files that the node lacks, so that the whole set is compared.
  const times = Float64Array.from({ length: 1_000 }, (_, at) => FIRST_S + at);
  const message = firstMessage(ItemSet.of({ times, ids: randomFillSync(new Uint8Array(1_000 * ID_BYTES)) }));
  await using peers = new AsyncDisposableStack();
  const tokens: string[] = [];
  for (let at = 0; at < PEERS; at += 1) {
    tokens.push(await sessionOf(peers.use(await scriptedPeer()), node));
  }
  rows.push([`${PEERS} peers connected`, ...(await used(node))]);
  const path = `/sync/reconcile?collection=${DEFAULT_COLLECTION}`;
  await Promise.all(tokens.map((token) => request(node, token, { path, message })));
  rows.push(["all compared their collections", ...(await used(node))]);
  await Promise.all(tokens.map((token) => readChanges(node, token)));
  rows.push([`each read ${PAGES} pages of changes`, ...(await used(node))]);
  console.log(table([`${FILES} files`, "resident MB", "peak MB", "processor s"], rows));
}

/** Writes the rows directly: a million commits would take longer than the measurement. */
function fill(folder: string): void {
  using database = openForWriting(catalogFiles(folder).database, MIGRATIONS);
  // Inserts are spread over the indexes, so the cache must hold these completely.
  database.exec("PRAGMA cache_size = -1000000");
  database.prepare("INSERT OR IGNORE INTO collections (name) VALUES (?)").run(DEFAULT_COLLECTION);
  database
    .prepare(
      `WITH RECURSIVE files(at) AS (
         SELECT (SELECT count(*) FROM blobs) UNION ALL SELECT at + 1 FROM files WHERE at + 1 < ?1)
       INSERT INTO blobs (collection, hash, filename, size, format, compression, records, captures, damaged, received_at, first_id,
         last_id, created_seconds)
       SELECT (SELECT id FROM collections WHERE name = ?2), lower(hex(randomblob(32))), 'crawl-' || at || '.warc.gz', 1000000, 'warc',
         'gzip', 1, 0, '[]', strftime('%Y-%m-%dT%H:%M:%SZ', ?3 + at, 'unixepoch'), 1, 0, ?3 + at
       FROM files WHERE at < ?1`,
    )
    .run(FILES, DEFAULT_COLLECTION, FIRST_S);
}

/** Follows `retry_after_ms`: the node accepts ten handshakes per network and minute. */
async function sessionOf(peer: ScriptedPeer, { url, nodeId }: ArchiveNodeProcess): Promise<string> {
  for (;;) {
    const { status, body } = await peer.handshake(url, nodeId);
    if (status === 200) return (body["session"] as { readonly token: string }).token;
    if (status !== 429) throw new Error(`a handshake got status ${status}: ${JSON.stringify(body)}`);
    await pause(Number(body["retry_after_ms"]));
  }
}

/** Current and peak resident MB; seconds of processor time. */
async function used({ pid }: ArchiveNodeProcess): Promise<readonly number[]> {
  const status = await readFile(`/proc/${pid}/status`, "utf8");
  const megabytes = (name: string) => Math.round(Number(new RegExp(`${name}:\\s+(\\d+)`).exec(status)?.[1]) / 1_000);
  return [megabytes("VmRSS"), megabytes("VmHWM"), (await processorMs(pid)) / 1_000];
}

interface PeerRequest {
  readonly path: string;
  readonly message?: Uint8Array;
}

/** Each call has its own connection, like a separate peer. */
async function request(node: ArchiveNodeProcess, token: string, { path, message }: PeerRequest): Promise<string> {
  await using client = nodeClient(node.url, { ca: node.caPem });
  const headers = { authorization: `ASFP ${token}` };
  const response = await client.call(
    `${FEDERATION_PATH}${path}`,
    message === undefined
      ? { headers }
      : { method: "POST", headers: { ...headers, "content-type": RECONCILE_TYPE }, body: message },
  );
  // The list has changed because the node has found files missing. A peer then reads it from its start.
  if (response.status === 410) return JSON.stringify({ next: "" });
  if (response.status !== 200) throw new Error(`${path} got status ${response.status}: ${response.text}`);
  return response.text;
}

async function readChanges(node: ArchiveNodeProcess, token: string): Promise<void> {
  let since = "";
  for (let page = 0; page < PAGES; page += 1) {
    const path = `/sync/changes?collection=${DEFAULT_COLLECTION}${since === "" ? "" : `&since=${since}`}`;
    const { next } = JSON.parse(await request(node, token, { path })) as { readonly next: string };
    since = encodeURIComponent(next);
  }
}
