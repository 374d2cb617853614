/** Ingests the archive files of a WACZ file one by one, like ordinary uploads. The package itself is not kept. */
import type { PackageSignature } from "../../protocol/package-signature.ts";
import type { ReceivedBlob } from "../storage/blob-store.ts";
import { checkAnnounced } from "./checks.ts";
import { IngestError } from "./errors.ts";
import type { FinishedFile, IngestReceipt, IngestRequest } from "./ingest-service.ts";
import { pageTexts } from "./page-texts.ts";
import { openWacz, type PackedFile, type WaczFile } from "./wacz-file.ts";

export interface IngestWaczDeps {
  /** Writes a stream to a temporary file. */
  readonly receive: (body: AsyncIterable<Uint8Array>, signal: AbortSignal) => Promise<ReceivedBlob>;
  readonly ingest: (
    body: AsyncIterable<Uint8Array>,
    request: IngestRequest,
    signal: AbortSignal,
  ) => Promise<IngestReceipt>;
}

export interface WaczReceipt extends Unpacked {
  /** Of the package. */
  readonly hash: string;
  readonly size: number;
}

interface PackedReceipt extends IngestReceipt {
  /** The package lists another SHA-256 for it. */
  readonly isMislisted?: true;
}

export interface Unpacked {
  /** The result of verifying the package's signature; absent if it has none. Invalid also if a nested one is. */
  readonly signature?: PackageSignature | undefined;
  /** The signed packages inside it. */
  readonly nested?: readonly { readonly filename: string; readonly signature: PackageSignature }[];
  readonly files: readonly (PackedReceipt & { readonly filename: string })[];
  /** Archive files of the package that were rejected, and why. */
  readonly refused: readonly { readonly filename: string; readonly error: IngestError }[];
}

/**
 * Durable when it returns. The package may be sent again after a failure: existing files are not stored twice. The
 * volume needs space for the package and its largest archive file at once.
 *
 * @throws {IngestError} it is not what was announced, not a WACZ file, or all its archive files were rejected
 * @throws as {@link IngestService.ingest}; files before the failure stay
 */
export function ingestWacz(
  deps: IngestWaczDeps,
  body: AsyncIterable<Uint8Array>,
  request: IngestRequest,
  signal: AbortSignal,
): Promise<WaczReceipt> {
  return withTemporaryFile(deps, body, signal, (file) => ingestWaczFile(deps, file, request, signal));
}

/** The same for a package that is on the volume already, and stays there. */
export async function ingestWaczFile(
  deps: IngestWaczDeps,
  file: FinishedFile,
  request: IngestRequest,
  signal: AbortSignal,
): Promise<WaczReceipt> {
  checkAnnounced(file, request);
  const taken = await ingestPackage(deps, packageOnVolume(deps, file.path, signal), request, signal);
  return { ...taken, hash: file.hash, size: file.size };
}

/** A WACZ file, and how its entries enter the archive. */
export interface Package {
  readonly open: () => Promise<WaczFile>;
  readonly take: (file: PackedFile, request: IngestRequest) => Promise<IngestReceipt>;
  /** Provides a nested package for the duration of `work`. */
  readonly withInner: (
    file: PackedFile,
    request: IngestRequest,
    work: (inner: Package) => Promise<Unpacked>,
  ) => Promise<Unpacked>;
}

function packageOnVolume(deps: IngestWaczDeps, path: string, signal: AbortSignal): Package {
  return {
    open: () => openWacz(path),
    take: (file, request) => deps.ingest(file.read(), request, signal),
    withInner: (file, request, work) =>
      withTemporaryFile(deps, file.read(), signal, (inner) => {
        checkAnnounced(inner, request);
        return work(packageOnVolume(deps, inner.path, signal));
      }),
  };
}

/** @throws as {@link ingestWacz} */
export async function ingestPackage(
  deps: Pick<IngestWaczDeps, "ingest">,
  outer: Package,
  request: IngestRequest,
  signal: AbortSignal,
): Promise<Unpacked> {
  const { filename, origin } = request;
  const packed = origin && filename !== undefined ? { ...request, origin: { ...origin, package: filename } } : request;
  const taken = await unpack(deps, { outer, request: packed, depth: 0, isSigned: false }, signal);
  const [first] = taken.refused;
  if (taken.files.length === 0 && first !== undefined) throw first.error;
  return taken;
}

/** Packages may be nested one level deep. */
const MAX_DEPTH = 1;

interface Unpacking {
  readonly outer: Package;
  readonly request: IngestRequest;
  readonly depth: number;
  /** Whether a package around it has a signature, valid or not. */
  readonly isSigned: boolean;
}

