/** One check of a source: lists its files, and stores the new ones one by one. */

import { existsSync } from "node:fs";
import { join } from "node:path";
import type { IntakeService, WaczReceipt } from "../../../archive/archive.ts";
import { IngestError } from "../../../archive/ingest/errors.ts";
import type { IngestReceipt } from "../../../archive/ingest/ingest-service.ts";
import type { Content } from "../../../archive/ingest/outgrown.ts";
import { isZipFile } from "../../../archive/ingest/uploads.ts";
import { StorageError } from "../../../archive/storage/errors.ts";
import { CodedError } from "../../../contract/coded-error.ts";
import type { Allowance } from "../../../contract/settings/allowances.ts";
import type { SourceConfig } from "../../../contract/settings/sources.ts";
import { dataFiles } from "../../../platform/config/data-files.ts";
import { type OutcomeParts, outcomeOf } from "./file-outcome.ts";
import { ImportedContents } from "./imported-contents.ts";
import { ImportedFiles } from "./imported-files.ts";
import { openSource } from "./open-source.ts";
import { PartFiles } from "./part-files.ts";
import type { FileSource, SkippedEntry, SourceFile } from "./source-file.ts";

export interface CheckParts extends OutcomeParts {
  readonly dataDir: string;
  readonly intake: IntakeService;
}

/**
 * Maximum consecutive failed files. One bad file must not block the others, but this many indicate a problem with the
 * source.
 */
const MAX_FAILURES = 100;

/** Filled during a check, so that they are known if it fails. */
export interface Findings {
  /** Keys of files that failed in earlier checks; updated by this one. */
  readonly failed: Set<string>;
  /** What cannot be read. */
  readonly skipped: SkippedEntry[];
  /** The listed files that this or an earlier check rejected, or stored with warnings. */
  readonly flawed: string[];
  /** The files that an earlier version imported from a recycle bin, and that are still there. */
  readonly recycled: string[];
  /** Other problems, as sentences. */
  readonly notes: string[];
  imported?: Pick<ImportedFiles, "storedCount">;
}

interface Check extends CheckParts {
  /** Restricts a source of users; `undefined` for a configured one. */
  readonly allowance: Allowance | undefined;
  readonly findings: Findings;
}

/**
 * Imports all files that can be imported.
 *
 * @throws the error of the first file that failed, or of the listing
 */
export async function checkSource(
  config: SourceConfig,
  { allowance, findings, ...parts }: Check,
  signal: AbortSignal,
): Promise<void> {
  const { sources, sourceParts } = dataFiles(parts.dataDir);
  const { failed, skipped, flawed } = findings;
  const list = listOf(config, allowance, sources);
  const imported = await ImportedFiles.open(list);
  using contents = new ImportedContents(`${list}+contents.db`);
  findings.imported = imported;
  const fetched = await PartFiles.open(join(sourceParts, config.name), (bytes) => parts.intake.checkRoom(bytes));
  await using source = await openSource(config, allowance, signal);
  const report = ({ key, filename, recycledAt }: SourceFile): void => {
    const problem = imported.problemOf(key);
    if (recycledAt !== undefined) findings.recycled.push(recycledAt);
    else if (problem !== undefined) flawed.push(`${filename} (${problem})`);
  };
  let failures = 0;
  let firstError: unknown;
  for await (const file of newFiles(source.list(signal), { imported, failed, report })) {
    signal.throwIfAborted();
    if ("skipped" in file) {
      skipped.push(file);
      continue;
    }
    try {
      await importFile(file, config, { ...parts, imported, contents, fetched }, signal);
      report(file);
      failed.delete(file.key);
      failures = 0;
    } catch (error) {
      firstError ??= error;
      failures += 1;
      failed.add(file.key);
      if (error instanceof StorageError || failures === MAX_FAILURES) break;
    }
  }
  // A URL that is unreachable now has a different key than its partial download.
  if (firstError !== undefined) throw firstError as Error;
  await fetched.removeStale();
}

function listOf(config: SourceConfig, allowance: Allowance | undefined, folder: string): string {
  const declared = join(folder, config.name);
  // A source that moves out of the ArchiveNode must not download everything again.
  if (allowance === undefined || ("confinedTo" in config && existsSync(declared))) return declared;
  // Users who choose another collection expect the files there.
  return `${declared}.${config.collection}`;
}

interface KnownFiles {
  readonly imported: ImportedFiles;
  readonly failed: ReadonlySet<string>;
  /** Called for each file that was imported before. */
  readonly report: (file: SourceFile) => void;
}

/** Files that failed before come last, so that they never block the others. */
async function* newFiles(files: ReturnType<FileSource["list"]>, { imported, failed, report }: KnownFiles) {
  const last: SourceFile[] = [];
  for await (const file of files) {
    if ("skipped" in file) yield file;
    else if (imported.has(file.key)) report(file);
    else if (failed.has(file.key)) last.push(file);
    else if (file.recycledAt === undefined) yield file;
  }
  yield* last;
}

interface ImportParts extends CheckParts {
  readonly imported: ImportedFiles;
  readonly contents: ImportedContents;
  readonly fetched: PartFiles;
}

/** @throws any error that may pass */
async function importFile(
  file: SourceFile,
  { name, collection }: SourceConfig,
  { intake, imported, contents, fetched, ...parts }: ImportParts,
  signal: AbortSignal,
): Promise<void> {
  const { filename, names = [filename], sizeBytes } = file;
  const origin = { kind: "source", source: name } as const;
  const declared = { collection, filename, sizeBytes, sha256: undefined, again: false, origin };
  const found: { whole?: Content; start?: Content | undefined } = {};
  const take = async (): Promise<IngestReceipt | WaczReceipt> => {
    try {
      if (sizeBytes !== undefined) await intake.checkRoom(0, declared);
      const whole = await fetched.fetch(file, signal);
      signal.throwIfAborted();
      found.whole = whole;
      if (await isZipFile(whole.path)) return await intake.ingestWacz(whole, declared, signal);
      const findStart = async (known: readonly Content[]) => {
        found.start = await contents.startOf(whole, names, known, signal);
        return found.start;
      };
      return await intake.take({ ...whole, findStart }, declared);
    } catch (error) {
      // A new download may match what was announced.
      if (error instanceof CodedError && error.name === "IngestError") await fetched.remove(file);
      throw error;
    }
  };
  const { problem, refusal } = await outcomeOf(take(), { source: name, filename }, parts);
  const { whole, start } = found;
  // A withdrawn file is remembered, so that it stays out if it grows.
  const withdrawn = refusal instanceof IngestError && refusal.code === "WITHDRAWN" ? refusal.details.hash : undefined;
  const content = refusal === undefined ? whole : [whole, start].find((one) => one && one.hash === withdrawn);
  const isRepeat = content !== undefined && [start, content].some((one) => one && contents.has(one.hash));
  if (content !== undefined) contents.add(content, names);
  const countsAsRejected = refusal !== undefined && problem !== undefined;
  await imported.add(file.key, problem, isRepeat && !countsAsRejected);
  await fetched.remove(file);
}
