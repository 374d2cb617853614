/**
 * `archive-node warc index FILE...`: prints one sorted CDXJ index of all files to standard output.
 *
 * Exit status: 0 clean, 1 damage (ranges on standard error), 2 a file cannot be read or is not an archive.
 */

import { basename } from "node:path";
import type { ArchiveReport } from "../archive/captures/archive-report.ts";
import { readCaptures } from "../archive/captures/read-captures.ts";
import { type CaptureRow, openFileSource } from "../archive/warc/index.ts";
import { messageOf } from "../contract/coded-error.ts";
import { cdxjLine } from "../replay/cdx-queries/cdxj.ts";
import { LineSorter } from "../replay/cdx-queries/sorted-lines.ts";
import { type CommandIo, print, printData } from "./command-io.ts";
import { exitCodeOfReport } from "./exit-code.ts";
import { progressBar } from "./progress-bar.ts";

/** Characters written at a time. */
const BATCH_CHARS = 1 << 16;

export async function runWarcIndex(
  { file: files }: { readonly file: readonly string[] },
  io: CommandIo,
): Promise<number> {
  await using sorter = new LineSorter();
  let worst = 0;
  for (const file of files) worst = Math.max(worst, await indexFile(file, sorter, io));
  await printLines(sorter.sorted(), io);
  return worst;
}

async function indexFile(file: string, sorter: LineSorter, io: CommandIo): Promise<number> {
  try {
    const report = await reportOf(file, sorter, io);
    for (const range of report.damaged) {
      await print(io.stderr, `${file}: ${range.length} bytes at ${range.offset} are damaged: ${range.reason}\n`);
    }
    return exitCodeOfReport(report);
  } catch (error) {
    io.signal.throwIfAborted();
    await print(io.stderr, `${file}: ${messageOf(error)}\n`);
    return 2;
  }
}

async function reportOf(file: string, sorter: LineSorter, io: CommandIo): Promise<ArchiveReport> {
  await using source = await openFileSource(file);
  const bar = progressBar(io.stderr, file, source.size);
  const row = (found: CaptureRow) => sorter.add(cdxjLine(found, basename(file)));
  try {
    return await readCaptures(source, { row, progress: (bytes) => bar.update(bytes) }, io.signal);
  } finally {
    bar.clear();
  }
}

async function printLines(lines: AsyncIterable<string>, io: CommandIo): Promise<void> {
  let batch = "";
  for await (const line of lines) {
    io.signal.throwIfAborted();
    batch += `${line}\n`;
    if (batch.length < BATCH_CHARS) continue;
    await printData(io.stdout, batch);
    batch = "";
  }
  if (batch !== "") await printData(io.stdout, batch);
}
