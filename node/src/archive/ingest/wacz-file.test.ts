import { expect, test } from "vitest";
import { toReadError } from "./wacz-file.ts";

test("a volume error is not reported as an invalid package", () => {
  const failed = (code: string) => Object.assign(new Error(`${code}: read`), { code });
  expect(toReadError(failed("EIO"))).toMatchObject({ name: "StorageError", code: "DISK_FAILED" });
  expect(toReadError(failed("EMFILE"))).toMatchObject({ name: "StorageError", code: "HANDLES_EXHAUSTED" });
  expect(toReadError(new Error("invalid signature"))).toMatchObject({ name: "IngestError", code: "NOT_A_WACZ" });
});
