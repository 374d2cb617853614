/**
 * A folder as a bucket, usually on a file share. Each object is a file, which appears by a rename after it was flushed.
 * All calls go through `callFolder`, so that a share that hangs blocks nothing else.
 */
import { randomUUID } from "node:crypto";
import { resolve } from "node:path";
import { messageOf } from "../../../contract/coded-error.ts";
import { unlessAborted } from "../../../platform/lifecycle/unless-aborted.ts";
import { isNotResponding } from "../../locations/errors.ts";
import { callFolder, relayFolderCalls } from "../../locations/folders/folder-access.ts";
import { DENIED, NO_MARKER, type OBJECT_CALLS } from "../../locations/folders/object-calls.ts";
import { MARKER } from "../../locations/folders/object-names.ts";
import { copyBytes, PIECE_BYTES, sharedMemory } from "../../locations/folders/shared-memory.ts";
import type { InputOf, ResultOf } from "../../locations/folders/system-calls.ts";
import type {
  BucketService,
  Download,
  ObjectRange,
  ObjectVersion,
  RequestLimits,
  StoredObject,
} from "../bucket-service.ts";
import { BucketError } from "../errors.ts";

const KEYS_PER_CALL = 32;
/** How long a write that was cancelled waits for the removal of its draft. */
const DISCARD_MS = 1_000;

export class FolderService implements BucketService {
  readonly #root: string;
  #hasWritten = false;

  constructor(folder: string) {
    this.#root = resolve(folder);
    relayFolderCalls();
  }

  /** @returns false if the folder had a marker already */
  initialize(signal: AbortSignal): Promise<boolean> {
    return this.#call("writeMarker", { key: MARKER }, signal);
  }

  async *list(prefix: string, limits: RequestLimits): AsyncGenerator<StoredObject, void> {
    const keys: string[] = [];
    const pending = async () =>
      keys.length === 0 ? [] : this.#call("statObjects", { key: prefix, keys: keys.splice(0) }, limits.signal);
    for (const key of await this.#call("listKeys", { key: prefix }, limits.signal)) {
      const isFolder = key.endsWith("/") && key !== prefix;
      if (isFolder || keys.push(key) === KEYS_PER_CALL) yield* await pending();
      if (isFolder) yield* this.list(key, limits);
    }
    yield* await pending();
  }

  async find(key: string, { signal }: RequestLimits): Promise<StoredObject | undefined> {
    return (await this.#call("statObjects", { key, keys: [key] }, signal))[0];
  }

  async get({ key, etag }: ObjectVersion, range: ObjectRange | undefined, limits: RequestLimits): Promise<Download> {
    const { start = 0, end = Number.POSITIVE_INFINITY } = range ?? {};
    const memory = limits.isReused === true ? sharedMemory.take() : undefined;
    const read = async (position: number) => {
      const length = Math.min(PIECE_BYTES, end + 1 - position);
      // Whole objects are read to verify them.
      const isDirect = range === undefined;
      const piece = await this.#call("readObject", { key, position, length, isDirect, memory }, limits.signal);
      if (piece?.etag !== etag) throw new BucketError("CHANGED", { key });
      return piece;
    };
    const first = await read(start);
    async function* body(): AsyncGenerator<Buffer, void> {
      for (let { bytes } = first, at = start; bytes.length > 0; { bytes } = await read(at)) {
        at += bytes.length;
        yield Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
        if (at > end || at >= first.sizeBytes) break;
      }
      if (memory !== undefined) sharedMemory.giveBack(memory);
    }
    return { status: range === undefined ? 200 : 206, body: body() };
  }

  put(key: string, body: Buffer, limits: RequestLimits): Promise<void> {
    return this.putParts(key, [body], limits);
  }

  async putParts(key: string, parts: AsyncIterable<Buffer> | Buffer[], { signal }: RequestLimits): Promise<void> {
    if (!this.#hasWritten) await this.#call("discardAbandoned", { key, nowMs: Date.now() }, signal);
    this.#hasWritten = true;
    const draft = { key, draft: randomUUID() };
    let position = 0;
    try {
      for await (const piece of piecesOf(parts)) {
        await sharedMemory.use((memory) =>
          this.#call("writeDraft", { ...draft, position, bytes: copyBytes(piece, memory, piece.length) }, signal),
        );
        position += piece.length;
      }
      await this.#call("commitDraft", { ...draft, sizeBytes: position }, signal);
    } catch (error) {
      const patience = signal.aborted ? AbortSignal.timeout(DISCARD_MS) : signal;
      // If this fails too, a later write finds the draft abandoned.
      await this.#call("discardDraft", draft, patience).catch(() => undefined);
      throw error;
    }
  }

  delete(key: string, { signal }: RequestLimits): Promise<void> {
    return this.#call("deleteObject", { key }, signal);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    // No file stays open between calls.
  }

  async #call<N extends keyof typeof OBJECT_CALLS>(
    name: N,
    input: Omit<InputOf<N>, "root" | "path"> & { readonly key: string },
    signal: AbortSignal,
  ): Promise<ResultOf<N>> {
    signal.throwIfAborted();
    const root = this.#root;
    // The gate refuses a path that has an overdue call, so a late rename cannot replace a newer object.
    const call = callFolder(name, { ...input, root, path: `${root}/${input.key}` } as InputOf<N>);
    return unlessAborted(
      call.catch((error: unknown) => Promise.reject(toBucketError(error, root))),
      signal,
    );
  }
}

/** An empty part gives an empty piece. */
async function* piecesOf(parts: AsyncIterable<Buffer> | Buffer[]): AsyncGenerator<Uint8Array, void> {
  for await (const part of parts) {
    for (let at = 0; at === 0 || at < part.length; at += PIECE_BYTES) yield part.subarray(at, at + PIECE_BYTES);
  }
}

function toBucketError(cause: unknown, folder: string): BucketError {
  const { code = "" } = cause as NodeJS.ErrnoException;
  if (isNotResponding(cause)) return new BucketError("FOLDER_HANGS", { folder });
  if (code === NO_MARKER) return new BucketError("NO_MARKER", { folder, marker: MARKER });
  if (code === DENIED)
    return new BucketError("FOLDER_DENIED", { folder, reason: "EACCES", explanation: messageOf(cause) });
  if (["ENOSPC", "EDQUOT"].includes(code)) return new BucketError("FOLDER_FULL", { folder }, { cause });
  // The rest has the name of a draft, which would change the status with each attempt.
  const [reason = ""] = messageOf(cause).split(", ", 1);
  const isDenied = ["EACCES", "EPERM", "EROFS"].includes(code);
  return new BucketError(isDenied ? "FOLDER_DENIED" : "FOLDER_FAILED", { folder, reason }, { cause });
}
