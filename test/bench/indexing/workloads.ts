/** Writes real pages to WARC files like those of a crawler, with known words in some pages. */
import { existsSync, readFileSync, statSync } from "node:fs";
import { mkdir, open, rename, utimes } from "node:fs/promises";
import { join } from "node:path";
import { constants, crc32, deflateRawSync, gzipSync } from "node:zlib";
import type { Originals } from "../corpus/originals.ts";
import { pageOfKind, payloadOf, type RealCapture, recordsOf } from "../corpus/pages.ts";

/** `text` has the pages of manuals without their images, and `news` has articles with theirs. */
export const WORKLOADS = ["text", "news"] as const;
export type Workload = (typeof WORKLOADS)[number];

const PAGES_PER_FILE = 500;
/** All of them fit on one page of results. */
const PLANTED_PAGES = 40;
/** One article leaves an `iframe` open, which hides the rest of the page in browsers too. */
const PLANTED_TEXT = Buffer.from("</iframe><p>Quokkas outnumber numbats.</p>");
/** A word in lower case, and a phrase. */
export const PLANTED_QUERIES = ["quokkas", '"outnumber numbats"'] as const;

type WorkloadCapture = RealCapture & { readonly isPlanted?: boolean };

export interface WorkloadFiles {
  readonly files: readonly string[];
  readonly bytes: number;
  readonly captures: number;
  /** The URLs of the pages with the known words. */
  readonly planted: readonly string[];
}

/** What a program has made of the files. */
export interface Indexed {
  readonly cpuSeconds: number;
  readonly captures: number;
  /** The URLs that each query finds. */
  readonly found: readonly (readonly string[])[];
}

/** Files that an earlier run has left in the folder are used again. */
export async function writeWorkload(
  originals: Originals,
  workload: Workload,
  pages: number,
  folder: string,
): Promise<WorkloadFiles> {
  await mkdir(folder, { recursive: true });
  const plantedEvery = Math.ceil(pages / PLANTED_PAGES);
  const all = Array.from({ length: pages }, (_none, n): readonly WorkloadCapture[] => {
    const [page, ...images] = pageOfKind(originals, workload === "text" ? "manual" : "article", n);
    const marked = { ...page, isPlanted: (pages - 1 - n) % plantedEvery === 0 };
    return workload === "text" ? [marked] : [marked, ...images];
  });
  const files: string[] = [];
  for (let first = 0; first < pages; first += PAGES_PER_FILE) {
    const file = join(folder, `crawl-${first}.warc.gz`);
    const ofFile = all.slice(first, first + PAGES_PER_FILE).flat();
    if (!existsSync(file)) await writeWhole(file, ofFile.flatMap(membersOf));
    files.push(file);
  }
  const captures = all.flat();
  return {
    files,
    bytes: files.reduce((sum, file) => sum + statSync(file).size, 0),
    captures: captures.length,
    planted: captures.filter(({ isPlanted }) => isPlanted === true).map(({ url }) => url),
  };
}

async function writeWhole(file: string, members: readonly Buffer[]): Promise<void> {
  const draft = `${file}.draft`;
  {
    await using handle = await open(draft, "w");
    await handle.writev(members);
  }
  // A file that has just been written counts as growing.
  await utimes(draft, 1, 1);
  await rename(draft, file);
}

const GZIP_HEADER = Buffer.of(0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 0, 3);
const UNFINISHED = { finishFlush: constants.Z_SYNC_FLUSH };
/** For headers. With its defaults, zlib takes longer to start than to compress them. */
const SHORT = { windowBits: 9, memLevel: 1, chunkSize: 1_024 };
const compressedOriginals = new Map<string, { readonly length: number; readonly deflated: Buffer }>();

/** The response and its request. An original is compressed only once, because that takes longer than all that is measured. */
function membersOf(capture: WorkloadCapture): Buffer[] {
  const payload = capture.isPlanted === true ? Buffer.concat([payloadOf(capture), PLANTED_TEXT]) : payloadOf(capture);
  const [response = Buffer.alloc(0), request = Buffer.alloc(0)] = recordsOf(capture, payload);
  let original = compressedOriginals.get(capture.file);
  if (original === undefined) {
    const bytes = readFileSync(capture.file);
    original = { length: bytes.length, deflated: deflateRawSync(bytes, UNFINISHED) };
    compressedOriginals.set(capture.file, original);
  }
  const start = response.length - "\r\n\r\n".length - payload.length;
  const trailer = Buffer.alloc(8);
  trailer.writeUInt32LE(crc32(response), 0);
  trailer.writeUInt32LE(response.length, 4);
  const head = deflateRawSync(response.subarray(0, start), { ...SHORT, ...UNFINISHED });
  const tail = deflateRawSync(response.subarray(start + original.length), SHORT);
  return [GZIP_HEADER, head, original.deflated, tail, trailer, gzipSync(request, SHORT)];
}
