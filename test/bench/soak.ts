/**
 * Bench `soak`: whether memory, disk overhead and open files level off. Two archives, each limited to the memory that a pod
 * requests by default, take uploads, copy each other's files and answer federated searches for two hours.
 * Bench `soak-report`: the table of a run that is under way or has ended, from its file of samples.
 * Both exit with 1 if memory keeps growing, and otherwise with 2 if a verdict is unknown.
 */
import { appendFile, readFile, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { addPeer, sendNodeCommand } from "../testkit/clients/running-node.ts";
import { DEFAULT_COLLECTION, NodeArchive } from "../testkit/clients/uploads.ts";
import { type ArchiveNodeProcess, startArchiveNode } from "../testkit/nodes/archive-node-process.ts";
import { tempDir } from "../testkit/temp-dir.ts";
import { preload, repeat, runLoad } from "./soak/load.ts";
import { memoryLimit } from "./soak/memory-limit.ts";
import { type Sample, soakReport } from "./soak/report.ts";
import { usageOf } from "./soak/samples.ts";
import { exitCodeOf, memoryVerdicts } from "./soak/verdict.ts";

const DURATION_MS = Math.round(Number(process.env["BENCH_SOAK_MINUTES"] ?? 120) * 60_000);
const RATE = Number(process.env["BENCH_SOAK_RATE"] ?? 1);
const FILES_AT_START = Number(process.env["BENCH_SOAK_FILES"] ?? 0);
const SAMPLES_FILE = process.env["BENCH_SOAK_SAMPLES"] ?? join(tmpdir(), "archive-soak.jsonl");
const SAMPLE_EVERY_MS = Math.min(30_000, DURATION_MS / 60);
const LIMIT_MIB = 512;

export async function run(): Promise<void> {
  await using cleanUp = new AsyncDisposableStack();
  const root = cleanUp.use(await tempDir("bench-soak")).path;
  const folders = ["1", "2"].map((name) => join(root, name));
  if (FILES_AT_START > 0) await fill(folders);
  const nodes = await Promise.all(folders.map((folder, at) => startLimited(at + 1, folder, cleanUp)));
  const policy = { name: "copies", include: [DEFAULT_COLLECTION], intervalSeconds: Math.ceil(30 / RATE) };
  for (const node of nodes) {
    for (const other of nodes) if (other !== node) await addPeer(node, other);
    await sendNodeCommand(node.dataDir, "policy-add", policy);
  }
  await writeFile(SAMPLES_FILE, "");
  console.log(`${DURATION_MS / 60_000} minutes at rate ${RATE}; samples in ${SAMPLES_FILE}\n`);
  const end = new AbortController();
  const timer = setTimeout(() => end.abort(), DURATION_MS);
  process.once("SIGTERM", () => end.abort());
  const loads = Promise.all(nodes.map((node, at) => loadAndSample(node, at + 1, end.signal)));
  const exits = nodes.map(async (node) => {
    throw new Error(`a node ended with ${(await node.exited) ?? "a signal"}:\n${node.log().slice(-2_000)}`);
  });
  try {
    await Promise.race([loads, ...exits]);
  } finally {
    end.abort();
    clearTimeout(timer);
    await printReport();
  }
}

export async function printReport(): Promise<void> {
  const lines = (await readFile(SAMPLES_FILE, "utf8")).split("\n").slice(0, -1);
  const samples = lines.map((line) => JSON.parse(line) as Sample);
  console.log(`${soakReport(samples)}\n`);
  const verdicts = memoryVerdicts(samples);
  process.exitCode ||= exitCodeOf(verdicts);
  for (const { result, message } of verdicts) {
    console.log(result === "growing" ? `FAILED: ${message}` : message);
  }
}

/** With processes of their own, so that the measured ones have done no bulk work. */
async function fill(folders: readonly string[]): Promise<void> {
  await using running = new AsyncDisposableStack();
  const nodes = await Promise.all(folders.map(async (dataDir) => running.use(await startArchiveNode({ dataDir }))));
  await preload(
    nodes.map((node) => running.use(new NodeArchive(node))),
    FILES_AT_START,
  );
}

/** `bin/archive-node` runs the bundle with the same settings of V8 and glibc as the image. */
async function startLimited(
  archive: number,
  dataDir: string,
  cleanUp: AsyncDisposableStack,
): Promise<ArchiveNodeProcess> {
  const limit = cleanUp.use(await memoryLimit(`archive-soak-${process.pid}-${archive}`, LIMIT_MIB * 2 ** 20));
  const node = cleanUp.use(
    await startArchiveNode({ dataDir, web: true, metrics: true, launcher: limit?.launcher ?? [] }),
  );
  const limited = limit === undefined ? "not limited: cannot create a control group" : `limited to ${LIMIT_MIB} MiB`;
  console.log(`archive ${archive}: process ${node.pid}, ${limited}`);
  return node;
}

async function loadAndSample(node: ArchiveNodeProcess, archive: number, signal: AbortSignal): Promise<void> {
  await using client = new NodeArchive(node);
  const counts = { uploads: 0, searches: 0, failures: 0 };
  const startedMs = performance.now();
  const record = async () => {
    const minute = (performance.now() - startedMs) / 60_000;
    const sample: Sample = { archive, minute, ...(await usageOf(node)), ...counts };
    await appendFile(SAMPLES_FILE, `${JSON.stringify(sample)}\n`);
  };
  await Promise.all([
    runLoad(client, { seed: archive, rate: RATE, counts }, signal),
    repeat(SAMPLE_EVERY_MS, () => record().catch((error: unknown) => console.error("no sample:", error)), signal),
  ]);
  const { copiedFiles } = await usageOf(node);
  if (counts.failures > 0 || counts.searches === 0 || copiedFiles === 0) {
    throw new Error(`archive ${archive} did not carry the load: ${JSON.stringify({ ...counts, copiedFiles })}`);
  }
}
