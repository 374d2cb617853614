/** Decides whether the last backup has all files of a collection. */
import type { BlobQueries } from "../../../archive/archive.ts";
import type { AdminBackup } from "../../../contract/admin/admin-api.ts";
import type { CopySummary } from "../../../contract/reports/copy-map.ts";
import { DAY_MS } from "../../../contract/time-units.ts";
import { Semaphore } from "../../../platform/limits/semaphore.ts";

/** A weekly schedule, and time for the run. */
const CURRENT_MS = 8 * DAY_MS;
const READ_MS = 20_000;

/** @returns when the last backup began, unless it is old, has failed a drill, or may no longer be in its bucket */
export function usableBackupMs(backup: AdminBackup | undefined, nowMs: number): number | undefined {
  const { lastSuccess, result, problem, available, drill } = backup ?? {};
  if (lastSuccess === undefined || result === "Failed" || problem !== undefined || available?.length === 0)
    return undefined;
  // A later backup reuses the stored files, so only a drill that succeeds shows that the fault is gone.
  if (drill?.result === "Failed") return undefined;
  const begunMs = Date.parse(lastSuccess);
  return begunMs <= nowMs && nowMs - begunMs < CURRENT_MS ? begunMs : undefined;
}

interface Arrival {
  /** The size of the collection for which it was read. */
  readonly size: string;
  atMs: number;
  reading?: Promise<unknown>;
}

/** When each collection got its newest file. The catalog is read in the background after the size has changed. */
export class LastArrivals {
  readonly #blobs: Pick<BlobQueries, "blobs">;
  readonly #known = new Map<string, Arrival>();
  readonly #reading = new Semaphore();

  constructor(blobs: Pick<BlobQueries, "blobs">) {
    this.#blobs = blobs;
  }

  /** @returns infinity until it is known */
  msOf({ collection, files, bytes }: CopySummary): number {
    if (files === undefined) return Number.POSITIVE_INFINITY;
    const [size, known] = [`${files} ${bytes}`, this.#known.get(collection)];
    if (known?.size === size) return known.atMs;
    const arrival: Arrival = { size, atMs: Number.POSITIVE_INFINITY };
    this.#known.set(collection, arrival);
    // After a failure, the next call reads again.
    arrival.reading = this.#read(collection, arrival).catch(() => this.#known.delete(collection));
    return arrival.atMs;
  }

  /** Resolves when `msOf` knows the time, or could not read it. */
  async load(summary: CopySummary): Promise<void> {
    this.msOf(summary);
    await this.#known.get(summary.collection)?.reading;
  }

  keepOnly(collections: ReadonlySet<string>): void {
    for (const name of this.#known.keys()) if (!collections.has(name)) this.#known.delete(name);
  }

  async #read(collection: string, arrival: Arrival): Promise<void> {
    using _turn = await this.#reading.acquire();
    if (this.#known.get(collection) !== arrival) return;
    const page = await this.#blobs.blobs(collection, { limit: 1, after: undefined }, AbortSignal.timeout(READ_MS));
    const newest = page?.blobs[0];
    arrival.atMs = newest === undefined ? 0 : Date.parse(newest.receivedAt);
  }
}
