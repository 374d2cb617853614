/**
 * Handshakes with one node: both rounds, each over a new TLS connection, by a peer that the node trusts. First at a rate within
 * the node's limit, then by callers that retry as soon as they may.
 */
import { setTimeout as pause } from "node:timers/promises";
import { runNodeCommand } from "../../testkit/clients/node-command.ts";
import { type ScriptedPeer, scriptedPeer } from "../../testkit/federation/scripted-peer.ts";
import { startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { waitUntil } from "../../testkit/wait-until.ts";
import { processorMs } from "../processes.ts";
import { percentile, table } from "../table.ts";

const RATE_PER_SECOND = 10;
const CALLERS = 4;
const PHASE_MS = Number(process.env["BENCH_HANDSHAKE_MS"] ?? 15_000);
const TRUST_MS = 30_000;
const WARM_UP = 20;

interface Target {
  readonly url: string;
  readonly nodeId: string;
  readonly pid: number;
}

interface Counts {
  readonly acceptedMs: number[];
  refused: number;
}

export async function run(): Promise<void> {
  await using node = await startArchiveNode();
  await using caller = await scriptedPeer();
  await runNodeCommand("peer", "add", caller.endpoint, "--node-id", caller.nodeId, "--data", node.dataDir);
  const isAccepted = async () => (await attempt(caller, node)) === 0;
  await waitUntil("the caller to be trusted", isAccepted, { deadlineMs: TRUST_MS, everyMs: 500 });
  for (let at = 0; at < WARM_UP; at += 1) await attempt(caller, node);
  await pause(2_000);
  const rows = [
    [
      `${RATE_PER_SECOND} started per second`,
      ...(await phase(node, (counts, untilMs) => atRate(caller, node, counts, untilMs))),
    ],
    [
      `${CALLERS} callers without pause`,
      ...(await phase(node, (counts, untilMs) => withoutPause(caller, node, counts, untilMs))),
    ],
  ];
  console.log(table(["handshakes", "accepted/s", "refused/s", "p50 ms", "p95 ms", "node's CPU ms per accepted"], rows));
}

/** How long to wait before the next attempt; 0 when it was accepted. */
async function attempt(caller: ScriptedPeer, { url, nodeId }: Target): Promise<number> {
  const { status, body, connection } = await caller.handshake(url, nodeId);
  await connection[Symbol.asyncDispose]();
  if (status === 200) return 0;
  if (status === 429) return Number(body["retry_after_ms"] ?? 100);
  if (status === 202) return 1;
  throw new Error(`handshake got status ${status}: ${JSON.stringify(body)}`);
}

async function phase(
  node: Target,
  work: (counts: Counts, untilMs: number) => Promise<void>,
): Promise<readonly number[]> {
  const counts: Counts = { acceptedMs: [], refused: 0 };
  const startedMs = performance.now();
  const usedMs = await processorMs(node.pid);
  await work(counts, startedMs + PHASE_MS);
  const seconds = (performance.now() - startedMs) / 1_000;
  const cpuMs = (await processorMs(node.pid)) - usedMs;
  const { acceptedMs, refused } = counts;
  return [
    acceptedMs.length / seconds,
    refused / seconds,
    percentile(acceptedMs, 0.5),
    percentile(acceptedMs, 0.95),
    cpuMs / acceptedMs.length,
  ];
}

async function counted(caller: ScriptedPeer, node: Target, counts: Counts): Promise<number> {
  const startedMs = performance.now();
  const waitMs = await attempt(caller, node);
  if (waitMs === 0) counts.acceptedMs.push(performance.now() - startedMs);
  else counts.refused += 1;
  return waitMs;
}

async function atRate(caller: ScriptedPeer, node: Target, counts: Counts, untilMs: number): Promise<void> {
  const running: Promise<number>[] = [];
  for (let dueMs = performance.now(); dueMs < untilMs; dueMs += 1_000 / RATE_PER_SECOND) {
    await pause(Math.max(0, dueMs - performance.now()));
    running.push(counted(caller, node, counts));
  }
  await Promise.all(running);
}

async function withoutPause(caller: ScriptedPeer, node: Target, counts: Counts, untilMs: number): Promise<void> {
  const one = async () => {
    while (performance.now() < untilMs) await pause(await counted(caller, node, counts));
  };
  await Promise.all(Array.from({ length: CALLERS }, one));
}
