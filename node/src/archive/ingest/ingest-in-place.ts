/** Ingests a file of a source that stays where it is: an archive file, or a WACZ file with uncompressed entries. */
import type { InPlaceFiles } from "../locations/in-place/in-place-files.ts";
import { type Place, type SiteFile, wholeOf } from "../locations/in-place/place.ts";
import { isZip } from "../warc/index.ts";
import { IngestError } from "./errors.ts";
import type { ReadProgress } from "./hashing-source.ts";
import type { IngestReceipt, IngestRequest, IngestService } from "./ingest-service.ts";
import { type IngestWaczDeps, ingestPackage, type Package, type Unpacked } from "./ingest-wacz.ts";
import type { Content } from "./outgrown.ts";
import { openWacz, type PackedFile } from "./wacz-file.ts";

export interface InPlaceRequest extends Pick<IngestRequest, "collection" | "filename" | "origin"> {
  /** Counts the bytes that were read, and cancels the reading. */
  readonly progress: ReadProgress;
  /** The archive files that had this name or inode before. If the file begins with one, it takes its place. */
  readonly formers: readonly Content[];
}

export type InPlaceReceipt = (IngestReceipt & { readonly sample: string | undefined }) | Unpacked;

export interface InPlaceDeps extends Pick<IngestWaczDeps, "ingest">, Pick<IngestService, "link"> {
  readonly files: Pick<InPlaceFiles, "open" | "sampleOf">;
}

const MAGIC_BYTES = 4;

/** @throws {IngestError} as for an upload; {StorageError}, such as `SOURCE_UNAVAILABLE` */
export async function ingestInPlace(
  deps: InPlaceDeps,
  file: SiteFile,
  { progress, formers, ...named }: InPlaceRequest,
  signal: AbortSignal,
): Promise<InPlaceReceipt> {
  const place = wholeOf(file);
  const request = { ...named, sizeBytes: undefined, sha256: undefined, again: false };
  if (await isPackage(deps, place, named.filename))
    return ingestPackage(deps, packageAt(deps, place, progress), request, signal);
  const sample = await deps.files.sampleOf(file);
  return { ...(await deps.link({ place, progress, formers }, request)), sample };
}

/** The usual names are trusted, which saves a request for each file. */
async function isPackage({ files }: InPlaceDeps, place: Place, filename = ""): Promise<boolean> {
  if (/\.w?arc(?:\.gz|\.zst)?$/i.test(filename)) return false;
  await using source = await files.open(place);
  return isZip(await source.read(0, MAGIC_BYTES));
}

function packageAt(deps: InPlaceDeps, place: Place, progress: ReadProgress): Package {
  const placeOf = async ({ storedAt, sizeBytes, filename }: PackedFile): Promise<Place> => {
    const offset = await storedAt();
    if (offset === undefined) throw new IngestError("COMPRESSED_IN_WACZ", { filename });
    return { file: place.file, offset: place.offset + offset, size: sizeBytes };
  };
  return {
    open: async () => openWacz(await deps.files.open(place)),
    take: async (file, request) => deps.link({ place: await placeOf(file), progress }, request),
    withInner: async (file, _request, work) => work(packageAt(deps, await placeOf(file), progress)),
  };
}
