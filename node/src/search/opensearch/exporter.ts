/**
 * Copies the changes of the ledger to OpenSearch, verifies the copy, and switches searches to it. Every step can be repeated, and all
 * state is in the ledger or in OpenSearch, so the process may be killed at any point. A failed step is retried without limit.
 */

import { anySignal } from "../../platform/lifecycle/any-signal.ts";
import { unlessAborted } from "../../platform/lifecycle/unless-aborted.ts";
import { background } from "../../platform/scheduling/background.ts";
import { backoffMs } from "../../platform/scheduling/backoff.ts";
import type { ExportState, IndexerEvent } from "../index/indexer.ts";
import type { Change, Ledger } from "../index/ledger.ts";
import type { IndexSource } from "../index/source.ts";
import { RENEW_MS } from "./confirmation.ts";
import { bulkLines } from "./documents.ts";
import { type Fault, faultOf, OpenSearchError } from "./errors.ts";
import type { Inspection, RemoteIndex } from "./remote-index.ts";

/** Limits of one bulk request. A single larger document is sent alone. */
const BULK = { changes: 1_000, bytes: 4 * 1024 * 1024 };
/** The indexer pauses while the outbox is larger. The text is safe in the archive files meanwhile. */
const OUTBOX_BYTES = 64 * 1024 * 1024;
const RETRY = { firstMs: 500, maxMs: 15_000 };
const INSPECT_MS = 10_000;
const VERIFY_MS = 60 * 60_000;
const VERIFY_AGAIN_MS = 60_000;
/** While more changes wait, finished files become searchable this often. */
const REFRESH_MS = 5_000;
/** The copy of an archive that keeps growing counts as complete when it is missing at most this many new files. */
const NEARLY_COMPLETE = 10;

export interface ExporterDeps {
  readonly ledger: Ledger;
  readonly remote: RemoteIndex;
  readonly source: Pick<IndexSource, "blobsAfter">;
  readonly post: (event: IndexerEvent) => void;
  readonly hasEmbeddedIndex: boolean;
  /** A handover has verified the index, so searches need not wait for the next verification. */
  readonly isServing: boolean;
}

/** An event of the indexer that is true once OpenSearch shows this revision. */
interface HeldEvent {
  readonly rev: number;
  readonly event: IndexerEvent & { readonly kind: "ready" | "backlog" | "indexed" | "failed" | "withdrawn" };
}

export class Exporter {
  readonly #deps: ExporterDeps;
  #held: HeldEvent[] = [];
  #hasPostedBacklog = false;
  #phase: ExportState["phase"];
  #writeFault: Fault | undefined;
  #verifyFault: Fault | undefined;
  /** At the start, the index was empty although the archive has files, or was far behind. */
  #isFilling: boolean | undefined;
  #reported = "";
  /** When each periodic step is next due, monotonic milliseconds. */
  readonly #due = { inspect: 0, verify: 0, refresh: 0, mark: 0 };
  #block: string | undefined;
  /** The archive's last file when the copy first nearly caught up; `undefined` before. */
  #target: number | undefined;
  /** Pending while the indexer must wait. */
  #backpressure: PromiseWithResolvers<void> | undefined;
  #wake = new AbortController();

  constructor(deps: ExporterDeps) {
    this.#deps = deps;
    this.#phase = deps.isServing ? "Serving" : "Copying";
  }

  /** Call with every indexer event. */
  observe(event: IndexerEvent): void {
    const { ledger, post } = this.#deps;
    // The node starts without waiting for OpenSearch.
    if (event.kind === "ready") post({ kind: "ready", ...ledger.published });
    if (event.kind === "backlog" && !this.#hasPostedBacklog) {
      // The ledger may have later files that OpenSearch does not show yet.
      const listed = Math.min(event.listed, ledger.published.sequence);
      post({ ...event, listed, sequence: Math.min(event.sequence, listed) });
      this.#hasPostedBacklog = true;
    }
    // Files wait again when their full text is switched on. A restart must not count them as published.
    if (event.kind === "backlog" && event.sequence < ledger.published.sequence)
      ledger.published = { ...ledger.published, sequence: event.sequence };
    const { kind } = event;
    if (kind === "ready" || kind === "backlog" || kind === "indexed" || kind === "failed" || kind === "withdrawn") {
      this.#held.push({ rev: ledger.committedRev, event });
      this.#wake.abort();
    } else post(event);
  }

