/**
 * Tells the targets what happens to files in this archive without them: files that are withdrawn or found missing or
 * damaged, and files that arrive by another way, such as an upload, a repair or another peer.
 */

import type { HeldFile, HoldingQueries, OffloadService, StoredFiles } from "../../../archive/archive.ts";
import { pauseAfterListMs } from "../../../archive/integrity/damaged-files.ts";
import type { Logger } from "../../../platform/observability/logging.ts";
import { ReconcileQueue, type Requeue } from "../../../platform/scheduling/reconcile-queue.ts";
import type { WantedStore } from "../wanted/store.ts";

export interface LocalChangesParts {
  readonly holdings: Pick<HoldingQueries, "filesOf" | "lastSequence" | "nextChange">;
  readonly offloads: Pick<OffloadService, "filesAfter" | "withdrawnAfter">;
  readonly stored: Pick<StoredFiles, "damaged">;
  readonly store: Pick<WantedStore, "call">;
  /** Whether any target lacks files. */
  readonly isAnyMissing: () => boolean;
  /** Makes the targets check for work. */
  readonly wake: () => void;
  /** Makes the targets compare their collections with the peers' at their next run. */
  readonly compare: () => void;
  /** Tells the targets that files were added. */
  readonly arrived: () => void;
  readonly logger: Pick<Logger, "error">;
}

const FILES_PER_CALL = 1_000;
/** Batches the changes that come together. */
const PAUSE_MS = 250;
const FILES = "files";
export const NO_FILES: readonly HeldFile[] = [];

export class LocalChanges {
  readonly #parts: LocalChangesParts;
  #snapshot: ReadonlySet<string> | undefined;
  #damaged: ReadonlyMap<string, readonly HeldFile[]> = new Map();
  #sequence: number | undefined;
  #withdrawnUpTo: number | undefined;
  /** The catalog's next change, as of the last run that succeeded. */
  #followedUntil: Promise<void> | undefined;
  readonly queue = new ReconcileQueue({
    keys: () => [FILES],
    reconcile: (_key, signal) => this.#reconcile(signal),
    onError: (err) => this.#parts.logger.error({ err }, "could not update the files that policies want; will retry"),
  });

  constructor(parts: LocalChangesParts) {
    this.#parts = parts;
  }

  /** The same array until the list of damaged files changes. */
  readonly damagedIn = (collection: string): readonly HeldFile[] => this.#damaged.get(collection) ?? NO_FILES;

  filesChanged(): void {
    this.queue.add(FILES, PAUSE_MS);
  }

  async #reconcile(signal: AbortSignal): Promise<Requeue> {
    const until = this.#parts.holdings.nextChange();
    await this.#followDamage(signal);
    if (until !== this.#followedUntil) {
      await this.#followArrivals(signal);
      await this.#followWithdrawals(signal);
      this.#followedUntil = until;
    }
    // The snapshot of a long list lags behind.
    return pauseAfterListMs(this.#snapshot?.size ?? 0) || undefined;
  }

  async #followDamage(signal: AbortSignal): Promise<void> {
    const { holdings, stored, wake } = this.#parts;
    const { snapshot } = stored.damaged;
    if (snapshot === this.#snapshot) return;
    const hashes = [...snapshot];
    const files: HeldFile[] = [];
    for (let at = 0; at < hashes.length; at += FILES_PER_CALL) {
      files.push(...(await holdings.filesOf(hashes.slice(at, at + FILES_PER_CALL), signal)));
    }
    this.#damaged = Map.groupBy(files, ({ collection }) => collection);
    this.#snapshot = snapshot;
    wake();
  }

  /** A wanted file that waits for other nodes or for a retry becomes due, so that its target counts it as held. */
  async #followArrivals(signal: AbortSignal): Promise<void> {
    const { holdings, offloads, store, isAnyMissing, wake } = this.#parts;
    const last = await holdings.lastSequence(signal);
    if (last !== this.#sequence) this.#parts.arrived();
    while (isAnyMissing() && this.#sequence !== undefined && this.#sequence < last) {
      const files = await offloads.filesAfter(this.#sequence, FILES_PER_CALL, signal);
      const hashes = files.map(({ hash }) => hash);
      if ((await store.call("arrived", hashes)) > 0) wake();
      this.#sequence = files.at(-1)?.sequence ?? last;
    }
    this.#sequence = last;
  }

  /** Targets only count the files that are held, so a comparison must find out which of them counted a withdrawn one. */
  async #followWithdrawals(signal: AbortSignal): Promise<void> {
    const { holdings, offloads, compare } = this.#parts;
    this.#withdrawnUpTo ??= await holdings.lastSequence(signal);
    for (;;) {
      const last = (await offloads.withdrawnAfter(this.#withdrawnUpTo, FILES_PER_CALL, signal)).at(-1);
      if (last === undefined) return;
      this.#withdrawnUpTo = last.sequence;
      compare();
    }
  }
}
