/** Sends a download to the file of `--output`, which appears only when it is complete, or else to standard output. */
import { rename, rm, writeFile } from "node:fs/promises";
import type { ArchiveIo } from "./archive-command.ts";
import { printData } from "./command-io.ts";

export async function sendOutput(
  { stdout }: ArchiveIo,
  file: string | undefined,
  parts: AsyncIterable<string>,
): Promise<void> {
  if (file === undefined) {
    for await (const part of parts) await printData(stdout, part);
    return;
  }
  const partial = `${file}.${process.pid}.partial`;
  try {
    await writeFile(partial, parts, { flush: true });
    await rename(partial, file);
  } finally {
    await rm(partial, { force: true });
  }
}
