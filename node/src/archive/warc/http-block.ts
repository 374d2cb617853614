/** Which records hold an HTTP message, and what its head says about the body. Pure. */

import { HTTP_TYPES } from "../../model/captures/target-uri.ts";
import { parseHttpHead } from "./http-head.ts";
import type { ArchiveRecord, HttpHead } from "./record.ts";

/** Bytes kept of a request's body: canonical bodies are truncated at 4 KiB, but JSON must be parsed whole. */
export const MAX_BODY_BYTES = 1 << 20;

/** True when a block of this record starts with an HTTP head. */
export function holdsHttp(record: ArchiveRecord): boolean {
  return HTTP_TYPES.has(record.type) && /^https?:/i.test(record.targetUri ?? "");
}

/**
 * The HTTP head at the start of a record's block. A response that does not begin with `HTTP/` is all body, even if its
 * first word looks like a method.
 */
export function httpHeadOf({ type }: ArchiveRecord, block: Uint8Array): HttpHead | undefined {
  const http = parseHttpHead(block);
  return type !== "request" && http?.method !== undefined ? undefined : http;
}

/** True when the last transfer coding is `chunked` (RFC 9112, 6.1). The field may be repeated. */
export function isChunked({ headers }: HttpHead): boolean {
  return headers.some(([name, value]) => {
    return name.length === 17 && name.toLowerCase() === "transfer-encoding" && /(?:^|,)\s*chunked\s*$/i.test(value);
  });
}
