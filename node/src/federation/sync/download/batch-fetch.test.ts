/** However a batch response is corrupted, each file arrives intact, in the batch or individually. */
import { hash } from "node:crypto";
import { expect, test } from "vitest";
import { BLOB_BATCH, frameHead } from "../../../protocol/blob-batch.ts";
import { BatchFetch, type BatchFetchDeps, type GroupRequest } from "./batch-fetch.ts";

const FILES = ["one", "two", "three"].map((text) => {
  const bytes = Buffer.from(`${text} `.repeat(12));
  return { hash: hash("sha256", bytes), bytes, filename: `${text}.warc` };
});
const ANSWER = Buffer.concat(FILES.flatMap((file) => [frameHead(file), file.bytes]));

/** Which files are accepted from a response, and which are then requested individually. */
async function taken(answer: Uint8Array, status = 200) {
  let isReadToEnd = false;
  const together = [] as string[];
  const alone = [] as string[];
  const none = async () => new Set<string>();
  const deps = {
    holdings: { heldOf: none, withdrawnOf: none },
    restorable: none,
    exposed: async () => new Map(),
    random: () => 0,
    received: () => {},
    stored: () => {},
    pace: { windowMs: 60_000, windowBytes: 1 },
    nowMs: () => 0,
    monotonicMs: () => performance.now(),
    calls: {
      stream: async () => {
        const body = (async function* () {
          yield answer;
          isReadToEnd = true;
        })();
        return { status, headers: { "content-type": BLOB_BATCH.type }, body };
      },
    },
    intake: {
      checkRoom: async () => {},
      ingestSmallFiles: async (files: readonly { readonly hash: string; readonly bytes: Uint8Array }[]) => {
        for (const file of files) expect(hash("sha256", file.bytes)).toBe(file.hash);
        together.push(...files.map((file) => file.hash));
        return new Map(files.map((file) => [file.hash, { created: true }]));
      },
    },
    files: {
      claim: () => ({ [Symbol.dispose]: () => {} }),
      slot: async () => ({ [Symbol.dispose]: () => {} }),
      fetch: async ({ item }: { readonly item: { readonly hash: string } }) => {
        alone.push(item.hash);
        return { kind: "held" };
      },
    },
  } as unknown as BatchFetchDeps;
  const items = FILES.map((file) => ({ hash: file.hash, size: file.bytes.length, failures: 0 }));
  const request = {
    peer: "a",
    collection: "web",
    policy: { name: "copies" },
    items,
    mayStore: () => true,
  } as unknown as GroupRequest;
  const outcomes = await new BatchFetch(deps).fetch(request, () => {}, AbortSignal.timeout(60_000));
  return { together, alone, isReadToEnd, kinds: [...outcomes.values()].map(({ kind }) => kind) };
}

const ALL = FILES.map((file) => file.hash).toSorted();

test("the response is read to its end, so that its connection can be used again", async () => {
  expect(await taken(ANSWER)).toMatchObject({ alone: [], isReadToEnd: true });
});

test("the files of a request that is refused as too large have not failed, and come later one by one", async () => {
  expect((await taken(ANSWER, 413)).kinds).toEqual(["later", "later", "later"]);
});

test("whichever byte of the response is corrupted, every file arrives intact", async () => {
  for (let at = 0; at < ANSWER.length; at += 1) {
    const flipped = Buffer.from(ANSWER);
    flipped[at] = (flipped[at] ?? 0) ^ 0x80;
    const { together, alone, kinds } = await taken(flipped);
    expect([[...together, ...alone].toSorted(), new Set(kinds)], `byte ${at}`).toEqual([ALL, new Set(["held"])]);
  }
});

test("wherever the response is cut off, complete files are kept and the rest are fetched individually", async () => {
  for (let length = 0; length < ANSWER.length; length += 1) {
    const { together, alone } = await taken(ANSWER.subarray(0, length));
    expect([...together, ...alone].toSorted(), `${length} bytes`).toEqual(ALL);
  }
});
