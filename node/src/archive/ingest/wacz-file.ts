/**
 * Finds the archive files in a WACZ file: a ZIP file in which browser-based crawlers keep WARC files together with an
 * index and lists of pages (https://specs.webrecorder.net/wacz/1.1.1/). Only the WARC files and the page texts are
 * used; the node builds its own index.
 */
import { createHash } from "node:crypto";
import type { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import type { Entry, ZipFile } from "yauzl";
import { openZip } from "../../platform/files/zip-file.ts";
import { checkPackage, type PackageSignature } from "../../protocol/package-signature.ts";
import { type StorageError, storageErrorOf } from "../storage/errors.ts";
import { IngestError } from "./errors.ts";

export interface PackedFile {
  /** Without folders. */
  readonly filename: string;
  /** Unpacked, bytes. */
  readonly sizeBytes: number;
  /** The SHA-256 that the package declares, hex, if any. */
  readonly sha256: string | undefined;
  /** A nested WACZ file: some programs write one per crawler. */
  readonly isWacz: boolean;
  /** @throws {IngestError} `NOT_A_WACZ`; {StorageError} of the volume. Both also while the bytes are read */
  readonly read: () => AsyncIterable<Uint8Array>;
}

export interface WaczFile extends AsyncDisposable {
  readonly files: readonly PackedFile[];
  /** The result of verifying its signature; absent if it has none. */
  readonly signature: PackageSignature | undefined;
  /** The concatenated page lists, as JSON lines. @throws while iterating, as {@link PackedFile.read} */
  readonly pages: () => AsyncIterable<Uint8Array>;
}

/**
 * Also accepts packages that were zipped again inside a folder, and archive files outside the WACZ folder structure.
 */
const ARCHIVE = /(?:^|\/)archive\/[^/]+\.w?arc(?:\.gz|\.zst)?$/i;
const LOOSE_ARCHIVE = /\.w?arc(?:\.gz|\.zst)?$/i;
const PAGES = /^(?:[^/]+\/)?pages\/[^/]+\.jsonl$/i;
const INNER_WACZ = /^[^/]+\.wacz$/i;
const DESCRIPTION = /^(?:[^/]+\/)?datapackage\.json$/;
const SIGNATURE = /^(?:[^/]+\/)?datapackage-digest\.json$/;
/** macOS adds one small metadata file per entry to ZIP files. */
const NOT_CONTENT = /^__MACOSX\//;
/** Far more than crawlers write into one package. The entries are held in memory. */
const MAX_FILES = 10_000;
const MAX_ENTRIES = 1_000_000;
/** The description of 10,000 files takes 2 MB. */
const MAX_DESCRIPTION_BYTES = 16 * 1_024 * 1_024;

/**
 * @throws {IngestError} `NOT_A_WACZ` when it is not a ZIP file, or has no archive files in it; {StorageError} of the
 * volume
 */
export async function openWacz(path: string): Promise<WaczFile> {
  const zip = await orNoWacz(() => openZip(path));
  try {
    const entries = await orNoWacz(() => relevantEntries(zip));
    const { digests, signature } = await statedIn(zip, entries);
    const lists = entries.filter(({ fileName }) => PAGES.test(fileName));
    const files = archiveFiles(entries);
    if (files.length === 0) throw notWacz("it has no WARC files in it");
    return {
      files: files.map((entry) => packedFile(zip, entry, digests.get(entry.fileName))),
      signature,
      pages: () => contentsOf(zip, lists),
      [Symbol.asyncDispose]: async () => zip.close(),
    };
  } catch (error) {
    zip.close();
    throw error;
  }
}

const LINE_END = Buffer.from("\n");

const RELEVANT = [LOOSE_ARCHIVE, INNER_WACZ, PAGES, DESCRIPTION, SIGNATURE];

async function relevantEntries(zip: ZipFile): Promise<readonly Entry[]> {
  if (zip.entryCount > MAX_ENTRIES) throw notWacz(`it has ${zip.entryCount} entries`);
  const found: Entry[] = [];
  for await (const entry of zip.eachEntry()) {
    const { fileName } = entry;
    if (NOT_CONTENT.test(fileName) || !RELEVANT.some((kind) => kind.test(fileName))) continue;
    if (found.push(entry) > MAX_FILES) throw notWacz(`it has more than ${MAX_FILES} archive files`);
  }
  return found;
}

/**
 * The files in the package's `archive/` folder, or all archive files if there are none. Other folders may hold
 * unrelated ones.
 */
function archiveFiles(entries: readonly Entry[]): readonly Entry[] {
  const packed = entries.filter(({ fileName }) => ARCHIVE.test(fileName) || INNER_WACZ.test(fileName));
  return packed.length > 0 ? packed : entries.filter(({ fileName }) => LOOSE_ARCHIVE.test(fileName));
}

function packedFile(zip: ZipFile, entry: Entry, sha256: string | undefined): PackedFile {
  const filename = entry.fileName.split("/").at(-1) ?? entry.fileName;
  return {
    filename,
    sha256,
    sizeBytes: entry.uncompressedSize,
    isWacz: INNER_WACZ.test(entry.fileName),
    read: () => bytesOf(zip, entry),
  };
}

async function* contentsOf(zip: ZipFile, entries: readonly Entry[]): AsyncGenerator<Uint8Array, void> {
  for (const entry of entries) {
    yield* bytesOf(zip, entry);
    yield LINE_END;
  }
}

async function* bytesOf(zip: ZipFile, entry: Entry): AsyncGenerator<Uint8Array, void> {
  const stream = await orNoWacz(() => zip.openReadStreamPromise(entry));
  const chunks = stream[Symbol.asyncIterator]() as AsyncIterator<Uint8Array>;
  try {
    for (;;) {
      const next = await orNoWacz(() => chunks.next());
      if (next.done === true) return;
      yield next.value;
    }
  } finally {
    stream.destroy();
  }
}

interface Stated {
  /** SHA-256 by path, as far as the description states them. */
  readonly digests: ReadonlyMap<string, string>;
  readonly signature: PackageSignature | undefined;
}

/** The digests and signature that the package declares; none if its description is unreadable. */
async function statedIn(zip: ZipFile, entries: readonly Entry[]): Promise<Stated> {
  const entry = entries.find(({ fileName }) => DESCRIPTION.test(fileName));
  const bytes = entry && (await smallFile(zip, entry));
  if (entry === undefined || bytes === undefined) return { digests: new Map(), signature: undefined };
  const description = objectIn(bytes);
  const resources = description["resources"];
  const folder = entry.fileName.slice(0, entry.fileName.lastIndexOf("/") + 1);
  const digests = (Array.isArray(resources) ? resources : []).flatMap(digestOf);
  const proof = entries.find(({ fileName }) => SIGNATURE.test(fileName));
  const proofBytes = proof && (await smallFile(zip, proof));
  const signedData = proofBytes && objectIn(proofBytes)["signedData"];
  const hash = `sha256:${createHash("sha256").update(bytes).digest("hex")}`;
  return {
    digests: new Map(digests.map(([path, sha256]) => [folder + path, sha256])),
    signature: signedData === undefined ? undefined : checkPackage(signedData, { hash, signer: description["signer"] }),
  };
}

/** `undefined` if the entry exceeds `MAX_DESCRIPTION_BYTES`. */
async function smallFile(zip: ZipFile, entry: Entry): Promise<Buffer | undefined> {
  if (entry.uncompressedSize > MAX_DESCRIPTION_BYTES) return undefined;
  const stream: Readable = await orNoWacz(() => zip.openReadStreamPromise(entry));
  return buffer(stream).catch(() => undefined);
}

/** The members of a JSON object; none when the text is something else. */
function objectIn(bytes: Buffer): Readonly<Record<string, unknown>> {
  try {
    const value: unknown = JSON.parse(bytes.toString());
    return typeof value === "object" && value !== null ? (value as Readonly<Record<string, unknown>>) : {};
  } catch {
    return {};
  }
}

function digestOf(resource: unknown): readonly (readonly [string, string])[] {
  const { path, hash } = (resource ?? {}) as { readonly path?: unknown; readonly hash?: unknown };
  const sha256 = typeof hash === "string" ? /^sha256:([0-9a-f]{64})$/i.exec(hash)?.[1]?.toLowerCase() : undefined;
  return typeof path === "string" && sha256 !== undefined ? [[path, sha256]] : [];
}

async function orNoWacz<T>(work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    throw toReadError(error);
  }
}

/** A volume failure does not mean that the package is invalid; it may be accepted when sent again. */
export function toReadError(error: unknown): IngestError | StorageError {
  if (error instanceof IngestError) return error;
  return storageErrorOf(error, "a WACZ file") ?? notWacz(error instanceof Error ? error.message : String(error), error);
}

function notWacz(reason: string, cause?: unknown): IngestError {
  return new IngestError("NOT_A_WACZ", { reason }, { cause });
}
