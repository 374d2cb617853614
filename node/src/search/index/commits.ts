/** Commits batches of added pages, and reports them. */
import type { IsOff } from "./backlog-state.ts";
import type { IndexWriter } from "./index-writer.ts";
import type { IndexerEvent } from "./indexer.ts";
import { MAX_SET_ASIDE } from "./set-aside-list.ts";
import type { IndexSource } from "./source.ts";

/** Blobs fetched per listing. */
export const BLOBS_PER_LISTING = 1_000;

export interface CommitDeps {
  readonly source: IndexSource;
  readonly writer: IndexWriter;
  readonly post: (event: IndexerEvent) => void;
  /** Whether the full text of a collection is switched off. */
  readonly isOff: IsOff;
  /** Monotonic time. */
  readonly nowMs: () => number;
  /** The requests of erasures to rewrite the database. */
  readonly rewrites?: {
    /** The withdrawal of the last request, once. */
    readonly take: () => number | undefined;
    /** Shows that a rewrite is running, and lets it block the thread for longer than the watchdog allows. */
    readonly begin: () => Disposable;
  };
}

/** Commits what was added, and reports the blobs that are searchable now, and those that still wait. */
export function commit({ writer, post, isOff }: Omit<CommitDeps, "source">): void {
  for (const blob of writer.flush()) post({ kind: "indexed", ...blob });
  const backlog = writer.backlog.takeReport(isOff);
  if (backlog !== undefined) post({ kind: "backlog", ...backlog });
}

export function commitIfDue(deps: Omit<CommitDeps, "source">, pace: CommitSchedule): void {
  if (!pace.isDue(deps.writer.pendingBytes)) return;
  commit(deps);
  pace.next();
}

/** Reports all blobs that are set aside. */
export function reportSetAside({ writer, post }: Omit<CommitDeps, "source">): void {
  post({ kind: "set-aside", blobs: writer.setAside(MAX_SET_ASIDE) });
}

/** Reports a blob that was set aside, or has failed again, without the others. */
export function reportFailure({ writer, post }: Omit<CommitDeps, "source">, sequence: number): void {
  // It may have been withdrawn meanwhile.
  const [blob] = writer.setAside(1, sequence);
  if (blob?.sequence === sequence) post({ kind: "one-set-aside", blob });
}

const MIN_BATCH_MS = 3_000;
/** A crash loses at most this much work. */
const MAX_BATCH_MS = 30_000;
/** The postings and terms of about 12,000 short pages. They are held in memory until they are committed. */
const MAX_BATCH_BYTES = 32 * 1024 * 1024;

/**
 * Decides when added pages are committed. Each commit writes a segment that has to be merged later, so few large batches
 * take less time than many small ones. But pages can only be found once they are committed: the first batch is short,
 * and each later one may take as long as all earlier ones together.
 */
export class CommitSchedule {
  readonly #nowMs: () => number;
  readonly #startedMs: number;
  #sinceMs: number;

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
    this.#startedMs = nowMs();
    this.#sinceMs = this.#startedMs;
  }

  /** @param pendingBytes - memory that the batch takes */
  isDue(pendingBytes: number): boolean {
    const allowedMs = Math.min(MAX_BATCH_MS, Math.max(MIN_BATCH_MS, this.#sinceMs - this.#startedMs));
    return pendingBytes >= MAX_BATCH_BYTES || this.#nowMs() - this.#sinceMs >= allowedMs;
  }

  /** Begins the next batch. */
  next(): void {
    this.#sinceMs = this.#nowMs();
  }
}
