/** Creates the services that read stored files and list them for peers. Missing and damaged files do not count as held. */

import type { BlobContents, BlobInfo, HoldingQueries } from "../../archive/archive.ts";
import type { CatalogBlob } from "../../archive/catalog/blob-row.ts";
import type { CaptureIndex } from "../../archive/catalog/capture-index.ts";
import type { FeedEpochs } from "../../archive/catalog/feed-epochs.ts";
import type { CatalogInventory } from "../../archive/catalog/inventory.ts";
import type { CountedTotals } from "../../archive/collections/collection-totals.ts";
import type { IngestService } from "../../archive/ingest/ingest-service.ts";
import type { VolumeWatch } from "../../archive/ingest/volume-watch.ts";
import type { FileIntegrity } from "../../archive/integrity/file-integrity.ts";
import { placesToShare } from "../../archive/locations/in-place/shared-places.ts";
import type { StoredFiles } from "../../archive/services/stored-files.ts";
import type { BlobStore } from "../../archive/storage/blob-store.ts";
import { StorageError } from "../../archive/storage/errors.ts";
import type { FileEvents } from "../../archive/storage/file-events.ts";
import { unlessAborted } from "../../platform/lifecycle/unless-aborted.ts";
import { isWaiting } from "../../search/index/backlog-state.ts";
import type { FullText } from "./full-text.ts";
import { catalogFilesOf } from "./integrity.ts";

export interface FileEngines {
  readonly blobs: BlobStore;
  readonly index: CaptureIndex;
  readonly ingest: IngestService;
  readonly integrity: FileIntegrity;
  readonly epochs: FeedEpochs;
  readonly fullText: FullText;
  readonly volume: VolumeWatch;
  readonly fileEvents: FileEvents;
}

export function blobContents({ index, integrity }: FileEngines): BlobContents {
  return {
    whole: (file) => integrity.readSmall(file),
    read: async (collection, hash, range, signal, options) => {
      const blob = await index.read("blob", { collection, hash }, signal);
      return blob && integrity.read({ hash, size: blob.size }, { ...options, range, isReused: true });
    },
  };
}

export function storedFiles({ index, blobs, ingest, integrity, volume, fileEvents }: FileEngines): StoredFiles {
  const sizeOf = async (hash: string, signal?: AbortSignal) => (await index.read("filesOf", [hash], signal))[0]?.size;
  return {
    damaged: integrity.damaged,
    all: (signal) => catalogFilesOf(index, signal),
    inHashOrder: ({ after, last, limit }, signal) => index.read("sizesByHash", { after, last, limit }, signal),
    total: (signal) => index.read("storedTotal", undefined as never, signal),
    isSampled: async (hash) => (await blobs.locations.stateOf(hash))?.location.isSampled !== false,
    sourceOf: (hash) => sourceOf({ blobs }, hash),
    check: (hash, signal, isComplete) => unlessAborted(integrity.check(hash, isComplete), signal),
    onVerified: (listener) => integrity.onVerified(listener),
    listLocal: () => blobs.listLocal(),
    read: async (hash, memory) => {
      // A file is on the volume, and in the journal, a moment before it is in the catalog.
      const size = (await sizeOf(hash)) ?? (await blobs.locations.stateOf(hash))?.size;
      if (size === undefined) throw new StorageError("BLOB_MISSING", { hash });
      return integrity.read({ hash, size }, { isReused: memory !== undefined, memory });
    },
    sizeOf,
    placesOf: (hash) => placesToShare(blobs.locations.inPlace, hash),
    pathOf: (hash) => blobs.pathOf(hash),
    repair: (file) => volume.watch(() => ingest.repair(file)).finally(() => fileEvents.notify()),
  };
}

const WITHOUT_TEXT = {
  "switched-off": "full text is switched off for this collection",
  unsearchable: "its text is not indexed while nobody can search this copy",
} as const;

export function infoOf({ fullText, integrity }: FileEngines, blob: CatalogBlob): BlobInfo {
  const { sequence, collection, ...info } = blob;
  const damage = integrity.damaged.find(blob.hash);
  if (damage !== undefined) return { ...info, state: "failed", fault: damage.fault, reason: damage.reason };
  if (blob.reason !== undefined) return { ...info, state: "failed" };
  const off = fullText.whyOff(collection);
  if (off !== undefined) return { ...info, state: "captured", reason: WITHOUT_TEXT[off] };
  const setAside = fullText.setAside(sequence);
  if (setAside !== undefined)
    return { ...info, state: "captured", reason: `not all pages are searchable: ${setAside}` };
  return { ...info, state: isWaiting(fullText.backlog(), sequence) ? "captured" : "searchable" };
}

