/** Lets a route send a stream although its schema describes JSON. */
import type { ServerResponse } from "node:http";
import { Readable } from "node:stream";
import type { FastifyReply } from "fastify";
import { releaseShare } from "../limits/limit-untrusted.ts";
import { completeCacheControl } from "./cache-control.ts";
import { isStillAllowed } from "./running-permission.ts";

type Chunk = Uint8Array | string;

const MEDIA_TYPE = /^[\w.+-]+\/[\w.+-]+(?:;|$)/;

/**
 * Streams the response to a GET. The first chunk is read before the header is sent. So an early failure becomes a
 * problem response, and the body's cleanup runs even if the client disconnects before reading anything.
 */
export async function sendStream(reply: FastifyReply, body: AsyncIterable<Chunk>): Promise<FastifyReply> {
  const chunks = body[Symbol.asyncIterator]();
  const first = await nextAllowed(reply, chunks);
  if (first.done === true || !isWholeBody(reply, first.value)) {
    return reply.send(Readable.from(withFirstChunk(reply, first, chunks), { objectMode: false }));
  }
  // A source may check or cache the body when it is read to its end.
  if ((await chunks.next()).done !== true) await chunks.return?.();
  return reply.send(first.value);
}

/** Sends a body that is in memory with one system call. It is not copied, so responses can share parts of it. */
export async function sendFromMemory(reply: FastifyReply, body: AsyncIterable<Uint8Array>): Promise<FastifyReply> {
  const parts: Uint8Array[] = [];
  for await (const part of body) parts.push(part);
  if (await isStillAllowed(reply.request)) return reply.send(new PartsStream(parts));
  reply.raw.destroy();
  return reply.send();
}

/** Fastify takes several buffers only as a stream, and an ordinary one waits for the socket after each large part. */
class PartsStream extends Readable {
  readonly #parts: readonly Uint8Array[];

  constructor(parts: readonly Uint8Array[]) {
    super();
    this.#parts = parts;
  }

  override _read(): void {
    this.push(null);
  }

  override pipe<T extends NodeJS.WritableStream>(response: T): T {
    for (const part of this.#parts) response.write(part);
    response.end();
    this.resume();
    return response;
  }
}

/** Such a body needs no stream, unless it has no valid type: Fastify would give it one. */
function isWholeBody(reply: FastifyReply, chunk: Chunk): boolean {
  const hasLength = typeof chunk !== "string" && chunk.length === Number(reply.getHeader("content-length"));
  return hasLength && MEDIA_TYPE.test(String(reply.getHeader("content-type")));
}

/**
 * Sends file bytes whose chunks are valid only until the next one is requested. Each chunk is therefore written and
 * flushed before the next is read; a `Readable` would buffer several. A failure before the first byte becomes a problem
 * response.
 */
export async function sendBytes(reply: FastifyReply, body: AsyncIterable<Uint8Array>): Promise<FastifyReply> {
  const chunks = body[Symbol.asyncIterator]();
  let next = await chunks.next();
  completeCacheControl(reply);
  const { raw } = reply.hijack();
  releaseShare(raw);
  // A damaged file may be shorter than the header says. The client would wait for the rest, or mistake the next
  // response for it.
  raw.strictContentLength = true;
  try {
    for (const [name, value] of Object.entries(reply.getHeaders())) if (value !== undefined) raw.setHeader(name, value);
    for (; next.done !== true && !raw.destroyed; next = await nextAllowed(reply, chunks)) {
      await writeChunk(raw, next.value);
    }
    if (!raw.destroyed) raw.end();
  } catch (error) {
    // The header is already sent, so only closing the connection can signal the error.
    raw.destroy();
    throw error;
  } finally {
    await chunks.return?.();
  }
  return reply;
}

/** Closes the connection if the response is no longer allowed, so that the client does not take it for complete. */
async function nextAllowed<C>(reply: FastifyReply, chunks: AsyncIterator<C>): Promise<IteratorResult<C>> {
  const next = await chunks.next();
  if (next.done === true || (await isStillAllowed(reply.request))) return next;
  reply.raw.destroy();
  await chunks.return?.();
  return { done: true, value: undefined };
}

/** Resolves when the chunk is flushed or the connection is closed. */
function writeChunk(raw: ServerResponse, chunk: Uint8Array): Promise<void> {
  const { promise, resolve } = Promise.withResolvers<void>();
  raw.once("close", resolve);
  raw.write(chunk, (error) => {
    raw.off("close", resolve);
    // Otherwise the response counts as open until the event loop turns, which failing writes never let it do.
    if (error) raw.destroy();
    resolve();
  });
  return promise;
}

/**
 * A text up to this length is sent in one piece with its length, because chunking costs a short response a fifth of its
 * time.
 */
const WHOLE_CHARS = 64 * 1024;

/**
 * Sends a text that is usually short. A failure within the first piece becomes a problem response.
 *
 * @param beforeHeader - called when the first piece has been read, to set headers that depend on it
 */
export async function sendText(
  reply: FastifyReply,
  texts: AsyncIterable<string>,
  beforeHeader?: () => void,
): Promise<FastifyReply> {
  const parts = texts[Symbol.asyncIterator]();
  let text = "";
  while (text.length <= WHOLE_CHARS) {
    const next = await parts.next();
    if (next.done === true) break;
    text += next.value;
  }
  beforeHeader?.();
  if (text.length <= WHOLE_CHARS) return reply.send(Buffer.from(text));
  return reply.send(Readable.from(withFirstChunk(reply, { done: false, value: text }, parts), { objectMode: false }));
}

/** Not a generator, because a generator that is never read never runs its `finally`. */
function withFirstChunk(
  reply: FastifyReply,
  first: IteratorResult<Chunk>,
  chunks: AsyncIterator<Chunk>,
): AsyncIterable<Chunk> {
  let held: IteratorResult<Chunk> | undefined = first;
  const next = async (): Promise<IteratorResult<Chunk>> => {
    const taken = held ?? (await nextAllowed(reply, chunks));
    held = undefined;
    return taken;
  };
  const end = async (): Promise<IteratorResult<Chunk>> => {
    await chunks.return?.();
    return { done: true, value: undefined };
  };
  return { [Symbol.asyncIterator]: () => ({ next, return: end }) };
}

/** Responds to HEAD with an empty stream, because for any other payload Fastify sets the length of that payload. */
export function sendHeadOnly(reply: FastifyReply): FastifyReply {
  return reply.send(Readable.from([]));
}