  /** Resolves when the indexer may read another capture. */
  async room(signal: AbortSignal): Promise<void> {
    if (this.#backpressure !== undefined) await unlessAborted(this.#backpressure.promise, signal);
  }

  /** Call it after each commit. */
  committed(): void {
    this.#limitOutbox();
    this.#wake.abort();
  }

  /** Runs until it is aborted. @throws {OpenSearchError} `INDEX_MISSING` when the ledger was abandoned; errors of the database */
  async run(signal: AbortSignal): Promise<void> {
    for (let failures = 0; !signal.aborted;) {
      this.#wake = new AbortController();
      const outcome = await this.#step().catch((error: unknown) => {
        if (error instanceof OpenSearchError) return error;
        if (signal.aborted) return "idle";
        throw error;
      });
      if (outcome === "lost") {
        this.#deps.ledger.abandon();
        throw new OpenSearchError("INDEX_MISSING", { reason: this.#deps.remote.name });
      }
      const hasFailed = outcome instanceof OpenSearchError;
      failures = hasFailed ? failures + 1 : 0;
      this.#writeFault = hasFailed ? faultOf(outcome) : undefined;
      this.#limitOutbox();
      this.#report();
      if (hasFailed) {
        this.#due.inspect = 0;
        await pause(backoffMs(RETRY, failures), signal);
      } else if (outcome === "idle") await pause(INSPECT_MS, anySignal([signal, this.#wake.signal]));
    }
  }

  async #step(): Promise<"busy" | "idle" | "lost"> {
    const { ledger, remote } = this.#deps;
    if (performance.now() >= this.#due.inspect && !(await this.#inspect())) return "lost";
    if (this.#block !== undefined) throw new OpenSearchError("READ_ONLY", { reason: `index.blocks.${this.#block}` });
    if (this.#isFilling === undefined) await this.#checkFilling();
    const { changes, lines } = nextBulk(ledger);
    if (changes.length > 0) {
      await remote.write(lines);
      ledger.acknowledge(changes);
    }
    const isDrained = ledger.exportedRev >= ledger.committedRev;
    if (isDrained || performance.now() >= this.#due.refresh) await this.#publish();
    if (this.#phase === "Copying" && (await this.#isCopied())) this.#phase = "Verifying";
    if (ledger.exportedRev < ledger.committedRev) return "busy";
    if (this.#isVerificationDue()) {
      this.#report();
      await this.#verify();
    }
    return this.#due.inspect === 0 ? "busy" : "idle";
  }

  /** Creates the index if it is new. @returns false when it has disappeared, or another ledger has taken it over */
  async #inspect(): Promise<boolean> {
    const { ledger, remote, hasEmbeddedIndex } = this.#deps;
    const found = await remote.inspect();
    if (found.isTakenOver || (!found.exists && ledger.exportedRev > 0)) return false;
    if (!found.exists) await remote.create();
    if (found.lackingFields.length > 0 && found.block === undefined) await remote.addFields(found);
    // With no other index to search, partial results are better than none.
    if (found.searched === "none" && !hasEmbeddedIndex) await remote.switchTo(found);
    else if (found.searched !== "own" && this.#phase === "Serving") this.#startVerification();
    this.#block = found.block;
    await this.#updateMark(found);
    this.#due.inspect = performance.now() + INSPECT_MS;
    return true;
  }

  /** Read replicas prefer OpenSearch to their embedded index only while the primary does. */
  async #updateMark(found: Inspection): Promise<void> {
    const { remote } = this.#deps;
    const isCurrent = this.#phase === "Serving" && this.#writeFault === undefined && found.block === undefined;
    const isFirst = !found.marked.includes(remote.name);
    if (!isCurrent) await remote.unmark(found);
    else if (isFirst || performance.now() >= this.#due.mark) {
      await remote.mark();
      // Replicas wait for a mark to change, so the first one is renewed at the next inspection.
      this.#due.mark = performance.now() + (isFirst ? 0 : RENEW_MS);
    }
  }

  #startVerification(): void {
    this.#phase = "Verifying";
    this.#due.verify = 0;
  }

  /** Makes finished files searchable, and reports them. */
  async #publish(): Promise<void> {
    const { ledger, remote, post } = this.#deps;
    const due = this.#held.filter(({ rev }) => rev <= ledger.exportedRev);
    if (due.length === 0) return;
    await remote.refresh();
    this.#held = this.#held.slice(due.length);
    let { sequence, withdrawn } = ledger.published;
    for (const { event } of due) {
      if (event.kind === "withdrawn") withdrawn = event.sequence;
      else if (event.kind === "backlog") sequence = event.sequence;
      if (event.kind === "ready") withdrawn = event.withdrawn;
    }
    for (const { event } of this.#held) if (event.kind === "backlog") sequence = Math.min(sequence, event.sequence);
    ledger.published = { sequence, withdrawn };
    for (const { event } of due) post(event);
    this.#due.refresh = performance.now() + REFRESH_MS;
  }

  async #checkFilling(): Promise<void> {
    const { sequence } = this.#deps.ledger.published;
    const lacking = await this.#deps.source.blobsAfter(sequence, NEARLY_COMPLETE + 1);
    this.#isFilling = lacking.length > (sequence === 0 ? 0 : NEARLY_COMPLETE);
    this.#report();
  }

  async #isCopied(): Promise<boolean> {
    const { ledger, source } = this.#deps;
    const lacking = await source.blobsAfter(ledger.published.sequence, NEARLY_COMPLETE + 1);
    if (lacking.length > NEARLY_COMPLETE) return false;
    this.#target ??= lacking.at(-1)?.sequence ?? 0;
    return lacking.every(({ sequence }) => sequence > (this.#target ?? 0));
  }

  #isVerificationDue(): boolean {
    return this.#phase !== "Copying" && performance.now() >= this.#due.verify;
  }

  /** Compares the number of documents and the sum of their revisions. Call it when all committed changes are exported. */
  async #verify(): Promise<void> {
    const { ledger, remote } = this.#deps;
    const expected = ledger.totals();
    const found = await remote.totals();
    if (found.documents !== expected.documents || found.checksum !== expected.checksum) {
      const details = { index: remote.name, expected: expected.documents, found: found.documents };
      this.#verifyFault = faultOf(new OpenSearchError("INCOMPLETE", details));
      this.#phase = "Verifying";
      this.#due.verify = performance.now() + VERIFY_AGAIN_MS;
      return;
    }
    const inspection = await remote.inspect();
    // A member that was the primary in between may have begun another index.
    const isOnlyIndex = inspection.searched === "own" && inspection.formerIndexes.length === 0;
    if (!isOnlyIndex && !inspection.isTakenOver) await remote.switchTo(inspection);
    this.#verifyFault = undefined;
    // Read replicas report partial results until the next inspection has marked the index.
    if (this.#phase !== "Serving") this.#due.inspect = 0;
    this.#phase = "Serving";
    this.#due.verify = performance.now() + VERIFY_MS;
  }

  /** The indexer also waits for a verification, because that needs an empty outbox. */
  #limitOutbox(): void {
    const { ledger } = this.#deps;
    const isBehind = ledger.exportedRev < ledger.committedRev;
    if (isBehind && (this.#isVerificationDue() || ledger.outboxBytes > OUTBOX_BYTES)) {
      this.#backpressure ??= Promise.withResolvers();
      return;
    }
    this.#backpressure?.resolve();
    this.#backpressure = undefined;
  }

  #report(): void {
    const { remote, hasEmbeddedIndex } = this.#deps;
    const isIncomplete = this.#isFilling === true && this.#phase === "Copying" && !hasEmbeddedIndex;
    const fillFault = isIncomplete ? faultOf(new OpenSearchError("FILLING", { index: remote.name })) : undefined;
    const fault = this.#writeFault ?? this.#verifyFault ?? fillFault;
    const state = { phase: this.#phase, sequence: this.#deps.ledger.published.sequence, ...(fault && { fault }) };
    const text = JSON.stringify(state);
    if (text !== this.#reported) this.#deps.post({ kind: "export", state });
    this.#reported = text;
  }
}

function nextBulk(ledger: Ledger): { readonly changes: readonly Change[]; readonly lines: Buffer } {
  const changes: Change[] = [];
  const parts: Buffer[] = [];
  let bytes = 0;
  for (const change of ledger.changes(BULK.changes)) {
    const lines = bulkLines(change);
    if (bytes > 0 && bytes + lines.length > BULK.bytes) break;
    changes.push(change);
    parts.push(lines);
    bytes += lines.length;
  }
  return { changes, lines: Buffer.concat(parts) };
}

const pause = (ms: number, signal: AbortSignal): Promise<void> => background.pause(ms, { signal }).catch(() => {});
