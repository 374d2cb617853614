/** `POST /api/v1/federation/blobs`: many small files in one response, for peers that copy collections of them. */
import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import type { HeldFile } from "../../../archive/archive.ts";
import { asDownloader } from "../../../archive/caller.ts";
import { FEDERATION_PATH } from "../../../contract/identity/federation-url.ts";
import { type BatchedFile, BLOB_BATCH, BlobBatchRequestSchema, frameHead } from "../../../protocol/blob-batch.ts";
import { type Slots, takeSlot } from "../../../web/limits/caller-slots.ts";
import { liftIdleLimit } from "../../../web/requests/idle-limit.ts";
import { requestSignal } from "../../../web/requests/request-signal.ts";
import { strictBody } from "../../../web/requests/strict-body.ts";
import { restrictedFor, whileFilesAllowed } from "../../../web/requests/whole-files.ts";
import { ProblemReplies, textReply } from "../../../web/responses/schemas.ts";
import { sendStream } from "../../../web/responses/stream-reply.ts";
import { noteHolder, type SyncRoutesOptions } from "./sync-options.ts";

/** Files that are read from the volume at the same time. */
const READ_AHEAD = 16;
/** Files are sent in chunks of about this size, because each chunk costs as much as a small file. */
const CHUNK_BYTES = 256 * 1024;

export interface BlobBatchOptions extends SyncRoutesOptions {
  /** Shared with the route of single files. */
  readonly slots: Slots;
}

export const blobBatchRoute: FastifyPluginAsyncTypebox<BlobBatchOptions> = async (app, options) => {
  app.post(
    `${FEDERATION_PATH}${BLOB_BATCH.path}`,
    {
      config: { role: "anyone", runsOn: "primary", isFenced: false },
      bodyLimit: BLOB_BATCH.requestBytes,
      validatorCompiler: strictBody,
      schema: {
        summary: "Small files by their hashes, in one response",
        description:
          "One frame per hash: the hash (32 bytes), the size (4 bytes), the length of the name (2 bytes), the " +
          "name, the bytes. A size of 4294967295 means that the file is omitted: it is not here, or has more than " +
          `${BLOB_BATCH.fileBytes} bytes.`,
        body: BlobBatchRequestSchema,
        response: { 200: textReply("The files", BLOB_BATCH.type), ...ProblemReplies },
      },
    },
    async (request, reply) => {
      const caller = asDownloader(options.callerOf(request));
      takeSlot(request, reply, caller, options.slots);
      liftIdleLimit(reply, caller);
      const readable = new Set(options.access.allCopyable(caller).map(({ name }) => name));
      const signal = requestSignal(request);
      const found = (await options.holdings.filesOf(request.body.hashes, signal)).filter(
        ({ collection, size }) => readable.has(collection) && size <= BLOB_BATCH.fileBytes,
      );
      const files = new Map<string, HeldFile>();
      for (const [collection, held] of Map.groupBy(found, (file) => file.collection)) {
        const hashes = held.map(({ hash }) => hash);
        const restricted = await restrictedFor(caller, collection, hashes, { ...options, signal });
        for (const file of held) if (!restricted.has(file.hash)) files.set(file.hash, file);
      }
      const read = async (hash: string): Promise<BatchedFile> => {
        const file = files.get(hash);
        // An unreadable file must not block the others. Requesting it on its own returns the error.
        const bytes = file && (await options.contents.whole(file).catch(() => undefined));
        return { hash, filename: file?.filename, bytes: bytes?.length === file?.size ? bytes : undefined };
      };
      whileFilesAllowed(request, [...files.values()], options);
      await noteHolder(
        caller,
        files.values().map(({ collection }) => collection),
        options,
      );
      reply.type(BLOB_BATCH.type);
      const frames = framed(readAhead(request.body.hashes, read), options);
      return sendStream(reply, options.slowed?.(frames, signal) ?? frames);
    },
  );
};

async function* readAhead<T>(hashes: readonly string[], read: (hash: string) => Promise<T>): AsyncGenerator<T, void> {
  const reading: Promise<T>[] = [];
  for (const hash of hashes) {
    const next = read(hash);
    // The error is thrown later, when this promise is awaited.
    next.catch(() => undefined);
    reading.push(next);
    const first = reading.length >= READ_AHEAD ? reading.shift() : undefined;
    if (first !== undefined) yield await first;
  }
  for (const rest of reading) yield await rest;
}

async function* framed(
  files: AsyncIterable<BatchedFile>,
  { sent }: SyncRoutesOptions,
): AsyncGenerator<Uint8Array, void> {
  let held: Uint8Array[] = [];
  let length = 0;
  for await (const file of files) {
    const parts = [frameHead(file), ...(file.bytes === undefined ? [] : [file.bytes])];
    if (file.bytes !== undefined) {
      sent.blob();
      sent.bytes(file.bytes.length);
    }
    held.push(...parts);
    length += parts.reduce((sum, part) => sum + part.length, 0);
    if (length < CHUNK_BYTES) continue;
    yield Buffer.concat(held);
    held = [];
    length = 0;
  }
  if (length > 0) yield Buffer.concat(held);
}
