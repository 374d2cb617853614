/** Creates an indexing thread, and reports its progress to the rest of the node. */

import packageJson from "../../../package.json" with { type: "json" };
import { storageErrorOf } from "../../archive/storage/errors.ts";
import type { NodeConfig } from "../../contract/config/config-schema.ts";
import { dataFiles } from "../../platform/config/data-files.ts";
import { releaseReserve } from "../../platform/files/space-reserve.ts";
import type { NodeState } from "../../platform/lifecycle/node-state.ts";
import type { Logger } from "../../platform/observability/logging.ts";
import { type Indexing, Progress } from "../../search/engine.ts";
import type { ArchiveSourceOptions } from "../../search/index/archive-source.ts";
import { BacklogMeter } from "../../search/index/backlog-meter.ts";
import { completeUpTo } from "../../search/index/backlog-state.ts";
import { IndexGaps } from "../../search/index/index-gaps.ts";
import type { SetAside } from "../../search/index/index-writer.ts";
import { Indexer, type IndexerEvent, type IndexerOptions } from "../../search/index/indexer.ts";
import type { FullTextMetrics } from "../../search/index/metrics.ts";
import { OmissionReader } from "../../search/index/omission-reader.ts";
import { MAX_SET_ASIDE, reasonSetAside } from "../../search/index/set-aside-list.ts";

export interface IndexingParts {
  /** Called for a file that could not be indexed, which may be missing or damaged. */
  readonly suspect: (hash: string) => void;
  /** The collections whose full text is switched off. `onChange` returns a function that unsubscribes. */
  readonly switchedOff: { readonly list: () => readonly string[]; readonly onChange: (call: () => void) => () => void };
  readonly config: NodeConfig;
  readonly logger: Logger;
  readonly state: NodeState;
  /** Called with the reason why the indexer's thread exited, which may be a volume problem. */
  readonly onFailure: (error: unknown) => void;
}

interface IndexingOptions extends Pick<IndexerOptions, "file" | "exportTo" | "idleMs"> {
  readonly metrics: FullTextMetrics;
  /** Of two threads that index the same files, only one is measured and reports unreadable files. */
  readonly isReported: () => boolean;
  readonly onEvent?: (event: IndexerEvent) => void;
}

const POLL_MS = 5_000;
/**
 * A thread that is blocked for this long counts as hung: no page or commit takes that long. A batch has about ten
 * megabytes of text.
 */
const INDEXER = { stallMs: 120_000, heapMb: 1_024 };

