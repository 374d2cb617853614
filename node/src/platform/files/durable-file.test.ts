/** Writes of small files that overlap, or that nobody waits for. */
import { mkdir, readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import { untilWritten, writeDurably } from "./durable-file.ts";

test("overlapping writes all succeed, and the last one wins", async () => {
  await using folder = await tempDir();
  const file = join(folder.path, "state");
  await Promise.all(["a long first version", "the second", "last"].map((text) => writeDurably(file, text)));
  expect([await readFile(file, "utf8"), await readdir(folder.path)]).toEqual(["last", ["state"]]);
});

test("the writes to a folder can be awaited, also after one has failed", async () => {
  await using folder = await tempDir();
  const file = join(folder.path, "keys", "state");
  await expect(writeDurably(file, "lost")).rejects.toThrow("ENOENT");
  await mkdir(join(folder.path, "keys"));
  for (const text of ["first", "last"]) void writeDurably(file, text);
  await untilWritten(folder.path);
  expect(await readFile(file, "utf8")).toBe("last");
});
