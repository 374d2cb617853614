/** Decides whether there is room for a new file: within the quota of its collection, and for a copy also on the volume. */

import { statfs } from "node:fs/promises";
import type { NodeConfig } from "../../contract/config/config-schema.ts";
import { Semaphore } from "../../platform/limits/semaphore.ts";
import type { CaptureIndex } from "../catalog/capture-index.ts";
import type { Shelf } from "../history/file-state.ts";
import { storedName } from "../history/stored-names.ts";
import type { SettingsView } from "../settings/settings.ts";
import { StorageError } from "../storage/errors.ts";
import type { TrialList } from "../trials/trial-list.ts";
import type { NewFile } from "./new-file.ts";

export interface RoomParts {
  readonly config: Pick<NodeConfig, "dataDir" | "limits" | "objectStore">;
  readonly index: Pick<CaptureIndex, "read">;
  readonly settings: Pick<SettingsView, "get">;
  /** They share the quota of their parent. */
  readonly trials: Pick<TrialList, "all" | "parentOf">;
}

/** Copies leave this much to the archive's own files, in addition to the reserve. */
const OWN_SPACE = { share: 0.05, maxBytes: 10 * 1024 ** 3 };

export class Room {
  readonly #parts: RoomParts;
  readonly #turns = new Semaphore();

  constructor(parts: RoomParts) {
    this.#parts = parts;
  }

  /** Bytes; infinite if there is no quota. */
  quotaOf(name: string): number {
    const collection = this.#parts.trials.parentOf(name);
    const { settings } = this.#parts;
    const entries = [settings.get("collections", collection), settings.get("mirrors", collection)];
    return Math.min(...entries.flatMap((entry) => entry?.value.quota ?? []));
  }

  /** Bytes that the collection may still take. Negative if it has more than its quota. */
  async quotaLeft(name: string): Promise<number> {
    const collection = this.#parts.trials.parentOf(name);
    const quota = this.quotaOf(collection);
    if (!Number.isFinite(quota)) return quota;
    const trials = this.#parts.trials.all().filter((one) => one.collection === collection && one.state !== "kept");
    const names = [collection, storedName(collection, "quarantine"), ...trials.map(({ id }) => id)];
    return quota - (await this.#parts.index.read("bytesAmong", names));
  }

  /** Unlike the totals of collections, this is never out of date. */
  bytesOf(name: string, onShelf?: Shelf): Promise<number> {
    return this.#parts.index.read("bytes", storedName(name, onShelf));
  }

  /** Bytes that copies may still take. Infinite if files move on to a bucket. */
  async forCopies(): Promise<number> {
    return this.#parts.config.objectStore === undefined ? this.#volumeLeft() : Number.POSITIVE_INFINITY;
  }

  /**
   * Refuses a file before it is received. It promises nothing: `admit` decides.
   *
   * @param bytes - that have yet to be written to the volume
   * @throws {StorageError} `QUOTA_REACHED`, `NO_ROOM_FOR_COPIES`
   */
  async check(bytes: number, file: NewFile): Promise<void> {
    const refusal = await this.#refusal(bytes, file);
    if (refusal !== undefined && !(await this.#mayBeHeld(file))) throw refusal;
  }

  /**
   * For new files that are on the volume. Dispose of the result after their commit: until then, other files of a
   * collection with a quota wait, so that no two are given the same room.
   *
   * @throws as `check`
   */
  async admit(file: NewFile & { readonly sizeBytes: number }): Promise<Disposable> {
    using turn = new DisposableStack();
    if (Number.isFinite(this.quotaOf(file.collection)))
      turn.use(await this.#turns.acquire(this.#parts.trials.parentOf(file.collection)));
    const refusal = await this.#refusal(0, file);
    if (refusal !== undefined) throw refusal;
    return turn.move();
  }

  async #refusal(bytes: number, file: NewFile): Promise<StorageError | undefined> {
    const { origin, sizeBytes = 0 } = file;
    const collection = this.#parts.trials.parentOf(file.collection);
    const via = origin?.kind === "peer" ? origin.via : undefined;
    // An owner gets a collection back from its mirrors.
    const isRestored = via === "mirror" && this.#parts.settings.get("mirrors", collection) === undefined;
    if (file.isExempt === true || via === "repair" || isRestored) return undefined;
    const leftBytes = await this.quotaLeft(collection);
    if (leftBytes < Math.max(1, sizeBytes)) {
      return new StorageError("QUOTA_REACHED", { collection, quota: this.quotaOf(collection), leftBytes });
    }
    const isCopy = via === "mirror" || via === "policy" || via === "restore";
    return isCopy && (await this.#volumeLeft()) < bytes ? new StorageError("NO_ROOM_FOR_COPIES", {}) : undefined;
  }

  /** A duplicate takes no room, and may repair the stored file. */
  async #mayBeHeld({ collection, sha256: hash, sizeBytes }: NewFile): Promise<boolean> {
    const { index } = this.#parts;
    if (hash !== undefined) return (await index.read("blob", { collection, hash })) !== undefined;
    return sizeBytes !== undefined && index.read("hasSize", { collection, sizeBytes });
  }

  async #volumeLeft(): Promise<number> {
    const { dataDir, limits, objectStore } = this.#parts.config;
    const { bavail, blocks, bsize } = await statfs(dataDir);
    // A cache fills the volume up to the share that it keeps free.
    const share = Math.min(OWN_SPACE.share, (objectStore?.freePercent ?? 100) / 200);
    return bavail * bsize - limits.reserveBytes - Math.min(Math.floor(share * blocks * bsize), OWN_SPACE.maxBytes);
  }
}
