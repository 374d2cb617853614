import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { officeFile } from "../../../../test/testkit/samples/document-builder.ts";
import { ZIP_WITH_DISTANT_DIRECTORY } from "../../../../test/testkit/samples/wacz-builder.ts";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import { openWacz, toReadError } from "./wacz-file.ts";

test("a volume error is not reported as an invalid package", () => {
  const failed = (code: string) => Object.assign(new Error(`${code}: read`), { code });
  expect(toReadError(failed("EIO"))).toMatchObject({ name: "StorageError", code: "DISK_FAILED" });
  expect(toReadError(failed("EMFILE"))).toMatchObject({ name: "StorageError", code: "HANDLES_EXHAUSTED" });
  expect(toReadError(new Error("invalid signature"))).toMatchObject({ name: "IngestError", code: "NOT_A_WACZ" });
});

test("a ZIP64 file whose directory is far beyond its end is not a WACZ file", async () => {
  await using folder = await tempDir("wacz");
  const path = join(folder.path, "far.wacz");
  await writeFile(path, ZIP_WITH_DISTANT_DIRECTORY);
  await expect(openWacz(path)).rejects.toMatchObject({ code: "NOT_A_WACZ" });
});

test.each([
  [["choir/index.html", "choir/logo.png", "__MACOSX/choir/._index.html"], /^this ZIP.*web pages.*warcit \S+ FOLDER$/],
  [["INDEX.HTM", "datapackage.json"], /^this ZIP.*web pages.*warcit/],
  [["index.php", "minutes.pdf"], /^this ZIP.*If it is the folder of a site.*warcit/],
  [["visit.har", "page.html"], /^this ZIP.*har2warc FILE.har FILE.warc.gz$/],
  [["datapackage.json", "pages/pages.jsonl"], /^not a readable WACZ file: it has no WARC files/],
])("a ZIP file with %j is refused with advice", async (names, advice) => {
  await using folder = await tempDir("wacz");
  const path = join(folder.path, "site.zip");
  await writeFile(path, await officeFile(Object.fromEntries(names.map((name) => [name, "{}"]))));
  await expect(openWacz(path)).rejects.toMatchObject({
    code: "NOT_A_WACZ",
    message: expect.stringMatching(advice) as string,
  });
});
