/**
 * Fetches many small files from a peer in one request and ingests them together. One request and one flush per file
 * would take far longer than the transfer itself.
 */

import { hash as digestOf } from "node:crypto";
import type { HoldingQueries, IntakeService, SmallOutcome } from "../../../archive/archive.ts";
import { StorageError } from "../../../archive/storage/errors.ts";
import { anySignal } from "../../../platform/lifecycle/any-signal.ts";
import { BLOB_BATCH, readFrames } from "../../../protocol/blob-batch.ts";
import { BatchError } from "../../../protocol/errors.ts";
import { MALFORMED_STATUSES } from "../../../protocol/malformed-requests.ts";
import type { PeerCalls } from "../../peers/peer-calls.ts";
import { SyncError, statusError } from "../errors.ts";
import type { ExposedFiles } from "../policies/exposed-files.ts";
import type { Restorable } from "../replication/restorable.ts";
import type { DueItem } from "../wanted/calls.ts";
import {
  type FailureClock,
  failureOf,
  type ItemFetch,
  type ItemOutcome,
  type ItemRequest,
  originOf,
} from "./item-fetch.ts";
import { type MinimumRate, safeFilename, withMinimumRate } from "./transfer.ts";

export interface BatchFetchDeps extends FailureClock {
  readonly calls: Pick<PeerCalls, "stream">;
  /** Fetches files one by one. */
  readonly files: Pick<ItemFetch, "fetch" | "claim" | "slot">;
  readonly holdings: Pick<HoldingQueries, "heldOf" | "withdrawnOf">;
  readonly restorable: Restorable;
  readonly exposed: ExposedFiles;
  readonly intake: Pick<IntakeService, "ingestSmallFiles" | "checkRoom">;
  /** Called with the number of bytes received. */
  readonly received: (bytes: number) => void;
  /** Called for each file stored in the archive. */
  readonly stored: () => void;
  readonly pace: MinimumRate;
  readonly monotonicMs: () => number;
}

export interface GroupRequest extends Omit<ItemRequest, "item" | "progress"> {
  readonly items: readonly DueItem[];
}

/** Called when a file enters a phase. */
export type FilePhase = (item: DueItem, now: "transferring" | "verifying") => void;

type Outcomes = Map<string, ItemOutcome>;

/** Peers without batch support are tried again after this time, because they may have been upgraded. */
const RECHECK_SUPPORT_MS = 3_600_000;
/** Status codes that mean the peer does not support the endpoint, or would refuse the same request again. */
const UNSUPPORTED: ReadonlySet<number> = new Set([404, 405, 415, 501, ...MALFORMED_STATUSES]);
const NOTHING = new Uint8Array(0);

export class BatchFetch {
  readonly #deps: BatchFetchDeps;
  /** When each peer was found not to support batches. */
  readonly #unsupportedAtMs = new Map<string, number>();

  constructor(deps: BatchFetchDeps) {
    this.#deps = deps;
  }

