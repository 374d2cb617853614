/** `archive-node copies report` and `copies check-report`: writes a signed report, and checks one offline. */
import { createHash } from "node:crypto";
import { open, rename, rm, writeFile } from "node:fs/promises";
import { messageOf } from "../contract/coded-error.ts";
import { EXIT_CODES } from "../contract/exit-codes.ts";
import { StartError } from "../platform/config/errors.ts";
import { type CheckedReport, checkReport, SIGNATURE_LINE_BYTES } from "../protocol/report-signature.ts";
import { type CommandIo, print } from "./command-io.ts";
import { commandOn, dataFolderOf } from "./data-folder.ts";
import type { Input } from "./declarations/all-commands.ts";

export async function writeReport(input: Input<"copies report">, io: CommandIo): Promise<number> {
  const { collection, output, format = output?.toLowerCase().endsWith(".csv") === true ? "csv" : "html" } = input;
  if (format !== "html" && format !== "csv") throw new StartError("BAD_USAGE", { reason: "--format is html or csv" });
  const dataDir = dataFolderOf(input.data);
  const parts = partsOf(dataDir, await commandOn(dataDir, "copies-report", { collection, format }), io.signal);
  if (output === undefined) for await (const part of parts) await print(io.stdout, part);
  else await writeWhole(output, parts);
  return EXIT_CODES.ok;
}

async function* partsOf(dataDir: string, id: string, signal: AbortSignal): AsyncGenerator<string, void> {
  for (;;) {
    signal.throwIfAborted();
    const part = await commandOn(dataDir, "copies-report-read", { id });
    if (part === null) return;
    yield part;
  }
}

/** A failed export leaves an earlier report of the same name in place. */
async function writeWhole(file: string, parts: AsyncIterable<string>): Promise<void> {
  const partial = `${file}.${process.pid}.partial`;
  try {
    await writeFile(partial, parts, { flush: true });
    await rename(partial, file);
  } finally {
    await rm(partial, { force: true });
  }
}

export async function checkReportFile(
  { file, nodeId, json }: Input<"copies check-report">,
  io: CommandIo,
): Promise<number> {
  const signed = await checkFile(file, io.signal).catch((error: unknown) => {
    throw new StartError("BAD_USAGE", { reason: `cannot read ${file}: ${messageOf(error)}` }, { cause: error });
  });
  const isOfOther = "nodeId" in signed && nodeId !== undefined && signed.nodeId !== nodeId.toLowerCase();
  const checked = isOfOther ? { refused: `it was signed by another archive, ${signed.nodeId}` } : signed;
  const isValid = !("refused" in checked);
  await print(io.stdout, json ? `${JSON.stringify({ valid: isValid, ...checked })}\n` : resultText(checked));
  if (isValid && nodeId === undefined) {
    await print(
      io.stderr,
      "Anyone can create an identity: compare the node id with the archive's, or pass --node-id.\n",
    );
  }
  return isValid ? EXIT_CODES.ok : EXIT_CODES.damaged;
}

function resultText(checked: CheckedReport): string {
  if ("refused" in checked) return `not valid: ${checked.refused}\n`;
  return `valid signature\nnode id: ${checked.nodeId}\ncollection: ${checked.collection}\ncreated: ${checked.created}\n`;
}

async function checkFile(path: string, signal: AbortSignal): Promise<CheckedReport> {
  await using file = await open(path);
  const { size } = await file.stat();
  const tailStart = Math.max(0, size - SIGNATURE_LINE_BYTES);
  const { buffer: tail } = await file.read({ buffer: Buffer.alloc(size - tailStart), position: tailStart });
  const lineStart = tail.subarray(0, -1).lastIndexOf("\n") + 1;
  const signedBytes = tailStart + lineStart;
  const hash = createHash("sha256");
  if (signedBytes > 0) {
    const chunks: AsyncIterable<Buffer> = file.createReadStream({
      start: 0,
      end: signedBytes - 1,
      autoClose: false,
      signal,
    });
    for await (const chunk of chunks) hash.update(chunk);
  }
  return checkReport(tail.toString("utf8", lineStart), hash.digest("hex"));
}
