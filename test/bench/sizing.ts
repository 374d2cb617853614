/** Bench `sizing`: the disk space and processor time that a node needs for a real page of each kind, next to Tantivy. */
import { join } from "node:path";
import { dataFiles } from "../../node/src/platform/config/data-files.ts";
import { gzipEach, pageRecord } from "../testkit/samples/warc-builder.ts";
import { tempDir } from "../testkit/temp-dir.ts";
import { type Originals, openOriginals, PAGE_KINDS, type PageKind } from "./corpus/originals.ts";
import { pageOfKind, recordsOf } from "./corpus/pages.ts";
import { textsOf } from "./corpus/texts.ts";
import { databaseBytes, folderBytes } from "./disk-space.ts";
import { processorMs } from "./processes.ts";
import { startBenchArchive } from "./scale/bench-archive.ts";
import { table } from "./table.ts";
import { openTantivy } from "./tantivy.ts";

const MOST_PAGES = 1_000;

/** Sizes are those of the originals. Time is that of a second copy, which finds the threads started and the code compiled. */
async function measure(originals: Originals, kind: PageKind): Promise<(string | number)[]> {
  await using folder = await tempDir("bench-sizing");
  await using archive = await startBenchArchive(folder.path, kind);
  const pages = Math.min(MOST_PAGES, originals[kind].length);
  const capturesFrom = (first: number) =>
    Array.from({ length: pages }, (_none, at) => pageOfKind(originals, kind, first + at)).flat();
  const fileFrom = (first: number) => gzipEach(capturesFrom(first).flatMap((capture) => recordsOf(capture)));
  const { catalog, fullText } = dataFiles(archive.node.dataDir);
  const usageAfter = async (file: Buffer) => {
    await archive.load(() => file, 0, 1);
    return { catalog: databaseBytes(catalog), text: databaseBytes(fullText), ms: await processorMs(archive.node.pid) };
  };
  const file = fileFrom(0);
  // One tiny page creates the tables.
  const empty = await usageAfter(pageRecord("https://example.org/"));
  const once = await usageAfter(file);
  const twice = await usageAfter(fileFrom(originals[kind].length));
  const texts = await textsOf(capturesFrom(0));
  const tantivy = join(folder.path, "tantivy");
  await openTantivy(tantivy, texts);
  const words = texts.reduce((sum, { body }) => sum + (body.match(/\S+/g)?.length ?? 0), 0);
  const bytes = [file.length, once.catalog - empty.catalog, once.text - empty.text, await folderBytes(tantivy)];
  const totals = [words, texts.length - pages, ...bytes.map((size) => size / 1e3), twice.ms - once.ms];
  return [kind, pages, ...totals.map((total) => total / pages)];
}

export async function run(): Promise<void> {
  const originals = await openOriginals();
  const rows: (string | number)[][] = [];
  for (const kind of PAGE_KINDS) rows.push(await measure(originals, kind));
  const sizes = ["WARC kB", "catalog kB", "text index kB", "Tantivy kB"];
  console.log(table(["for each", "measured", "words", "images", ...sizes, "CPU ms"], rows));
}
