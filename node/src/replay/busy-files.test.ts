import { afterEach, expect, test, vi } from "vitest";
import { type FileSource, memorySource, openFileSource } from "../archive/warc/byte-source.ts";
import { BusyFiles } from "./busy-files.ts";

function watchedFiles() {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  const opened: FileSource[] = [];
  const files = new BusyFiles(async () => {
    const source = await openFileSource(import.meta.filename);
    opened.push(source);
    return source;
  });
  return { files, opened };
}
afterEach(() => void vi.useRealTimers());

test("a file with one reader is closed with it", async () => {
  const { files, opened } = watchedFiles();
  await (await files.open("a"))[Symbol.asyncDispose]();
  await expect(opened[0]?.read(0, 1)).rejects.toThrow(/closed/);
});

test("a busy file is reused for a moment, and stays open for its last reader", async () => {
  const { files, opened } = watchedFiles();
  const [first, second] = [await files.open("a"), await files.open("a")];
  for (const reader of [first, second, second]) await reader[Symbol.asyncDispose]();
  const slow = await files.open("a");
  expect(opened).toHaveLength(1);
  vi.runAllTimers();
  await using _later = await files.open("a");
  expect(opened).toHaveLength(2);
  expect(await slow.read(0, 1)).toHaveLength(1);
  await slow[Symbol.asyncDispose]();
  await expect(opened[0]?.read(0, 1)).rejects.toThrow(/closed/);
});

test("a file that two requests open at once is busy, even if the first is done before the second has it", async () => {
  const { files, opened } = watchedFiles();
  await Promise.all([1, 2].map(async () => (await files.open("a"))[Symbol.asyncDispose]()));
  await using _next = await files.open("a");
  expect(opened).toHaveLength(2);
  vi.runAllTimers();
});

test("a reader does not wait until its file is closed", async () => {
  const close = vi.fn(() => new Promise<void>(() => {}));
  const source = { ...memorySource(new Uint8Array(1)), path: "a", isReusable: true, [Symbol.asyncDispose]: close };
  await (await new BusyFiles(async () => source).open("a"))[Symbol.asyncDispose]();
  expect(close).toHaveBeenCalledOnce();
});
