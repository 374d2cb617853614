/**
 * Fetches one wanted file, verifies it and passes it to ingest. The file is fetched even if another local collection
 * has it: otherwise a peer could expose a private file in another collection just by listing its hash.
 */
import type { HoldingQueries, IntakeService } from "../../../archive/archive.ts";
import type { ErasingIntake } from "../../../archive/erasure/erasing-intake.ts";
import type { PolicyEntry } from "../../../contract/documents/documents.ts";
import { type MissingReason, shortageIn } from "../../../contract/reports/federation-reports.ts";
import type { FileOrigin } from "../../../model/files/file-origin.ts";
import type { Quota, Semaphore } from "../../../platform/limits/semaphore.ts";
import type { Throttle } from "../../../platform/limits/throttle.ts";
import { SYNC_LIMITS } from "../../../protocol/sync-messages.ts";
import { withHeaders } from "../../peers/peer-calls.ts";
import { isPeerFault, missingReasonOf, retryAfterMsOf, SyncError } from "../errors.ts";
import { diskFullRetryMs, itemRetryMs } from "../limits/backoff.ts";
import { fetchPieces, hasPieces, type PieceFetchDeps } from "../pieces/fetch-pieces.ts";
import type { Holder } from "../pieces/list-source.ts";
import { removeParts } from "../pieces/piece-paths.ts";
import type { ExposedFiles } from "../policies/exposed-files.ts";
import type { PlannedTarget } from "../policies/plan.ts";
import type { Restorable } from "../replication/restorable.ts";
import { type DueItem, NEVER_MS } from "../wanted/calls.ts";
import { type FetchedFile, fetchFile, type TransferDeps } from "./transfer.ts";

export interface ItemFetchDeps {
  readonly transfer: Omit<TransferDeps, "checkRoom">;
  readonly pieces: Omit<PieceFetchDeps, keyof TransferDeps | "slots" | "maxPerPeer" | "random"> &
    Pick<PieceFetchDeps, "calls">;
  /** Peers from which the file may currently be fetched. */
  readonly holders: (collection: string, hash: string) => Promise<readonly Holder[]>;
  /** The distinct sizes that peers list for the file, in bytes. */
  readonly sizes: (collection: string, hash: string) => Promise<readonly number[]>;
  readonly slots: Semaphore;
  readonly holdings: Pick<HoldingQueries, "heldOf" | "withdrawnOf">;
  readonly restorable: Restorable;
  readonly exposed: ExposedFiles;
  readonly intake: Pick<IntakeService, "take" | "checkRoom">;
  /** Called when a file has been stored in the archive. */
  readonly stored: () => void;
  readonly nowMs: () => number;
  readonly random: () => number;
}

export interface ItemRequest extends Pick<PlannedTarget, "peer" | "collection" | "policy" | "mirror"> {
  readonly item: DueItem;
  /** Default: the peer, and its policy or mirror. */
  readonly origin?: FileOrigin;
  /** Sent with every request for the file, to whichever peer. */
  readonly headers?: Readonly<Record<string, string>>;
  readonly maxBytes: number;
  /** An administrator wants this withdrawn file back. As with an upload, other collections do not matter. */
  readonly isRecovered?: boolean | undefined;
  /** Checked before a file is stored, because the collection may have changed during the transfer. */
  readonly mayStore: () => boolean;
  /** Stores the verified file in place of `intake.take`, for a caller that must change it first. */
  readonly take?: ErasingIntake["take"] | undefined;
  /** Rate limit shared by all transfers of the policy. */
  readonly throttle: Pick<Throttle, "pass"> | undefined;
  /** Called with the number of bytes downloaded so far. */
  readonly progress: (bytes: number) => void;
}

type Download = ItemRequest & { readonly transfer: TransferDeps };

/** Maximum concurrent transfers: in total, and per peer (peers enforce this limit too). */
const MAX_TRANSFERS = { overall: 64, perPeer: SYNC_LIMITS.blobsPerPeer };
/** Smaller files are fetched from one peer: requesting a piece list and pieces from several would take longer. */
const PIECES_FROM_BYTES = 16 * 1024 ** 2;
/** The pieces of larger files would take too much memory while in flight. */
const PIECES_TO_BYTES = 32 * 1024 ** 3;
/**
 * Default limit of concurrent transfers per policy. Each transfer idles for a round trip per request, so a distant peer
 * needs many. The rest of the peer's limit is left to repairs and other policies.
 */
export const DEFAULT_MAX_TRANSFERS = 6;

