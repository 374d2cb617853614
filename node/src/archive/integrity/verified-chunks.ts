/** Verifies a stored file while it is being read. */
import { createHash } from "node:crypto";
import { StorageError } from "../storage/errors.ts";

/**
 * Passes on the chunks of a whole file. The last one is held back unless the hash matches, so that no reader gets a
 * damaged file completely.
 *
 * @throws {StorageError} `BLOB_CORRUPT`; whatever the chunks throw
 */
export async function* verifiedChunks(
  chunks: AsyncIterable<Uint8Array>,
  { hash, size }: { readonly hash: string; readonly size: number },
): AsyncGenerator<Uint8Array, void> {
  const digest = createHash("sha256");
  let length = 0;
  for await (const chunk of chunks) {
    digest.update(chunk);
    length += chunk.length;
    if (length >= size && digest.copy().digest("hex") !== hash) break;
    yield chunk;
  }
  if (digest.digest("hex") !== hash) throw hashMismatch(hash);
}

export function hashMismatch(hash: string): StorageError {
  return new StorageError("BLOB_CORRUPT", { hash, reason: "its content does not match its hash" });
}
