/** Builds WACZ files for tests, as crawlers write them: archive files uncompressed, and a description with their digests. */
import { buffer } from "node:stream/consumers";
import { ZipFile } from "yazl";
import { sha256Of } from "../clients/uploads.ts";

/**
 * @param files - by path, such as `archive/data.warc.gz`
 * @param stated - digests that the description states instead of the correct ones, hex, by path; also of files that are not there
 */
export async function waczFile(
  files: Readonly<Record<string, Uint8Array>>,
  stated: Readonly<Record<string, string>> = {},
): Promise<Buffer> {
  const zip = new ZipFile();
  // Equal contents give equal bytes, as seeds of the fuzzer must.
  const mtime = new Date(2026, 0, 2);
  const resources = Object.entries(files).map(([path, bytes]) => {
    zip.addBuffer(Buffer.from(bytes), path, { compress: false, mtime });
    return { name: path, path, hash: `sha256:${stated[path] ?? sha256Of(bytes)}`, bytes: bytes.length };
  });
  for (const [path, sha256] of Object.entries(stated)) {
    if (!(path in files)) resources.push({ name: path, path, hash: `sha256:${sha256}`, bytes: 1 });
  }
  const description = { profile: "data-package", wacz_version: "1.1.1", resources };
  zip.addBuffer(Buffer.from(JSON.stringify(description)), "datapackage.json", { mtime });
  zip.end();
  return buffer(zip.outputStream);
}

/** A ZIP64 locator with the largest possible offset, and an empty end record. */
export const ZIP_WITH_DISTANT_DIRECTORY = Buffer.from(
  `504b060700000000${"ff".repeat(8)}01000000504b0506${"00".repeat(18)}`,
  "hex",
);
