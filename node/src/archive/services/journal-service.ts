/** The interface by which the members of an archive share its journal. It is a part of `archive.ts`. */
import type { JournalLines } from "../catalog/calls.ts";
import type { JournalEntry } from "../catalog/journal.ts";
import type { JournalPage, JournalPosition } from "../catalog/journal-page.ts";
import type { FetchFile } from "../ingest/ingest-lines.ts";

export type { FetchFile, JournalLines, JournalPage, JournalPosition };

export interface JournalService {
  /** The end of the journal. First completes a failed `take`, and throws `StorageError` if that fails again. */
  place(signal: AbortSignal): Promise<JournalPosition>;
  /**
   * The intact lines after a position; `undefined` if the journal up to there is not a prefix of this one.
   *
   * @throws {StorageError} `JOURNAL_DAMAGED` if damage at the position cannot be repaired
   */
  page(after: JournalPosition, signal: AbortSignal): Promise<JournalPage | undefined>;
  /**
   * Applies lines of the primary's journal, and fetches their files. Only one call may run at a time, and nothing else
   * may write to the archive. Throws `StorageError` and whatever `fetch` throws; the next call or start then completes
   * any partial work.
   */
  take(lines: JournalLines, fetch: FetchFile, signal: AbortSignal): Promise<void>;
  /**
   * Fetches a file whose line was applied without it. The line must be the last one about that file. Throws like
   * `take`.
   */
  ingestMissing(entry: JournalEntry, fetch: FetchFile, signal: AbortSignal): Promise<void>;
}
