/**
 * The full-text engine of an archive with OpenSearch. The embedded index keeps running beside it, and serves searches until the copy is
 * verified and whenever OpenSearch fails. It is deleted only when the configuration says so and OpenSearch serves.
 */

import { existsSync } from "node:fs";
import type { CaptureIndex } from "../../archive/catalog/capture-index.ts";
import type { AdminOpenSearch, OpenSearchConfig } from "../../contract/config/opensearch.ts";
import { anySignal } from "../../platform/lifecycle/any-signal.ts";
import type { Report } from "../../platform/lifecycle/node-state.ts";
import type { Logger } from "../../platform/observability/logging.ts";
import { background } from "../../platform/scheduling/background.ts";
import { type FullTextEngine, type Indexing, Progress } from "../engine.ts";
import { backlogAfter, doneShare } from "../index/backlog-state.ts";
import type { ExportOptions, ExportState } from "../index/indexer.ts";
import { removeDatabase, removeSetAside } from "../index/schema.ts";
import { Availability } from "./availability.ts";
import { OpenSearchError } from "./errors.ts";
import type { HandoverResult, TakeOverParts } from "./handover/take-over.ts";
import type { OpenSearchMetrics } from "./metrics.ts";
import type { OpenSearchIndex } from "./search-pool.ts";
import { switchingIndex } from "./switching-index.ts";
import { TrackedVariants } from "./tracked-variants.ts";
import { WithdrawnFiles } from "./withdrawn-files.ts";

const PROBE_EVERY_MS = 3_000;

/** What a primary needs to get the ledger from its predecessor. */
export interface ExpectedHandover extends Pick<TakeOverParts, "dataDir" | "checkRoom" | "whenWritable"> {
  readonly connect: () => TakeOverParts["former"] & AsyncDisposable;
  /** False if this member may have accepted files since its promotion. */
  readonly isFirstStart: boolean;
}

export interface OpenSearchParts {
  readonly config: OpenSearchConfig;
  readonly catalog: Pick<CaptureIndex, "read">;
  readonly remote: OpenSearchIndex;
  readonly embedded: { readonly file: string; readonly open: () => FullTextEngine };
  /** Node id of the archive. Absent in a command that works on a stopped node: it does not contact OpenSearch. */
  readonly owner: (() => string) | undefined;
  /** Creates the thread that writes to OpenSearch. Absent on a read replica. */
  readonly openExporter: ((options: ExportOptions, onState: (state: ExportState) => void) => Indexing) | undefined;
  /** Present from a planned promotion until the ledger is taken over or refused. */
  readonly handover?: ExpectedHandover | undefined;
  readonly metrics: OpenSearchMetrics;
  readonly logger: Logger;
  readonly noteFault: Report;
  readonly noteCopying: Report;
}

interface AwaitedLedger {
  /** The last file that this member had at its promotion; 0 if that is not known. */
  readonly promotedAt: number;
  /** Absent until the former primary has responded. */
  hasBacklog?: boolean;
  /** Why the last attempt to fetch the ledger failed. */
  delay?: string | undefined;
}

export class OpenSearchEngine {
  readonly engine: FullTextEngine;
  readonly #parts: OpenSearchParts;
  readonly #withdrawn: WithdrawnFiles;
  readonly #stop = new AbortController();
  /** The catalog's last sequence number. */
  readonly #lastSequence = new Progress();
  #embedded: FullTextEngine | undefined;
  #isEmbeddedCurrent = false;
  #exporter: Indexing | undefined;
  #export: ExportState = { phase: "Copying", sequence: 0 };
  #exportOwner: string | undefined;
  /** Present while the exporter waits for the former primary's ledger. */
  #awaited: AwaitedLedger | undefined;
  #handover: HandoverResult = {};
  #takingOver: Promise<void> | undefined;
  #epoch = "";
  /** Absent until the start. */
  #availability: Availability | undefined;
  #reported = "";
  #wake = new AbortController();
  /** Catalog reads run sequentially. Searches wait for those that read withdrawals. */
  #catalogRead: Promise<void> = Promise.resolve();
  #watching: Promise<void> | undefined;

