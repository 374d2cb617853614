/**
 * Finds the archive files in a WACZ file: a ZIP file in which browser-based crawlers keep WARC files together with an
 * index and lists of pages (https://specs.webrecorder.net/wacz/1.1.1/). Only the WARC files and the page texts are
 * used; the node builds its own index.
 */

import { createHash } from "node:crypto";
import type { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { crc32 } from "node:zlib";
import type { Entry, ZipFile } from "yauzl";
import { messageOf } from "../../contract/coded-error.ts";
import type { ZipSource } from "../../platform/files/zip-file.ts";
import { checkPackage, type PackageSignature } from "../../protocol/package-signature.ts";
import { type StorageError, storageErrorOf } from "../storage/errors.ts";
import { CONVERT_HAR, CONVERT_SITE } from "../warc/index.ts";
import { IngestError } from "./errors.ts";
import { differenceFromList, type ListedResource } from "./wacz-contents.ts";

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
  /** Whether it has the size that the package lists, and the CRC-32 of its ZIP entry. That reads it. @throws as `read` */
  readonly isIntact: (signal: AbortSignal) => Promise<boolean>;
  /** Its offset in the package; `undefined` if it is compressed or encrypted there. @throws as `read` */
  readonly storedAt: () => Promise<number | undefined>;
}

export interface WaczFile extends AsyncDisposable {
  readonly files: readonly PackedFile[];
  /** Archive files that the package lists but lacks, or has where they are not expected. */
  readonly omitted: readonly { readonly filename: string; readonly error: IngestError }[];
  /**
   * Verifies its signature, and that its entries are the signed ones. That reads them all.
   *
   * @returns `undefined` if it has no signature. @throws {StorageError} of the volume
   */
  readonly verify: (signal: AbortSignal) => Promise<PackageSignature | undefined>;
  /** The concatenated page lists, as JSON lines. @throws while iterating, as {@link PackedFile.read} */
  readonly pages: () => AsyncIterable<Uint8Array>;
}

/**
 * Also accepts packages that were zipped again inside a folder, and archive files outside the WACZ folder structure.
 */
const ARCHIVE = /(?:^|\/)archive\/[^/]+\.w?arc(?:\.gz|\.zst)?$/i;
const LOOSE_ARCHIVE = /\.w?arc(?:\.gz|\.zst)?$/i;
const ANY_WACZ = /\.wacz$/i;
const PAGES = /^(?:[^/]+\/)?pages\/[^/]+\.jsonl$/i;
const INNER_WACZ = /^[^/]+\.wacz$/i;
const DESCRIPTION = /^(?:[^/]+\/)?datapackage\.json$/;
const SIGNATURE_NAME = "datapackage-digest.json";
const SIGNATURE = /^(?:[^/]+\/)?datapackage-digest\.json$/;
/** macOS adds one small metadata file per entry to ZIP files. */
const NOT_CONTENT = /^__MACOSX\//;
/** Far more than crawlers write into one package. The entries are held in memory. */
const MAX_FILES = 10_000;
const MAX_ENTRIES = 1_000_000;
/** Indexes, logs and other entries that only the check of a signature reads. */
const MAX_OTHER_ENTRIES = 10_000;
/** The description of 10,000 files takes 2 MB. */
const MAX_DESCRIPTION_BYTES = 16 * 1_024 * 1_024;

/**
 * @throws {IngestError} `NOT_A_WACZ` when it is not a ZIP file, or has no archive files in it; {StorageError} of the
 * volume
 */
export async function openWacz(from: string | ZipSource): Promise<WaczFile> {
  const { openZip } = await import("../../platform/files/zip-file.ts");
  const zip = await orNoWacz(() => openZip(from));
  try {
    const found = await orNoWacz(() => entriesOf(zip));
    const entries = found.relevant;
    const stated = await statedIn(zip, entries);
    const listed = new Map(stated.listed.map((resource) => [resource.path, resource]));
    const lists = entries.filter(({ fileName }) => PAGES.test(fileName));
    const files = archiveFiles(entries);
    if (files.length === 0) throw withoutArchives(found);
    return {
      files: files.map((entry) => packedFile(zip, entry, listed.get(entry.fileName))),
      omitted: omittedFiles(entries, files, stated.listed),
      verify: (signal) => verified(zip, found, stated, signal),
      pages: () => contentsOf(zip, lists),
      [Symbol.asyncDispose]: async () => zip.close(),
    };
  } catch (error) {
    zip.close();
    throw error;
  }
}

