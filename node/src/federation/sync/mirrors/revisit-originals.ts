/**
 * Finds the files to which the revisit records of a divided or limited mirror refer, so that the mirror keeps them too.
 * It searches each stored file once, and asks the sources for the originals that are not here.
 */

import type { HoldingQueries } from "../../../archive/archive.ts";
import type { FileSelectionService, RevisitTarget } from "../../../archive/services/file-selection.ts";
import { lazyValidator } from "../../../platform/lazy-validator.ts";
import type { Logger } from "../../../platform/observability/logging.ts";
import { backoffMs } from "../../../platform/scheduling/backoff.ts";
import { ReconcileQueue, type Requeue } from "../../../platform/scheduling/reconcile-queue.ts";
import { FILE_SELECTION, OriginalsRequestSchema } from "../../../protocol/file-selection.ts";
import type { PeerLists } from "../target/peer-lists.ts";
import type { WantedStore } from "../wanted/store.ts";
import { limitsOf } from "./mirror-limits.ts";
import type { FileSource, MirrorPlan } from "./mirror-source.ts";

export interface RevisitOriginalsParts {
  readonly plans: () => readonly MirrorPlan[];
  /** Whether the peer can be asked now. */
  readonly answers: (peer: string) => boolean;
  readonly holdings: Pick<HoldingQueries, "changes">;
  readonly fileSelection: Pick<FileSelectionService, "revisitsIn" | "originalsOf">;
  readonly lists: Pick<PeerLists, "originals">;
  readonly store: Pick<WantedStore, "call">;
  /** Makes the targets of the collection check for due files. */
  readonly wake: (collection: string) => void;
  readonly monotonicMs: () => number;
  readonly logger: Pick<Logger, "info" | "error">;
}

/** A search reads files, so one run searches the mirrors in turn. */
const ALL = "mirrors";
const FILES_PER_PAGE = 100;
/** Batches the files that arrive together. */
const PAUSE_MS = 500;
/** An original may reach the owner later than the revisit, or never. */
const RETRY = { firstMs: 5_000, maxMs: 3_600_000 };

const isRevisit = lazyValidator(OriginalsRequestSchema.properties.revisits.items);

export class RevisitOriginals {
  readonly #parts: RevisitOriginalsParts;
  /** When the files with unresolved revisits are searched again, by collection. */
  readonly #retries = new Map<string, { readonly rounds: number; readonly dueMs: number }>();
  readonly queue = new ReconcileQueue({
    keys: () => [ALL],
    reconcile: (_key, signal) => this.#reconcile(signal),
    onError: (err) => this.#parts.logger.error({ err }, "could not search for revisits; will retry"),
  });

  constructor(parts: RevisitOriginalsParts) {
    this.#parts = parts;
  }

  /** Call it when files or plans have changed. */
  changed(): void {
    this.queue.add(ALL, PAUSE_MS);
  }

