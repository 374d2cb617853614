/** Buckets of a real S3 service on loopback. Their objects can also be written and read directly, bypassing S3. */
import { randomUUID } from "node:crypto";
import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { inject } from "vitest";
import { tempDir } from "../temp-dir.ts";
import { callFiler, type S3Ports } from "./s3-service.ts";

export interface S3Bucket extends AsyncDisposable {
  /** URL of the service. */
  readonly endpoint: string;
  readonly name: string;
  /**
   * Folders like mounted Secrets, with `access-key-id` and `secret-access-key`, and optionally this bucket. The first
   * key has full access, the next is read-only.
   */
  readonly secrets: { readonly all: string; readonly reading: string; readonly wrong: string };
  /** For `S3_ROLE`, valid until that epoch second. */
  token(until: number): Promise<string>;
  put(key: string, content: Uint8Array): Promise<void>;
  get(key: string): Promise<Buffer>;
  remove(key: string): Promise<void>;
}

/** An empty bucket for exclusive use. */
export async function s3Bucket(): Promise<S3Bucket> {
  const answer = await fetch(inject("s3Service"));
  if (!answer.ok) throw new Error(await answer.text());
  const { s3, filer, tokenUrl } = (await answer.json()) as S3Ports;
  const endpoint = `http://127.0.0.1:${s3}`;
  const name = `bucket-${randomUUID()}`;
  const folder = await tempDir("s3-secrets");
  const secretOf = async (user: string, secret: string) => {
    const content = { endpoint, bucket: name, "access-key-id": user, "secret-access-key": `${secret}\n` };
    const path = join(folder.path, user);
    await mkdir(path);
    for (const [key, value] of Object.entries(content)) await writeFile(join(path, key), value);
    return path;
  };
  const call = (method: string, key: string, body?: Uint8Array) => callFiler(filer, method, `${name}/${key}`, body);
  await call("PUT", "made", Buffer.of());
  await call("DELETE", "made");
  return {
    endpoint,
    name,
    secrets: {
      all: await secretOf("archive", "archive+/secret"),
      reading: await secretOf("reader", "reader+/secret"),
      wrong: await secretOf("stranger", "secret"),
    },
    token: async (until) => (await fetch(`${tokenUrl}${until}`)).text(),
    put: async (key, content) => void (await call("PUT", key, content)),
    get: (key) => call("GET", key),
    remove: async (key) => void (await call("DELETE", key)),
    [Symbol.asyncDispose]: () => folder.remove(),
  };
}
