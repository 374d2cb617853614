/**
 * Bench `indexing`: the processor time of a whole node from WARC files to searchable text, next to FastWARC, Resiliparse
 * and Tantivy together, with and without written forms. All must then find the words that were planted in some pages.
 */
import { deepStrictEqual } from "node:assert/strict";
import { join } from "node:path";
import { tempDir } from "../testkit/temp-dir.ts";
import { openOriginals } from "./corpus/originals.ts";
import { CHAIN_NAME, indexWithChain } from "./indexing/library-chain.ts";
import { indexWithNode } from "./indexing/whole-node.ts";
import { PLANTED_QUERIES, WORKLOADS, writeWorkload } from "./indexing/workloads.ts";
import { selected } from "./selected.ts";
import { table } from "./table.ts";

const PAGES = Number(process.env["BENCH_INDEXING_PAGES"] ?? 15_000);
/** Of the time of the chain with written forms. */
const TARGET = 1.25;

export async function run(): Promise<void> {
  const originals = await openOriginals();
  const rows: (string | number)[][] = [];
  for (const workload of selected("BENCH_INDEXING_WORKLOADS", WORKLOADS)) {
    await using temp = await tempDir("bench-indexing");
    const folder = join(process.env["BENCH_INDEXING_DIR"] ?? temp.path, `${workload}-${PAGES}`);
    const { files, bytes, captures, planted } = await writeWorkload(originals, workload, PAGES, folder);
    const [own, chain, stems] = await Promise.all([
      indexWithNode(folder, PLANTED_QUERIES),
      indexWithChain(files, join(temp.path, "written"), PLANTED_QUERIES, { writtenForms: true }),
      indexWithChain(files, join(temp.path, "stems"), PLANTED_QUERIES, { writtenForms: false }),
    ]);
    // Printed first, so that a failed check does not lose the times of a long run.
    console.log(`${workload}: node ${own.cpuSeconds.toFixed(1)} CPU s, chain ${chain.cpuSeconds.toFixed(1)} CPU s`);
    for (const [name, result] of Object.entries({ "the node": own, "the chain": chain, "the chain of stems": stems })) {
      deepStrictEqual(result.captures, captures, `${name} has ${result.captures} of ${captures} captures`);
      for (const [at, query] of PLANTED_QUERIES.entries()) {
        deepStrictEqual(result.found[at]?.toSorted(), planted.toSorted(), `${name} finds other pages for ${query}`);
      }
    }
    const ratio = own.cpuSeconds / chain.cpuSeconds;
    const times = [own.cpuSeconds, own.catalogSeconds, chain.cpuSeconds, chain.hashSeconds, stems.cpuSeconds];
    rows.push([workload, captures, bytes / 1e6, ...times, ratio, TARGET]);
  }
  console.log(`${PAGES} pages; the chain is ${CHAIN_NAME}\n`);
  const times = ["node, CPU s", "until captures are served", "chain, CPU s", "for SHA-256", "with stems only"];
  console.log(table(["pages", "captures", "MB", ...times, "ratio", "target"], rows));
}