  /** @returns the outcome of each file, by hash */
  async fetch(request: GroupRequest, phase: FilePhase, signal: AbortSignal): Promise<ReadonlyMap<string, ItemOutcome>> {
    const outcomes: Outcomes = new Map();
    await this.#fetchBatch(request, outcomes, phase, signal);
    for (const item of request.items) {
      if (outcomes.has(item.hash)) continue;
      if (!this.supportsBatches(request.peer)) {
        outcomes.set(item.hash, { kind: "later" });
        continue;
      }
      const single = { ...request, item, progress: () => {} };
      outcomes.set(item.hash, await this.#deps.files.fetch(single, (now) => phase(item, now), signal));
    }
    return outcomes;
  }

  /** Whether the peer supports batches, as far as is known. */
  supportsBatches(peer: string): boolean {
    const atMs = this.#unsupportedAtMs.get(peer);
    return atMs === undefined || this.#deps.monotonicMs() - atMs > RECHECK_SUPPORT_MS;
  }

  /** Files without an outcome have to be fetched one by one. */
  async #fetchBatch(request: GroupRequest, outcomes: Outcomes, phase: FilePhase, signal: AbortSignal): Promise<void> {
    using claims = new DisposableStack();
    try {
      using _slot = await this.#deps.files.slot(request, signal);
      const missing = await this.#missing(request, outcomes, claims, signal);
      const items = await this.#withoutExposed({ ...request, items: missing }, outcomes, signal);
      const fitting = await this.#withRoom({ ...request, items }, outcomes, signal);
      if (fitting.length > 0) await this.#downloadAndIngest({ ...request, items: fitting }, outcomes, phase, signal);
    } catch (error) {
      for (const item of request.items) {
        if (!outcomes.has(item.hash)) outcomes.set(item.hash, this.#failure(error, request, item, signal));
      }
    }
  }

  #failure(error: unknown, { policy }: GroupRequest, item: DueItem, signal: AbortSignal): ItemOutcome {
    return signal.aborted ? { kind: "later" } : failureOf(error, { item, policy }, this.#deps);
  }

  /** The files that are not already being fetched, stored or withdrawn. */
  async #missing(
    request: GroupRequest,
    outcomes: Outcomes,
    claims: DisposableStack,
    signal: AbortSignal,
  ): Promise<readonly DueItem[]> {
    const { files, holdings, restorable } = this.#deps;
    const { items, collection } = request;
    for (const { hash } of items) {
      const claim = files.claim(hash);
      if (claim === undefined) outcomes.set(hash, { kind: "later" });
      else claims.use(claim);
    }
    const left = () => items.filter(({ hash }) => !outcomes.has(hash));
    const hashes = left().map(({ hash }) => hash);
    const withdrawn = await holdings.withdrawnOf(collection, hashes, signal);
    // Freed copies are restored one by one.
    const restored = await restorable(request, [...withdrawn]);
    for (const hash of withdrawn) if (!restored.has(hash)) outcomes.set(hash, { kind: "unwanted" });
    for (const hash of await holdings.heldOf(collection, hashes, signal))
      outcomes.set(hash, { kind: "held", isCopy: false });
    return left().filter(({ hash }) => !restored.has(hash));
  }

  /** Refuses the files that this archive restricts in another collection, and returns the others. */
  async #withoutExposed(request: GroupRequest, outcomes: Outcomes, signal: AbortSignal): Promise<readonly DueItem[]> {
    const { items, collection } = request;
    const hashes = items.map(({ hash }) => hash);
    const exposed = await this.#deps.exposed(collection, hashes, signal);
    for (const item of items.filter(({ hash }) => exposed.has(hash))) {
      outcomes.set(item.hash, this.#failure(new SyncError("RESTRICTED_HERE", { collection }), request, item, signal));
    }
    return items.filter(({ hash }) => !exposed.has(hash));
  }

  /** Refuses the files beyond the quota of the collection, and returns the others. */
  async #withRoom(request: GroupRequest, outcomes: Outcomes, signal: AbortSignal): Promise<readonly DueItem[]> {
    const { items, collection, origin = originOf(request) } = request;
    const check = (sizeBytes: number) => this.#deps.intake.checkRoom(sizeBytes, { collection, origin, sizeBytes });
    try {
      if (items.length > 0) await check(items.reduce((sum, { size = 0 }) => sum + size, 0));
      return items;
    } catch (error) {
      if (!(error instanceof StorageError) || error.code !== "QUOTA_REACHED") throw error;
      let { leftBytes } = error.details;
      return items.filter((item) => {
        const { hash, size = 0 } = item;
        const fits = size <= leftBytes;
        if (fits) leftBytes -= size;
        else outcomes.set(hash, this.#failure(error, request, item, signal));
        return fits;
      });
    }
  }

