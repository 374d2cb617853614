/**
 * Writes a collection as a WACZ file, which players such as ReplayWeb.page open without a server
 * (https://specs.webrecorder.net/wacz/1.1.1/). The archive files are in it as they were received. Only a large index is
 * written to disk, and each file takes some 300 bytes of memory until the end.
 *
 * A file that is lost, or that cannot be read to its end, is left out, with its captures, and `datapackage.json` names
 * it. Otherwise one such file would block the export of all others. It also says what else a player will not find.
 */
import { createHash } from "node:crypto";
import type { PackageService, StoredFiles } from "../../archive/archive.ts";
import type { CatalogBlob } from "../../archive/catalog/blob-row.ts";
import type { CaptureIndex } from "../../archive/catalog/capture-index.ts";
import type { StoredCapture } from "../../archive/catalog/stored-capture.ts";
import type { OriginalSources } from "../../archive/services/raw-capture-service.ts";
import { isFileFault, type StorageError } from "../../archive/storage/errors.ts";
import { prepend } from "../../archive/warc/index.ts";
import { fileName } from "../../contract/collections/file-name.ts";
import { type PackageSigner, packageOwner, signPackage } from "../../protocol/package-signature.ts";
import { asciiJson } from "../cdx-queries/cdxj.ts";
import type { OriginalParts } from "../originals.ts";
import { AddedOriginals, ORIGINALS } from "./added-originals.ts";
import { type DigestMemory, KeptDigests } from "./kept-digests.ts";
import { type IndexEntry, indexParts, isPlayableFile, playerUrl } from "./package-index.ts";
import { type OpenFile, recordDigests } from "./record-digests.ts";
import { type About, Description, SOFTWARE } from "./wacz-description.ts";
import { type Bytes, ZipWriter } from "./zip-writer.ts";

export interface PackageParts extends OriginalParts {
  readonly index: CaptureIndex;
  readonly stored: Pick<StoredFiles, "read" | "sizeOf">;
  readonly open: OpenFile;
  /** Whether other archives hold content of the collection that this one does not. */
  readonly holdsPart: (collection: string) => Promise<boolean>;
  /** For temporary files. It is emptied at the start of the node. */
  readonly folder: string;
  /** Page titles by key. */
  readonly titles: (
    collection: string,
    urlkeys: readonly string[],
    signal: AbortSignal,
  ) => Promise<ReadonlyMap<string, string>>;
  /** Called for each package, because keys change. Absent where no node runs: the packages are not signed. */
  readonly signer?: (() => PackageSigner) | undefined;
}

const ALL = { keyFrom: "", keyTo: "\uffff", timeFrom: undefined, timeTo: undefined, descending: false } as const;
const STORED = { isPacked: false };
const PACKED = { isPacked: true };
const DESCRIPTION = "datapackage.json";
/** Enough for the digests of 650,000 records. */
const DIGEST_MEMORY_BYTES = 32 * 1024 ** 2;

export function createPackageService(parts: PackageParts): Pick<PackageService, "wacz"> {
  const memory = { leftBytes: DIGEST_MEMORY_BYTES };
  return {
    wacz: (collection, sources, signal, check) => packageOf(collection, sources, { ...parts, memory, check }, signal),
  };
}

