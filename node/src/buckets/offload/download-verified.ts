/** Writes a download to a file and verifies its length and digest. */
import { createHash } from "node:crypto";
import { open } from "node:fs/promises";
import { basename } from "node:path";
import type { SnapshotPart } from "../../model/replicas/member-api.ts";
import { OffloadError } from "./errors.ts";

/**
 * The file is flushed when this returns. After a failure, the caller removes it.
 *
 * @throws {OffloadError} `WRONG_CONTENT`; what the body and the volume throw
 */
export async function downloadVerified(
  path: string,
  body: AsyncIterable<Uint8Array>,
  expected: SnapshotPart["content"],
): Promise<void> {
  const digest = createHash("sha256");
  let bytes = 0;
  await using file = await open(path, "w");
  for await (const chunk of body) {
    bytes += chunk.length;
    if (bytes > expected.bytes) break;
    digest.update(chunk);
    await file.writeFile(chunk);
  }
  if (bytes !== expected.bytes || digest.digest("hex") !== expected.sha256) {
    throw new OffloadError("WRONG_CONTENT", { name: basename(path) });
  }
  await file.sync();
}