export class ItemFetch {
  readonly #deps: ItemFetchDeps;
  /** Hashes being fetched, so that two targets never write the same part file. */
  readonly #running = new Set<string>();

  constructor(deps: ItemFetchDeps) {
    this.#deps = deps;
  }

  /** @param phase - called when the transfer starts and when verification starts */
  async fetch(
    request: ItemRequest,
    phase: (now: "transferring" | "verifying") => void,
    signal: AbortSignal,
  ): Promise<ItemOutcome> {
    using claim = this.claim(request.item.hash);
    if (claim === undefined) return { kind: "later" };
    try {
      using _slot = await this.slot(request, signal);
      return await this.#fetchAndIngest(request, phase, signal);
    } catch (error) {
      return signal.aborted ? { kind: "later" } : failureOf(error, request, this.#deps);
    }
  }

  /** Locks the file against concurrent fetches. @returns `undefined` if it is already being fetched */
  claim(hash: string): Disposable | undefined {
    if (this.#running.has(hash)) return undefined;
    this.#running.add(hash);
    return { [Symbol.dispose]: () => void this.#running.delete(hash) };
  }

  /** Waits for a free transfer slot. @throws the signal's reason */
  slot(request: Pick<ItemRequest, "peer" | "policy">, signal: AbortSignal): Promise<Disposable> {
    return this.#deps.slots.acquire(groupsOf(request), signal);
  }

  async #fetchAndIngest(
    request: ItemRequest,
    phase: (now: "transferring" | "verifying") => void,
    signal: AbortSignal,
  ): Promise<ItemOutcome> {
    const { collection, item, policy } = request;
    const { hash, filename } = item;
    const { transfer, holdings, restorable } = this.#deps;
    const isRestorable = async () => (await restorable(request, [hash])).has(hash);
    const isHeld = (await holdings.heldOf(collection, [hash], signal)).has(hash);
    if (isHeld || ((await holdings.withdrawnOf(collection, [hash], signal)).has(hash) && !(await isRestorable()))) {
      // Remove the leftovers of an earlier attempt, which would otherwise use disk space until the next start.
      await removeParts(transfer.folder, hash);
      return isHeld ? { kind: "held", isCopy: false } : { kind: "unwanted" };
    }
    await this.#refuseExposed(request, signal);
    phase("transferring");
    const file = await this.#download(request, signal);
    phase("verifying");
    const { onlySound = false, sameName } = policy;
    // Checked as late as possible, because the file may be withdrawn permanently during the transfer.
    await this.#refuseExposed(request, signal);
    const evenIfFreed = await isRestorable();
    if (!request.mayStore()) return { kind: "later" };
    const options = {
      collection,
      filename: filename ?? file.filename,
      onlySound,
      sameName,
      evenIfFreed,
      origin: request.origin ?? originOf(request),
    };
    const { intake } = this.#deps;
    const { created } = await (request.take?.(intake, file, options, signal) ?? intake.take(file, options));
    if (created) this.#deps.stored();
    // Pieces downloaded under a wrong piece list may remain.
    if (file.size >= PIECES_FROM_BYTES) await removeParts(transfer.folder, hash);
    return { kind: "held", isCopy: created };
  }

  /** @throws {SyncError} `RESTRICTED_HERE` */
  async #refuseExposed({ collection, item: { hash }, isRecovered }: ItemRequest, signal: AbortSignal): Promise<void> {
    const { exposed, transfer } = this.#deps;
    if (isRecovered === true || !(await exposed(collection, [hash], signal)).has(hash)) return;
    await removeParts(transfer.folder, hash);
    throw new SyncError("RESTRICTED_HERE", { collection });
  }

  /** @throws {SyncError} `DISPUTED` if the content is wrong and the peers that list the file disagree on its size */
  async #download(asked: ItemRequest, signal: AbortSignal): Promise<FetchedFile> {
    const { collection, item, origin = originOf(asked) } = asked;
    let receivedBytes = 0;
    const progress = (bytes: number): void => {
      receivedBytes = bytes;
      asked.progress(bytes);
    };
    const checkRoom = (bytes: number): Promise<void> => {
      const sizeBytes = item.size ?? receivedBytes + bytes;
      return this.#deps.intake.checkRoom(bytes, { collection, origin, sizeBytes, sha256: item.hash });
    };
    const request = { ...asked, progress, transfer: { ...this.#deps.transfer, checkRoom } };
    try {
      // Also for a file that is completely downloaded, which the archive would delete.
      await checkRoom(0);
      return (await this.#downloadInPieces(request, signal)) ?? (await this.#downloadFromPeer(request, signal));
    } catch (error) {
      if (missingReasonOf(error) !== "corrupt") throw error;
      const sizes = await this.#deps.sizes(request.collection, request.item.hash);
      throw sizes.length > 1 ? new SyncError("DISPUTED", { sizes }, { cause: error }) : error;
    }
  }

  /** @returns `undefined` if the file should be fetched from a single peer */
  async #downloadInPieces(request: Download, signal: AbortSignal): Promise<FetchedFile | undefined> {
    const { pieces, slots, random, holders: holdersOf } = this.#deps;
    const { peer, collection, maxBytes, progress, transfer } = request;
    const { hash, size = 0 } = request.item;
    if (size < PIECES_FROM_BYTES || size > PIECES_TO_BYTES) return undefined;
    const holders = () => holdersOf(collection, hash);
    if ((await holders()).length < 2 && !(await hasPieces(transfer.folder, hash))) return undefined;
    const calls = withHeaders(pieces.calls, request.headers);
    const deps = { ...transfer, ...pieces, calls, slots, random, maxPerPeer: MAX_TRANSFERS.perPeer };
    return fetchPieces(deps, { hash, collection, peer, maxBytes, progress, holders }, signal);
  }

  async #downloadFromPeer(
    { peer, item, headers, maxBytes, throttle, progress, transfer }: Download,
    signal: AbortSignal,
  ): Promise<FetchedFile> {
    const { hash, size } = item;
    try {
      return await fetchFile(transfer, { peer, hash, size, headers, maxBytes, throttle, progress }, signal);
    } catch (error) {
      if (missingReasonOf(error) === "corrupt") this.#deps.pieces.blamed(hash, { peer, fault: "file" });
      throw error;
    }
  }
}

export function originOf({ peer, mirror }: Pick<ItemRequest, "peer" | "mirror">): FileOrigin {
  return { kind: "peer", peer, via: mirror === undefined ? "policy" : "mirror" };
}

function groupsOf({ peer, policy }: Pick<ItemRequest, "peer" | "policy">): readonly Quota[] {
  return [
    { key: "all", limit: MAX_TRANSFERS.overall },
    { key: `peer ${peer}`, limit: MAX_TRANSFERS.perPeer },
    { key: `policy ${policy.name}`, limit: policy.maxTransfers ?? DEFAULT_MAX_TRANSFERS },
  ];
}

export type ItemOutcome =
  /** `isCopy`: the file was downloaded from the peer and was not stored here before. */
  | { readonly kind: "held"; readonly isCopy: boolean }
  /** The file was withdrawn here and is not fetched from any peer. */
  | { readonly kind: "unwanted" }
  /** The target is stopping or paused, or another one is fetching the same file. Retried without counting a failure. */
  | { readonly kind: "later" }
  | {
      readonly kind: "failed";
      readonly error: unknown;
      readonly reason: MissingReason;
      readonly failures: number;
      readonly dueMs: number;
    };

export interface FailureClock {
  /** Epoch milliseconds. */
  readonly nowMs: () => number;
  readonly random: () => number;
}

/** Errors that a retry cannot fix, because it would download the same bytes. */
const FINAL: ReadonlySet<MissingReason> = new Set(["too-large", "not-an-archive", "unsound"]);

export function failureOf(
  error: unknown,
  { item: { failures: before }, policy: { backoff } }: { readonly item: DueItem; readonly policy: PolicyEntry },
  { nowMs, random }: FailureClock,
): ItemOutcome {
  const reason = missingReasonOf(error);
  const failed = (failures: number, dueMs: number): ItemOutcome => ({
    kind: "failed",
    error,
    reason,
    failures,
    dueMs,
  });
  if (FINAL.has(reason)) return failed(before + 1, NEVER_MS);
  // An unreachable peer does not count as a failure of the file, which is retried when the peer is back.
  if (isPeerFault(error)) return failed(before, 0);
  // Progress resets the backoff: on a bad connection, a large file needs many partial attempts.
  const failures = hasProgress(error) ? 1 : before + 1;
  const pace = { failures, random, ...(backoff && { backoff }) };
  const retryMs = shortageIn(reason) === undefined ? itemRetryMs(pace) : diskFullRetryMs(pace);
  return failed(failures, nowMs() + Math.max(retryAfterMsOf(error), retryMs));
}

function hasProgress(error: unknown): boolean {
  return error instanceof SyncError && error.code === "CUT_OFF" && error.details.received > 0;
}
