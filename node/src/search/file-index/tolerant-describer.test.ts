import { expect, test } from "vitest";
import type { StoredCapture } from "../../archive/catalog/stored-capture.ts";
import { StorageError } from "../../archive/storage/errors.ts";
import { ThreadError } from "../../platform/threads/errors.ts";
import { TolerantDescriber } from "./tolerant-describer.ts";

const NEVER = new AbortController().signal;
const PAGE = { url: "https://example.org/", timestamp: "20240102030405", mime: "text/html", digest: "-" };
const TEXT = { mime: "text/html", title: "", headings: "", body: "words" };
const CAPTURES = [0, 1, 2].map(
  (offset): StoredCapture => ({
    ...{ ...PAGE, urlkey: "org,example)/", status: 200, type: "response", place: { offset, length: 1, skip: 0 } },
    ...{ method: undefined, requestBody: undefined, redirect: undefined, hash: "file", filename: "a.warc.gz" },
  }),
);
const TOO_MUCH_WORK = new ThreadError("TOO_MUCH_WORK", { worker: "file index", afterMs: 1 });

/** Its thread fails whenever it opens the second record. */
function failingWith(error: Error, beforeFailure = (): void => {}) {
  const counts = { failures: 0 };
  const describer = new TolerantDescriber(async ({ unreadable, position }, signal) =>
    unreadable.map((isSkipped, at) => {
      Atomics.store(position, 0, at);
      if (at !== 1 || isSkipped) return { ...PAGE, type: "response" as const, ...(!isSkipped && { text: TEXT }) };
      counts.failures += 1;
      beforeFailure();
      signal.throwIfAborted();
      throw error;
    }),
  );
  const texts = async (signal = NEVER) =>
    (await describer.describe("file", CAPTURES, signal)).map((capture) =>
      capture === "stalled" ? capture : capture?.text?.body,
    );
  return { counts, texts };
}

test.each([TOO_MUCH_WORK, new ThreadError("WORKER_LOST", { worker: "file index", reason: "out of memory" })])(
  "a record that fails with $code is sent without text, and not opened again",
  async (error) => {
    const { counts, texts } = failingWith(error);
    expect(await texts()).toEqual(["words", undefined]);
    expect(await texts()).toEqual(["words", undefined, "words"]);
    expect(counts.failures).toBe(1);
  },
);

test("the failure is remembered even if the peer has given up", async () => {
  const request = new AbortController();
  const { counts, texts } = failingWith(TOO_MUCH_WORK, () => request.abort(new Error("gone")));
  await expect(texts(request.signal)).rejects.toThrow("gone");
  expect(await texts()).toEqual(["words", undefined, "words"]);
  expect(counts.failures).toBe(1);
});

test("a record that stalls ends the page, and is tried again", async () => {
  const { counts, texts } = failingWith(new ThreadError("STALLED", { worker: "file index", afterMs: 1 }));
  expect([await texts(), await texts()]).toEqual([["words"], ["words"]]);
  expect(counts.failures).toBe(2);
});

test("a failure of the storage costs no text", async () => {
  const error = new StorageError("BLOB_CORRUPT", { hash: "file", reason: "unreadable" });
  const { counts, texts } = failingWith(error);
  await expect(texts()).rejects.toBe(error);
  await expect(texts()).rejects.toBe(error);
  expect(counts.failures).toBe(2);
});
