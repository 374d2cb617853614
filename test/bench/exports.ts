/** Bench `exports`: the processor time of a whole node for exporting texts and links, next to a script with FastWARC and Resiliparse. */
import { ok } from "node:assert/strict";
import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import type { EndRow } from "../../node/src/features/read/exports/json-lines.ts";
import { pythonEnv } from "../interop/python-env.ts";
import { type InPlaceNode, inPlaceNode } from "../testkit/nodes/in-place-node.ts";
import { tempDir } from "../testkit/temp-dir.ts";
import { waitUntil } from "../testkit/wait-until.ts";
import { openOriginals } from "./corpus/originals.ts";
import { PINS } from "./indexing/library-chain.ts";
import { loadFolder } from "./indexing/whole-node.ts";
import { WORKLOADS, type Workload, writeWorkload } from "./indexing/workloads.ts";
import { processorMs } from "./processes.ts";
import { selected } from "./selected.ts";
import { table } from "./table.ts";

const PAGES: Readonly<Record<Workload, number>> = { text: 5_000, news: 500 };
const SCRIPT = join(import.meta.dirname, "indexing/export-script.py");
const TARGET = 1.5;
/** A node that uses less between two looks has finished what follows a load. */
const RESTING_MS = 30;

interface Exported {
  readonly cpuSeconds: number;
  readonly rows: number;
}

export async function run(): Promise<void> {
  const originals = await openOriginals();
  const results: (string | number)[][] = [];
  for (const workload of selected("BENCH_INDEXING_WORKLOADS", WORKLOADS)) {
    await using temp = await tempDir("bench-exports");
    const pages = Number(process.env["BENCH_INDEXING_PAGES"] ?? PAGES[workload]);
    const folder = join(process.env["BENCH_INDEXING_DIR"] ?? temp.path, `${workload}-${pages}`);
    const { files } = await writeWorkload(originals, workload, pages, folder);
    await using node = await inPlaceNode({ allowInBrowser: { folders: [folder] } });
    await loadFolder(node, folder);
    for (const rows of ["texts", "links"]) {
      await untilResting(node.pid);
      const [own, script] = await Promise.all([
        exportWithNode(node, rows),
        exportWithScript(files, rows, join(temp.path, "rows.jsonl")),
      ]);
      const times = [own.cpuSeconds, script.cpuSeconds, own.cpuSeconds / script.cpuSeconds];
      results.push([`${pages} of ${workload}`, rows, own.rows, script.rows, ...times, TARGET]);
    }
  }
  const head = ["pages", "export", "node, rows", "script, rows", "node, CPU s", "script, CPU s", "ratio", "target"];
  console.log(table(head, results));
}

async function untilResting(pid: number): Promise<void> {
  let lastMs = 0;
  const isResting = async (): Promise<boolean> => {
    const beforeMs = lastMs;
    lastMs = await processorMs(pid);
    return lastMs - beforeMs < RESTING_MS;
  };
  await waitUntil("the node to rest", isResting, { deadlineMs: 600_000, everyMs: 2_000 });
}

async function exportWithNode({ pid, archive }: InPlaceNode, rows: string): Promise<Exported> {
  const beforeMs = await processorMs(pid);
  const { text } = await archive.get(`/api/v1/collections/default/export?rows=${rows}`);
  const cpuSeconds = ((await processorMs(pid)) - beforeMs) / 1_000;
  const end = JSON.parse(text.slice(text.lastIndexOf("\n", text.length - 2) + 1)) as EndRow;
  ok(end.kind === "end" && end.problems.every(({ code }) => code === "gaps"), JSON.stringify(end));
  return { cpuSeconds, rows: end.rows };
}

async function exportWithScript(files: readonly string[], rows: string, output: string): Promise<Exported> {
  const { python } = await pythonEnv(PINS);
  const { stdout } = await promisify(execFile)(python, [SCRIPT, JSON.stringify({ files, rows, output })]);
  return JSON.parse(stdout) as Exported;
}
