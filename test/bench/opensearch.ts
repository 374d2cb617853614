/**
 * Bench `opensearch`: loads real pages into a node with a cluster of three servers, kills one of them meanwhile, and checks that
 * each page is there once. Then it compares searches with OpenSearch's own. `results/scale.md` lists the settings.
 */
import { join } from "node:path";
import { startOpenSearchCluster } from "../testkit/servers/opensearch-server.ts";
import { tempDir } from "../testkit/temp-dir.ts";
import { copiesTable } from "./opensearch/copies.ts";
import { load, loadTable } from "./opensearch/load.ts";
import { fillPlainIndex } from "./opensearch/plain-index.ts";
import { searchTable } from "./opensearch/searches.ts";
import { ARCHIVE, chooseOriginals, type Setup, SHARDS, setting } from "./opensearch/setup.ts";
import { startBenchArchive } from "./scale/bench-archive.ts";
import { PAGES_PER_FILE } from "./scale/files.ts";

export async function run(): Promise<void> {
  await using temporary = await tempDir("bench-opensearch");
  const folder = process.env["BENCH_OPENSEARCH_DIR"] ?? temporary.path;
  const pages = setting("PAGES", 100_000);
  if (!(pages > PAGES_PER_FILE && pages % PAGES_PER_FILE === 0)) {
    throw new Error(`BENCH_OPENSEARCH_PAGES must be a multiple of ${PAGES_PER_FILE}, and at least twice that`);
  }
  const originals = await chooseOriginals();
  await using cluster = await startOpenSearchCluster(setting("VERSION", 2) === 3 ? 3 : 2, {
    heapMb: setting("HEAP_MB", 2_048),
    dataDir: join(folder, "servers"),
  });
  const endpoints = cluster.members.map(({ url }) => url);
  await using archive = await startBenchArchive(folder, ARCHIVE, undefined, {
    openSearch: { endpoints, index: ARCHIVE, shards: SHARDS, embeddedIndex: "Delete" },
  });
  const stop = new AbortController();
  const onSignal = (): void => stop.abort();
  process.once("SIGTERM", onSignal);
  const loaded = await load({ folder, pages, originals, cluster, archive }, stop.signal);
  process.off("SIGTERM", onSignal);
  console.log(`${loadTable(loaded)}\n`);
  const setup: Setup = { folder, pages: loaded.pages, originals, cluster, archive };
  await fillPlainIndex(setup);
  console.log(`${await copiesTable(setup)}\n`);
  console.log(await searchTable(setup));
}
