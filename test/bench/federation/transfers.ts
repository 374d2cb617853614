/** Measures transfers of large files from a node on this machine. */
import { createHash, randomBytes } from "node:crypto";
import { rm } from "node:fs/promises";
import type { PeerCalls } from "../../../node/src/federation/peers/peer-calls.ts";
import { fetchFile } from "../../../node/src/federation/sync/download/transfer.ts";
import { Channel } from "../../../node/src/platform/outgoing/channel.ts";
import type { DialTarget } from "../../../node/src/platform/outgoing/tls-dialler.ts";
import { runNodeCommand } from "../../testkit/clients/node-command.ts";
import { peersOf } from "../../testkit/clients/running-node.ts";
import { DEFAULT_COLLECTION, NodeArchive } from "../../testkit/clients/uploads.ts";
import { type ArchiveNodeProcess, startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { httpResponse, warcinfo, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";
import { processorMs } from "../processes.ts";
import { table } from "../table.ts";

const FILE_BYTES = Number(process.env["BENCH_BLOB_BYTES"] ?? 128 * 1024 ** 2);
const RECORD_BYTES = 4 * 1024 ** 2;
const ROUNDS = Number(process.env["BENCH_BLOB_ROUNDS"] ?? 3);
export const RUN_MS = 600_000;
const MEBIBYTE = 1_024 ** 2;

export interface Blob {
  readonly hash: string;
  readonly size: number;
}

/** A WARC file of large incompressible records, in chunks. */
function* chunks(): Generator<Buffer, void> {
  yield warcinfo();
  const body = randomBytes(RECORD_BYTES);
  const fields = { headers: { "Content-Type": "application/octet-stream" }, body };
  for (let at = 0, bytes = 0; bytes < FILE_BYTES; at += 1, bytes += RECORD_BYTES) {
    yield warcRecord({ uri: `https://large.example.org/${at}`, block: httpResponse(fields), digest: false });
  }
}

/** Downloads a file; resolves when its last byte has arrived. */
export type Method = (node: ArchiveNodeProcess, blob: Blob) => Promise<void>;

/** One file for each round. All of them come before the downloads, because a node still indexes a file after its response. */
export async function uploadFiles(node: ArchiveNodeProcess): Promise<readonly Blob[]> {
  const blobs: Blob[] = [];
  for (let round = 1; round <= ROUNDS; round += 1) blobs.push(await upload(node));
  return blobs;
}

/** Downloads each file with every method in turn. @returns a table of the best rounds */
export async function compare(
  node: ArchiveNodeProcess,
  blobs: readonly Blob[],
  methods: Readonly<Record<string, Method>>,
): Promise<string> {
  const best = new Map<string, readonly number[]>();
  for (const blob of blobs) {
    for (const [name, download] of Object.entries(methods)) {
      const found = await measured(node, blob, download);
      best.set(
        name,
        best.get(name)?.map((value, at) => (at === 0 ? Math.max : Math.min)(value, found[at] ?? value)) ?? found,
      );
    }
  }
  const head = [`${FILE_BYTES / MEBIBYTE} MiB`, "MiB/s", "sender's CPU ms per MiB", "receiver's CPU ms per MiB"];
  return table(
    head,
    [...best].map(([name, values]) => [name, ...values]),
  );
}

/** @returns MiB/s, and milliseconds of processor time for a MiB of the sender and of this process with its children */
async function measured(node: ArchiveNodeProcess, blob: Blob, download: Method): Promise<readonly number[]> {
  const size = blob.size / MEBIBYTE;
  const used = () => Promise.all([processorMs(node.pid), processorMs(process.pid, { withChildren: true })]);
  const [sender, receiver] = await used();
  const startedMs = performance.now();
  await download(node, blob);
  const seconds = (performance.now() - startedMs) / 1_000;
  const [senderNow, receiverNow] = await used();
  return [size / seconds, (senderNow - sender) / size, (receiverNow - receiver) / size];
}

async function upload(node: ArchiveNodeProcess): Promise<Blob> {
  await using archive = new NodeArchive(node);
  const hash = createHash("sha256");
  const hashed = async function* (): AsyncGenerator<Buffer, void> {
    for (const chunk of chunks()) {
      hash.update(chunk);
      yield chunk;
    }
  };
  const { status, json } = await archive.upload(hashed());
  if (status !== 201) throw new Error(`upload got status ${status}`);
  return { hash: hash.digest("hex"), size: (json as { size: number }).size };
}

/**
 * MiB/s from the first bytes seen at a second node to the last byte, and to the last file that is held.
 *
 * @param address - at which the second node reaches the first
 */
export async function copied(from: ArchiveNodeProcess, blobs: readonly Blob[], address = from.url) {
  const size = blobs.reduce((sum, blob) => sum + blob.size, 0);
  await using to = await startArchiveNode({ metrics: true });
  const command = async (...args: readonly string[]) => {
    const { exitCode, stderr } = await runNodeCommand(...args, "--data", to.dataDir);
    if (exitCode !== 0) throw new Error(stderr);
  };
  await command("peer", "add", address, "--node-id", from.nodeId);
  await command(
    "policy",
    "add",
    "copies",
    "--peer",
    from.nodeId,
    "--collection",
    DEFAULT_COLLECTION,
    "--interval",
    "10s",
  );
  const count = async (what: "bytes" | "files") => {
    const text = await (await fetch(`${to.metricsUrl}/metrics`)).text();
    const found = new RegExp(`^archivestream_sync_${what}_total\\{direction="received"\\} (\\S+)$`, "m").exec(text);
    return { at: performance.now(), value: Number(found?.[1] ?? 0) };
  };
  const reached = async (what: "bytes" | "files", least: number) =>
    waitUntil(
      `${least} ${what} to be received`,
      async () => {
        const seen = await count(what);
        return seen.value >= least && seen;
      },
      { deadlineMs: RUN_MS, everyMs: 20 },
    );
  const first = await reached("bytes", 1);
  const last = await reached("bytes", size);
  const held = await reached("files", blobs.length);
  const rate = (end: number) => Math.round((size - first.value) / MEBIBYTE / ((end - first.at) / 1_000));
  const [peer] = await peersOf(to);
  return { route: peer?.route ?? "unknown route", received: rate(last.at), held: rate(held.at) };
}

/** Downloads a file as nodes do: hashed, on disk. */
export async function fetched(target: DialTarget, { hash, size }: Blob): Promise<void> {
  await using dir = await tempDir("bench-blob");
  const channel = new Channel(target);
  const calls: Pick<PeerCalls, "stream"> = {
    stream: (_peer, { method, path, headers = {}, isFile }, signal) =>
      channel.request({ method, path, headers, isFile }, signal),
  };
  const deps = {
    calls,
    folder: dir.path,
    checkRoom: async () => {},
    received: () => {},
    pace: { windowMs: 20_000, windowBytes: 1 },
    monotonicMs: () => performance.now(),
  };
  const file = await fetchFile(deps, { peer: "", hash, size, maxBytes: size }, AbortSignal.timeout(RUN_MS));
  await rm(file.path);
  await channel.destroy();
}