  /** The failure of one mirror does not stop the others. */
  async #reconcile(signal: AbortSignal): Promise<Requeue> {
    const plans = this.#parts.plans().filter(holdsPart);
    const errors: unknown[] = [];
    for (const plan of plans) await this.#searchMirror(plan, signal).catch((error: unknown) => errors.push(error));
    if (errors.length > 0) throw errors[0];
    const timesMs = plans.flatMap(({ collection }) => this.#retries.get(collection)?.dueMs ?? []);
    return Math.max(PAUSE_MS, Math.min(...timesMs) - this.#parts.monotonicMs());
  }

  async #searchMirror(plan: MirrorPlan, signal: AbortSignal): Promise<void> {
    const { store, monotonicMs } = this.#parts;
    const { collection } = plan;
    const { rounds = 0, dueMs = 0 } = this.#retries.get(collection) ?? {};
    if (dueMs <= monotonicMs()) {
      for (const hash of await store.call("unresolved", { collection, limit: FILES_PER_PAGE })) {
        const isUnresolved = !(await this.#searchFile(plan, hash, signal));
        await store.call("noteUnresolved", { collection, hash, isUnresolved });
      }
      this.#retries.set(collection, { rounds: rounds + 1, dueMs: monotonicMs() + backoffMs(RETRY, rounds + 1) });
    }
    await this.#searchNewFiles(plan, signal);
  }

  async #searchNewFiles(plan: MirrorPlan, signal: AbortSignal): Promise<void> {
    const { store, holdings, monotonicMs } = this.#parts;
    const { collection } = plan;
    let place = await store.call("searchedUpTo", collection);
    for (let isMore = true; isMore;) {
      const after = place?.sequence ?? 0;
      const page = await holdings.changes(collection, { after, epoch: place?.epoch, limit: FILES_PER_PAGE }, signal);
      place = undefined;
      // The files were numbered again, so the search starts over.
      if (page.blobs === undefined) continue;
      for (const { hash } of page.blobs) {
        if (await this.#searchFile(plan, hash, signal)) continue;
        await store.call("noteUnresolved", { collection, hash, isUnresolved: true });
        this.#retries.set(collection, { rounds: 0, dueMs: monotonicMs() + RETRY.firstMs });
      }
      place = { epoch: page.epoch, sequence: page.next };
      if (page.next !== after) await store.call("noteSearched", { collection, ...place });
      isMore = page.more;
    }
  }

  /** @returns whether all originals were found */
  async #searchFile(plan: MirrorPlan, hash: string, signal: AbortSignal): Promise<boolean> {
    const { fileSelection, store, wake, logger } = this.#parts;
    const { collection } = plan;
    let isResolved = true;
    try {
      for await (const batch of fileSelection.revisitsIn(collection, hash, signal)) {
        for (let at = 0; at < batch.length; at += FILE_SELECTION.items) {
          const files = await this.#originalsOf(plan, batch.slice(at, at + FILE_SELECTION.items), signal);
          isResolved &&= !files.includes(undefined);
          const hashes = [...new Set(files)].flatMap((file) => (file === undefined || file === hash ? [] : file));
          if (hashes.length > 0 && (await store.call("addOriginals", { collection, hashes })) > 0) wake(collection);
        }
      }
      return isResolved;
    } catch (error) {
      signal.throwIfAborted();
      logger.info({ err: error, collection, hash }, "could not read the revisit records of a file; will retry");
      return false;
    }
  }

  /** Without a digest, the latest capture is meant, which a source may have instead of this archive. */
  async #originalsOf(
    { collection, sources, owner }: MirrorPlan,
    targets: readonly RevisitTarget[],
    signal: AbortSignal,
  ): Promise<readonly (string | undefined)[]> {
    const { fileSelection, answers } = this.#parts;
    const local = await fileSelection.originalsOf(collection, targets, signal);
    const found = new Map(targets.map((target, at) => [target, target.digest === undefined ? undefined : local[at]]));
    const ownerFirst = sources.toSorted((one, other) => Number(other.peer === owner) - Number(one.peer === owner));
    for (const source of ownerFirst.filter(({ peer }) => answers(peer))) {
      const open = targets.filter((target) => found.get(target) === undefined && fitsMessage(target));
      if (open.length === 0) break;
      const files = await this.#ask(source, open, signal);
      for (const [at, target] of open.entries()) found.set(target, files[at]);
    }
    return targets.map((target, at) => found.get(target) ?? local[at]);
  }

  async #ask(source: FileSource, targets: readonly RevisitTarget[], signal: AbortSignal) {
    const { lists, logger } = this.#parts;
    try {
      return await lists.originals(source, targets, signal);
    } catch (error) {
      signal.throwIfAborted();
      logger.info({ err: error, ...source }, "could not ask a peer for the originals of revisits");
      return [];
    }
  }
}

function holdsPart(plan: MirrorPlan): boolean {
  return (plan.copies ?? limitsOf(plan)) !== undefined;
}

/** The values come from a file. A source refuses the whole request if one of them is invalid, or if it is too large. */
function fitsMessage(target: RevisitTarget): boolean {
  const maxBytes = FILE_SELECTION.requestBytes / (FILE_SELECTION.items + 1);
  return isRevisit(target) && Buffer.byteLength(JSON.stringify(target)) <= maxBytes;
}
