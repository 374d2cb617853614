/**
 * Bench `scale`: loads real pages and their resources into a node with the embedded index and one with OpenSearch, and prints the
 * costs at growing sizes. Then it measures the latency of the first. `results/scale.md` lists the settings.
 */
import { tempDir } from "../testkit/temp-dir.ts";
import { costTables } from "./scale/costs.ts";
import { PAGES_PER_FILE } from "./scale/files.ts";
import { currentFolder, setting } from "./scale/folders.ts";
import { latencyTables } from "./scale/latency.ts";
import { load } from "./scale/load.ts";
import { loadedPages, type Progress, readProgress } from "./scale/progress.ts";

export async function run(): Promise<void> {
  await using temporary = await tempDir("bench-scale");
  const root = process.env["BENCH_SCALE_DIR"] ?? temporary.path;
  const phase = process.env["BENCH_SCALE_PHASE"];
  const pages = setting("PAGES", 100_000);
  if (![undefined, "load", "latency"].includes(phase)) throw new Error("BENCH_SCALE_PHASE must be load or latency");
  if (!(pages > 0 && pages % PAGES_PER_FILE === 0)) {
    throw new Error(`BENCH_SCALE_PAGES must be a multiple of ${PAGES_PER_FILE}`);
  }
  const stop = new AbortController();
  if (phase !== "latency") {
    const onSignal = (): void => stop.abort();
    const onCheckpoint = (progress: Progress) =>
      console.log(`${loadedPages(progress)} pages\n\n${costTables(progress)}\n`);
    process.once("SIGTERM", onSignal);
    await load(root, { pages, stop: stop.signal, onCheckpoint });
    process.off("SIGTERM", onSignal);
  }
  console.log(costTables(await readProgress(currentFolder(root))));
  if (phase !== "load" && !stop.signal.aborted) console.log(`\n${await latencyTables(root)}`);
}
