/** What is measured on one old archive. Each step starts its own processes. */

import { readdir, rm, stat } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { fileKey } from "../../../node/src/buckets/backup/bucket-layout.ts";
import { isSha256Hex } from "../../../node/src/contract/cryptography/sha256-hex.ts";
import { dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { logIn } from "../../testkit/clients/logged-in.ts";
import { sendNodeCommand } from "../../testkit/clients/running-node.ts";
import { NodeArchive } from "../../testkit/clients/uploads.ts";
import type { ArchiveNodeProcess } from "../../testkit/nodes/archive-node-process.ts";
import { waitUntil } from "../../testkit/wait-until.ts";
import { peakResidentBytes, processorMs, resetPeak, residentBytes } from "../processes.ts";
import { percentile } from "../table.ts";
import { HOME_PAGE, pageFile } from "./files.ts";
import { WEEKLY } from "./history.ts";
import { KEPT_BACKUPS, type OldArchive } from "./members.ts";

export type Note = (measure: string, value: number) => void;
type Step = (archive: OldArchive, note: Note) => Promise<void>;

const MB = 1e6;
const LONG = { deadlineMs: 3_600_000, everyMs: 200 };
/** Longer than the pauses between the steps of a node's background work. */
const QUIET = { forMs: 2_500, processorMs: 100 };
/** Idle threads end, and garbage is collected, within a minute. */
const IDLE = { afterMs: 40_000, forMs: 30_000 };
const FILES_PER_DAY = 27;
const REQUESTS_PER_PAGE = 5;

const PAGES: Readonly<Record<string, string>> = {
  manage: "/manage",
  status: "/state",
  "audit log": "/changes",
  collections: "/_collections",
  collection: "/default/",
  files: "/_files?collection=default",
  crawls: "/crawls",
  campaigns: "/campaigns",
  campaign: `/campaign?name=${WEEKLY}`,
  checks: "/checks?show=all",
  tags: "/tags?collection=default",
  copies: "/copies?collection=default",
  trash: "/_trash",
  "home page": `/default/2/${HOME_PAGE}`,
  // Last, because it goes on comparing texts in the background.
  calendar: `/default/*/${HOME_PAGE}`,
};

async function untilQuiet({ pid }: ArchiveNodeProcess): Promise<void> {
  for (let before = Number.NEGATIVE_INFINITY; (await processorMs(pid)) - before > QUIET.processorMs;) {
    before = await processorMs(pid);
    await pause(QUIET.forMs);
  }
}

/** Processor time and memory include the background work that follows. */
async function noteUse(what: string, node: ArchiveNodeProcess, note: Note, since: { ms: number; cpuMs?: number }) {
  note(`${what}: s`, (performance.now() - since.ms) / 1_000);
  await untilQuiet(node);
  note(`${what}: CPU s until quiet`, ((await processorMs(node.pid)) - (since.cpuMs ?? 0)) / 1_000);
  note(`${what}: peak MB`, (await peakResidentBytes(node.pid)) / MB);
}

async function started(what: string, start: () => Promise<ArchiveNodeProcess>, note: Note) {
  const ms = performance.now();
  const node = await start();
  note(`${what}: CPU s until ready`, (await processorMs(node.pid)) / 1_000);
  await noteUse(what, node, note, { ms });
  return node;
}

async function untilBackedUp({ dataDir }: ArchiveNodeProcess): Promise<void> {
  const wanted = await sendNodeCommand(dataDir, "backup-start", {});
  const status = () => sendNodeCommand(dataDir, "backup-status", {});
  await waitUntil("the backup", async () => (await status()).ended >= wanted, LONG);
  const { last } = await status();
  if (last.result !== "Succeeded" || last.message !== undefined || last.uncontinued !== undefined)
    throw new Error(`the backup is not in order: ${JSON.stringify(last)}`);
}

async function backUp(what: string, { bucket }: OldArchive, node: ArchiveNodeProcess, note: Note): Promise<void> {
  await untilQuiet(node);
  await resetPeak(node.pid);
  const since = { ms: performance.now(), cpuMs: await processorMs(node.pid) };
  const before = { ...bucket.traffic };
  await untilBackedUp(node);
  await noteUse(what, node, note, since);
  note(`${what}: uploaded MB`, (bucket.traffic.receivedBytes - before.receivedBytes) / MB);
  note(`${what}: downloaded MB`, (bucket.traffic.sentBytes - before.sentBytes) / MB);
}

/** Much faster than a first backup. Retention has a backup to delete from then on. */
async function fillBucket(archive: OldArchive): Promise<void> {
  if (archive.bucket.count("/journal.ndjson") >= KEPT_BACKUPS) return;
  await using node = await archive.start("first");
  for (const file of await readdir(dataFiles(node.dataDir).blobs, { recursive: true, withFileTypes: true })) {
    if (isSha256Hex(file.name))
      await archive.bucket.adopt(fileKey(node.nodeId, file.name), join(file.parentPath, file.name));
  }
  while (archive.bucket.count("/journal.ndjson") < KEPT_BACKUPS) await untilBackedUp(node);
}

async function upload(api: NodeArchive, name: string): Promise<string> {
  const { bytes, hash, filename } = pageFile(`${name}-${Date.now()}.warc`, `${HOME_PAGE}${name}`, [Date.now()]);
  const { status, text } = await api.upload(Buffer.from(bytes), "default", `?filename=${filename}`);
  if (status !== 201) throw new Error(`an upload got status ${status}: ${text}`);
  return hash;
}

/** The node adds the withdrawal to its newest backup, and compares it with the journal at each start. */
async function addDay(node: ArchiveNodeProcess, note: Note): Promise<void> {
  await using api = new NodeArchive(node);
  const startedMs = performance.now();
  const hash = await upload(api, "withdrawn");
  note("first upload after a start: ms", performance.now() - startedMs);
  for (let at = 0; at < FILES_PER_DAY; at += 1) await upload(api, `day-${at}`);
  await api.withdraw(hash);
}

async function idle({ pid }: ArchiveNodeProcess, note: Note): Promise<void> {
  await pause(IDLE.afterMs);
  const beforeMs = await processorMs(pid);
  await pause(IDLE.forMs);
  note("idle: % of a core", (100 * ((await processorMs(pid)) - beforeMs)) / IDLE.forMs);
  note("idle: MB", (await residentBytes(pid)) / MB);
}

async function showPages(node: ArchiveNodeProcess, note: Note): Promise<void> {
  const user = await logIn(node);
  await resetPeak(node.pid);
  for (const [name, path] of Object.entries(PAGES)) {
    const timesMs: number[] = [];
    let warmMs = 0;
    while (timesMs.length <= REQUESTS_PER_PAGE) {
      if (timesMs.length === 1) warmMs = await processorMs(node.pid);
      const startedMs = performance.now();
      const { status } = await user.get(path);
      if (status !== 200) throw new Error(`${path} got status ${status}`);
      timesMs.push(performance.now() - startedMs);
    }
    note(`page ${name}: first ms`, timesMs.shift() ?? 0);
    note(`page ${name}: median ms`, percentile(timesMs, 0.5));
    note(`page ${name}: CPU ms`, ((await processorMs(node.pid)) - warmMs) / REQUESTS_PER_PAGE);
  }
  note("pages: peak MB", (await peakResidentBytes(node.pid)) / MB);
}

/** In this order. The first measures nothing if a kept bucket has a backup. */
export const STEPS: Readonly<Record<string, Step>> = {
  "first-backup": async (archive, note) => {
    if (archive.bucket.count("/journal.ndjson") > 0) return;
    await using node = await archive.start("first");
    await backUp("first backup", archive, node, note);
  },

  day: async (archive, note) => {
    await fillBucket(archive);
    await using node = await started("start", () => archive.start("first"), note);
    await idle(node, note);
    await showPages(node, note);
    await addDay(node, note);
    await backUp("daily backup", archive, node, note);
    note("journal: MB", (await stat(dataFiles(node.dataDir).journal)).size / MB);
    await addDay(node, () => undefined);
    await untilQuiet(node);
    await node.kill();
    await using _again = await started("start after a kill", () => archive.start("first"), note);
  },

  replica: async (archive, note) => {
    const remove = () => rm(archive.folderOf("second"), { recursive: true, force: true });
    await remove();
    {
      await using primary = await archive.start("first");
      await untilQuiet(primary);
      const beforeMs = await processorMs(primary.pid);
      await using _replica = await started("new replica", () => archive.start("second"), note);
      note("new replica: CPU s of the primary", ((await processorMs(primary.pid)) - beforeMs) / 1_000);
      note("new replica: peak MB of the primary", (await peakResidentBytes(primary.pid)) / MB);
    }
    // A promoted replica closes its archive and opens it again as the primary.
    await (await started("promotion", () => archive.start("second", "second"), note)).stop();
    await remove();
  },
};
