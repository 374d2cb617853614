/** Sends the body of a capture: whole, as a range (RFC 9110, 14.2), or only its length. */
import type { FastifyReply, FastifyRequest } from "fastify";
import type { RawCapture } from "../../archive/services/raw-capture-service.ts";
import { type ByteRange, parseRange } from "../requests/byte-range.ts";
import { requestSignal } from "../requests/request-signal.ts";
import { HttpProblem } from "./problem.ts";
import { confirmWith, isStillAllowed } from "./running-permission.ts";
import { sendFromMemory, sendHeadOnly, sendStream } from "./stream-reply.ts";

/** Statuses whose responses have no body (RFC 9110). */
const BODILESS: ReadonlySet<number> = new Set([204, 205, 304]);
/**
 * Maximum bytes read to determine a length, because a few encoded bytes can expand without limit. HEAD can omit the
 * length. A range of a long video justifies reading more.
 */
const MAX_MEASURED_BYTES = { head: 64 * 1024 ** 2, part: 1024 ** 3 } as const;

/** Ends the response if the same request would no longer get this capture. */
export function whileCaptureAllowed(
  request: FastifyRequest,
  { url, timestamp }: RawCapture,
  reopen: () => Promise<RawCapture | undefined>,
): void {
  confirmWith(request, async () => {
    await using again = await reopen();
    return again?.url === url && again.timestamp === timestamp;
  });
}

/**
 * Call it before the header is sent. A restriction may have been added during the look-up, and caches count the
 * lifetime of a response from now on.
 *
 * @throws {HttpProblem} `capture-unknown`, after disposing of the capture
 */
export async function requireStillShown(request: FastifyRequest, capture: RawCapture): Promise<void> {
  if (await isStillAllowed(request)) return;
  await capture[Symbol.asyncDispose]();
  throw new HttpProblem("capture-unknown", "this URL is no longer shown");
}

/**
 * Consumes or disposes of the capture.
 *
 * @param again - opens the capture a second time, if its length had to be determined by reading it
 */
export async function sendCaptureBody(
  request: FastifyRequest,
  reply: FastifyReply,
  capture: RawCapture,
  reopen: () => Promise<RawCapture | undefined>,
): Promise<FastifyReply> {
  if (BODILESS.has(capture.status)) {
    await capture[Symbol.asyncDispose]();
    return request.method === "HEAD" ? sendHeadOnly(reply) : reply.send();
  }
  // Ranges refer to the uncompressed bytes.
  if (capture.status === 200 && capture.compressed === undefined) reply.header("Accept-Ranges", "bytes");
  const ranged =
    capture.status === 200 && request.headers["if-range"] === undefined ? request.headers.range : undefined;
  if (request.method === "HEAD") {
    const length = await measureLength(capture, MAX_MEASURED_BYTES.head, requestSignal(request));
    if (length !== undefined) reply.header("Content-Length", length);
    return sendHeadOnly(reply);
  }
  if (ranged === undefined) return sendWhole(reply, capture);
  return sendPart(reply, capture, { ranged, signal: requestSignal(request) }, reopen);
}

function sendWhole(reply: FastifyReply, { length, bytesInMemory, body }: RawCapture): Promise<FastifyReply> {
  if (length === undefined) return sendStream(reply, body);
  reply.header("Content-Length", length);
  return bytesInMemory === length ? sendFromMemory(reply, body) : sendStream(reply, body);
}

async function sendPart(
  reply: FastifyReply,
  capture: RawCapture,
  { ranged, signal }: { readonly ranged: string; readonly signal: AbortSignal },
  reopen: () => Promise<RawCapture | undefined>,
): Promise<FastifyReply> {
  const isKnown = capture.length !== undefined;
  const size = capture.length ?? (await measureLength(capture, MAX_MEASURED_BYTES.part, signal));
  // A server may ignore the range and send the whole body (RFC 9110, 14.2).
  if (size === undefined) return sendStream(reply, (await reopenOrThrow(reopen)).body);
  const range = parseRange(ranged, size);
  if (range === "unsatisfiable") {
    await capture[Symbol.asyncDispose]();
    reply.header("Content-Range", `bytes */${size}`);
    throw new HttpProblem("range-invalid", `the capture has ${size} bytes; request a range inside it`);
  }
  const opened = isKnown ? capture : await reopenOrThrow(reopen);
  if (range === undefined) return sendStream(reply, opened.body);
  reply.code(206);
  reply.header("Content-Range", `bytes ${range.start}-${range.end}/${size}`);
  reply.header("Content-Length", range.end - range.start + 1);
  return sendStream(reply, partOf(opened.body, range, signal));
}

async function reopenOrThrow(reopen: () => Promise<RawCapture | undefined>): Promise<RawCapture> {
  const opened = await reopen();
  if (opened === undefined) throw new HttpProblem("capture-unknown", "this URL is no longer in the collection");
  return opened;
}

/**
 * Returns the body length in bytes, reading the body if necessary. The capture cannot be read afterwards.
 *
 * @returns `undefined` when it is longer than `maxBytes`
 */
async function measureLength(capture: RawCapture, maxBytes: number, signal: AbortSignal): Promise<number | undefined> {
  if (capture.length !== undefined) {
    await capture[Symbol.asyncDispose]();
    return capture.length;
  }
  let length = 0;
  for await (const chunk of capture.body) {
    signal.throwIfAborted();
    length += chunk.length;
    if (length > maxBytes) return undefined;
  }
  return length;
}

async function* partOf(
  body: RawCapture["body"],
  { start, end }: ByteRange,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array, void> {
  let position = body.from === undefined ? 0 : start;
  for await (const chunk of body.from?.(start) ?? body) {
    signal.throwIfAborted();
    const part = chunk.subarray(Math.max(0, start - position), Math.max(0, end + 1 - position));
    position += chunk.length;
    if (part.length > 0) yield part;
    if (position > end) return;
  }
}
