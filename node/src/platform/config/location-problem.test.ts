import { expect, test } from "vitest";
import { NodeConfigSchema } from "../../contract/config/config-schema.ts";
import { locationProblem } from "./location-problem.ts";
import { coerceToSchema } from "./read-handwritten.ts";

const [bucket, folder] = [{ endpoint: "https://s3.example", bucket: "files" }, { folder: "/mnt/share" }];

test.each([
  [{ objectStore: { ...folder, ...bucket } }, "/objectStore/endpoint", "only a bucket"],
  [{ objectStore: { ...folder, freePercent: 0 } }, "/objectStore/freePercent", "1"],
  [{ objectStore: { ...bucket, provider: "Folder" } }, "/objectStore/provider", "one of: S3, Azure"],
  [{ backup: { destination: { path: "/mnt/share" } } }, "/backup/destination", "folder"],
  [{ restoreFrom: { ...folder, archive: "library" } }, "/restoreFrom/archive", "pattern"],
])("%j has a mistake at %s", (written, path, text) => {
  expect(locationProblem(written)).toEqual({ path, problem: expect.stringContaining(text) as string });
});

test("a handwritten bucket is understood despite an unknown field", () => {
  const written = { objectStore: { ...bucket, provider: "azure", note: "" }, restoreFrom: "/etc/bucket" };
  expect(coerceToSchema(NodeConfigSchema, written)).toMatchObject({ ...written, objectStore: { provider: "Azure" } });
});
