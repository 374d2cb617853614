/** Verifies all files and the journal on request. */

import type { JournalCheck, JournalFixity } from "../journal-fixity/journal-fixity.ts";
import type { StoredFiles } from "../services/stored-files.ts";
import type { DamagedFile } from "./damaged-files.ts";

export interface Verification {
  /** Number of files that were checked; one that is in two collections counts twice. */
  readonly checked: number;
  /** The files that were found missing or damaged, including those that have been repaired since. */
  readonly found: number;
  /** The files that are not repaired yet; at most a thousand. */
  readonly damaged: readonly DamagedFile[];
  /** Absent in the results of earlier releases. */
  readonly journal?: JournalCheck;
  /** What is wrong with each damaged key file, if there are any. */
  readonly damagedKeys?: readonly string[];
}

/** Reads every file at full speed. @throws {StorageError} if a file cannot be checked; the signal's reason */
export async function verifyAll(
  {
    stored,
    journalFixity,
  }: {
    readonly stored: Pick<StoredFiles, "all" | "check" | "damaged">;
    readonly journalFixity: Pick<JournalFixity, "check">;
  },
  signal: AbortSignal,
): Promise<Verification> {
  let checked = 0;
  const found = new Set<string>();
  for await (const { hash } of stored.all(signal)) {
    if (!(await stored.check(hash, signal, true))) found.add(hash);
    checked += 1;
  }
  return { checked, found: found.size, damaged: stored.damaged.listed, journal: await journalFixity.check(signal) };
}
