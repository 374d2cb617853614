/** Cuts a page for an index-only mirror from the captures of a stored file. A thread extracts their texts. */
import { surt } from "../../archive/captures/surt.ts";
import { type AccessScope, isVisible } from "../../archive/catalog/access.ts";
import type { CaptureIndex } from "../../archive/catalog/capture-index.ts";
import type { StoredCapture } from "../../archive/catalog/stored-capture.ts";
import type { LocationSettings } from "../../archive/locations/file-locations.ts";
import type { FileIndexService } from "../../archive/services/file-index.ts";
import { ThreadPool } from "../../platform/threads/thread-pool.ts";
import { FILE_INDEX, type IndexedCapture } from "../../protocol/file-index.ts";
import { type Described, type DescribeInput, TolerantDescriber } from "./tolerant-describer.ts";

export interface FileIndexOptions {
  readonly locations: LocationSettings;
  readonly spoolFolder: string;
}

export type FileIndexCalls = {
  /** @returns one item for each of the first captures, at least one; `undefined` for those that cannot be sent */
  readonly describe: (input: DescribeInput) => Promise<Described>;
};

export interface FileIndexParts extends FileIndexOptions {
  readonly index: Pick<CaptureIndex, "read">;
  readonly isDamaged: (hash: string) => boolean;
  /** `undefined` unless the collection is public. */
  readonly publicScopeOf: (collection: string) => AccessScope | undefined;
}

type Shows = (capture: Pick<StoredCapture, "urlkey" | "timestamp">) => boolean;

/** Longer than the limit for one document. */
const LIMITS = { cpuMs: 150_000, waitMs: 150_000 };

export class FileIndex implements FileIndexService {
  readonly #parts: FileIndexParts;
  readonly #threads: ThreadPool<FileIndexCalls>;
  readonly #describer = new TolerantDescriber((input, signal) =>
    this.#threads.runWithin("describe", input, LIMITS, { signal }),
  );

  constructor(parts: FileIndexParts) {
    this.#parts = parts;
    this.#threads = new ThreadPool({
      url: new URL("./file-index.worker.ts", import.meta.url),
      name: "file index",
      workerData: { locations: parts.locations, spoolFolder: parts.spoolFolder } satisfies FileIndexOptions,
      threads: 1,
      queue: 16,
      idleMs: 30_000,
      resourceLimits: { maxOldGenerationSizeMb: 256 },
    });
  }

  readonly page: FileIndexService["page"] = async (file, from, signal) => {
    const { index, isDamaged } = this.#parts;
    const { collection, hash } = file;
    const blob = await index.read("blob", file, signal);
    if (blob === undefined || isDamaged(hash)) return undefined;
    const rows = await index.read(
      "blobCaptures",
      { sequence: blob.sequence, skip: from, limit: FILE_INDEX.captures },
      signal,
    );
    const shown = rows.filter(this.#showsIn(collection));
    const described = shown.length === 0 ? [] : await this.#describer.describe(hash, shown, signal);
    const firstLeft = shown[described.length];
    const passed = firstLeft === undefined ? rows.length : rows.indexOf(firstLeft);
    // The rules may have changed meanwhile.
    if ((await index.read("blob", file, signal)) === undefined) return undefined;
    const shows = this.#showsIn(collection);
    const sent = shown.slice(0, described.length).flatMap((row, at) => (shows(row) ? [described[at]] : []));
    return {
      captures: sent
        .filter((capture) => typeof capture === "object")
        .map((capture) => withoutHiddenOriginal(capture, shows)),
      // A mirror asks for a partial index again each day.
      partial: sent.length < passed || sent.includes("stalled") || blob.reason !== undefined,
      ...(from + passed < blob.captures && passed > 0 && { next: from + passed }),
    };
  };

  close(): Promise<void> {
    return this.#threads.close();
  }

  #showsIn(collection: string): Shows {
    const scope = this.#parts.publicScopeOf(collection);
    return (capture) => scope !== undefined && isVisible(scope, capture);
  }
}

/** A visible revisit may name a hidden address. */
function withoutHiddenOriginal(capture: IndexedCapture, shows: Shows): IndexedCapture {
  const { refers_to: url, ...others } = capture;
  return url === undefined || shows({ urlkey: surt(url), timestamp: capture.timestamp }) ? capture : others;
}
