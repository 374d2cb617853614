/** `archive-node upload`: sends files to the HTTP API, and remembers unfinished uploads so that a later run resumes them. */

import { createHash } from "node:crypto";
import { type FileHandle, mkdir, open, readFile, rm, stat, writeFile } from "node:fs/promises";
import { homedir } from "node:os";
import { basename, dirname, join, resolve } from "node:path";
import type { Client } from "../../client/client.ts";
import { ArchiveError } from "../../client/errors.ts";
import type { UploadResult, UploadSource } from "../../client/upload.ts";
import { messageOf } from "../../contract/coded-error.ts";
import { unnamedCollectionProblem } from "../../contract/collections/default-choice.ts";
import { EXIT_CODES } from "../../contract/config/exit-codes.ts";
import { withAgainOption } from "../../contract/message-phrases.ts";
import type { Operations } from "../../features/operations.ts";
import { isAboutDamage } from "../../model/files/upload-warnings.ts";
import { OperationError } from "../../operations/errors.ts";
import { commandVariables } from "../../platform/config/env.ts";
import { badUsage } from "../../platform/config/errors.ts";
import { EXACT, type ExactStats, exactStats } from "../../platform/files/exact-stats.ts";
import { apiAccessOf } from "../../start/control/control-client.ts";
import { type ArchiveIo, archiveCommand, type Target } from "../archive-command.ts";
import { warn } from "../command-io.ts";
import type { Commands } from "../declaration.ts";
import { errorDocument } from "../exit-code.ts";
import { progressBar } from "../progress-bar.ts";
import { clientFor, type Server } from "../server-client.ts";

interface Destination {
  readonly client: Client<Operations>;
  readonly collection: string;
  readonly again: boolean;
}

/** The next file would fail in the same way. */
const FATAL_STATUSES: ReadonlySet<number | undefined> = new Set([undefined, 401, 404]);

export const COMMANDS: Commands = {
  upload: archiveCommand({
    description:
      "Adds WARC, ARC and WACZ files to a collection. It resumes after a broken connection, and when it is run again. Needs a running node. Exits with 1 if a file is rejected or damaged. With `--json`, it prints one line for each file.",
    operands: ["FILE..."],
    options: {
      "--collection NAME": "Default: `default`, unless that is public and another collection is not.",
      "--again": "Accept a file even if it was withdrawn; for administrators.",
    },
    isInterruptible: true,
    run: async ({ file: files, collection, again }, io) => {
      for (const file of files) await checkFile(file);
      const client = await clientFor(await serverOf(io.target()));
      const problem =
        collection === undefined &&
        unnamedCollectionProblem("default", await client.call("collection-list-readable", {}));
      if (problem) throw badUsage(problem);
      const destination = { client, collection: collection ?? "default", again };
      let failed = 0;
      for (const file of files) if (!(await uploadAndReport(file, destination, io))) failed += 1;
      return failed === 0 ? EXIT_CODES.ok : EXIT_CODES.damaged;
    },
  }),
};

async function checkFile(file: string): Promise<void> {
  const stats = await stat(file).catch(() => undefined);
  if (stats?.isFile() !== true) throw badUsage(`${file} is not a file that can be read`);
}

async function serverOf(target: Target): Promise<Server> {
  if ("url" in target) return target;
  const access = await apiAccessOf(target.dataDir);
  if (access === undefined) throw new OperationError("NEEDS_NODE", {});
  return access.result;
}

/** @returns whether the whole file is stored and intact */
async function uploadAndReport(file: string, destination: Destination, io: ArchiveIo): Promise<boolean> {
  try {
    const result = await uploadFile(file, destination, io);
    const { hash, records, captures, warnings = [] } = result;
    await io.show({ file, ...result }, `${hash}  ${file}: ${records} records, ${captures} captures`);
    if (!io.json) printWarnings(file, warnings);
    return result.complete !== false && !warnings.some(isAboutDamage);
  } catch (error) {
    if (io.signal.aborted || (error instanceof ArchiveError && FATAL_STATUSES.has(error.status))) throw error;
    if (io.json) await io.show({ file, ...(await errorDocument(error)) });
    else warn(`archive-node: ${file} was not stored: ${withAgainOption(messageOf(error))}`);
    return false;
  }
}

function printWarnings(file: string, warnings: readonly string[]): void {
  for (const warning of warnings)
    warn(`archive-node: ${file}${isAboutDamage(warning) ? " is damaged" : ""}: ${warning}`);
}

async function uploadFile(file: string, { client, collection, again }: Destination, io: ArchiveIo) {
  await using handle = await open(file);
  const stats = exactStats(await handle.stat(EXACT));
  if (stats.size === 0) throw badUsage("it is empty");
  const note = notePath([io.target(), collection, again, resolve(file), stats.ino, stats.size, stats.mtimeMs]);
  const forget = () => rm(note, { force: true }).catch(() => undefined);
  const bar = progressBar(io.stderr, file, stats.size);
  try {
    const result: UploadResult = await client.upload(collection, sourceOf(handle, stats), {
      filename: basename(file),
      again,
      signal: io.signal,
      uploadId: (await readFile(note, "utf8").catch(() => "")) || undefined,
      // Without a folder for the note, the upload still works.
      onCreated: (id) => writeNote(note, id).catch(() => undefined),
      onProgress: (bytes) => bar.update(bytes),
    });
    await forget();
    return result;
  } catch (error) {
    // The archive would repeat its rejection of this upload.
    if (error instanceof ArchiveError && error.status !== undefined && error.status < 500 && error.status !== 401)
      await forget();
    throw error;
  } finally {
    bar.clear();
  }
}

function sourceOf(handle: FileHandle, { size, mtimeMs }: ExactStats): UploadSource {
  const read = async (position: number, end: number): Promise<ArrayBuffer> => {
    const { buffer, bytesRead } = await handle.read({ buffer: new Uint8Array(end - position), position });
    if (bytesRead === buffer.length && exactStats(await handle.stat(EXACT)).mtimeMs === mtimeMs) return buffer.buffer;
    throw badUsage("it changed during the upload");
  };
  return { size, slice: (start, end) => ({ arrayBuffer: () => read(start, end) }) };
}

/** The file that holds the id of an unfinished upload. */
function notePath(identity: readonly unknown[]): string {
  const cache = commandVariables().cache ?? join(homedir(), ".cache", "archive-operator");
  return join(cache, "uploads", createHash("sha256").update(JSON.stringify(identity)).digest("hex"));
}

/** Not with `recursive`, which tries for ever where no folder can be made, as in `/proc`. */
async function writeNote(note: string, uploadId: string): Promise<void> {
  const folder = dirname(note);
  for (const path of [dirname(dirname(folder)), dirname(folder), folder])
    await mkdir(path, { mode: 0o700 }).catch(() => undefined);
  await writeFile(note, uploadId, { mode: 0o600 });
}
