/**
 * Bench `kept-copy`: what a mirror of real pages costs its holder with full text, with it switched off, and as a private
 * copy. Each holder is a new process, and is measured from adding the mirror until it rests.
 */
import { stat } from "node:fs/promises";
import { setTimeout as delay } from "node:timers/promises";
import type { MirrorSetting } from "../../../node/src/contract/settings/mirrors.ts";
import { dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { NodeArchive, sha256Of } from "../../testkit/clients/uploads.ts";
import { type SyncNode, startSyncProcess, stopNodes } from "../../testkit/federation/sync-nodes.ts";
import { gzipEach } from "../../testkit/samples/warc-builder.ts";
import { waitUntil } from "../../testkit/wait-until.ts";
import { type Originals, openOriginals, type PageKind } from "../corpus/originals.ts";
import { pageOfKind, recordsOf } from "../corpus/pages.ts";
import { peakResidentBytes, processorMs } from "../processes.ts";
import { table } from "../table.ts";

const SCALE = Number(process.env["BENCH_COPY_SCALE"] ?? 1);
const FILES = 10;
const WAIT = { deadlineMs: 1_200_000, everyMs: 1_000 };
/** A holder rests when it has used less than `usedMs` of processor time in `everyMs`. */
const REST = { everyMs: 3_000, usedMs: 60 };
/** A node collects the garbage of its start after 30 s, which is no cost of the copy. */
const SETTLED_MS = 35_000;
/** The list of sites is a cost of the copy, and begins up to 10 s after the last file. */
const SITE_LIST_MS = 11_000;

const COPIES: Readonly<Record<string, Partial<MirrorSetting>>> = {
  "with full text": {},
  "full text off": { fullText: false },
  private: { rules: { access: "Private" } },
};
const WORKLOADS = [
  { kind: "manual", pages: 2_400, copies: ["with full text", "full text off", "private"] },
  { kind: "article", pages: 100, copies: ["with full text", "full text off"] },
] as const;

export async function run(): Promise<void> {
  await using cleanUp = new AsyncDisposableStack();
  cleanUp.defer(stopNodes);
  const [originals, owner] = [await openOriginals(), await startSyncProcess()];
  const rows = [];
  for (const { kind, pages, copies } of WORKLOADS) {
    const pagesPerFile = Math.ceil((SCALE * pages) / FILES);
    const { hashes, bytes } = await fill(owner, originals, kind, pagesPerFile);
    const workload = `${FILES * pagesPerFile} ${kind} pages, ${Math.round(bytes / 1e6)} MB`;
    let fullMs: number | undefined;
    for (const copy of copies) {
      const { usedMs, peakBytes, textBytes, catalogBytes } = await keep(owner, kind, COPIES[copy] ?? {}, hashes);
      fullMs ??= usedMs;
      const percents = [textBytes, catalogBytes].map((part) => (100 * part) / bytes);
      rows.push([workload, copy, usedMs / 1e3, usedMs / fullMs, peakBytes / 1e6, ...percents]);
    }
  }
  console.log(table(["files", "copy", "CPU s", "ratio", "peak MB", "text index, % of files", "catalog, %"], rows));
  console.log("\nTarget: a ratio of 0.25");
}

/** The owner indexes no text, so that it leaves the processors to the holder. */
async function fill(owner: SyncNode, originals: Originals, kind: PageKind, pagesPerFile: number) {
  await owner.ask("collection-add", { name: kind, access: "Public", fullText: false });
  await using api = new NodeArchive(owner.node);
  const hashes: string[] = [];
  let bytes = 0;
  for (let first = 0; first < FILES * pagesPerFile; first += pagesPerFile) {
    const captures = Array.from({ length: pagesPerFile }, (_, at) => pageOfKind(originals, kind, first + at)).flat();
    const file = gzipEach(captures.flatMap((one) => recordsOf(one)));
    const { status } = await api.upload(file, kind);
    if (status !== 201) throw new Error(`upload got status ${status}`);
    hashes.push(sha256Of(file));
    bytes += file.length;
  }
  return { hashes, bytes };
}

async function keep(owner: SyncNode, name: string, setting: Partial<MirrorSetting>, hashes: readonly string[]) {
  const holder = await startSyncProcess();
  const { pid } = holder.process;
  await owner.addPeer(holder);
  await holder.addPeer(owner);
  await delay(SETTLED_MS);
  const beforeMs = await atRest(pid);
  await holder.ask("mirror-add", { name, peer: owner.node.nodeId, collection: name, ...setting });
  await waitUntil("all files", async () => (await holder.ask("mirror-show", { name })).status.files === FILES, WAIT);
  await delay(SITE_LIST_MS);
  if (Object.keys(setting).length === 0) {
    await using api = new NodeArchive(holder.node);
    const stateOf = async (hash: string) => (await api.get(`/api/v1/collections/${name}/warcs/${hash}`)).text;
    for (const hash of hashes)
      await waitUntil("the text", async () => (await stateOf(hash)).includes('"searchable"'), WAIT);
  }
  const usedMs = (await atRest(pid)) - beforeMs;
  const peakBytes = await peakResidentBytes(pid);
  await holder.end();
  const { fullText, catalog } = dataFiles(holder.dataDir);
  return { usedMs, peakBytes, textBytes: (await stat(fullText)).size, catalogBytes: (await stat(catalog)).size };
}

/** @returns the processor time so far */
async function atRest(pid: number): Promise<number> {
  for (let beforeMs = await processorMs(pid); ;) {
    await delay(REST.everyMs);
    const nowMs = await processorMs(pid);
    if (nowMs - beforeMs < REST.usedMs) return nowMs;
    beforeMs = nowMs;
  }
}
