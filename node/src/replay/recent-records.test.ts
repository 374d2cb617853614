import { text } from "node:stream/consumers";
import { expect, test } from "vitest";
import { captureOf, memoryCaptures } from "../../../test/testkit/components/memory-captures.ts";
import { pageRecord } from "../../../test/testkit/samples/warc-builder.ts";
import type { StoredCapture } from "../archive/catalog/stored-capture.ts";
import { memorySource } from "../archive/warc/byte-source.ts";
import { openCapture } from "./raw-capture.ts";
import { RecentRecords } from "./recent-records.ts";

const FILE = pageRecord("http://example.com/", "content");
const CAPTURE = captureOf({ urlkey: "com,example)/", place: { offset: 0, length: 0, skip: 0 } });

function archive() {
  const file = { version: "1", isDamaged: false, isReusable: true, reads: 0, open: 0 };
  const recent = new RecentRecords({ has: () => file.isDamaged });
  const open = async () => {
    const source = memorySource(FILE);
    const opened = new AsyncDisposableStack();
    file.open += 1;
    opened.defer(() => {
      file.open -= 1;
    });
    const read: typeof source.read = (...range) => {
      file.reads += 1;
      return source.read(...range);
    };
    const { version, isReusable } = file;
    return { ...source, read, path: "", version, isReusable, [Symbol.asyncDispose]: () => opened.disposeAsync() };
  };
  const deps = { captures: memoryCaptures([]), open, recent };
  const get = (capture: StoredCapture = CAPTURE) =>
    openCapture(deps, { name: "web", cutoff: undefined }, capture, new AbortController().signal);
  const isRead = async (): Promise<boolean> => {
    const before = file.reads;
    await using _capture = await get();
    return file.reads > before;
  };
  return { file, get, isRead };
}

test("a known record is read only for its body, and its file is closed either way", async () => {
  const { file, get, isRead } = archive();
  expect([await isRead(), await isRead()]).toEqual([true, false]);
  const { status, length, body } = await get();
  expect([status, length, await text(body)]).toEqual([200, 7, "content"]);
  expect(file.open).toBe(0);
});

test("a short body that is asked for again is kept, until its file changes", async () => {
  const { file, get } = archive();
  const readsOfBody = async (): Promise<number> => {
    file.reads = 0;
    expect(await text((await get()).body)).toBe("content");
    return Math.min(file.reads, 1);
  };
  expect([await readsOfBody(), await readsOfBody(), await readsOfBody()]).toEqual([1, 1, 0]);
  file.version = "2";
  expect([await readsOfBody(), file.open]).toEqual([1, 0]);
});

test.each([{ version: "2" }, { isDamaged: true }, { isReusable: false }])(
  "a record is read again if its file has %j",
  async (change) => {
    const { file, isRead } = archive();
    await isRead();
    Object.assign(file, change);
    expect(await isRead()).toBe(true);
  },
);

test("the original of a revisit is looked up each time", async () => {
  const { get, isRead } = archive();
  await isRead();
  await expect(get({ ...CAPTURE, type: "revisit" })).rejects.toMatchObject({ code: "ORIGINAL_MISSING" });
});
