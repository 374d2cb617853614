/** Archive files in a bucket of an S3 service. */
import { basename } from "node:path";
import type { Bucket } from "../../archive/s3/bucket.ts";
import { type FileSource, isArchiveFile } from "./source-file.ts";

export function bucketSource(bucket: Bucket): FileSource {
  return {
    async *list(signal) {
      for await (const object of bucket.list("", signal)) {
        const { key, sizeBytes, etag } = object;
        if (sizeBytes === 0 || !isArchiveFile(key)) continue;
        const open = async (from: number, reading: AbortSignal) => ({
          stream: bucket.read(object, reading, from),
          from,
        });
        yield { key: `${key} ${etag}`, filename: basename(key), sizeBytes, open };
      }
    },
  };
}
