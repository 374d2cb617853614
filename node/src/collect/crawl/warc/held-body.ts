/** The body of a response until it is written as a record. A file for each would cost more than all other work on it. */
import { createReadStream } from "node:fs";
import { type FileHandle, open, readFile, rm } from "node:fs/promises";
import { Readable } from "node:stream";

const MAX_MEMORY_BYTES = 128 * 1024;

export type HeldBody = { readonly size: number } & ({ readonly path: string } | { readonly bytes: Buffer });

/** @param path - used only for a large body @throws file system errors, and those of the chunks; no file is left then */
export async function holdBody(chunks: AsyncIterable<Buffer>, path: string): Promise<HeldBody> {
  const parts: Buffer[] = [];
  let size = 0;
  let file: FileHandle | undefined;
  try {
    for await (const chunk of chunks) {
      size += chunk.length;
      parts.push(chunk);
      if (size <= MAX_MEMORY_BYTES) continue;
      file ??= await open(path, "wx");
      await file.appendFile(parts.length === 1 ? chunk : Buffer.concat(parts));
      parts.length = 0;
    }
    return file === undefined ? { size, bytes: Buffer.concat(parts) } : { size, path };
  } catch (error) {
    await rm(path, { force: true });
    throw error;
  } finally {
    await file?.close();
  }
}

export const streamOf = (body: HeldBody): Readable =>
  "bytes" in body ? Readable.from(body.size === 0 ? [] : [body.bytes]) : createReadStream(body.path);

export const bytesOf = async (body: HeldBody): Promise<Buffer> => ("bytes" in body ? body.bytes : readFile(body.path));

export async function discardBody(body: HeldBody): Promise<void> {
  if ("path" in body) await rm(body.path, { force: true });
}
