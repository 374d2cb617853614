import { hash, randomBytes } from "node:crypto";
import { expect, test } from "vitest";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import { FULL_ACCESS } from "./access.ts";
import { initializeFolder, openBucket } from "./open-bucket.ts";
import { fingerprint, inParts, PART_BYTES, partBytesOf, sendFile } from "./send-file.ts";

const MIB = 1024 ** 2;
const { signal } = new AbortController();

async function* throughOneBuffer(bytes: Buffer, chunkBytes: number): AsyncGenerator<Buffer, void> {
  const buffer = Buffer.alloc(chunkBytes);
  for (let at = 0; at < bytes.length; at += chunkBytes) yield buffer.subarray(0, bytes.copy(buffer, 0, at));
}

test("a part stays as it is while the next one is filled", async () => {
  const pairs: string[] = [];
  let previous: Buffer | undefined;
  for await (const part of inParts(throughOneBuffer(Buffer.from("abcdefghij"), 4), 3)) {
    pairs.push(`${previous?.toString() ?? ""} ${part.toString()}`);
    previous = part;
  }
  expect(pairs).toEqual([" abc", "abc def", "def ghi", "ghi j"]);
});

test("the ETag depends on the size of the parts, which are whole MiB, and not on the chunks", async () => {
  expect([0, 100e9].map(partBytesOf)).toEqual([8 * MIB, 10 * MIB]);
  const bytes = randomBytes(PART_BYTES + 1);
  const parts = [bytes.subarray(0, -1), bytes.subarray(-1)].map((part) => hash("md5", part, "buffer"));
  const expected = { etag: `${hash("md5", Buffer.concat(parts))}-2`, sha256: hash("sha256", bytes) };
  for (const chunkBytes of [1e6, 9 * MIB])
    expect(await fingerprint(throughOneBuffer(bytes, chunkBytes), bytes.length)).toEqual(expected);
});

test("files that share memory arrive unchanged, and a damaged one does not arrive", async () => {
  await using folder = await tempDir("folder");
  await initializeFolder(folder.path, signal);
  await using bucket = await openBucket({ folder: folder.path }, FULL_ACCESS);
  const roundTrip = async (size: number): Promise<void> => {
    const bytes = randomBytes(size);
    const file = { key: String(size), hash: hash("sha256", bytes), size };
    const damaged = sendFile(bucket, { ...file, hash: "0" }, throughOneBuffer(bytes, 1e6), signal);
    await expect(damaged).rejects.toMatchObject({ code: "NOT_THE_FILE" });
    expect(await bucket.find(file.key, signal)).toBeUndefined();
    await sendFile(bucket, file, throughOneBuffer(bytes, 1e6), signal);
    const chunks: Buffer[] = [];
    for await (const chunk of bucket.reusedChunks((await bucket.find(file.key, signal))!, signal))
      chunks.push(Buffer.from(chunk));
    expect(Buffer.concat(chunks).equals(bytes)).toBe(true);
  };
  await Promise.all([2 * PART_BYTES + 1, PART_BYTES, 3 * MIB].map(roundTrip));
  await Promise.all([0, 1, 2 * PART_BYTES].map(roundTrip));
});
