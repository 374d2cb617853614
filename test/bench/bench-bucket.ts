/** A bucket for a bench, in its own S3 service. */
import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { callFiler, startService } from "../testkit/servers/s3-service.ts";

const BUCKET = "bench";

export interface BenchBucket extends AsyncDisposable {
  /** Of the S3 service. */
  readonly pid: number;
  /** For `objectStore` in the configuration of a node. */
  readonly settings: { readonly endpoint: string; readonly bucket: string; readonly credentials: string };
}

/** @param folder - gets a folder with the access key */
export async function startBenchBucket(folder: string): Promise<BenchBucket> {
  await using resources = new AsyncDisposableStack();
  const s3 = resources.adopt(await startService(), (service) => service.stop());
  await callFiler(s3.ports.filer, "PUT", `${BUCKET}/created`, Buffer.of());
  const credentials = join(folder, "s3");
  await mkdir(credentials);
  await writeFile(join(credentials, "access-key-id"), "archive");
  await writeFile(join(credentials, "secret-access-key"), "archive+/secret");
  const running = resources.move();
  return {
    pid: s3.pid,
    settings: { endpoint: `http://127.0.0.1:${s3.ports.s3}`, bucket: BUCKET, credentials },
    [Symbol.asyncDispose]: () => running.disposeAsync(),
  };
}