  constructor(parts: OpenSearchParts) {
    this.#parts = parts;
    this.#withdrawn = new WithdrawnFiles(parts.catalog, () => performance.now());
    const variants = new TrackedVariants(parts.catalog);
    const index = switchingIndex({
      remote: parts.remote,
      metrics: parts.metrics,
      activeEmbedded: () => this.#activeEmbedded()?.index,
      fallback: () => (this.#isEmbeddedCurrent ? this.#embedded?.index : undefined),
      mayLackPages: () => this.#mayLackPages,
      prepare: async (scopes) => {
        if (this.#availability === undefined)
          throw new OpenSearchError("UNREACHABLE", { reason: "the node does not run" });
        await this.#availability.ensurePublished();
        await this.#catalogRead;
        const complete = await Promise.all(scopes.map((scope) => variants.addTo(scope)));
        return complete.map((scope) => ({ ...scope, withdrawnFiles: this.#withdrawn.in(scope.name) }));
      },
      onFailure: (error) => this.#availability?.searchFailed(error),
    });
    this.engine = {
      index,
      embeddedUpTo: () => this.#embedded?.searchableUpTo(),
      searchableUpTo: () => this.#serving?.searchableUpTo() ?? this.#presumedUpTo,
      setAside: (sequence) => this.#serving?.setAside(sequence),
      allSetAside: () => this.#serving?.allSetAside() ?? [],
      omitted: () => this.#serving?.omitted(),
      isRenewing: () => this.#indexers.some((indexing) => indexing.isRenewing()),
      textBacklog: () => this.#serving?.textBacklog(),
      backlog: () => this.#serving?.backlog() ?? backlogAfter(this.#presumedUpTo),
      gapsUpTo: (sequence) => this.#gapsUpTo(sequence),
      searchable: async (sequence, signal) => (this.#serving ?? this.#exporter)?.searchable(sequence, signal),
      resume: () => {
        for (const indexing of this.#indexers) indexing.resume();
      },
      withdrew: (isReplaced) => this.#withdrew(isReplaced),
      withoutText: (sequence, signal) => this.#withoutText(sequence, signal),
      textRemovedUpTo: () =>
        Math.min(this.#withdrawn.sequence, this.#embedded?.textRemovedUpTo() ?? Number.POSITIVE_INFINITY),
      scrubbedUpTo: () => Math.min(...this.#indexers.map((indexing) => indexing.scrubbedUpTo())),
      rewrittenUpTo: () => Math.min(...this.#indexers.map((indexing) => indexing.rewrittenUpTo())),
      rewrite: (withdrawal) => {
        for (const indexing of this.#indexers) indexing.rewrite(withdrawal);
      },
      committed: (sequence) => {
        variants.forget();
        this.#committed(sequence);
      },
      start: (signal) => this.#start(signal),
      stop: () => this.#close(),
    };
  }

  /** Whether this member is a primary that has no ledger yet. */
  get isAwaitingLedger(): boolean {
    return this.#awaited !== undefined;
  }

  status(): AdminOpenSearch {
    const ofReplica = this.#availability?.isConfirmed === true ? "Serving" : "Copying";
    const phase = this.#parts.openExporter === undefined ? ofReplica : this.#export.phase;
    const last = this.#lastSequence.sequence;
    // The published sequence number ignores newer files that went first, and the backlog includes collections without text.
    const share = Math.max(
      this.#export.sequence / Math.max(1, last),
      doneShare(this.#exporter?.backlog() ?? backlogAfter(0), last),
    );
    const percent = Math.min(99, Math.floor(100 * share));
    const kept = this.#isEmbeddedCurrent ? "Current" : "Rebuilding";
    const fault = this.#export.fault ?? this.#availability?.fault;
    return {
      phase,
      ...(phase === "Copying" && this.#exporter !== undefined && { percent }),
      embeddedIndex: this.#embedded === undefined ? "Deleted" : kept,
      ...(fault && { fault }),
    };
  }

  async #start(signal: AbortSignal): Promise<void> {
    const { config, catalog, embedded, owner } = this.#parts;
    // No collection has this name.
    const { epoch, lastSequence } = await catalog.read("changes", { collection: "", after: 0, limit: 1 }, signal);
    this.#lastSequence.reached(lastSequence);
    if (config.embeddedIndex !== "Delete" || existsSync(embedded.file)) this.#embedded = embedded.open();
    else removeWithSetAside(embedded.file);
    await this.#embedded?.start(signal);
    if (owner === undefined) return;
    await this.#checkEmbedded(lastSequence);
    this.#epoch = epoch;
    this.#openExporter(owner());
    const { handover } = this.#parts;
    if (handover === undefined) await this.#exporter?.start(signal);
    else {
      this.#export = { phase: "Verifying", sequence: 0 };
      this.#takingOver = this.#takeOver(handover, owner(), lastSequence).catch((err: unknown) => {
        if (!this.#stop.signal.aborted) this.#parts.logger.error({ err }, "could not start to write to OpenSearch");
      });
    }
    this.#withdrew();
    await this.#catalogRead;
    const { Probe } = await import("./probe.ts");
    const probe = new Probe(config, this.#stop.signal);
    this.#availability = new Availability(probe, owner, this.#withdrawn);
    this.#watching = this.#watch(lastSequence).then(() => probe[Symbol.asyncDispose]());
  }

  /** Runs beside the archive, so that neither uploads nor searches wait for a large ledger. */
  async #takeOver(handover: ExpectedHandover, owner: string, lastSequence: number): Promise<void> {
    const awaited: AwaitedLedger = { promotedAt: handover.isFirstStart ? lastSequence : 0 };
    this.#awaited = awaited;
    const { config, catalog, logger } = this.#parts;
    const { signal } = this.#stop;
    const { takeOverIndex } = await import("./handover/take-over.ts");
    const { captures } = await catalog.read("count", undefined as never, signal);
    await using former = handover.connect();
    const result = await takeOverIndex(
      {
        ...handover,
        ...{ former, config, owner, captures },
        epoch: this.#epoch,
        onOffer: ({ hasBacklog }) => {
          Object.assign(awaited, { hasBacklog, delay: undefined });
        },
        onWaiting: (delay) => {
          awaited.delay = delay;
        },
        onFault: (fault) => {
          this.#export = { phase: "Verifying", sequence: 0, ...(fault && { fault }) };
        },
      },
      signal,
    );
    this.#handover = result;
    if (result.refusal === undefined) logger.info("continuing the index in OpenSearch after the promotion");
    else logger.warn({ reason: result.refusal }, "cannot continue the index in OpenSearch; filling a new one");
    signal.throwIfAborted();
    await this.#exporter?.start(signal);
    // Later threads verify the index themselves, because it may have changed by then.
    this.#handover = { ...result, servingGeneration: undefined };
    this.#awaited = undefined;
  }

  #openExporter(owner: string): void {
    const servingGeneration = () => this.#handover.servingGeneration;
    const hasEmbeddedIndex = (): boolean => this.#embedded !== undefined;
    const options: ExportOptions = {
      config: this.#parts.config,
      epoch: this.#epoch,
      owner,
      // Read whenever a thread starts, as one does after the index was lost.
      get hasEmbeddedIndex() {
        return hasEmbeddedIndex();
      },
      get servingGeneration() {
        return servingGeneration();
      },
    };
    this.#exportOwner = owner;
    this.#exporter = this.#parts.openExporter?.(options, (state) => {
      // Searches need not wait for the next probe.
      if (state.phase !== this.#export.phase) this.#wake.abort();
      this.#export = state;
      this.#report();
    });
  }

  /** A new exporter writes the archive's new node id into the index. */
  async #followIdentity(): Promise<void> {
    const owner = this.#parts.owner?.();
    if (owner === undefined || owner === this.#exportOwner || this.isAwaitingLedger) return;
    await this.#exporter?.stop();
    this.#openExporter(owner);
    await this.#exporter?.start(this.#stop.signal);
  }

  async #close(): Promise<void> {
    this.#stop.abort();
    await Promise.all([this.#watching, this.#takingOver]);
    await this.#catalogRead.catch(() => {});
    await Promise.all([this.engine.index.close(), this.#exporter?.stop(), this.#embedded?.stop()]);
  }

  #committed(sequence: number): void {
    this.#lastSequence.reached(sequence);
    for (const indexing of this.#indexers) indexing.committed(sequence);
    if (this.#withdrawn.isEmpty) return;
    this.#readCatalog(async (signal) => {
      const [blob] = await this.#parts.catalog.read("blobsAfter", { sequence: sequence - 1, limit: 1 }, signal);
      if (blob !== undefined) await this.#withdrawn.stored(blob.hash, signal);
    });
  }

  #withdrew(isReplaced = false): void {
    for (const indexing of this.#indexers) indexing.withdrew(isReplaced);
    this.#readCatalog(async () => {});
  }

  async #withoutText(sequence: number, signal: AbortSignal): Promise<void> {
    // A command cannot delete text from OpenSearch: the primary does that at its next start.
    if (this.#parts.owner === undefined) await new Progress().until(sequence, signal);
    await Promise.all(this.#indexers.map((indexing) => indexing.withoutText(sequence, signal)));
  }

  /** Each member chooses its engine, and a search in OpenSearch may fall back to the embedded index. */
  #gapsUpTo(sequence: number): string | undefined {
    const gaps = this.#embedded === undefined ? "" : this.#embedded.gapsUpTo(sequence);
    if (gaps === undefined || this.#activeEmbedded() !== undefined) return gaps;
    return this.#mayLackPages ? undefined : `OpenSearch ${gaps}`;
  }

  get #indexers(): readonly Indexing[] {
    return [this.#embedded, this.#exporter].filter((indexing) => indexing !== undefined);
  }

  get #serving(): Indexing | undefined {
    return this.#activeEmbedded() ?? (this.isAwaitingLedger ? undefined : this.#exporter);
  }

  /** A member without an embedded index or the ledger does not know which files OpenSearch has. */
  get #presumedUpTo(): number {
    if (this.#awaited === undefined) return this.#lastSequence.sequence;
    const { promotedAt, hasBacklog, delay } = this.#awaited;
    // A former primary that stays silent may have had any backlog.
    return (hasBacklog ?? delay !== undefined) ? 0 : promotedAt;
  }

  get #isPublished(): boolean {
    return this.#availability?.isPublished === true;
  }

  /** The embedded index, if it is currently preferable. One that is being rebuilt is only a last resort. */
  #activeEmbedded(): FullTextEngine | undefined {
    const isFailing = this.#export.fault !== undefined || this.#availability?.isFailing === true;
    const isUsable = this.#isEmbeddedCurrent ? this.status().phase === "Serving" && !isFailing : true;
    return this.#isPublished && isUsable ? undefined : this.#embedded;
  }

  /** A member without the ledger learns this from the mark on the index. */
  get #mayLackPages(): boolean {
    if (this.#parts.openExporter === undefined || this.isAwaitingLedger) return this.#availability?.isUnmarked === true;
    return this.#export.fault?.reason === "Incomplete";
  }

  /** If a read fails, searches fail until the next one succeeds: they could show withdrawn text otherwise. */
  #readCatalog(more: (signal: AbortSignal) => Promise<void>): void {
    const { signal } = this.#stop;
    const read = async (): Promise<void> => {
      await this.#withdrawn.update(signal);
      await more(signal);
    };
    this.#catalogRead = this.#catalogRead.then(read, read);
    this.#catalogRead.catch(() => {});
  }

  async #watch(lastAtStart: number): Promise<void> {
    const { signal } = this.#stop;
    while (!signal.aborted) {
      this.#wake = new AbortController();
      try {
        await this.#catalogRead.catch(() => this.#withdrew());
        await this.#checkEmbedded(lastAtStart);
        await this.#followIdentity();
        // Not right after the probe that switches: searches may still be queued for the embedded index then.
        await this.#deleteEmbeddedIfConfirmed();
        await this.#availability?.check();
      } catch (error) {
        if (!signal.aborted) this.#parts.logger.warn({ err: error }, "could not check the full-text indexes");
      }
      this.#report();
      await background.pause(PROBE_EVERY_MS, { signal: anySignal([signal, this.#wake.signal]) }).catch(() => {});
    }
  }

  /** The embedded index is current once it has all files that the archive had at the start. */
  async #checkEmbedded(lastAtStart: number): Promise<void> {
    if (this.#embedded === undefined || this.#isEmbeddedCurrent) return;
    const sequence = this.#embedded.searchableUpTo();
    const [next] = await this.#parts.catalog.read("blobsAfter", { sequence, limit: 1 }, this.#stop.signal);
    this.#isEmbeddedCurrent = next === undefined || next.sequence > lastAtStart;
  }

  async #deleteEmbeddedIfConfirmed(): Promise<void> {
    const { config, embedded, logger } = this.#parts;
    const { phase, fault } = this.status();
    const running = this.#embedded;
    if (config.embeddedIndex !== "Delete" || running === undefined) return;
    if (phase !== "Serving" || fault !== undefined || !this.#isPublished) return;
    this.#embedded = undefined;
    await running.stop();
    removeWithSetAside(embedded.file);
    logger.info("deleted the embedded full-text index: OpenSearch serves all searches");
  }

  #copyingNote({ percent }: AdminOpenSearch): string | undefined {
    const delay = this.#awaited?.delay;
    if (delay !== undefined) return `new files reach OpenSearch when the former primary has sent its ledger: ${delay}`;
    if (percent === undefined) return undefined;
    const why = this.#handover.refusal === undefined ? "" : `, because ${this.#handover.refusal}`;
    return `copying the full text to OpenSearch: ${percent}%${why}`;
  }

  #report(): void {
    const { logger, noteFault, noteCopying } = this.#parts;
    const status = this.status();
    noteFault(status.fault?.message);
    noteCopying(status.fault === undefined ? this.#copyingNote(status) : undefined);
    const text = JSON.stringify(status);
    if (text === this.#reported || this.#stop.signal.aborted) return;
    this.#reported = text;
    logger[status.fault === undefined ? "info" : "warn"]({ openSearch: status }, "state of OpenSearch changed");
  }
}

/** Also completes a deletion that a kill has interrupted, whose write-ahead log would keep texts. */
function removeWithSetAside(file: string): void {
  removeDatabase(file);
  removeSetAside(file);
}
