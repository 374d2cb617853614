/** Uploads a file in parts with the tus protocol, and resumes at the offset that the archive reports. */
import { type ApiRequest, badResponse, type Send } from "./connection.ts";
import { ArchiveError } from "./errors.ts";

/** The part of `Blob` and `File` that an upload reads. */
export interface UploadSource {
  readonly size: number;
  readonly name?: string;
  slice(start: number, end: number): { arrayBuffer(): Promise<ArrayBuffer> };
}

export interface UploadOptions {
  /** Its name in the archive. Default: that of the file. */
  readonly filename?: string | undefined;
  /** Accepts the file even if it was withdrawn; for administrators. */
  readonly again?: boolean | undefined;
  /** Continues this upload of the same bytes, or starts anew if the archive no longer has it. */
  readonly uploadId?: string | undefined;
  /** Receives the id of a new upload before its first byte is sent. */
  readonly onCreated?: ((uploadId: string) => void | Promise<void>) | undefined;
  readonly onProgress?: ((receivedBytes: number, totalBytes: number) => void) | undefined;
  readonly signal?: AbortSignal | undefined;
}

export interface UploadResult {
  /** SHA-256 of the file. */
  readonly hash: string;
  readonly size: number;
  readonly records: number;
  readonly captures: number;
  /** `false`: the collection already had the file. */
  readonly created: boolean;
  /** `false`: a part was rejected or cannot be read. */
  readonly complete?: boolean;
  /** Rejected and unreadable parts, wrong digests, an invalid signature. Absent for an intact file. */
  readonly warnings?: readonly string[];
}

/** Parts grow while they are fast, and shrink after a failure or when a proxy limits the size of requests. */
const PART_BYTES = { least: 64 * 1024, first: 1024 ** 2, most: 32 * 1024 ** 2 };
const TUS = { "tus-resumable": "1.0.0" };
const FAST_PART_MS = 1_000;
const PART_MS = 2 * 60_000;
/** The response to the last byte comes when the file is indexed, which takes minutes for many gigabytes. */
const INDEXING_MS = 60 * 60_000;
/** The pauses between attempts without progress, about two minutes in all. */
const PAUSES_MS = [100, 500, 1_000, 2_000, 5_000, 10_000, 15_000, 30_000, 30_000, 30_000];
const TRANSIENT_STATUSES: ReadonlySet<number | undefined> = new Set([408, 429, 502, 503, 504]);
const TRANSIENT_CODES: ReadonlySet<string> = new Set(["upload-offset", "upload-unknown", "upload-incomplete"]);

export function upload(send: Send, collection: string, file: UploadSource, options: UploadOptions) {
  return new Upload(send, collection, file, options).run();
}

class Upload {
  readonly #send: Send;
  readonly #path: string;
  readonly #file: UploadSource;
  readonly #options: UploadOptions;
  #id: string | undefined;
  #partBytes = PART_BYTES.first;
  #mostBytes = PART_BYTES.most;
  #furthest = 0;
  #failures = 0;
  /** Until then, a missing response more likely means a wrong address than an interruption. */
  #hasReached = false;

  constructor(send: Send, collection: string, file: UploadSource, options: UploadOptions) {
    this.#send = send;
    this.#path = `/api/v1/collections/${encodeURIComponent(collection)}/uploads`;
    this.#file = file;
    this.#options = options;
    this.#id = options.uploadId;
  }

