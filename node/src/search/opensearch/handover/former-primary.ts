/**
 * Stores the URL of the primary that a replica follows. After a planned promotion, the replica fetches the ledger (the
 * database of what OpenSearch holds) from that URL. The new primary keeps the URL until that transfer has ended, so a
 * restart resumes it.
 */
import { existsSync } from "node:fs";
import { mkdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { dataFiles } from "../../../platform/config/data-files.ts";
import { readIfExists, writeDurably } from "../../../platform/files/durable-file.ts";
import { syncFolder } from "../../../platform/files/folder-sync.ts";

const recordIn = (dataDir: string): string => join(dataFiles(dataDir).ledgerHandover, "primary-url.txt");

/**
 * @returns the URL of the primary that this process last followed, from which it fetches the ledger (the database of what
 *   OpenSearch holds) after a promotion; `undefined` if none is stored
 */
export function formerPrimary(dataDir: string): Promise<string | undefined> {
  return readIfExists(recordIn(dataDir));
}

export async function rememberPrimary(dataDir: string, url: string): Promise<void> {
  if ((await formerPrimary(dataDir)) === url) return;
  await forgetPrimary(dataDir);
  await mkdir(dataFiles(dataDir).ledgerHandover);
  await writeDurably(recordIn(dataDir), url);
}

/**
 * Deletes the stored URL of the former primary, and whatever was already downloaded of its ledger (its database of what
 * OpenSearch holds).
 */
export async function forgetPrimary(dataDir: string): Promise<void> {
  const { ledgerHandover } = dataFiles(dataDir);
  if (!existsSync(ledgerHandover)) return;
  await rm(ledgerHandover, { recursive: true, force: true });
  await syncFolder(dataDir);
}