const LINE_END = Buffer.from("\n");

const RELEVANT = [LOOSE_ARCHIVE, ANY_WACZ, PAGES, DESCRIPTION, SIGNATURE];

interface Entries {
  readonly relevant: readonly Entry[];
  /** The rest, without folders. It ends after one more than `MAX_OTHER_ENTRIES`. */
  readonly others: readonly Entry[];
}

async function entriesOf(zip: ZipFile): Promise<Entries> {
  if (zip.entryCount > MAX_ENTRIES) throw notWacz(`it has ${zip.entryCount} entries`);
  const relevant: Entry[] = [];
  const others: Entry[] = [];
  for await (const entry of zip.eachEntry()) {
    const { fileName, uncompressedSize } = entry;
    const isFolder = fileName.endsWith("/") && uncompressedSize === 0;
    if (!NOT_CONTENT.test(fileName) && RELEVANT.some((kind) => kind.test(fileName))) relevant.push(entry);
    else if (!isFolder && others.length <= MAX_OTHER_ENTRIES) others.push(entry);
    if (relevant.length > MAX_FILES) throw notWacz(`it has more than ${MAX_FILES} archive files`);
  }
  return { relevant, others };
}

/**
 * The files in the package's `archive/` folder, or all archive files if there are none. Other folders may hold
 * unrelated ones.
 */
function archiveFiles(entries: readonly Entry[]): readonly Entry[] {
  const packed = entries.filter(({ fileName }) => ARCHIVE.test(fileName) || INNER_WACZ.test(fileName));
  return packed.length > 0 ? packed : entries.filter(({ fileName }) => LOOSE_ARCHIVE.test(fileName));
}

function omittedFiles(
  entries: readonly Entry[],
  taken: readonly Entry[],
  listed: readonly ListedResource[],
): WaczFile["omitted"] {
  const present = new Set(entries.map(({ fileName }) => fileName));
  const paths = new Set([...present, ...listed.map(({ path }) => path)]);
  for (const { fileName } of taken) paths.delete(fileName);
  return [...paths]
    .filter((path) => !NOT_CONTENT.test(path) && (LOOSE_ARCHIVE.test(path) || ANY_WACZ.test(path)))
    .slice(0, MAX_FILES)
    .map((path) => ({
      filename: nameOf(path),
      error: new IngestError(present.has(path) ? "MISPLACED_IN_WACZ" : "MISSING_IN_WACZ", { path }),
    }));
}

function nameOf(path: string): string {
  return path.slice(path.lastIndexOf("/") + 1);
}

