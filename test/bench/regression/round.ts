/** One round of the bench `regression`: the same work for any version of the program, with the cost of each step. */
import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { promisify } from "node:util";
import { NodeArchive, sha256Of } from "../../testkit/clients/uploads.ts";
import { type ArchiveNodeProcess, startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { waitUntil } from "../../testkit/wait-until.ts";
import { peakResidentBytes, processorMs, resetPeak } from "../processes.ts";
import type { Cost, Round } from "./verdict.ts";

export interface Work {
  readonly commands: number;
  readonly files: readonly Buffer[];
  readonly queries: readonly string[];
  /** URLs of pages in the files. */
  readonly pages: readonly string[];
}

const REPORT = resolve(import.meta.dirname, "../../testkit/clients/report-memory.mjs");
const DEADLINE_MS = 120_000;
/** Polling costs the node processor time, and more of it when a busy machine makes the wait longer. */
const POLL_MS = 400;
/** A step has ended when the nodes use no more than this in `POLL_MS`. */
const QUIET_MS = 10;

/** @param folder - a checkout with its bundle */
export async function measureRound(folder: string, work: Work): Promise<Round> {
  const program = join(folder, "node/bin/archive-node");
  await using node = await startArchiveNode({ program, web: true });
  await using archive = new NodeArchive(node);
  const start = await costUntilQuiet([node]);
  const commands: Cost[] = [];
  while (commands.length < work.commands) commands.push(await runCommand(folder, node, "peer", "list"));
  const command = {
    processorMs: sum(commands.map((one) => one.processorMs)),
    peakBytes: Math.max(...commands.map((one) => one.peakBytes)),
  };
  const upload = await costOf([node], async () => {
    for (const file of work.files) requireStatus("an upload", await archive.upload(file), 201);
    await untilSearchable(archive, work);
  });
  const search = await costOf([node], async () => {
    let hits = 0;
    for (const query of work.queries) hits += (await archive.search(query)).length;
    if (hits === 0) throw new Error("the searches found nothing");
  });
  const replay = await costOf([node], async () => {
    for (const url of work.pages) requireStatus(url, await archive.get(`/default/20260102030405mp_/${url}`), 200);
  });
  await using receiver = await startArchiveNode({ program, web: true });
  await using copy = new NodeArchive(receiver);
  await costUntilQuiet([receiver]);
  const sync = await costOf([node, receiver], async () => {
    await runCommand(folder, node, "peer", "add", receiver.url, "--node-id", receiver.nodeId);
    await runCommand(folder, receiver, "peer", "add", node.url, "--node-id", node.nodeId);
    await runCommand(folder, receiver, "policy", "add", "copy", "--collection", "default", "--interval", "1h");
    await untilSearchable(copy, work);
  });
  return { start, command, upload, search, replay, sync };
}

const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);

function requireStatus(what: string, { status }: { readonly status: number }, expected: number): void {
  if (status !== expected) throw new Error(`${what} got status ${status}`);
}

async function untilSearchable(archive: NodeArchive, { files }: Work): Promise<void> {
  for (const hash of files.map(sha256Of)) {
    const isSearchable = async (): Promise<boolean> => (await archive.state(hash)) === "searchable";
    await waitUntil(`${hash} to be searchable`, isSearchable, { deadlineMs: DEADLINE_MS, everyMs: POLL_MS });
  }
}

type Nodes = readonly ArchiveNodeProcess[];

const usedMs = async (nodes: Nodes): Promise<number> =>
  sum(await Promise.all(nodes.map(({ pid }) => processorMs(pid))));

async function costOf(nodes: Nodes, step: () => Promise<void>): Promise<Cost> {
  for (const { pid } of nodes) await resetPeak(pid);
  const beforeMs = await usedMs(nodes);
  await step();
  const cost = await costUntilQuiet(nodes);
  return { ...cost, processorMs: cost.processorMs - beforeMs };
}

/** Waits for the work that a step leaves to the background, which would otherwise count for the next step. */
async function costUntilQuiet(nodes: Nodes): Promise<Cost> {
  const isQuiet = async (): Promise<boolean> => {
    const beforeMs = await usedMs(nodes);
    await pause(POLL_MS);
    return (await usedMs(nodes)) - beforeMs <= QUIET_MS;
  };
  await waitUntil("the nodes to be idle", isQuiet, { deadlineMs: DEADLINE_MS, everyMs: 0 });
  const peaks = await Promise.all(nodes.map(({ pid }) => peakResidentBytes(pid)));
  return { processorMs: await usedMs(nodes), peakBytes: sum(peaks) };
}

/** @returns the cost of the command's own process */
async function runCommand(folder: string, { dataDir }: ArchiveNodeProcess, ...args: readonly string[]): Promise<Cost> {
  // On any other Node, the launcher would start a second time on this one.
  const installed = join(folder, `node_modules/node-linux-${process.arch}/bin/node`);
  const { stderr } = await promisify(execFile)(
    existsSync(installed) ? installed : process.execPath,
    ["--import", REPORT, join(folder, "node/bin/archive-node"), ...args, "--data", dataDir],
    { timeout: DEADLINE_MS },
  );
  const report = JSON.parse(stderr.trimEnd().split("\n").at(-1) ?? "") as { cpuSeconds: number; maxRssBytes: number };
  return { processorMs: report.cpuSeconds * 1_000, peakBytes: report.maxRssBytes };
}
