/**
 * Chooses the content type and file name of a download from the file's format and hash. The uploaded name is never
 * used.
 */
import type { BlobInfo } from "../../archive/archive.ts";
import { fileName } from "../../contract/collections/file-name.ts";

const PLAIN = {
  warc: "application/warc",
  arc: "application/x-internet-archive",
  unknown: "application/octet-stream",
} as const;
const COMPRESSED = { gzip: "application/gzip", zstd: "application/zstd" } as const;

export const DOWNLOAD_TYPES = [...Object.values(PLAIN), ...Object.values(COMPRESSED)];

export function downloadHeaders(blob: Pick<BlobInfo, "hash" | "format" | "compression">) {
  const { format, compression } = blob;
  return {
    "content-type": compression === "none" ? PLAIN[format] : COMPRESSED[compression],
    "content-disposition": `attachment; filename="${fileName(blob.hash, blob)}"`,
  };
}