/** See `StoredFiles.sourceOf`. It does not look at the volume in an archive that never had such a source. */
export async function sourceOf(
  { blobs: { locations } }: Pick<FileEngines, "blobs">,
  hash: string,
): Promise<string | undefined> {
  return locations.inPlace.exists ? (await locations.stateOf(hash))?.source : undefined;
}

export async function locatedInfoOf(engines: FileEngines, blob: CatalogBlob): Promise<BlobInfo> {
  const inPlaceAt = await sourceOf(engines, blob.hash);
  return { ...infoOf(engines, blob), ...(inPlaceAt && { inPlaceAt }) };
}

const HASHES_PER_CALL = 1_000;

export async function catalogTotals({ index, integrity }: FileEngines, signal: AbortSignal): Promise<CountedTotals[]> {
  const { hashes } = integrity.damaged;
  const lost = new Map<string, number>();
  for (let at = 0; at < hashes.length; at += HASHES_PER_CALL) {
    const files = await index.read("filesOf", hashes.slice(at, at + HASHES_PER_CALL), signal);
    for (const { collection } of files) lost.set(collection, (lost.get(collection) ?? 0) + 1);
  }
  const totals = await index.read("totals", undefined as never, signal);
  return totals.map((each) => ({ ...each, lostFiles: lost.get(each.collection) ?? 0 }));
}

/** Each entry takes about 2 µs, during which lookups wait for the thread. */
const INVENTORY_PER_CALL = 20_000;
const ID_BYTES = 32;

export function heldFileQueries(engines: FileEngines): Pick<HoldingQueries, "changes" | "inventory" | "heldOf"> {
  const { index, epochs } = engines;
  const { damaged } = engines.integrity;
  return {
    changes: async (collection, { after, limit, epoch: since, withDamaged = false }, signal) => {
      // One more than the page, to know whether there are more.
      const found = await index.read("changes", { collection, after, limit: limit + 1 }, signal);
      const omitted = withDamaged ? new Set<string>() : damaged.snapshot;
      const epoch = epochs.current(omitted);
      const isExpired = since !== undefined && !epochs.continues({ epoch: since, seq: after }, omitted);
      if (isExpired || after > found.lastSequence) return { epoch, blobs: undefined };
      const sequences = [...found.items, ...found.withdrawn].map(({ sequence }) => sequence).sort((a, b) => a - b);
      const next = sequences.slice(0, limit).at(-1) ?? after;
      const isOnPage = ({ sequence }: { readonly sequence: number }): boolean => sequence <= next;
      return {
        epoch,
        next,
        more: sequences.length > limit,
        blobs: found.items
          .filter((blob) => isOnPage(blob) && !omitted.has(blob.hash))
          .map((blob) => ({ ...infoOf(engines, blob), sequence: blob.sequence })),
        withdrawn: found.withdrawn.filter(isOnPage).map(({ sequence, hash }) => ({ sequence, hash })),
      };
    },
    inventory: async (collection, after, signal, page) => {
      const found = await index.read(
        "inventory",
        { collection, after, limit: page?.limit ?? INVENTORY_PER_CALL },
        signal,
      );
      const omitted = page?.withDamaged ? new Set<string>() : damaged.snapshot;
      return { ...without(found, omitted), epoch: epochs.current(omitted) };
    },
    heldOf: async (collection, hashes, signal) =>
      new Set((await index.read("heldOf", { collection, hashes }, signal)).filter((hash) => !damaged.has(hash))),
  };
}

function without(inventory: CatalogInventory, omitted: ReadonlySet<string>): CatalogInventory {
  if (omitted.size === 0) return inventory;
  const all = Buffer.from(inventory.ids);
  const idAt = (at: number): Buffer => all.subarray(at * ID_BYTES, (at + 1) * ID_BYTES);
  const kept = [...inventory.times.keys()].filter((at) => !omitted.has(idAt(at).toString("hex")));
  const times = Float64Array.from(kept, (at) => inventory.times[at] ?? 0);
  return { ...inventory, times, ids: new Uint8Array(Buffer.concat(kept.map(idAt))) };
}
