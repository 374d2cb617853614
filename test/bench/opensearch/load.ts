/** Uploads the pages while a reader searches. The cluster manager is killed during a write, and later started again. */
import { existsSync } from "node:fs";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { sha256Of } from "../../testkit/clients/uploads.ts";
import { warcinfo } from "../../testkit/samples/warc-builder.ts";
import { type ClusterMember, untilGreen } from "../../testkit/servers/opensearch-server.ts";
import { waitUntil } from "../../testkit/wait-until.ts";
import { recordsOf } from "../corpus/pages.ts";
import { databaseBytes } from "../disk-space.ts";
import { peakResidentBytes, processorMs } from "../processes.ts";
import { PAGES_PER_FILE } from "../scale/files.ts";
import { table } from "../table.ts";
import { copiesTable } from "./copies.ts";
import { ARCHIVE, pagesOf, type Setup, sum } from "./setup.ts";

const FILE_MS = 1_800_000;
const PAGES_BEFORE_KILL = 5_000;
/** Files that become searchable while the server is down. */
const FILES_WITHOUT_SERVER = 2;
const PAGES_PER_CHECKPOINT = 10_000;
const SEARCH_EVERY_MS = 2_000;

type Outcomes = Record<"complete" | "partial" | "failed", number>;

export interface Load {
  readonly pages: number;
  readonly cpuMs: Readonly<Record<"node" | "servers", number>>;
  readonly nodeBytes: Readonly<Record<"memory" | "ledger", number>>;
  /** From the kill until the cluster is green again. */
  readonly searches: Outcomes;
}

/**
 * Loads the pages that a kept folder lacks. Only the first load kills a server.
 *
 * @param stop - ends the load with fewer pages, but not before the killed server is back
 */
export async function load(setup: Setup, stop: AbortSignal): Promise<Load> {
  const { folder, cluster, archive } = setup;
  const file = join(folder, "load.json");
  const earlier = existsSync(file) ? (JSON.parse(await readFile(file, "utf8")) as Load) : undefined;
  const serversMs = async () => sum(await Promise.all(cluster.members.map(({ pid }) => processorMs(pid))));
  const before = { node: await processorMs(archive.node.pid), servers: await serversMs() };
  const first = earlier ?? (await loadWithKill(setup));
  const loadOf = async (pages: number): Promise<Load> => ({
    pages,
    cpuMs: {
      node: first.cpuMs.node + (await processorMs(archive.node.pid)) - before.node,
      servers: first.cpuMs.servers + (await serversMs()) - before.servers,
    },
    nodeBytes: {
      memory: await peakResidentBytes(archive.node.pid),
      ledger: databaseBytes(dataFiles(archive.node.dataDir).openSearch),
    },
    searches: first.searches,
  });
  let result = earlier ?? (await loadOf(first.pages));
  await writeFile(file, JSON.stringify(result));
  if (earlier === undefined) console.log(`After the kill:\n\n${await copiesTable({ ...setup, pages: first.pages })}\n`);
  // Replicas index every page again. Copying the finished shards is much cheaper.
  if (result.pages < setup.pages) await setReplicas(setup, 0);
  while (result.pages < setup.pages && !stop.aborted) {
    const next = Math.min(setup.pages, result.pages + PAGES_PER_CHECKPOINT);
    result = await loadOf(await upload(setup, result.pages, next, stop));
    await writeFile(file, JSON.stringify(result));
  }
  await setReplicas(setup, 1);
  return result;
}

async function setReplicas({ cluster: { members } }: Setup, replicas: number): Promise<void> {
  // A new replica would index the pages since the last flush again.
  await members[0].call("POST", `/${ARCHIVE}.*/_flush`);
  await members[0].call("PUT", `/${ARCHIVE}.*/_settings`, {
    auto_expand_replicas: false,
    number_of_replicas: replicas,
  });
  await untilGreen(members);
}

