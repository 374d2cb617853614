/** Archive files in a bucket, which is only read. */

import { basename } from "node:path";
import { isInRecycleBin, isInSnapshot } from "../../../archive/locations/ignored-paths.ts";
import { openSourceBucket } from "../../../archive/locations/in-place/remote-readers.ts";
import type { Allowance } from "../../../contract/settings/allowances.ts";
import type { SourceConfig } from "../../../contract/settings/sources.ts";
import { type FileSource, isArchiveFile } from "./source-file.ts";

export async function bucketSource(
  from: Extract<SourceConfig["from"], { readonly bucket: string }>,
  allowance?: Allowance,
): Promise<FileSource & AsyncDisposable> {
  const bucket = await openSourceBucket(from, allowance);
  return {
    async *list(signal) {
      for await (const object of bucket.list("", signal)) {
        const { key, sizeBytes, etag } = object;
        if (sizeBytes === 0 || !isArchiveFile(key) || isInSnapshot(key)) continue;
        const recycledAt = isInRecycleBin(key) ? key : undefined;
        const open = async (from: number, reading: AbortSignal) => ({
          stream: bucket.read(object, reading, from),
          from,
        });
        yield { key: `${key} ${etag}`, filename: basename(key), names: [key], sizeBytes, recycledAt, open };
      }
    },
    [Symbol.asyncDispose]: () => bucket[Symbol.asyncDispose](),
  };
}
