/**
 * `archive-node warc check [--json] FILE...`: reads whole files and reports their contents and any damage.
 *
 * Exit status: 0 clean, 1 damage or a digest mismatch, 2 a file cannot be read or is not an archive.
 */

import { type ArchiveReport, printable } from "../archive/captures/archive-report.ts";
import { readCaptures } from "../archive/captures/read-captures.ts";
import { type DamagedRange, describeFileType, openFileSource } from "../archive/warc/index.ts";
import { messageOf } from "../contract/coded-error.ts";
import { type CommandIo, jsonLine, print } from "./command-io.ts";
import { exitCodeOfReport } from "./exit-code.ts";
import { progressBar } from "./progress-bar.ts";

const CLEAN = 0;
const DAMAGED = 1;
const UNREADABLE = 2;

export async function runWarcCheck(
  { file: files, json }: { readonly file: readonly string[]; readonly json: boolean },
  io: CommandIo,
): Promise<number> {
  let worst = CLEAN;
  for (const file of files) worst = Math.max(worst, await checkFile(file, json, io));
  return worst;
}

/** Unsupported digests do not count against a file. */
function hasWarnings({ digests, remarks }: ArchiveReport): boolean {
  return digests.mismatched > 0 || remarks.length > digests.unsupported;
}

async function checkFile(file: string, json: boolean, io: CommandIo): Promise<number> {
  try {
    const { report, advice } = await reportOf(file, io);
    await print(io.stdout, json ? jsonLine(resultOf(file, report, advice)) : textOf(file, report, advice));
    return Math.max(exitCodeOfReport(report), hasWarnings(report) ? DAMAGED : CLEAN);
  } catch (error) {
    io.signal.throwIfAborted();
    const reason = messageOf(error);
    if (json) await print(io.stdout, jsonLine({ file, error: reason }));
    await print(io.stderr, `${file}: ${reason}\n`);
    return UNREADABLE;
  }
}

interface CheckedFile {
  readonly report: ArchiveReport;
  /** For a file that is not an archive: what it is, and what to do with it. */
  readonly advice: string | undefined;
}

async function reportOf(file: string, io: CommandIo): Promise<CheckedFile> {
  await using source = await openFileSource(file);
  const bar = progressBar(io.stderr, file, source.size);
  try {
    const report = await readCaptures(source, { progress: (bytes) => bar.update(bytes) }, io.signal);
    return { report, advice: report.records === 0 ? await describeFileType(source) : undefined };
  } finally {
    bar.clear();
  }
}

function resultOf(file: string, report: ArchiveReport, advice: string | undefined): object {
  const { records, types, damaged, digests, remarks, bytes } = report;
  const shown = { file, format: formatName(report), records, types, damaged, digests, remarks, bytes };
  return { ...shown, advice };
}

/** `warc`, `warc.gz`, `arc.zst`, …: detected from the content, not the file name. */
function formatName(report: ArchiveReport): string {
  const suffix = { none: "", gzip: ".gz", zstd: ".zst" }[report.compression];
  return report.format === "unknown" ? "unknown" : `${report.format}${suffix}`;
}

function damageLine({ offset, length, reason, uri }: DamagedRange): string {
  const lost = uri === undefined ? "" : ` (lost: ${printable(uri)})`;
  return `  damaged: ${length} bytes at ${offset}: ${reason}${lost}`;
}

function adviceLines({ damaged, digests, remarks }: ArchiveReport): readonly string[] {
  const isUndated = remarks.some(({ text }) => text.startsWith("date cannot be read"));
  return [
    ...(damaged.length + digests.mismatched === 0
      ? []
      : [
          "what to do: fetch the file again from its source. If it is the same there, keep it: all other records " +
            "are good",
        ]),
    ...(isUndated
      ? ["  what to do: captures without a date are found by URL only; write the date into WARC-Date"]
      : []),
  ];
}

function textOf(file: string, report: ArchiveReport, advice: string | undefined): string {
  const types = Object.entries(report.types).map(([type, count]) => `${type} ${count}`);
  const { verified, mismatched, unsupported } = report.digests;
  const lines = [
    `${file}: ${formatName(report)}, ${report.bytes} bytes, ${report.records} records (${types.join(", ")})`,
    `  digests: ${verified} verified, ${mismatched} mismatched, ${unsupported} unsupported`,
    ...(advice === undefined ? [] : [`  ${advice}`]),
    ...report.remarks.map(({ offset, type, uri, text }) => `  ${type} at ${offset} (${uri ?? "no URL"}): ${text}`),
    ...report.damaged.map(damageLine),
    ...(advice === undefined ? adviceLines(report) : []),
  ];
  return `${lines.join("\n")}\n`;
}