/** @throws while iterating: what reading the files or the index throws; the signal's reason */
async function* packageOf(
  collection: string,
  sources: OriginalSources,
  given: PackageParts & { readonly memory: DigestMemory; readonly check: Parameters<PackageService["wacz"]>[3] },
  signal: AbortSignal,
): AsyncGenerator<Uint8Array, void> {
  const { index, stored, open, titles, memory } = given;
  const created = new Date();
  // Before the files are listed: those that arrive later are not in the package.
  const isPart = await given.holdsPart(collection);
  const zip = new ZipWriter(created);
  const described = new Description();
  using kept = new KeptDigests(memory);
  /** The file extension of each file in the package, by hash. */
  const extensions = new Map<string, string>();
  for await (const blob of blobsOf(collection, index, signal)) {
    const { hash, filename: title } = blob;
    await given.check?.(hash);
    const path = `archive/${fileName(hash, blob)}`;
    let failure: StorageError | undefined;
    const file = { hash, captures: blob.captures, batches: () => capturesIn(blob, index, signal) };
    const content = untilLost(described.noted({ path, title }, kept.noting(file, contentOf(hash, stored))), (error) => {
      failure = error;
    });
    yield* zip.entry(path, content, { isPacked: false, isWhole: () => failure === undefined });
    if (failure === undefined) extensions.set(hash, fileName("", blob));
    // Otherwise it was withdrawn meanwhile.
    else if ((await stored.sizeOf(hash, signal)) !== undefined) {
      described.missing.push({ name: fileName(hash, blob), title, error: failure });
    }
  }
  const [lost] = described.missing;
  // If every file is missing, the volume or its content is lost, so the export fails.
  if (lost !== undefined && extensions.size === 0) throw lost.error;
  // A package without titles is better than none while the index is busy or being rebuilt.
  const titlesOf: TitlesOf = (urlkeys) => titles(collection, urlkeys, signal).catch(() => new Map());
  const scan = () => held(index.scan(collection, ALL, signal), extensions);
  const serves = (capture: StoredCapture, revisit: StoredCapture): boolean =>
    isPlayable(revisit, extensions) ? isPlayable(capture, extensions) : extensions.has(capture.hash);
  const entriesOf = async (captures: readonly StoredCapture[]): Promise<readonly IndexEntry[]> => {
    // A record inside a compressed member has no bytes of its own.
    const facts = await recordDigests(
      captures.filter(({ place }) => place.skip === 0),
      { kept, open },
      signal,
    );
    const nameOf = ({ hash }: StoredCapture): string => `${hash}${extensions.get(hash)}`;
    return captures.map((capture) => ({ capture, filename: nameOf(capture), facts: facts.get(capture) }));
  };
  const originals = new AddedOriginals(given, { collection, sources, serves, entriesOf, signal });
  const added = originals.file(scan());
  const first = await added.next();
  const path = `archive/${ORIGINALS}`;
  if (first.done !== true) yield* zip.entry(path, described.noted({ path }, prepend(first.value, added)), STORED);
  described.unplayableCaptures = originals.misnamed;
  const entries = async function* (): AsyncGenerator<readonly IndexEntry[], void> {
    for await (const batch of scan()) {
      // An index line can only address a record at its offset, not one inside a compressed member.
      const captures = batch.filter(({ place }) => place.skip === 0);
      described.unindexedCaptures += batch.length - captures.length;
      yield await entriesOf(captures);
    }
    yield [...originals.added.values()];
  };
  const pages = pageLines(playable(scan(), extensions), originals.pageKeys, titlesOf);
  const about = { title: collection, created, revisits: originals.lacking, isPart };
  yield* packageEnd(given, { zip, described, entries: entries(), pages, about });
}

interface PackageEnd {
  readonly zip: ZipWriter;
  readonly described: Description;
  readonly entries: Parameters<typeof indexParts>[0];
  readonly pages: Bytes;
  readonly about: Omit<About, "signer">;
}

/** What follows the archive files: the index, the list of pages, and the signed description. */
export async function* packageEnd(
  { signer, folder }: Pick<PackageParts, "signer" | "folder">,
  { zip, described, entries, pages, about }: PackageEnd,
): AsyncGenerator<Uint8Array, void> {
  const add = (path: string, content: Bytes, options: typeof STORED | typeof PACKED) =>
    zip.entry(path, described.noted({ path }, content), options);
  const parts: string[] = ['!meta 0 {"format": "cdxj-gzip-1.0", "filename": "index.cdx.gz"}\n'];
  yield* add("indexes/index.cdx.gz", indexParts(entries, { parts, described, folder }), STORED);
  yield* add("indexes/index.idx", [Buffer.from(parts.join(""))], PACKED);
  yield* add("pages/pages.jsonl", pages, PACKED);
  // The digest of the description, which makes a change to any file detectable.
  const digest = createHash("sha256");
  const keys = signer?.();
  const signed = { ...about, ...(keys === undefined ? {} : { signer: packageOwner(keys) }) };
  yield* zip.entry(DESCRIPTION, described.json(signed, digest), PACKED);
  const hash = `sha256:${digest.digest("hex")}`;
  const signedData = keys && signPackage({ hash, created: about.created, software: SOFTWARE }, keys);
  const proof = { path: DESCRIPTION, hash, signedData };
  yield* zip.entry("datapackage-digest.json", [Buffer.from(JSON.stringify(proof, undefined, 2))], PACKED);
  yield* zip.end();
}

