/** A bucket for simulated nodes, which cannot reach a real server. It has no multipart uploads, and checks no signatures. */
import { hash } from "node:crypto";
import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import { createServer, type IncomingMessage } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import type { S3Bucket } from "../servers/s3-bucket.ts";
import { tempDir } from "../temp-dir.ts";

const NAME = "bucket";

export type Bucket = Pick<S3Bucket, "endpoint" | "name"> &
  AsyncDisposable & { readonly secrets: Pick<S3Bucket["secrets"], "all"> };

type Objects = Map<string, { readonly content: Buffer; readonly etag: string }>;

interface Reply {
  readonly status: number;
  readonly content?: string | Buffer;
  readonly etag?: string;
}

const refusal = (status: number, code: string): Reply => ({ status, content: `<Error><Code>${code}</Code></Error>` });

function list(objects: Objects, prefix: string): Reply {
  const keys = [...objects.keys()].filter((key) => key.startsWith(prefix)).sort();
  const entries = keys.map((key) => {
    const { content, etag } = objects.get(key)!;
    return `<Contents><Key>${key}</Key><Size>${content.length}</Size><ETag>${etag}</ETag></Contents>`;
  });
  return { status: 200, content: `<ListBucketResult><Name>${NAME}</Name>${entries.join("")}</ListBucketResult>` };
}

function read(objects: Objects, key: string, { headers }: IncomingMessage): Reply {
  const found = objects.get(key);
  if (found === undefined) return refusal(404, "NoSuchKey");
  if ((headers["if-match"] ?? found.etag) !== found.etag) return refusal(412, "PreconditionFailed");
  const [, first, last] = /^bytes=(\d+)-(\d+)?$/.exec(headers.range ?? "") ?? [];
  if (first === undefined) return { status: 200, ...found };
  return { status: 206, ...found, content: found.content.subarray(Number(first), Number(last ?? Infinity) + 1) };
}

function replyTo(objects: Objects, request: IncomingMessage, content: Buffer): Reply {
  const { pathname, searchParams } = new URL(request.url ?? "", "http://localhost");
  const key = decodeURIComponent(pathname.slice(`/${NAME}/`.length));
  switch (request.method ?? "") {
    case "GET":
      return key === "" ? list(objects, searchParams.get("prefix") ?? "") : read(objects, key, request);
    case "PUT":
      objects.set(key, { content, etag: `"${hash("md5", content)}"` });
      return { status: 200 };
    case "DELETE":
      objects.delete(key);
      return { status: 204 };
    default:
      return refusal(501, "NotImplemented");
  }
}

export async function simulatedBucket(): Promise<
  Bucket & { readonly objects: ReadonlyMap<string, { readonly content: Buffer }> }
> {
  const objects: Objects = new Map();
  const server = createServer((request, response) => {
    const respond = (body: Buffer): void => {
      const { status, content = "", etag } = replyTo(objects, request, body);
      response.writeHead(status, { "content-length": Buffer.byteLength(content), ...(etag && { etag }) }).end(content);
    };
    buffer(request).then(respond, () => response.destroy());
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const folder = await tempDir("s3-secret");
  const endpoint = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const secret = { endpoint, bucket: NAME, "access-key-id": "archive", "secret-access-key": "secret" };
  for (const [name, value] of Object.entries(secret)) await writeFile(join(folder.path, name), value);
  return {
    endpoint,
    name: NAME,
    objects,
    secrets: { all: folder.path },
    [Symbol.asyncDispose]: () => {
      server.close().closeAllConnections();
      return folder.remove();
    },
  };
}
