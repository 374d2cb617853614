/** Compresses an export without reading ahead. */
import { once } from "node:events";
import { constants, createGzip } from "node:zlib";

/** Each chunk is flushed before the next is requested. So a file that breaks off has whole lines, but no gzip trailer. */
export async function* gzipped(chunks: AsyncIterable<Uint8Array | string>): AsyncGenerator<Uint8Array, void> {
  const output: Buffer[] = [];
  const gzip = createGzip({ flush: constants.Z_SYNC_FLUSH }).on("data", (bytes: Buffer) => output.push(bytes));
  try {
    for await (const chunk of chunks) {
      await new Promise((resolve) => gzip.write(chunk, resolve));
      yield Buffer.concat(output.splice(0));
    }
    await once(gzip.end(), "end");
    yield Buffer.concat(output);
  } finally {
    gzip.destroy();
  }
}
