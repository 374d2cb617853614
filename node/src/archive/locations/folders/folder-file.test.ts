import { randomBytes } from "node:crypto";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { tempDir } from "../../../../../test/testkit/temp-dir.ts";
import { READ_BYTES } from "../../warc/index.ts";
import { openFolderFile } from "./folder-file.ts";

test("a read into the middle of a buffer changes only the bytes that the file has", async () => {
  await using folder = await tempDir("folder-file");
  const [path, content] = [join(folder.path, "file"), randomBytes(READ_BYTES + 100)];
  await writeFile(path, content);
  await using source = (await openFolderFile({ root: folder.path, path, isConfined: false })).source;
  for (const position of [0, 7, content.length - 1, content.length]) {
    const [actual, expected] = [Buffer.alloc(content.length + 10), Buffer.alloc(content.length + 10)];
    expect(await source.readInto(position, actual.subarray(3))).toBe(content.copy(expected, 3, position));
    expect(actual.equals(expected)).toBe(true);
  }
});
