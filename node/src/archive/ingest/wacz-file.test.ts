import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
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
