/**
 * Remembers from which member a ledger is to be expected. A replica records the primary that it follows. On a primary,
 * the record exists from a planned promotion until the handover has ended, so a restart resumes the handover.
 */
import { existsSync } from "node:fs";
import { mkdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { dataFiles } from "../../../platform/config/data-files.ts";
import { readIfExists, writeDurably } from "../../../platform/files/durable-file.ts";
import { syncFolder } from "../../../platform/files/folder-sync.ts";

const recordIn = (dataDir: string): string => join(dataFiles(dataDir).ledgerHandover, "primary-url.txt");

/** @returns the URL of the member whose ledger is expected, if any */
export function formerPrimary(dataDir: string): Promise<string | undefined> {
  return readIfExists(recordIn(dataDir));
}

export async function rememberPrimary(dataDir: string, url: string): Promise<void> {
  if ((await formerPrimary(dataDir)) === url) return;
  await forgetPrimary(dataDir);
  await mkdir(dataFiles(dataDir).ledgerHandover);
  await writeDurably(recordIn(dataDir), url);
}

/** Removes the record of the former primary, and what has arrived of its ledger. */
export async function forgetPrimary(dataDir: string): Promise<void> {
  const { ledgerHandover } = dataFiles(dataDir);
  if (!existsSync(ledgerHandover)) return;
  await rm(ledgerHandover, { recursive: true, force: true });
  await syncFolder(dataDir);
}