  async #downloadAndIngest(
    request: GroupRequest,
    outcomes: Outcomes,
    phase: FilePhase,
    signal: AbortSignal,
  ): Promise<void> {
    const { intake } = this.#deps;
    const { items, collection, policy } = request;
    for (const item of items) phase(item, "transferring");
    const { files, cut } = await this.#download(request, signal);
    for (const item of items) if (files.has(item.hash)) phase(item, "verifying");
    // A file may have been restricted during the transfer.
    const allowed = await this.#withoutExposed(request, outcomes, signal);
    if (!request.mayStore()) {
      for (const { hash } of allowed) outcomes.set(hash, { kind: "later" });
      return;
    }
    const received = allowed.flatMap(({ hash }) => files.get(hash) ?? []);
    const taken = await intake.ingestSmallFiles(received, {
      collection,
      onlySound: policy.onlySound === true,
      origin: request.origin ?? originOf(request),
    });
    for (const item of allowed) {
      const outcome = this.#outcomeOf(taken.get(item.hash), request, item, signal);
      if (outcome !== undefined) outcomes.set(item.hash, outcome);
    }
    if (cut !== undefined) throw cut as Error;
  }

  /** @returns `undefined` for a file that must be fetched individually */
  #outcomeOf(
    taken: SmallOutcome | undefined,
    request: GroupRequest,
    item: DueItem,
    signal: AbortSignal,
  ): ItemOutcome | undefined {
    if (taken === undefined || taken === "alone") return undefined;
    if ("error" in taken) return this.#failure(taken.error, request, item, signal);
    if (taken.created) this.#deps.stored();
    return { kind: "held", isCopy: taken.created };
  }

  /** @returns the completely received files, and the error if the connection broke */
  async #download(request: GroupRequest, signal: AbortSignal) {
    const names = new Map(request.items.map(({ hash, filename }) => [hash, filename]));
    const files = new Map<
      string,
      { readonly hash: string; readonly filename: string | undefined; bytes: Uint8Array }
    >();
    try {
      for await (const { hash, filename, bytes } of this.#verifiedFiles(request, signal)) {
        if (names.has(hash)) files.set(hash, { hash, filename: names.get(hash) ?? safeFilename(filename), bytes });
      }
    } catch (error) {
      signal.throwIfAborted();
      // A malformed batch would be malformed again. Fetching the files individually either succeeds or attributes the
      // fault.
      return { files, cut: error instanceof BatchError ? undefined : error };
    }
    return { files, cut: undefined };
  }

  /** Yields the files whose hash matches. The others are skipped and fetched individually later. */
  async *#verifiedFiles({ peer, items, throttle, headers = {} }: GroupRequest, signal: AbortSignal) {
    const { calls, received, pace, monotonicMs } = this.#deps;
    const ended = new AbortController();
    const sizes = new Map(items.map(({ hash, size }) => [hash, size]));
    const call = { method: "POST", path: BLOB_BATCH.path, headers, body: { hashes: [...sizes.keys()] } } as const;
    try {
      const response = await calls.stream(peer, call, anySignal([signal, ended.signal]));
      const isOther = response.status === 200 && response.headers["content-type"] !== BLOB_BATCH.type;
      if (isOther || UNSUPPORTED.has(response.status)) {
        this.#unsupportedAtMs.set(peer, monotonicMs());
        return;
      }
      if (response.status !== 200) throw statusError(response.status, response.headers["retry-after"]);
      const body = withMinimumRate(response.body, pace, monotonicMs);
      for await (const { hash, filename, bytes } of readFrames(body, sizes.size)) {
        const { length } = bytes ?? NOTHING;
        received(length);
        await throttle?.pass(length, signal);
        if (bytes !== undefined && isValid(bytes, hash, sizes.get(hash))) yield { hash, filename, bytes };
      }
      // Aborting before the end of the response would close the connection, and a new one takes many round trips.
      await body.next();
    } finally {
      // Also closes the request if its response was not fully read.
      ended.abort();
    }
  }
}

/** All files of a response are held in memory, so none may exceed its listed size. */
function isValid(bytes: Uint8Array, hash: string, listedBytes = -1): boolean {
  return bytes.length <= listedBytes && digestOf("sha256", bytes) === hash;
}