export function createIndexing(
  { config, logger, state, onFailure, suspect, switchedOff }: IndexingParts,
  { metrics, isReported, onEvent, ...target }: IndexingOptions,
): Indexing & Pick<Indexer, "rebuild"> & { readonly refusal: () => string | undefined } {
  const files = dataFiles(config.dataDir);
  const sourceOptions: ArchiveSourceOptions = {
    database: files.catalog,
    spoolFolder: files.incoming,
    locations: { blobs: files.blobs, objectStore: config.objectStore },
  };
  const progress = new Progress();
  const withdrawn = new Progress();
  let scrubbed = 0;
  let rewritten = 0;
  /** Whether a file was withdrawn during the last rewrite of the database. */
  let isHeldUp = false;
  const gaps = new IndexGaps();
  const omitted = new OmissionReader(target.file);
  let setAside: readonly SetAside[] = [];
  const isOff = (collection: string): boolean => switchedOff.list().includes(collection);
  const meter = new BacklogMeter(isOff);
  const updateProgress = (): void => progress.moveTo(completeUpTo(meter.state, isOff));
  let unsubscribe = (): void => {};
  const note = state.reporter("text-not-indexed");
  const reserve = new IndexerReserve(config.dataDir);
  const followRemovals = (event: IndexerEvent): void => {
    if (event.kind === "ready") withdrawn.reached(event.withdrawn);
    else if (event.kind === "withdrawn") withdrawn.reached(event.sequence);
    else if (event.kind === "scrubbed") scrubbed = event.sequence;
    else if (event.kind === "rewritten") rewritten = event.sequence;
  };
  const follow = (event: IndexerEvent): void => {
    omitted.changed();
    if (event.kind === "set-aside") {
      setAside = event.blobs;
      note(isReported() ? setAsideText(event.blobs) : undefined);
    } else if (event.kind === "backlog") {
      meter.observe(event, performance.now());
      updateProgress();
    }
    followRemovals(event);
  };
  const report = (event: IndexerEvent): void => {
    metrics.observe(event);
    if (event.kind === "unread" || event.kind === "renewing") logDocumentEvent(logger, event);
    if (event.kind === "slowed") logger.info({ reason: event.reason }, "indexing continues with fewer threads");
    if (event.kind !== "failed") return;
    logger.warn({ hash: event.hash, reason: event.reason }, "file is not searchable");
    suspect(event.hash);
  };
  const indexer = new Indexer(
    {
      ...target,
      sourceModule: new URL("../../search/index/archive-source.ts", import.meta.url).href,
      sourceOptions,
      pollMs: POLL_MS,
      program: packageJson.version,
      ...INDEXER,
    },
    {
      fence: state.fence,
      onEvent: (event) => {
        if (isReported()) report(event);
        follow(event);
        gaps.observe(event);
        if (event.kind === "renewing" || event.kind === "renewed") meter.observeRenewal(event.files, performance.now());
        if (event.kind === "ready") reserve.ready(event.isPurging);
        onEvent?.(event);
      },
      onRestart: (error) => {
        metrics.restarted();
        gaps.indexerExited();
        meter.observeRenewal(0, performance.now());
        const failure = storageErrorOf(error, target.file) ?? error;
        onFailure(failure);
        // The pause before the next thread begins after this call.
        if (reserve.releaseAfter(failure)) queueMicrotask(() => indexer.resume());
        logger.error({ err: error }, "the full-text indexer exited and is restarting");
      },
    },
  );
  return {
    searchableUpTo: () => progress.sequence,
    setAside: (sequence) => reasonSetAside(setAside, sequence),
    allSetAside: () => setAside.map(({ sequence }) => sequence),
    omitted: () => omitted,
    isRenewing: () => gaps.isRenewing,
    backlog: () => meter.state,
    textBacklog: () => meter.summary(performance.now()),
    gapsUpTo: (sequence) => gaps.upTo(sequence, switchedOff.list()),
    searchable: (sequence, signal) => progress.until(sequence, signal),
    withdrew: (isReplaced = false) => {
      isHeldUp = (isHeldUp || !isReplaced) && indexer.isRewriting;
      reserve.withdrew();
      indexer.resume();
      indexer.wake();
    },
    withoutText: (sequence, signal) => withdrawn.until(sequence, signal),
    textRemovedUpTo: () => withdrawn.sequence,
    // OpenSearch may confirm a deletion after the ledger is scrubbed.
    scrubbedUpTo: () => Math.min(scrubbed, withdrawn.sequence),
    rewrittenUpTo: () => rewritten,
    rewrite: (withdrawal) => indexer.rewrite(withdrawal),
    refusal: () => {
      isHeldUp &&= indexer.isRewriting;
      return isHeldUp ? "an erasure is rewriting the index, which still has a withdrawn file" : undefined;
    },
    committed: (sequence) => {
      if (isReported()) metrics.committed(sequence);
      indexer.wake();
    },
    resume: () => indexer.resume(),
    rebuild: (inode) => indexer.rebuild(inode),
    start: (signal) => {
      indexer.switchOff(switchedOff.list());
      unsubscribe = switchedOff.onChange(() => {
        indexer.switchOff(switchedOff.list());
        updateProgress();
      });
      return indexer.start(signal);
    },
    stop: () => {
      unsubscribe();
      return indexer.stop();
    },
  };
}

/**
 * On a full volume, the indexer gets space from the reserve to start and to remove withdrawn text, but not to index. After a
 * failure, the next thread removes such text before it is ready.
 */
class IndexerReserve {
  readonly #dataDir: string;
  #hasNewWithdrawal = false;
  /** `undefined` while it gets none. */
  #retries: number | undefined = 0;

  constructor(dataDir: string) {
    this.#dataDir = dataDir;
  }

  withdrew(): void {
    this.#hasNewWithdrawal = true;
  }

  ready(isPurging = false): void {
    this.#hasNewWithdrawal ||= isPurging;
    this.#retries = undefined;
  }

  /** @returns whether the next thread has more space */
  releaseAfter(failure: unknown): boolean {
    if (this.#hasNewWithdrawal) this.#retries ??= 0;
    this.#hasNewWithdrawal = false;
    if (this.#retries === undefined || !releaseReserve(this.#dataDir, failure, this.#retries)) return false;
    this.#retries += 1;
    return true;
  }
}

function logDocumentEvent(logger: Logger, event: IndexerEvent & { readonly kind: "unread" | "renewing" }): void {
  if (event.kind === "unread") {
    const { url, hash, reason } = event;
    logger.info({ url, hash, reason }, "a document is searchable by its URL only: its text cannot be read");
  } else if (event.files === 0) logger.info("all documents that can be read are searchable by their text");
  else {
    const { files } = event;
    logger.info({ files }, "reindexing files to make the text of documents searchable; search stays available");
  }
}

function setAsideText(blobs: readonly SetAside[]): string | undefined {
  const [newest] = blobs;
  if (newest === undefined) return undefined;
  const others =
    blobs.length === 1 ? "" : ` and ${blobs.length < MAX_SET_ASIDE ? "" : "at least "}${blobs.length - 1} more`;
  return `not all pages of ${newest.hash}${others} are searchable (${newest.reason}): failed reads from a bucket or a source are retried soon, stalled documents within a day; other failures after an upgrade or archive-node rebuild`;
}
