/** Reads ZIP entries in memory. The unpacked size is bounded, because a small file can expand to terabytes. */
import { fromBufferPromise, type ZipFile } from "yauzl";
import { openZip } from "../../platform/files/zip-file.ts";
import { decodeText } from "../text/charset.ts";
import { DocumentError, encrypted } from "./errors.ts";

/** Total for all parts read from one file. Text with markup rarely reaches a tenth of this. */
export const MAX_UNPACKED_BYTES = 64 * 1_024 * 1_024;
const MAX_PARTS = 100_000;

export interface ZipParts extends Disposable {
  readonly names: readonly string[];
  /** Whether a part was truncated at the limit. */
  readonly isCut: () => boolean;
  /** As `text`. */
  readonly bytes: (name: string) => Promise<Buffer>;
  /**
   * The text of a part, truncated at the limit; empty if there is no such part.
   *
   * @throws when the part is corrupt
   */
  readonly text: (name: string) => Promise<string>;
}

/**
 * @param file - its bytes or its path
 * @throws when it is not a ZIP file
 */
export async function openZipParts(file: Uint8Array | string): Promise<ZipParts> {
  const zip =
    typeof file === "string"
      ? await openZip(file)
      : await fromBufferPromise(Buffer.from(file.buffer, file.byteOffset, file.length));
  try {
    return await partsOf(zip);
  } catch (error) {
    zip.close();
    throw error;
  }
}

async function partsOf(zip: ZipFile): Promise<ZipParts> {
  if (zip.entryCount > MAX_PARTS)
    throw new DocumentError("UNREADABLE", { reason: `it has ${zip.entryCount} parts`, omission: "too-large" });
  const entries = new Map<string, Parameters<typeof zip.openReadStreamPromise>[0]>();
  for await (const entry of zip.eachEntry()) entries.set(entry.fileName, entry);
  let leftBytes = MAX_UNPACKED_BYTES;
  const bytes = async (name: string): Promise<Buffer> => {
    const entry = entries.get(name);
    const chunks: Uint8Array[] = [];
    if (entry === undefined || leftBytes === 0) return Buffer.alloc(0);
    if (entry.isEncrypted()) throw encrypted();
    for await (const chunk of (await zip.openReadStreamPromise(entry)) as AsyncIterable<Uint8Array>) {
      chunks.push(chunk.subarray(0, leftBytes));
      leftBytes -= Math.min(leftBytes, chunk.length);
      if (leftBytes === 0) break;
    }
    return Buffer.concat(chunks);
  };
  return {
    names: [...entries.keys()],
    isCut: () => leftBytes === 0,
    bytes,
    text: async (name) => decodeText(await bytes(name), undefined, true).text,
    [Symbol.dispose]: () => zip.close(),
  };
}
