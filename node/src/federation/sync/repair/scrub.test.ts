import { hash as digestOf } from "node:crypto";
import { expect, test } from "vitest";
import { StorageError } from "../../../archive/storage/errors.ts";
import { type ScrubDeps, scrub } from "./scrub.ts";

const BYTES = Buffer.from("as it was sent");
const FILE = { hash: digestOf("sha256", BYTES), size: BYTES.length };
const PACE = { restMs: 0, passMs: 3_600_000, againMs: 3_600_000, bytesPerSecond: 1e9 };

/** One pass over a single file. @returns the peers that were asked for it, and the outcome */
async function onePass(read: () => Promise<Iterable<Uint8Array>>, fromBucket: () => Promise<boolean>) {
  const asked: string[] = [];
  const stop = new AbortController();
  const outcome = Promise.withResolvers<string>();
  const deps = {
    stored: {
      list: async function* () {
        yield { ...FILE, lastReadMs: 1 };
        outcome.resolve("sound");
      },
      read,
      sizeOf: async () => FILE.size,
    },
    fromBucket: (file: object) => {
      asked.push("bucket");
      expect(file).toEqual(FILE);
      return fromBucket();
    },
    peers: () => {
      asked.push("peers");
      return [];
    },
    found: outcome.resolve,
    damaged: { hashes: [], note: async () => true },
    monotonicMs: () => 0,
    logger: { error: () => {}, warn: () => {}, info: () => {} },
  };
  const scrubbing = scrub(deps as unknown as ScrubDeps, PACE, stop.signal);
  const found = await outcome.promise;
  stop.abort();
  await scrubbing;
  return { asked, found };
}

const damaged = async () => [Buffer.from("as it was rent")];
const lost = () => Promise.reject(new StorageError("BUCKET_LOST", { hash: FILE.hash }));

test("a sound file is left alone", async () => {
  expect(await onePass(async () => [BYTES], lost)).toEqual({ asked: [], found: "sound" });
});

test.each([
  ["damaged on the volume", damaged],
  ["known by another mark", lost],
])("a file that is %s is read out of the bucket, when that has its bytes", async (_, read) => {
  expect(await onePass(read, async () => true)).toEqual({ asked: ["bucket"], found: "mended" });
});

test.each([
  ["does not have it", async () => false],
  ["is away", lost],
])("peers are tried when the bucket %s", async (_, fromBucket) => {
  expect(await onePass(damaged, fromBucket)).toEqual({ asked: ["bucket", "peers"], found: "damaged" });
});