  async run(): Promise<UploadResult> {
    for (;;) {
      try {
        return await this.#attempt();
      } catch (error) {
        const pauseMs = PAUSES_MS[this.#failures++];
        if (pauseMs === undefined || !this.#prepareRetry(error)) throw error;
        await pause(pauseMs, this.#options.signal);
      }
    }
  }

  async #attempt(): Promise<UploadResult> {
    this.#id ??= await this.#create();
    const path = `${this.#path}/${encodeURIComponent(this.#id)}`;
    const status = async () => (await this.#request(path, { method: "GET", headers: {} }, INDEXING_MS)).body;
    let offset = this.#advanceTo((await status())["offset"], 0);
    while (offset < this.#file.size) offset = await this.#sendPart(path, offset);
    const { result, size, created } = await status();
    if (typeof result !== "object" || result === null || size !== this.#file.size) throw badResponse();
    return { ...result, created } as UploadResult;
  }

  async #create(): Promise<string> {
    const { filename = this.#file.name, again = false, onCreated } = this.#options;
    const encoded = filename && btoa(String.fromCodePoint(...new TextEncoder().encode(filename)));
    const headers = {
      "upload-length": `${this.#file.size}`,
      ...(encoded && { "upload-metadata": `filename ${encoded}` }),
    };
    const created = await this.#request(`${this.#path}?again=${again}`, { method: "POST", headers }, PART_MS);
    // Only the id is taken, so that the token goes to no address that a response names.
    const [, id] = /\/uploads\/([\w-]+)$/.exec(created.headers.get("location") ?? "") ?? [];
    if (id === undefined) throw badResponse();
    await onCreated?.(id);
    return id;
  }

  async #sendPart(path: string, offset: number): Promise<number> {
    const end = Math.min(this.#file.size, offset + this.#partBytes);
    const body = new Uint8Array(await this.#file.slice(offset, end).arrayBuffer());
    const headers = { "content-type": "application/offset+octet-stream", "upload-offset": `${offset}` };
    const begunMs = performance.now();
    const timeoutMs = end === this.#file.size ? INDEXING_MS : PART_MS;
    const response = await this.#request(path, { method: "PATCH", headers, body }, timeoutMs);
    if (performance.now() - begunMs < FAST_PART_MS) this.#partBytes = Math.min(this.#mostBytes, this.#partBytes * 2);
    return this.#advanceTo(Number(response.headers.get("upload-offset")), offset + 1);
  }

  #advanceTo(offset: unknown, least: number): number {
    if (typeof offset !== "number" || !(offset >= least && offset <= this.#file.size)) throw badResponse();
    if (offset > this.#furthest) [this.#furthest, this.#failures] = [offset, 0];
    this.#options.onProgress?.(offset, this.#file.size);
    return offset;
  }

  async #request(path: string, request: Omit<ApiRequest, "signal">, timeoutMs: number): ReturnType<Send> {
    const timeout = AbortSignal.timeout(timeoutMs);
    const signal = AbortSignal.any([timeout, this.#options.signal ?? timeout]);
    try {
      const response = await this.#send(path, { ...request, headers: { ...request.headers, ...TUS }, signal });
      this.#hasReached = true;
      return response;
    } catch (cause) {
      if (!timeout.aborted) throw cause;
      throw new ArchiveError("the archive did not respond in time", { code: "unreachable" }, { cause });
    }
  }

  /** @returns whether another attempt can succeed */
  #prepareRetry(error: unknown): boolean {
    if (!(error instanceof ArchiveError)) return false;
    const isTooLarge = error.status === 413 && this.#id !== undefined && this.#partBytes > PART_BYTES.least;
    this.#partBytes = Math.max(PART_BYTES.least, this.#partBytes / 2);
    if (isTooLarge) this.#mostBytes = this.#partBytes;
    if (error.code === "upload-unknown") this.#id = undefined;
    if (error.code === "unreachable") return this.#hasReached;
    return isTooLarge || TRANSIENT_CODES.has(error.code) || TRANSIENT_STATUSES.has(error.status);
  }
}

function pause(delayMs: number, signal: AbortSignal | undefined): Promise<void> {
  return new Promise((resolve) => {
    const end = (): void => {
      clearTimeout(timer);
      signal?.removeEventListener("abort", end);
      resolve();
    };
    const timer = setTimeout(end, delayMs);
    // The next request then fails with the reason.
    signal?.addEventListener("abort", end);
  });
}