/** The processor time is that of the killed process, which cannot be read later. */
async function loadWithKill(setup: Setup): Promise<Omit<Load, "nodeBytes">> {
  const lost = Math.min(PAGES_BEFORE_KILL, setup.pages - PAGES_PER_FILE);
  const pages = Math.min(setup.pages, lost + FILES_WITHOUT_SERVER * PAGES_PER_FILE);
  await upload(setup, 0, lost);
  const repaired = new AbortController();
  const [killed, searches] = await Promise.all([
    loseServer(setup, upload(setup, lost, pages)).finally(() => repaired.abort()),
    searchUntil(setup, repaired.signal),
  ]);
  return { pages, cpuMs: { node: 0, servers: killed.cpuMs }, searches };
}

/** Stays one file ahead of the indexer, and waits until the last is searchable. @returns the number of pages reached */
async function upload(
  { originals, archive: { api } }: Setup,
  from: number,
  to: number,
  stop?: AbortSignal,
): Promise<number> {
  const searchable = (hash: string | undefined) =>
    waitUntil("a file to be searchable", async () => hash === undefined || (await api.state(hash)) === "searchable", {
      deadlineMs: FILE_MS,
      everyMs: 500,
    });
  let previous: string | undefined;
  let first = from;
  for (; first < to && stop?.aborted !== true; first += PAGES_PER_FILE) {
    const records = pagesOf(originals, first, first + PAGES_PER_FILE).flatMap((page) => recordsOf(page));
    const file = Buffer.concat([warcinfo(), ...records]);
    // The client may time out on a busy machine. The node ignores a file that it already has.
    const { status, text } = await waitUntil("an upload", () => api.upload(file), { deadlineMs: FILE_MS });
    if (status !== 200 && status !== 201) throw new Error(`an upload got status ${status}: ${text}`);
    await searchable(previous);
    previous = sha256Of(file);
    console.error(`${new Date().toISOString()} uploaded ${first + PAGES_PER_FILE} pages`);
  }
  await searchable(previous);
  return first;
}

/** @returns the processor time of the killed process */
async function loseServer({ cluster: { members } }: Setup, uploading: Promise<unknown>): Promise<{ cpuMs: number }> {
  const [manager] = await members[0].call<{ node: string }[]>("GET", "/_cat/cluster_manager?format=json");
  const victim = members.find(({ name }) => name === manager?.node) ?? members[0];
  const kill = async (): Promise<number> => {
    await waitUntil("a write", () => isWriting(victim), { deadlineMs: FILE_MS, everyMs: 50 });
    const usedMs = await processorMs(victim.pid);
    await victim.process.stop(0);
    console.error(`${new Date().toISOString()} killed the server ${victim.name}`);
    return usedMs;
  };
  const [cpuMs] = await Promise.all([kill(), uploading]);
  await victim.process.startAgain();
  await untilGreen(members);
  return { cpuMs };
}

async function isWriting({ name, call }: ClusterMember): Promise<boolean> {
  const pools = await call<{ node_name: string; active: string }[]>("GET", "/_cat/thread_pool/write?format=json");
  return pools.some(({ node_name, active }) => node_name === name && active !== "0");
}

async function searchUntil({ archive }: Setup, end: AbortSignal): Promise<Outcomes> {
  const outcomes = { complete: 0, partial: 0, failed: 0 };
  while (!end.aborted) {
    const outcome = await archive.search("package").then(
      ({ isCut }) => (isCut ? "partial" : "complete"),
      () => "failed" as const,
    );
    if (outcome !== "complete") console.error(`${new Date().toISOString()} a search: ${outcome}`);
    outcomes[outcome] += 1;
    await sleep(SEARCH_EVERY_MS);
  }
  return outcomes;
}

export function loadTable({ pages, cpuMs, nodeBytes, searches }: Load): string {
  return table(
    ["load", "result"],
    [
      ["pages", pages],
      ["node, CPU ms for each page", cpuMs.node / pages],
      ["all servers, CPU ms for each page", cpuMs.servers / pages],
      ["node, peak MB", nodeBytes.memory / 1e6],
      ["ledger, kB for each page", nodeBytes.ledger / pages / 1e3],
      ...Object.entries(searches).map(([outcome, count]) => [`searches without one server: ${outcome}`, count]),
    ],
  );
}
