/**
 * A stand-in for an S3 service, with the requests that backups make. Its objects are the files of a folder. A real service on
 * the same machine would take more processor time than the node, and many minutes to receive 100,000 files.
 */
import { hash } from "node:crypto";
import { once } from "node:events";
import { createReadStream, existsSync, mkdirSync, readdirSync, renameSync, rmSync, statSync } from "node:fs";
import { appendFile, link, writeFile } from "node:fs/promises";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";

const KEYS_PER_PAGE = 1_000;
const UPLOAD = "upload";

export class FolderBucket implements AsyncDisposable {
  /** The bytes of objects that have crossed the network. */
  readonly traffic = { receivedBytes: 0, sentBytes: 0 };
  readonly #folder: string;
  readonly #sizes = new Map<string, number>();
  readonly #server = createServer((request, response) => void this.#respond(request, response));
  #sorted: readonly string[] | undefined;
  /** Of the one multipart upload, by number. */
  readonly #parts = new Map<string, Buffer>();

  constructor(folder: string) {
    this.#folder = folder;
    mkdirSync(folder, { recursive: true });
    for (const name of readdirSync(folder)) this.#note(decodeURIComponent(name));
  }

  /** @param secret - a folder, which gets the settings of a backup destination */
  async listen(secret: string): Promise<void> {
    await once(this.#server.listen(0, "127.0.0.1"), "listening");
    const endpoint = `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
    const settings = { endpoint, bucket: "bench", "access-key-id": "bench", "secret-access-key": "bench" };
    for (const [name, text] of Object.entries(settings)) await writeFile(join(secret, name), text);
  }

  /** Of the objects whose keys have this ending. */
  count(ending: string): number {
    return [...this.#sizes.keys()].filter((key) => key.endsWith(ending)).length;
  }

  /** Stores a file without a request, unless the object exists. */
  async adopt(key: string, file: string): Promise<void> {
    if (this.#sizes.has(key)) return;
    await link(file, this.#path(key));
    this.#note(key);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.closeAllConnections();
    await this.#server[Symbol.asyncDispose]();
  }

  async #respond(request: IncomingMessage, response: ServerResponse): Promise<unknown> {
    const { pathname, searchParams: query } = new URL(request.url ?? "", "http://bucket");
    const key = keyIn(pathname);
    const body = await buffer(request);
    this.traffic.receivedBytes += body.length;
    if (query.has("list-type")) return response.end(this.#list(query));
    if (query.has("uploads")) return response.end(`<Result><UploadId>${UPLOAD}</UploadId></Result>`);
    if (request.method === "GET") return this.#send(key, request.headers.range, response);
    const part = query.get("partNumber");
    if (part !== null) return this.#storePart(part, body, request, response);
    if (request.method === "PUT") await this.#store(key, [body]);
    if (request.method === "POST") await this.#store(key, this.#parts.values());
    if (request.method === "DELETE") rmSync(this.#path(key), { force: true });
    if (query.has("uploadId")) this.#parts.clear();
    this.#note(key);
    return response.end(request.method === "POST" ? "<Result></Result>" : undefined);
  }

  #send(key: string, range: string | undefined, response: ServerResponse): void {
    if (!this.#sizes.has(key)) return void response.writeHead(404).end("<Error><Code>NoSuchKey</Code></Error>");
    const content = this.#read(key, range).on("data", ({ length }) => {
      this.traffic.sentBytes += length;
    });
    response.once("close", () => content.destroy());
    content.pipe(response.writeHead(range === undefined ? 200 : 206));
  }

  async #storePart(number: string, body: Buffer, { headers }: IncomingMessage, response: ServerResponse) {
    const source = headers["x-amz-copy-source"]?.toString();
    const range = String(headers["x-amz-copy-source-range"]);
    const bytes = source === undefined ? body : await buffer(this.#read(keyIn(`/${source}`), range));
    this.#parts.set(number, bytes);
    const etag = `"${hash("md5", bytes)}"`;
    response.setHeader("etag", etag).end(source && `<CopyPartResult><ETag>${etag}</ETag></CopyPartResult>`);
  }

  async #store(key: string, parts: Iterable<Buffer>): Promise<void> {
    const draft = `${this.#path(key)}.draft`;
    await writeFile(draft, "");
    for (const part of parts) await appendFile(draft, part);
    renameSync(draft, this.#path(key));
  }

  #list(query: URLSearchParams): string {
    this.#sorted ??= [...this.#sizes.keys()].sort();
    const prefix = query.get("prefix") ?? "";
    const from = Number(query.get("continuation-token") ?? this.#sorted.findIndex((key) => key >= prefix));
    const keys = from < 0 ? [] : this.#sorted.slice(from, from + KEYS_PER_PAGE).filter((key) => key.startsWith(prefix));
    const items = keys.map(
      (key) =>
        `<Contents><Key>${key}</Key><LastModified>2026-01-02T03:04:05.000Z</LastModified><ETag>&quot;${"0".repeat(32)}&quot;</ETag>` +
        `<Size>${this.#sizes.get(key)}</Size><StorageClass>STANDARD</StorageClass></Contents>`,
    );
    const next = `<IsTruncated>true</IsTruncated><NextContinuationToken>${from + keys.length}</NextContinuationToken>`;
    const end = keys.length === KEYS_PER_PAGE ? next : "<IsTruncated>false</IsTruncated>";
    return `<ListBucketResult><Name>bench</Name>${end}${items.join("")}</ListBucketResult>`;
  }

  #read(key: string, range = "") {
    const [, start = "0", end = ""] = /^bytes=(\d+)-(\d*)$/.exec(range) ?? [];
    return createReadStream(this.#path(key), { start: Number(start), ...(end !== "" && { end: Number(end) }) });
  }

  #note(key: string): void {
    if (existsSync(this.#path(key))) this.#sizes.set(key, statSync(this.#path(key)).size);
    else this.#sizes.delete(key);
    this.#sorted = undefined;
  }

  #path(key: string): string {
    return join(this.#folder, encodeURIComponent(key));
  }
}

const keyIn = (path: string): string => decodeURIComponent(path.slice("/bench/".length));