async function unpack(
  deps: Pick<IngestWaczDeps, "ingest">,
  { outer, request, depth, isSigned }: Unpacking,
  signal: AbortSignal,
): Promise<Unpacked> {
  await using wacz = await outer.open();
  const own = await wacz.verify(signal);
  const outcomes: Unpacked[] = [];
  for (const file of wacz.files) {
    const { filename, sizeBytes, sha256 } = file;
    const announced = { ...request, filename, sizeBytes, sha256 };
    outcomes.push(
      await takeFile(deps, { outer, file, request: announced, depth, isSigned: isSigned || own !== undefined }, signal),
    );
  }
  // Without the pages, search would find texts that cannot be replayed.
  if (outcomes.some(({ files }) => files.length > 0)) outcomes.push(await takeTexts(deps, wacz, request, signal));
  const nested = outcomes.flatMap((outcome) => outcome.nested ?? []);
  return {
    files: outcomes.flatMap(({ files }) => files),
    refused: [...outcomes.flatMap(({ refused }) => refused).map((each) => explained(each, own)), ...wacz.omitted],
    signature: own?.isValid === false ? own : (firstInvalid(nested) ?? own),
    nested,
  };
}

type Refusal = Unpacked["refused"][number];

/** The expected hash of a packed file comes from the package, so sending it again does not help. */
function explained({ filename, error }: Refusal, signature: PackageSignature | undefined): Refusal {
  if (error.code !== "DIGEST_MISMATCH") return { filename, error };
  const details = { ...error.details, filename, isSigned: signature !== undefined };
  return { filename, error: new IngestError("CHANGED_IN_WACZ", details, { cause: error }) };
}

function firstInvalid(nested: NonNullable<Unpacked["nested"]>): PackageSignature | undefined {
  for (const { filename, signature } of nested) {
    if (!signature.isValid) return { isValid: false, reason: `in ${filename}, ${signature.reason}` };
  }
  return undefined;
}

/** Stores the rendered texts of the pages as a separate archive file. */
async function takeTexts(
  deps: Pick<IngestWaczDeps, "ingest">,
  wacz: WaczFile,
  request: IngestRequest,
  signal: AbortSignal,
): Promise<Unpacked> {
  const filename = `${request.filename?.replace(/\.wacz$/i, "") ?? "pages"}-texts.warc.gz`;
  try {
    const texts = await pageTexts(wacz.pages());
    if (texts === undefined) return { files: [], refused: [] };
    const file = { ...request, filename, sizeBytes: undefined, sha256: undefined };
    return { files: [{ ...(await deps.ingest(texts, file, signal)), filename }], refused: [] };
  } catch (error) {
    if (!(error instanceof IngestError)) throw error;
    return { files: [], refused: [{ filename, error }] };
  }
}

/** Stores a package on the volume for the duration of `work`. */
async function withTemporaryFile<T>(
  { receive }: IngestWaczDeps,
  body: AsyncIterable<Uint8Array>,
  signal: AbortSignal,
  work: (file: FinishedFile) => Promise<T>,
): Promise<T> {
  const file = await receive(body, signal);
  try {
    return await work(file);
  } finally {
    await file.discard({ named: false });
  }
}

async function takeFile(
  deps: Pick<IngestWaczDeps, "ingest">,
  unpacking: Unpacking & { readonly file: PackedFile },
  signal: AbortSignal,
): Promise<Unpacked> {
  const { outer, file, request, depth, isSigned } = unpacking;
  const { filename, isWacz } = file;
  try {
    if (!isWacz) return { files: [{ ...(await takeArchive(unpacking, signal)), filename }], refused: [] };
    if (depth === MAX_DEPTH)
      throw new IngestError("NOT_A_WACZ", { reason: "it is nested too deeply in other packages" });
    const { files, refused, signature } = await outer.withInner(file, request, (inner) =>
      unpack(deps, { outer: inner, request, depth: depth + 1, isSigned }, signal),
    );
    return { files, refused, nested: signature === undefined ? [] : [{ filename, signature }] };
  } catch (error) {
    if (!(error instanceof IngestError)) throw error;
    return { files: [], refused: [{ filename, error }] };
  }
}

/** js-wacz, which Scoop uses, lists wrong hashes. Without a signature a hash only detects damage, and so do other checks. */
async function takeArchive(
  { outer, file, request, isSigned }: Unpacking & { readonly file: PackedFile },
  signal: AbortSignal,
): Promise<PackedReceipt> {
  try {
    return await outer.take(file, request);
  } catch (error) {
    if (!(error instanceof IngestError) || error.code !== "DIGEST_MISMATCH") throw error;
    if (isSigned || !(await file.isIntact(signal))) throw error;
    const receipt = await outer
      .take(file, { ...request, sha256: error.details.actual, onlyWhole: true })
      .catch((second: unknown) => {
        throw second instanceof IngestError && second.code === "UNSOUND" ? error : second;
      });
    return { ...receipt, isMislisted: true };
  }
}
