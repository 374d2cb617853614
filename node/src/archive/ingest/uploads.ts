/**
 * Ingests files from uploads, crawls, sources and peers if the volume and the index are writable, and logs damaged
 * files. An upload may be an archive file or a WACZ file. Its first bytes decide, because clients often send no content
 * type or a wrong one: `curl`, for example, labels every body as a form.
 */
import { open } from "node:fs/promises";
import type { Logger } from "../../platform/observability/logging.ts";
import type { IntakeService, UploadService } from "../archive.ts";
import type { CaptureIndex } from "../catalog/capture-index.ts";
import type { BlobStore } from "../storage/blob-store.ts";
import { isZip, peek } from "../warc/index.ts";
import { type InPlaceDeps, ingestInPlace } from "./ingest-in-place.ts";
import type { IngestReceipt, IngestService } from "./ingest-service.ts";
import { type IngestWaczDeps, ingestWacz, ingestWaczFile } from "./ingest-wacz.ts";
import type { Room } from "./room.ts";
import type { VolumeWatch } from "./volume-watch.ts";

export interface UploadDeps {
  readonly blobs: BlobStore;
  readonly index: Pick<CaptureIndex, "checkUndamaged">;
  readonly ingest: IngestService;
  readonly room: Room;
  readonly volume: Pick<VolumeWatch, "watch">;
  readonly logger: Pick<Logger, "warn">;
}

const MAGIC_BYTES = 4;
/** Maximum number of damaged ranges per log line. */
const LOGGED_RANGES = 100;

export function createUploads(deps: UploadDeps): { readonly uploads: UploadService; readonly intake: IntakeService } {
  const { blobs, ingest, room } = deps;
  const store = async (work: () => Promise<IngestReceipt>): Promise<IngestReceipt> => {
    const receipt = await guardWrite(deps, work);
    if (receipt.created) logDamage(deps, receipt);
    return receipt;
  };
  const packages: IngestWaczDeps = {
    receive: (...received) => blobs.receive(...received),
    ingest: (...file) => store(() => ingest.ingest(...file)),
  };
  const inPlace: InPlaceDeps = {
    ingest: packages.ingest,
    link: (...file) => store(() => ingest.link(...file)),
    files: blobs.locations.inPlace,
  };
  return {
    uploads: {
      upload: (body, request, signal) =>
        guardWrite(deps, async () => {
          // Check the free space before reading any of the body.
          await blobs.checkRoom(request.sizeBytes ?? 0);
          const { first, whole } = await peek(body, MAGIC_BYTES);
          return isZip(first) ? ingestWacz(packages, whole, request, signal) : packages.ingest(whole, request, signal);
        }),
    },
    intake: {
      take: (file, request) => store(() => ingest.take(file, request)),
      ingestWacz: (...file) => guardWrite(deps, () => ingestWaczFile(packages, ...file)),
      takeInPlace: (...file) => ingestInPlace(inPlace, ...file),
      ingestSmallFiles: (...files) => guardWrite(deps, () => ingest.ingestSmallFiles(...files)),
      addStored: (file) => guardWrite(deps, () => ingest.addStored(file)),
      checkRoom: async (bytes, file) => {
        await blobs.checkRoom(bytes);
        if (file !== undefined) await room.check(bytes, file);
      },
      room,
    },
  };
}

/** Rejects a change while the index is damaged, because it could be lost with the index. */
export async function guardWrite<T>(
  { index, volume }: Pick<UploadDeps, "index" | "volume">,
  change: () => Promise<T>,
): Promise<T> {
  index.checkUndamaged();
  return volume.watch(change);
}

function logDamage({ logger }: UploadDeps, { hash, damaged, digests }: IngestReceipt): void {
  if (damaged.length > 0) {
    logger.warn({ hash, damaged: damaged.slice(0, LOGGED_RANGES) }, "stored file has damaged ranges");
  }
  if ((digests?.mismatched ?? 0) > 0) {
    logger.warn({ hash, digests }, "stored file has records that do not match their digest");
  }
}

/** Whether a file on the volume is a ZIP file, whatever its name. @throws why it cannot be read */
export async function isZipFile(path: string): Promise<boolean> {
  await using file = await open(path);
  const { buffer } = await file.read(Buffer.alloc(MAGIC_BYTES), 0, MAGIC_BYTES, 0);
  return isZip(buffer);
}
