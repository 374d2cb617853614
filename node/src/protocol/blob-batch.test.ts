import { expect, test } from "vitest";
import { type BatchedFile, BLOB_BATCH, frameHead, readFrames } from "./blob-batch.ts";

const FILES: readonly BatchedFile[] = [
  { hash: "a".repeat(64), filename: "één.warc.gz", bytes: Buffer.from("some bytes") },
  { hash: "b".repeat(64), filename: undefined, bytes: undefined },
  { hash: "c".repeat(64), filename: undefined, bytes: Buffer.alloc(0) },
];
const SENT = Buffer.concat(FILES.flatMap((file) => [frameHead(file), file.bytes ?? Buffer.alloc(0)]));

async function read(bytes: Uint8Array, chunkBytes: number): Promise<readonly BatchedFile[]> {
  const chunks = (async function* () {
    for (let at = 0; at < bytes.length; at += chunkBytes) yield bytes.subarray(at, at + chunkBytes);
  })();
  const files: BatchedFile[] = [];
  for await (const file of readFrames(chunks)) files.push(file);
  return files;
}

test("a response in chunks of any size yields the files as they were sent", async () => {
  for (const chunkBytes of [1, 7, 40, SENT.length]) expect(await read(SENT, chunkBytes)).toEqual(FILES);
});

test("a response that ends within a file, or announces one that is too large, is refused", async () => {
  for (const bytes of [1, 37, 60]) {
    await expect(read(SENT.subarray(0, bytes), 16)).rejects.toMatchObject({ code: "BAD_FRAME" });
  }
  const large = Buffer.from(SENT);
  large.writeUInt32BE(BLOB_BATCH.fileBytes + 1, 32);
  await expect(read(large, 16)).rejects.toMatchObject({ code: "BAD_FRAME" });
});
