/** Chooses the content coding in which a capture is replayed (RFC 9110, 12.5.3). */
import type { IncomingHttpHeaders } from "node:http";
import type { CodingChoice } from "../archive/services/page-service.ts";
import type { RawCapture } from "../archive/services/raw-capture-service.ts";
import { decodeContent } from "../archive/warc/index.ts";
import type { Purpose } from "../contract/collections/replay-path.ts";
import { fieldOf } from "../model/captures/header-field.ts";

/** A few compressed kilobytes can stand for gigabytes. */
const MAX_DECODED_BYTES = 128 * 1024 ** 2;
const TEXT_TYPE = /^(?:text\/|[^;]*[/+-](?:json|xml|javascript|ecmascript)\s*(?:;|$))/i;
/** Servers often declare these as text, and browsers may save them without removing the coding. */
const COMPRESSED_FILE = /\.(?:t?gz|zip|z)$/i;
/** Their body is absent or partial. */
const WITHOUT_WHOLE_BODY: ReadonlySet<number> = new Set([204, 205, 206, 304]);

type Head = Pick<RawCapture, "url" | "status" | "headers" | "echoes">;

/** @returns `undefined` if the response does not depend on `Accept-Encoding` */
export function chooseCoding(
  capture: Head,
  purpose: Purpose | "id",
  { method, headers }: { readonly method: string; readonly headers: IncomingHttpHeaders },
): CodingChoice | undefined {
  if (purpose === "id" || WITHOUT_WHOLE_BODY.has(capture.status)) return undefined;
  // Over plain HTTP, browsers accept neither Brotli nor Zstandard.
  const optional = /\b(?:br|zstd)\b/.exec(fieldOf(capture.headers, "content-encoding")?.toLowerCase() ?? "")?.[0];
  // An echo puts the client's text next to content that may be restricted, which the compressed size would reveal (BREACH).
  const isCompressible = capture.echoes === undefined && isText(capture, purpose);
  if (optional === undefined && !isCompressible) return undefined;
  const accepted = headers["accept-encoding"];
  const rejectsRecorded = optional !== undefined && accepted !== undefined && !accepts(accepted, optional);
  // Scripts ask with HEAD for the length from which they compute ranges.
  const isWhole = method !== "HEAD" && headers.range === undefined;
  if (!isCompressible || !isWhole || !accepts(accepted, "gzip")) return { rejectsRecorded };
  // Brotli takes longer, so it is used only where gzip would be much larger than what the site sent.
  return { rejectsRecorded, compression: optional !== undefined && accepts(accepted, "br") ? "br" : "gzip" };
}

function isText({ url, headers }: Head, purpose: Purpose): boolean {
  if (purpose === "js" || purpose === "cs" || purpose === "wkr") return true;
  const type = fieldOf(headers, "content-type")?.trim() ?? "";
  return !COMPRESSED_FILE.test(url) && (type === "" ? purpose === "mp" || purpose === "if" : TEXT_TYPE.test(type));
}

function accepts(header: string | undefined, coding: string): boolean {
  const entries = (header ?? "").toLowerCase().split(",");
  const entryOf = (name: string) => entries.find((one) => one.split(";", 1)[0]?.trim() === name);
  const entry = entryOf(coding) ?? entryOf("*");
  return entry !== undefined && Number(/q=([\d.]+)/.exec(entry)?.[1] ?? 1) > 0;
}

export function withoutCoding(capture: RawCapture): RawCapture {
  const headers = capture.headers.filter(([name]) => name.toLowerCase() !== "content-encoding");
  return {
    ...capture,
    headers,
    length: undefined,
    body: decodeContent({ http: capture, body: capture.body }, MAX_DECODED_BYTES),
  };
}