const BLOBS_PER_CALL = 1_000;

async function* blobsOf(
  collection: string,
  index: CaptureIndex,
  signal: AbortSignal,
): AsyncGenerator<CatalogBlob, void> {
  for (let before: number | undefined; ;) {
    const blobs = await index.read("blobs", { collection, before, limit: BLOBS_PER_CALL }, signal);
    const ages = await index.read("fileAges", { collection, hashes: blobs.map(({ hash }) => hash) }, signal);
    const repeated = new Set(ages.flatMap(({ hash, isRepeated }) => (isRepeated ? hash : [])));
    yield* blobs.filter(({ hash }) => !repeated.has(hash));
    if (blobs.length < BLOBS_PER_CALL) return;
    before = blobs.at(-1)?.sequence;
  }
}

const CAPTURES_PER_CALL = 1_000;

async function* capturesIn({ sequence }: CatalogBlob, index: CaptureIndex, signal: AbortSignal): Batches {
  for (let skip = 0; ; skip += CAPTURES_PER_CALL) {
    const batch = await index.read("blobCaptures", { sequence, skip, limit: CAPTURES_PER_CALL }, signal);
    yield batch;
    if (batch.length < CAPTURES_PER_CALL) return;
  }
}

async function* contentOf(hash: string, stored: PackageParts["stored"]): AsyncGenerator<Uint8Array, void> {
  yield* await stored.read(hash);
}

/** The content of a file as far as it can be read. An unavailable bucket fails the export, which would lack most files. */
async function* untilLost(
  content: AsyncIterable<Uint8Array>,
  lost: (error: StorageError) => void,
): AsyncGenerator<Uint8Array, void> {
  try {
    yield* content;
  } catch (error) {
    if (!isFileFault(error)) throw error;
    lost(error);
  }
}

type Batches = AsyncIterable<readonly StoredCapture[]>;

/** Drops captures of files that are not in the package, including those added in the meantime. */
async function* held(batches: Batches, extensions: ReadonlyMap<string, string>): Batches {
  for await (const batch of batches) yield batch.filter(({ hash }) => extensions.has(hash));
}

/** Players cannot open captures of ARC files, of files packed by zstd, and inside a compressed member. */
function isPlayable({ hash, place }: StoredCapture, extensions: ReadonlyMap<string, string>): boolean {
  return place.skip === 0 && isPlayableFile(extensions.get(hash) ?? "");
}

async function* playable(batches: Batches, extensions: ReadonlyMap<string, string>): Batches {
  for await (const batch of batches) yield batch.filter((capture) => isPlayable(capture, extensions));
}

/** The pages that a player offers first: each HTML page by its first capture, with its title as far as it is indexed. */
export async function* pageLines(
  batches: Batches,
  revisited: ReadonlySet<string>,
  titlesOf: TitlesOf,
): AsyncGenerator<Uint8Array, void> {
  yield Buffer.from('{"format": "json-pages-1.0", "id": "pages", "title": "All Pages"}\n');
  let before = "";
  let id = 0;
  for await (const batch of batches) {
    const pages = batch.filter(({ urlkey, mime, status, method }) => {
      const isPage = mime === "warc/revisit" ? revisited.has(urlkey) : mime === "text/html" && status === 200;
      if (urlkey === before || !isPage || method !== undefined) return false;
      before = urlkey;
      return true;
    });
    if (pages.length === 0) continue;
    const titles = await titlesOf(pages.map(({ urlkey }) => urlkey));
    const lines = pages.map(({ urlkey, url, timestamp }) => {
      id += 1;
      const ts = timestamp.replace(/(....)(..)(..)(..)(..)(..)/, "$1-$2-$3T$4:$5:$6Z");
      const title = titles.get(urlkey);
      const named = title === undefined ? "" : `, "title": ${asciiJson(title)}`;
      return `{"id": "${id}", "url": ${asciiJson(playerUrl(url))}, "ts": "${ts}"${named}}\n`;
    });
    yield Buffer.from(lines.join(""));
  }
}

type TitlesOf = (urlkeys: readonly string[]) => Promise<ReadonlyMap<string, string>>;
