/** What the node needs from a full-text engine, and the progress that engines report. */

import type { TextBacklog } from "../model/search/text-backlog.ts";
import { unlessAborted } from "../platform/lifecycle/unless-aborted.ts";
import type { BacklogState } from "./index/backlog-state.ts";
import type { OmissionReader } from "./index/omission-reader.ts";
import type { FullTextIndex } from "./query/reader-pool.ts";

export interface FullTextEngine extends Indexing {
  readonly index: FullTextIndex;
  /** Resolves when no restore is downloading the index. Absent if the start waits for that. */
  readonly restored?: (signal: AbortSignal) => Promise<void>;
  /** The embedded index has the files up to this sequence number; `undefined` if there is no such index. */
  readonly embeddedUpTo: () => number | undefined;
}

/** The writing side of an engine. Sequence numbers are positions in the catalog's commit order. */
export interface Indexing {
  /** All files up to this sequence number can be found, and perhaps later ones. The number can go back. */
  readonly searchableUpTo: () => number;
  /** Why a file that was already processed is not searchable; `undefined` if it is searchable. */
  readonly setAside: (sequence: number) => string | undefined;
  /** The sequence numbers of those files, newest first, up to `MAX_SET_ASIDE`. */
  readonly allSetAside: () => readonly number[];
  /** `undefined` on a read replica without an index. */
  readonly omitted: () => Pick<OmissionReader, "list" | "withVisible" | "unreadFiles"> | undefined;
  /** Whether documents of an earlier version are being replaced. */
  readonly isRenewing: () => boolean;
  /** The files that wait. */
  readonly backlog: () => BacklogState;
  /** Their sum, with an estimated end; `undefined` while none waits. */
  readonly textBacklog: () => TextBacklog | undefined;
  /**
   * Identifies the engine in use, and the files that it could not index. `undefined` while files up to this
   * sequence number are waiting.
   */
  readonly gapsUpTo: (sequence: number) => string | undefined;
  /** Resolves once files up to this sequence number can be found. */
  readonly searchable: (sequence: number, signal: AbortSignal) => Promise<void>;
  /** Call when the volume is writable again: resumes immediately if indexing had stopped. */
  readonly resume: () => void;
  /** Call when a file was withdrawn. @param isReplaced - a longer version has its captures */
  readonly withdrew: (isReplaced?: boolean) => void;
  /** Resolves once the text of what was withdrawn up to this sequence number is deleted. */
  readonly withoutText: (sequence: number, signal: AbortSignal) => Promise<void>;
  /** Searches do not find what was withdrawn up to this sequence number. */
  readonly textRemovedUpTo: () => number;
  /** The text that was withdrawn up to this sequence number is overwritten on the volume, and deleted in OpenSearch. */
  readonly scrubbedUpTo: () => number;
  /** No fragment of that text is left in the database. */
  readonly rewrittenUpTo: () => number;
  /** Asks for `rewrittenUpTo` to reach a withdrawal that is scrubbed. Repeat it until then. */
  readonly rewrite: (withdrawal: number) => void;
  /** Call when a file was committed. */
  readonly committed: (sequence: number) => void;
  readonly start: (signal: AbortSignal) => Promise<void>;
  readonly stop: () => Promise<void>;
}

/** Tracks an indexer's position and the callers waiting for it. */
export class Progress {
  sequence = 0;
  #changed = Promise.withResolvers<void>();

  reached(sequence: number): void {
    this.moveTo(Math.max(this.sequence, sequence));
  }

  moveTo(sequence: number): void {
    this.sequence = sequence;
    this.#changed.resolve();
    this.#changed = Promise.withResolvers<void>();
  }

  async until(sequence: number, signal: AbortSignal): Promise<void> {
    signal.throwIfAborted();
    while (this.sequence < sequence) await unlessAborted(this.#changed.promise, signal);
  }
}
