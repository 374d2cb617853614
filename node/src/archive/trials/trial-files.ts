/** Moves the files of a trial between its companion collection, its parent and the trash. Each step may be repeated. */

import type { CatalogBlob } from "../catalog/blob-row.ts";
import type { CaptureIndex } from "../catalog/capture-index.ts";
import type { ErasureStore } from "../erasure/erasure-store.ts";
import type { PageFiles } from "../erasure/page-files.ts";
import type { FileHistory, KnownFile } from "../history/file-history.ts";
import type { IngestService } from "../ingest/ingest-service.ts";
import type { Room } from "../ingest/room.ts";
import { StorageError } from "../storage/errors.ts";
import type { Trial } from "./trial-list.ts";

interface FileParts {
  readonly index: Pick<CaptureIndex, "read">;
  readonly ingest: Pick<IngestService, "withdrawnFiles">;
  readonly intake: Pick<IngestService, "take" | "addStored"> & { readonly room: Pick<Room, "quotaOf" | "bytesOf"> };
  readonly history: FileHistory;
  readonly erasureStore: Pick<ErasureStore, "activeIn" | "rewrites" | "saveRewrite">;
  readonly pageFiles: Pick<PageFiles, "read" | "rewrite">;
}

const PAGE = 1_000;

export class TrialFiles {
  readonly #parts: FileParts;

  constructor(parts: FileParts) {
    this.#parts = parts;
  }

  /** The oldest first. */
  async held(id: string, signal?: AbortSignal): Promise<readonly CatalogBlob[]> {
    const files: CatalogBlob[] = [];
    let before: number | undefined;
    do {
      const page = await this.#parts.index.read("blobs", { collection: id, before, limit: PAGE }, signal);
      files.push(...page);
      before = page[PAGE - 1]?.sequence;
    } while (before !== undefined);
    return files.reverse();
  }

  /** Those that went into the trash, also if they were erased there. */
  async discarded(id: string): Promise<readonly KnownFile[]> {
    const hashes = (await this.#parts.ingest.withdrawnFiles.in(id)).map(({ hash }) => hash);
    const states = [...(await this.#parts.history.states(id, hashes)).values()];
    return states.filter(({ cause }) => cause === "trashed" || cause === "quarantined" || cause === "deleted");
  }

  hasTrash(id: string, signal: AbortSignal): Promise<boolean> {
    return this.#parts.history.keepsAny(id, "trash", signal);
  }

  async placesOf(hash: string): Promise<readonly KnownFile[]> {
    return (await this.#parts.history.everywhere([hash])).filter(({ hasBytes }) => hasBytes);
  }

  /** Other trials do not count, so that one can be kept although all together are too large. @throws {StorageError} */
  async checkQuota({ id, collection }: Trial): Promise<void> {
    const { room } = this.#parts.intake;
    const quota = room.quotaOf(collection);
    const leftBytes = quota - (await room.bytesOf(collection));
    const bytes = await room.bytesOf(id);
    if (bytes > 0 && bytes > leftBytes) throw new StorageError("QUOTA_REACHED", { collection, quota, leftBytes });
  }

  /** @param check - runs before each file, and throws if the parent must not get it */
  async moveToParent(trial: Trial, check: () => void): Promise<void> {
    const { history, intake } = this.#parts;
    const { id, collection } = trial;
    for (const { hash } of await this.held(id)) {
      await history.unlessWithdrawn({ collection, hash }, () => {
        check();
        return intake.addStored({ hash, from: id, to: collection });
      });
    }
    await this.trash({ ...trial, state: "kept" });
  }

  /** Empties the companion collection. Only files that the parent has never had go into the trash. */
  async trash({ id, collection, state }: Trial): Promise<void> {
    const { history } = this.#parts;
    for (const { hash } of await this.held(id)) {
      const inParent = await history.state({ collection, hash });
      const isMoved = state === "kept" && (inParent.isHeld || inParent.cause !== undefined);
      // Merges ignore a freed copy, so a backup from before the decision still has the waiting trial.
      const cause = inParent.cause === "takedown" ? "takedown" : isMoved ? "freed" : "trashed";
      await history.withdraw({ collection: id, hash }, { cause });
    }
  }

  async bringBack(id: string): Promise<void> {
    const { history } = this.#parts;
    for (const file of (await this.#trashed(id, new AbortController().signal)).reverse())
      await history.bringBack(file, "trash");
  }

  async takeDown(id: string, hash: string): Promise<void> {
    await this.#parts.history.withdraw({ collection: id, hash }, { cause: "takedown" });
  }

  async erase(id: string, signal: AbortSignal): Promise<void> {
    const { history } = this.#parts;
    for (const { hash } of await this.held(id, signal))
      await history.withdraw({ collection: id, hash }, { cause: "deleted" });
    for (const file of await this.#trashed(id, signal)) await history.discard(file, "trash");
  }

  /** No holder has the originals, so they go at once. @throws {ErasureError} */
  async erasePages({ id, collection }: Trial, signal: AbortSignal): Promise<void> {
    const { erasureStore, pageFiles, intake } = this.#parts;
    const active = erasureStore.activeIn(collection).filter(({ needsConfirmation }) => !needsConfirmation);
    if (active.length === 0) return;
    for (const file of await this.held(id, signal)) {
      const { hash, size, filename, origin } = file;
      const found = await pageFiles.read({ hash, size }, active, signal);
      if (found.length === 0) continue;
      const options = { collection: id, filename, isExempt: true, ...(origin && { origin }) };
      await pageFiles.rewrite(
        file,
        found,
        async ({ records, copy }, path) => {
          const rewrite = { collection: id, hash, records, erasures: found.map((one) => one.id) };
          await erasureStore.saveRewrite({
            ...rewrite,
            ...(filename && { filename }),
            ...(copy && { copy: copy.hash }),
          });
          if (copy !== undefined) await intake.take({ ...copy, path }, options);
        },
        signal,
      );
      await this.takeDown(id, hash);
    }
  }

  /** Whether a restore or a failover has kept the takedown of a rewritten file, but not its copy. */
  async lacksCopy(id: string): Promise<boolean> {
    const { erasureStore, history } = this.#parts;
    for (const { collection, hash, copy } of erasureStore.rewrites()) {
      if (collection !== id || copy === undefined || (await history.state({ collection, hash })).isHeld) continue;
      const { isHeld, cause } = await history.state({ collection, hash: copy });
      if (!isHeld && cause === undefined) return true;
    }
    return false;
  }

  async #trashed(id: string, signal: AbortSignal): Promise<CatalogBlob[]> {
    const files: CatalogBlob[] = [];
    for await (const page of this.#parts.history.keptFiles(id, "trash", signal)) files.push(...page);
    return files;
  }
}
