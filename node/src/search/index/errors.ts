/** Failures of the full-text index. Codes are log-stable: add, never rename. */
import { errorKind } from "../../contract/coded-error.ts";

export const FullTextError = errorKind("FullTextError", {
  /** The database cannot be read; the indexer sets it aside and fills a new one from the blobs. */
  INDEX_DAMAGED: (details: {
    file: string;
    /** Inode of the damaged file, which identifies it even if a new file has already replaced it. */
    inode?: string | undefined;
  }) => `${details.file} cannot be read and is being rebuilt from the stored files: try again later`,
  /** A ledger of OpenSearch cannot be handed over to a promoted primary. */
  LEDGER_UNUSABLE: ({ reason }: { reason: string }) => `the former primary's ledger cannot be used: ${reason}`,
  /** The indexer's thread exited or hung; a new one is started. */
  WORKER_LOST: ({ reason }: { reason: string }) => `the full-text indexer exited (${reason}): it will be restarted`,
  /** The query ran past its deadline and its worker was terminated. */
  QUERY_TIMEOUT: ({ afterMs }: { afterMs: number }) => `no result within ${afterMs} ms: try a narrower query`,
  /** The pool's queue is full; the caller should retry later. */
  OVERLOADED: ({ waiting }: { waiting: number }) =>
    `${waiting} searches are already waiting: try again in a few seconds`,
  /** A part that the query cannot do without needs too much memory. That may be a long phrase of rare words. */
  TOO_COMMON: ({ words }: { words: readonly string[] }) =>
    `${words.join(", ")}: too long or too common for an index of this size; use fewer or rarer words`,
  /** OpenSearch is unavailable, and there is no embedded index. Details are in the status, not for visitors. */
  ENGINE_UNAVAILABLE: ({ reason }: { reason: string }) =>
    `the search engine is unavailable (${reason}): try again later`,
});
export type FullTextError = typeof FullTextError.prototype;
