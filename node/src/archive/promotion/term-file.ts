/** Records which promotion a member's journal was checked against, and cuts off lines that were handed over to a new primary. */

import { createReadStream, createWriteStream, existsSync } from "node:fs";
import { mkdir, open, rm } from "node:fs/promises";
import { join } from "node:path";
import { pipeline } from "node:stream/promises";
import { dataFiles, filesKeptAs } from "../../platform/config/data-files.ts";
import { readIfExists, writeDurably } from "../../platform/files/durable-file.ts";
import { syncFolder } from "../../platform/files/folder-sync.ts";
import { truncateDigests } from "../catalog/journal-digests.ts";
import { DatabaseCopier } from "../storage/database-copy.ts";
import { StorageError } from "../storage/errors.ts";
import { discardProgressOnFiles } from "./progress/take-over.ts";

interface StoredTerm {
  readonly joined: number;
  /** The journal is to be cut to this length before the archive is opened. */
  readonly rewindTo?: number;
}

export async function readTerm(dataDir: string): Promise<StoredTerm> {
  const text = await readIfExists(dataFiles(dataDir).term);
  return text === undefined ? { joined: 0 } : (JSON.parse(text) as StoredTerm);
}

export async function writeTerm(dataDir: string, term: StoredTerm): Promise<void> {
  await writeDurably(dataFiles(dataDir).term, `${JSON.stringify(term)}\n`);
}

/** Keeps a copy of the journal from a position on. @returns path of the copy */
export async function saveDivergedLines(dataDir: string, start: number, now: Date): Promise<string> {
  const { diverged, journal } = dataFiles(dataDir);
  await mkdir(diverged, { recursive: true });
  const copy = join(diverged, `${now.toISOString().replaceAll(":", "")}.ndjson`);
  await pipeline(createReadStream(journal, { start }), createWriteStream(copy, { flush: true }));
  await syncFolder(diverged);
  return copy;
}

/**
 * Carries out a pending `rewindTo`. Stored files stay; the indexes are rebuilt from the journal when the archive opens. The archive must be
 * closed. Safe to repeat after a crash.
 *
 * @param options - `keepsIndexes`: what was read from the remaining files stays, because reading them again would download a bucket
 */
export async function finishRewind(dataDir: string, { keepsIndexes = false } = {}): Promise<void> {
  const { joined, rewindTo } = await readTerm(dataDir);
  if (rewindTo === undefined) return;
  const { journal, replica, catalog, fullText } = dataFiles(dataDir);
  // Without its memory, the replica serves readers only after it has caught up.
  await rm(replica, { force: true });
  await discardProgressOnFiles(dataDir);
  await syncFolder(dataDir);
  truncateDigests(journal, rewindTo);
  await using file = await open(journal, "r+");
  await file.truncate(rewindTo);
  await file.sync();
  const kept = keepsIndexes && (await rewindCatalog(dataDir)) ? [catalog, fullText] : [];
  for (const index of filesKeptAs(dataDir, "index").filter((one) => !kept.includes(one)))
    for (const suffix of ["", "-wal", "-shm"]) await rm(index + suffix, { force: true });
  await syncFolder(dataDir);
  await writeTerm(dataDir, { joined });
}

/** @returns false if the catalog is missing or damaged */
async function rewindCatalog(dataDir: string): Promise<boolean> {
  const { catalog, journal } = dataFiles(dataDir);
  if (!existsSync(catalog)) return false;
  await using copier = new DatabaseCopier();
  try {
    await copier.run("rewindCatalog", { file: catalog, journal, missing: [] }, new AbortController().signal);
    return true;
  } catch (error) {
    if (error instanceof StorageError && error.code === "INDEX_DAMAGED") return false;
    throw error;
  }
}
