/**
 * Reads downloaded evidence (a capture's content with the attestations of its holders) from its ZIP file, or from the folder
 * into which a browser has unpacked it.
 */
import { createHash } from "node:crypto";
import { createReadStream } from "node:fs";
import { readdir, stat } from "node:fs/promises";
import { join } from "node:path";
import type { Entry } from "yauzl";
import { openZip } from "../platform/files/zip-file.ts";
import { EVIDENCE_FILES, MAX_LIST_BYTES, type ReadEvidence } from "../protocol/evidence.ts";

type Open = (name: string) => Promise<AsyncIterable<Uint8Array>>;

const NAMES: readonly string[] = Object.values(EVIDENCE_FILES);
/**
 * The size limit for one file in downloaded evidence. No archive writes larger ones, and the limit stops a small ZIP file that
 * unpacks to terabytes.
 */
const MAX_FILE_BYTES = 1024 ** 3;

/** @throws {Error} with the reason, if the ZIP file or folder at `path` does not have exactly the files of evidence */
export async function readEvidence(path: string, signal: AbortSignal): Promise<ReadEvidence> {
  if (!(await stat(path)).isDirectory()) return readZip(path, signal);
  // Extra files are refused, because no signature covers them. Hidden ones, such as `.DS_Store`, pass: file managers add them.
  const unsigned = (await readdir(path)).find((name) => !NAMES.includes(name) && !name.startsWith("."));
  if (unsigned !== undefined) throw new Error(`the folder also has ${unsigned}, which is not part of the evidence`);
  return readFiles(async (name) => createReadStream(join(path, name)), signal);
}

function noZip(cause: unknown): never {
  throw new Error("it is not a ZIP file, or its download is incomplete", { cause });
}

async function readZip(path: string, signal: AbortSignal): Promise<ReadEvidence> {
  using opened = new DisposableStack();
  const zip = opened.adopt(await openZip(path).catch(noZip), (one) => one.close());
  const entries = new Map<string, Entry>();
  if (zip.entryCount === NAMES.length) for await (const entry of zip.eachEntry()) entries.set(entry.fileName, entry);
  return await readFiles(async (name) => {
    const entry = entries.get(name);
    if (entry === undefined) {
      const remedy = "If these are inside a folder, unpack it and check the folder";
      throw new Error(`it must have exactly the files ${NAMES.join(", ")}. ${remedy}`);
    }
    // A ZIP file stores an entry's name in up to three places, and programs differ in which they use. All must agree, or a user
    // could unpack other content under this name than was checked here.
    const { fileName: localName } = await zip.readLocalFileHeaderPromise(entry);
    if ([entry.fileNameRaw, localName].some((raw) => raw.toString() !== name))
      throw new Error(`${name} has several names, so other programs may unpack it under another`);
    return zip.openReadStreamPromise(entry);
  }, signal);
}

async function readFiles(open: Open, signal: AbortSignal): Promise<ReadEvidence> {
  const read = async (name: string, maxBytes: number, take: (chunk: Uint8Array) => unknown): Promise<void> => {
    let sizeBytes = 0;
    for await (const chunk of await open(name)) {
      signal.throwIfAborted();
      sizeBytes += chunk.length;
      if (sizeBytes > maxBytes) throw new Error(`${name} is larger than any archive writes it`);
      take(chunk);
    }
  };
  const sha256 = async (name: string): Promise<string> => {
    const hash = createHash("sha256");
    await read(name, MAX_FILE_BYTES, (chunk) => hash.update(chunk));
    return hash.digest("hex");
  };
  const list: Uint8Array[] = [];
  await read(EVIDENCE_FILES.list, MAX_LIST_BYTES, (chunk) => list.push(chunk));
  const [contentSha256, summarySha256] = [await sha256(EVIDENCE_FILES.content), await sha256(EVIDENCE_FILES.summary)];
  return { list: Buffer.concat(list), contentSha256, summarySha256 };
}
