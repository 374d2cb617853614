/** Sends the lines of an export to standard output, or to a file that appears only when it has its last line. */
import { createReadStream } from "node:fs";
import { rename, rm, writeFile } from "node:fs/promises";
import { createInterface } from "node:readline";
import { pipeline } from "node:stream";
import { createGunzip } from "node:zlib";
import { gzipped } from "../../features/read/exports/gzipped.ts";
import type { ArchiveIo } from "../archive-command.ts";
import { printData } from "../command-io.ts";
import type { CollectionExport } from "./collection-export.ts";

/** A file whose name ends in `.gz` is compressed. */
export async function sendExport(
  { stdout }: ArchiveIo,
  file: string | undefined,
  lines: AsyncIterable<string>,
  source?: Pick<CollectionExport, "needsCorrection" | "corrected">,
): Promise<void> {
  if (file === undefined) {
    for await (const text of lines) await printData(stdout, text);
    return;
  }
  const isCompressed = file.endsWith(".gz");
  const write = (path: string, texts: AsyncIterable<string>) =>
    writeFile(path, isCompressed ? gzipped(texts) : texts, { flush: true });
  const [partial, corrected] = [`${file}.${process.pid}.partial`, `${file}.${process.pid}.corrected.partial`];
  try {
    await write(partial, lines);
    const needsCorrection = source?.needsCorrection === true;
    if (needsCorrection) await write(corrected, source.corrected(linesOf(partial, isCompressed)));
    await rename(needsCorrection ? corrected : partial, file);
  } finally {
    for (const path of [partial, corrected]) await rm(path, { force: true });
  }
}

async function* linesOf(path: string, isCompressed: boolean): AsyncGenerator<string, void> {
  const stored = createReadStream(path);
  // An error of either stream reaches the reader through the last one.
  yield* createInterface({ input: isCompressed ? pipeline(stored, createGunzip(), () => {}) : stored });
}
