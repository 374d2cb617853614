import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { expect, test } from "vitest";
import { tempDir } from "../../../test/testkit/temp-dir.ts";
import { ZipWriter } from "../replay/wacz/zip-writer.ts";
import { readEvidence } from "./read-evidence.ts";

const NAMES = ["content", "summary.html", "attestations.json"];
const { signal } = new AbortController();

async function* zipOf(names: readonly string[]) {
  const zip = new ZipWriter(new Date());
  for (const name of names) yield* zip.entry(name, [Buffer.from("text")], { isPacked: true });
  yield* zip.end();
}

test.each([
  ["a further file", [...NAMES, "page.html"], "exactly the files"],
  ["one file twice", ["content", "content", "attestations.json"], "exactly the files"],
  ["a folder", NAMES.map((name) => `evidence/${name}`), "unpack it and check the folder"],
  ["another name in a local header", NAMES, "several names"],
])("a ZIP file with %s is refused", async (_name, names, reason) => {
  await using folder = await tempDir("evidence");
  const bytes = await buffer(zipOf(names));
  if (names === NAMES) bytes.write("CONTENT", bytes.indexOf("content"));
  await writeFile(join(folder.path, "evidence.zip"), bytes);
  await expect(readEvidence(join(folder.path, "evidence.zip"), signal)).rejects.toThrow(reason);
});

test("a folder may have hidden files, but no others", async () => {
  await using folder = await tempDir("evidence");
  for (const name of [...NAMES, ".DS_Store"]) await writeFile(join(folder.path, name), "text");
  expect(String((await readEvidence(folder.path, signal)).list)).toBe("text");
  await mkdir(join(folder.path, "pages"));
  await expect(readEvidence(folder.path, signal)).rejects.toThrow("also has pages");
});
