/**
 * Other programs can read the output, including ZIP64.
 *
 * @module-tag system
 */
import { execFile } from "node:child_process";
import { open, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import { ZipWriter } from "./zip-writer.ts";

const EMPTY = Buffer.alloc(64 * 1024 ** 2);
/** More than 4 GiB. */
const PARTS = 65;
const MANY = 66_000;
const LISTED = `
import sys, zipfile
with zipfile.ZipFile(sys.argv[1]) as file:
  entries = file.infolist()
  print(len(entries), entries[0].file_size, file.read("after.txt").decode(), file.read("packed.txt").decode())
`;

async function* many(zip: ZipWriter): AsyncGenerator<Buffer, void> {
  for (let entry = 0; entry < MANY; entry += 1) yield* zip.entry(`${entry}.txt`, [], { isPacked: false });
}

test("a file of more than 4 GiB and 65,535 entries is read by Python", async () => {
  await using folder = await tempDir("zip");
  const path = join(folder.path, "large.zip");
  await using file = await open(path, "w");
  let at = 0;
  const write = async (chunks: Iterable<Buffer> | AsyncIterable<Buffer>) => {
    let parts: Buffer[] = [];
    const flush = async () => {
      at += (await file.write(Buffer.concat(parts), 0, undefined, at)).bytesWritten;
      parts = [];
    };
    for await (const chunk of chunks) {
      if (chunk.length < EMPTY.length) {
        parts.push(chunk);
        continue;
      }
      // A sparse file takes no disk space.
      await flush();
      at += chunk.length;
    }
    await flush();
  };
  const zip = new ZipWriter(new Date());
  await write(zip.entry("empty.bin", Array<Buffer>(PARTS).fill(EMPTY), { isPacked: false }));
  await write(zip.entry("after.txt", [Buffer.from("after")], { isPacked: false }));
  await write(zip.entry("packed.txt", [Buffer.from("one"), Buffer.from("two")], { isPacked: true }));
  await write(many(zip));
  await write(zip.end());
  const { stdout } = await promisify(execFile)("python3", ["-c", LISTED, path]);
  expect(stdout).toBe(`${MANY + 3} ${PARTS * EMPTY.length} after onetwo\n`);
}, 120_000);

test("readers do not see an aborted entry, and the others are intact", async () => {
  await using folder = await tempDir("zip");
  const path = join(folder.path, "broken.zip");
  const zip = new ZipWriter(new Date());
  const broken = { isPacked: false, isWhole: () => false };
  const entries = async function* () {
    yield* zip.entry("empty.txt", [], broken);
    yield* zip.entry("broken.txt", [Buffer.from("brok")], broken);
    yield* zip.entry("after.txt", [Buffer.from("after")], { isPacked: false });
    yield* zip.entry("packed.txt", [Buffer.from("packed")], { isPacked: true });
    yield* zip.end();
  };
  await writeFile(path, entries());
  const { stdout } = await promisify(execFile)("python3", ["-c", LISTED, path]);
  expect(stdout).toBe("2 5 after packed\n");
});
