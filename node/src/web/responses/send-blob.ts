/** Sends a stored file unchanged: whole, as a range, or as 304 Not Modified (RFC 9110). */
import { Readable } from "node:stream";
import type { FastifyReply, FastifyRequest } from "fastify";
import type { BlobInfo } from "../../archive/archive.ts";
import { type ByteRange, parseRange } from "../requests/byte-range.ts";
import { reprDigest } from "../requests/digest-fields.ts";
import { downloadHeaders } from "./download-headers.ts";
import { HttpProblem } from "./problem.ts";
import { sendBytes, sendHeadOnly } from "./stream-reply.ts";

export interface SentBlob {
  readonly blob: BlobInfo;
  /** A strong ETag, including its quotes. */
  readonly etag: string;
  readonly cacheControl: string;
  /** Returns `undefined` if the file is no longer stored. */
  readonly read: (range: ByteRange | undefined) => Promise<AsyncIterable<Uint8Array> | undefined>;
}

export async function sendBlob(
  request: FastifyRequest,
  reply: FastifyReply,
  { blob, etag, cacheControl, read }: SentBlob,
): Promise<FastifyReply> {
  // Also for HEAD and 304. The read fails unless the fault has passed.
  if (blob.fault !== undefined) await Readable.from((await read({ start: 0, end: 0 })) ?? []).toArray();
  reply.headers({
    etag,
    "accept-ranges": "bytes",
    "repr-digest": reprDigest(blob.hash),
    // Immutable, because the path contains the hash. No Content-Encoding: some clients would inflate only the first
    // member.
    "cache-control": cacheControl,
    ...downloadHeaders(blob),
  });
  if (request.headers["if-none-match"]?.includes(etag) === true) return reply.code(304).send();
  const ifRange = request.headers["if-range"];
  // Ranges apply to GET only (RFC 9110, 14.2). HEAD reports the size of the whole file.
  const isRanged = request.method === "GET" && (ifRange === undefined || ifRange === etag);
  const range = isRanged ? parseRange(request.headers.range, blob.size) : undefined;
  if (range === "unsatisfiable") {
    reply.header("content-range", `bytes */${blob.size}`);
    throw new HttpProblem("range-invalid", `the file has ${blob.size} bytes`);
  }
  if (range !== undefined) reply.code(206).header("content-range", `bytes ${range.start}-${range.end}/${blob.size}`);
  reply.header("content-length", String(range === undefined ? blob.size : range.end - range.start + 1));
  if (request.method === "HEAD") return sendHeadOnly(reply);
  const bytes = await read(range);
  if (bytes === undefined) throw new HttpProblem("blob-unknown", "the file was withdrawn just now");
  return sendBytes(reply, bytes);
}
