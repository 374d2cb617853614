/** Failures of the full-text index. Codes are log-stable: add, never rename. */
import { type CodedErrorOf, errorKind } from "../../contract/coded-error.ts";

export interface FullTextErrorDetails {
  /** The database cannot be read; the indexer sets it aside and fills a new one from the blobs. */
  readonly INDEX_DAMAGED: {
    readonly file: string;
    /** Inode of the damaged file, which identifies it even if a new file has already replaced it. */
    readonly inode?: number | undefined;
  };
  /** The indexer's thread exited or hung; a new one is started. */
  readonly WORKER_LOST: { readonly reason: string };
  /** The query ran past its deadline and its worker was terminated. */
  readonly QUERY_TIMEOUT: { readonly afterMs: number };
  /** The pool's queue is full; the caller should retry later. */
  readonly OVERLOADED: { readonly waiting: number };
  /** Every word of the query is so common that reading any of their posting lists would need too much memory. */
  readonly TOO_COMMON: { readonly words: readonly string[] };
  /** OpenSearch is unavailable, and there is no embedded index. Details are in the status, not for visitors. */
  readonly ENGINE_UNAVAILABLE: { readonly reason: string };
}
export type FullTextErrorCode = keyof FullTextErrorDetails;

const MESSAGES: { readonly [C in FullTextErrorCode]: (details: FullTextErrorDetails[C]) => string } = {
  INDEX_DAMAGED: ({ file }) => `${file} cannot be read and is being rebuilt from the stored files: try again later`,
  WORKER_LOST: ({ reason }) => `the full-text indexer exited (${reason}): it will be restarted`,
  QUERY_TIMEOUT: ({ afterMs }) => `no result within ${afterMs} ms: try a narrower query`,
  OVERLOADED: ({ waiting }) => `${waiting} searches are already waiting: try again in a few seconds`,
  TOO_COMMON: ({ words }) => `${words.join(", ")}: on too many pages to be searched for; use fewer or rarer words`,
  ENGINE_UNAVAILABLE: ({ reason }) => `the search engine is unavailable (${reason}): try again later`,
};

export const FullTextError = errorKind<FullTextErrorDetails>("FullTextError", MESSAGES);
export type FullTextError<C extends FullTextErrorCode = FullTextErrorCode> = CodedErrorOf<FullTextErrorDetails, C>;
