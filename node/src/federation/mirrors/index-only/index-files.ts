/** The index files of index-only mirrors, by the owner's file that each stands for. Callers have the collection's turn. */
import type { ArchiveServices } from "../../../archive/archive.ts";
import { type IndexFileName, indexFileName, parseIndexFileName } from "../../../archive/captures/index-records.ts";
import type { FinishedFile } from "../../../archive/ingest/ingest-service.ts";
import type { FeedCause } from "../../../protocol/collection-feed.ts";
import { type FileParts, filesOf, WITHOUT_WAITING } from "../follow/stored-files.ts";

export interface IndexFilesParts extends FileParts {
  readonly services: Pick<ArchiveServices, "blobs" | "intake" | "withdrawals">;
}

export interface FetchedIndex extends IndexFileName, FinishedFile {
  /** Node id of the archive that sent it. */
  readonly peer: string;
}

type StoredIndex = Pick<FetchedIndex, "hash" | "isPartial" | "version">;

export class IndexFiles {
  readonly #parts: IndexFilesParts;
  readonly #stored = new Map<string, Map<string, StoredIndex>>();

  constructor(parts: IndexFilesParts) {
    this.#parts = parts;
  }

  /** The map follows later changes. @throws {StorageError} */
  of(name: string, signal: AbortSignal): Promise<ReadonlyMap<string, StoredIndex>> {
    return this.#load(name, signal);
  }

  /** Replaces an earlier index of the same file. @throws {IngestError} @throws {StorageError} */
  async store(name: string, file: FetchedIndex, signal: AbortSignal): Promise<void> {
    const { original, hash, isPartial, version, peer } = file;
    const stored = await this.#load(name, signal);
    const origin = { kind: "peer", peer, via: "mirror", original } as const;
    await this.#parts.services.intake.take(file, {
      collection: name,
      filename: indexFileName(file),
      again: true,
      isExempt: stored.has(original),
      origin,
    });
    const earlier = stored.get(original);
    if (earlier !== undefined && earlier.hash !== hash) {
      await this.#free(name, earlier.hash).catch((error: unknown) => {
        this.#stored.delete(name);
        throw error;
      });
    }
    stored.set(original, { hash, isPartial, version });
  }

  /** Needs no consent, because no copy is lost. @throws {StorageError} */
  async withdraw(name: string, original: string, cause: FeedCause, signal: AbortSignal): Promise<void> {
    const stored = await this.#load(name, signal);
    const file = stored.get(original);
    if (file !== undefined) await this.#parts.withdraw(name, file.hash, WITHOUT_WAITING, { cause, by: "owner" });
    stored.delete(original);
  }

  async #load(name: string, signal: AbortSignal): Promise<Map<string, StoredIndex>> {
    const known = this.#stored.get(name);
    if (known !== undefined) return known;
    const stored = new Map<string, StoredIndex>();
    for await (const page of filesOf(this.#parts.services, name, signal)) {
      for (const { hash, filename, origin } of page) {
        const original = origin?.original;
        if (original === undefined) continue;
        // The newest comes first. An interruption may have left the one that it replaced.
        if (stored.has(original)) await this.#free(name, hash);
        else stored.set(original, { hash, ...parseIndexFileName(filename) });
      }
    }
    this.#stored.set(name, stored);
    return stored;
  }

  /** Unlike a withdrawal, this does not hide the same captures of peers. */
  async #free(collection: string, hash: string): Promise<void> {
    await this.#parts.services.withdrawals.withdraw(collection, hash, WITHOUT_WAITING, { cause: "freed" });
  }
}
