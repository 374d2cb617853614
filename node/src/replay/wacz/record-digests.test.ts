import { createHash, randomBytes } from "node:crypto";
import { buffer } from "node:stream/consumers";
import { expect, test } from "vitest";
import { captureOf } from "../../../../test/testkit/components/memory-captures.ts";
import { StorageError } from "../../archive/storage/errors.ts";
import { memorySource } from "../../archive/warc/byte-source.ts";
import { KeptDigests } from "./kept-digests.ts";
import { type OpenFile, recordDigests } from "./record-digests.ts";

const { signal } = new AbortController();
const hash = "a".repeat(64);
const FILE = randomBytes(1_000);
const at = (offset: number, length: number) => captureOf({ urlkey: "", hash, place: { offset, length, skip: 0 } });
/** The last one is truncated. */
const CAPTURES = [at(10, 90), at(100, 1), at(101, 499), at(800, 100), at(950, 100)];
const EXPECTED = CAPTURES.map(({ place: { offset, length } }) => {
  const record = FILE.subarray(offset, offset + length);
  return createHash("sha256").update(record).digest("hex");
});
const source = { ...memorySource(FILE), path: "", [Symbol.asyncDispose]: async () => {} };

async function write(kept: KeptDigests, chunkBytes: number): Promise<void> {
  const content = async function* () {
    for (let start = 0; start < FILE.length; start += chunkBytes) yield FILE.subarray(start, start + chunkBytes);
  };
  const batches = async function* () {
    yield CAPTURES;
  };
  const written = await buffer(kept.noting({ hash, captures: CAPTURES.length, batches }, content()));
  expect(written).toEqual(FILE);
}

async function digestsOf(kept: KeptDigests, open: OpenFile): Promise<readonly (string | undefined)[]> {
  const digests = await recordDigests(CAPTURES, { kept, open }, signal);
  return CAPTURES.map((capture) => digests.get(capture)?.digest);
}

test.each([1, 7, 100, 1_000])("a file that is written in chunks of %i bytes is not read again", async (chunkBytes) => {
  using kept = new KeptDigests({ leftBytes: 1_000 });
  await write(kept, chunkBytes);
  expect(await digestsOf(kept, () => Promise.reject(new Error("opened again")))).toEqual(EXPECTED);
});

test("exports share their memory, and read records again when it is used up", async () => {
  const memory = { leftBytes: 1_000 };
  {
    using first = new KeptDigests(memory);
    using second = new KeptDigests(memory);
    for (const kept of [first, second]) await write(kept, 100);
    expect(second.of(at(10, 90))).toBeUndefined();
    expect(await digestsOf(second, async () => source)).toEqual(EXPECTED);
  }
  expect(memory.leftBytes).toBe(1_000);
});

test("a file that is lost before it is read again gets no digests, but an unavailable bucket is an error", async () => {
  using kept = new KeptDigests({ leftBytes: 0 });
  const failing = (error: Error) => async () => ({ ...source, read: () => Promise.reject(error) });
  const none = CAPTURES.map(() => undefined);
  const damaged = new StorageError("BLOB_DAMAGED", { hash, offset: 0, reason: "changed" });
  expect(await digestsOf(kept, () => Promise.reject(damaged))).toEqual(none);
  expect(await digestsOf(kept, failing(new StorageError("BUCKET_LOST", { hash })))).toEqual(none);
  const unavailable = new StorageError("BUCKET_FAILED", { hash, reason: "timeout" });
  await expect(digestsOf(kept, failing(unavailable))).rejects.toBe(unavailable);
});