function packedFile(zip: ZipFile, entry: Entry, listed: ListedResource | undefined): PackedFile {
  return {
    filename: nameOf(entry.fileName),
    sha256: listed?.sha256,
    sizeBytes: entry.uncompressedSize,
    isWacz: INNER_WACZ.test(entry.fileName),
    read: () => bytesOf(zip, entry),
    isIntact: async (signal) => {
      if (listed?.sizeBytes !== entry.uncompressedSize) return false;
      let sum = 0;
      for await (const chunk of bytesOf(zip, entry)) {
        signal.throwIfAborted();
        sum = crc32(chunk, sum);
      }
      return sum === entry.crc32;
    },
    storedAt: async () => {
      if (entry.compressionMethod !== 0 || entry.isEncrypted()) return undefined;
      return (await orNoWacz(() => zip.readLocalFileHeaderPromise(entry, { minimal: true }))).fileDataStart;
    },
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
  readonly listed: readonly ListedResource[];
  /** Paths of the description and its signature. */
  readonly unlisted: readonly string[];
  /** Of the description alone. */
  readonly signature: PackageSignature | undefined;
}

/** The files and the signature that the package declares. */
async function statedIn(zip: ZipFile, entries: readonly Entry[]): Promise<Stated> {
  const outermost = (kind: RegExp) => {
    const found = entries.filter(({ fileName }) => kind.test(fileName));
    return found.find(({ fileName }) => !fileName.includes("/")) ?? found[0];
  };
  const entry = outermost(DESCRIPTION);
  const bytes = entry && (await smallFile(zip, entry));
  const { resources, signer } = objectIn(bytes) ?? {};
  const path = entry?.fileName ?? "";
  const folder = path.slice(0, path.lastIndexOf("/") + 1);
  const proof = outermost(SIGNATURE);
  return {
    listed: (Array.isArray(resources) ? resources : []).flatMap((resource) => listedIn(folder, resource)),
    unlisted: [path, folder + SIGNATURE_NAME],
    signature: proof && signatureOf(objectIn(await smallFile(zip, proof)), bytes, signer),
  };
}

function signatureOf(
  proof: JsonObject | undefined,
  description: Buffer | undefined,
  signer: unknown,
): PackageSignature | undefined {
  if (proof === undefined) return { isValid: false, reason: `${SIGNATURE_NAME} cannot be read` };
  const { signedData } = proof;
  if (signedData === undefined || signedData === null) return undefined;
  if (description === undefined) return { isValid: false, reason: "datapackage.json is missing or cannot be read" };
  return checkPackage(signedData, { hash: `sha256:${createHash("sha256").update(description).digest("hex")}`, signer });
}

async function verified(
  zip: ZipFile,
  { relevant, others }: Entries,
  { signature, ...stated }: Stated,
  signal: AbortSignal,
): Promise<PackageSignature | undefined> {
  if (signature?.isValid !== true) return signature;
  if (others.length > MAX_OTHER_ENTRIES) return { isValid: false, reason: "it has too many entries to check" };
  const all = [...relevant, ...others];
  // Otherwise the same bytes could be read any number of times.
  const storedBytes = all.reduce((sum, { compressedSize }) => sum + compressedSize, 0);
  if (storedBytes > zip.fileSize) return { isValid: false, reason: "its entries overlap" };
  const entries = all.map((entry) => ({
    path: entry.fileName,
    hasOneName: entry.fileNameRaw.toString() === entry.fileName,
    read: () => bytesOf(zip, entry),
  }));
  try {
    const reason = await differenceFromList({ entries, ...stated }, signal);
    return reason === undefined ? signature : { isValid: false, reason };
  } catch (error) {
    if (!(error instanceof IngestError)) throw error;
    return { isValid: false, reason: "one of its entries cannot be read" };
  }
}

/** `undefined` if the entry exceeds `MAX_DESCRIPTION_BYTES`. */
async function smallFile(zip: ZipFile, entry: Entry): Promise<Buffer | undefined> {
  if (entry.uncompressedSize > MAX_DESCRIPTION_BYTES) return undefined;
  const stream: Readable = await orNoWacz(() => zip.openReadStreamPromise(entry));
  return buffer(stream).catch(() => undefined);
}

type JsonObject = Readonly<Record<string, unknown>>;

/** `undefined` when the bytes are something else. */
function objectIn(bytes: Buffer | undefined): JsonObject | undefined {
  try {
    const value: unknown = JSON.parse(bytes?.toString() ?? "");
    return typeof value === "object" && value !== null ? (value as JsonObject) : undefined;
  } catch {
    return undefined;
  }
}

function listedIn(folder: string, resource: unknown): readonly ListedResource[] {
  const { path, hash, bytes } = (resource ?? {}) as JsonObject;
  const sizeBytes = typeof bytes === "number" ? bytes : undefined;
  const sha256 = typeof hash === "string" ? /^sha256:([0-9a-f]{64})$/i.exec(hash)?.[1]?.toLowerCase() : undefined;
  return typeof path === "string" ? [{ path: folder + path, sha256, sizeBytes }] : [];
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
  return storageErrorOf(error, "a WACZ file") ?? notWacz(messageOf(error), error);
}

/** A ZIP file that was never meant as a WACZ file is not broken, so sending it again would not help. */
function withoutArchives({ relevant, others }: Entries): IngestError {
  const has = (name: RegExp) => others.some(({ fileName }) => name.test(fileName));
  const plain = (advice: string) =>
    new IngestError("NOT_A_WACZ", { reason: `this ZIP file has no WARC files in it${advice}`, isPlainZip: true });
  if (has(/\.har$/i)) return plain(`, but a HAR file: unpack it, and ${CONVERT_HAR}`);
  if (has(/\.[sx]?html?$/i)) return plain(`, but a folder of web pages: unpack it, and ${CONVERT_SITE}`);
  if (relevant.length > 0) return notWacz("it has no WARC files in it");
  return plain(`. If it is the folder of a site, unpack it, and ${CONVERT_SITE}`);
}

function notWacz(reason: string, cause?: unknown): IngestError {
  return new IngestError("NOT_A_WACZ", { reason }, { cause });
}
