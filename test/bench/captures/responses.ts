/** Requests the recorded response for a URL from an archive. */
import { get, type IncomingMessage } from "node:http";
import { buffer } from "node:stream/consumers";
import { brotliDecompressSync, unzipSync, zstdDecompressSync } from "node:zlib";
import { originalUrl, type Replayed } from "./differences.ts";
import type { IndexEntry } from "./sample.ts";

const RESPONSE_MS = 60_000;
const MAX_REDIRECTS = 5;
const DECODERS: Readonly<Record<string, (body: Buffer) => Buffer>> = {
  gzip: unzipSync,
  deflate: unzipSync,
  br: brotliDecompressSync,
  zstd: zstdDecompressSync,
};
const UNREADABLE: Replayed = { isCapture: false, status: 0, type: "none", body: Buffer.alloc(0), target: "none" };

/** @param collection - its URL */
export async function replayed(collection: string, { timestamp, url }: IndexEntry): Promise<Replayed> {
  try {
    const response = await open(new URL(`${collection}/${timestamp}id_/${url}`), MAX_REDIRECTS);
    const { location, "content-encoding": coding = "" } = response.headers;
    const sent = await buffer(response);
    return {
      isCapture: isCapture(response),
      status: response.statusCode ?? 0,
      type: response.headersDistinct["content-type"]?.join().toLowerCase().replaceAll(" ", "") ?? "none",
      body: sent.length === 0 ? sent : (DECODERS[coding]?.(sent) ?? sent),
      target: location === undefined ? "none" : (URL.parse(originalUrl(location), url)?.href ?? location),
    };
  } catch {
    return UNREADABLE;
  }
}

/** Follows only the archive's own redirects, which lead to the exact time or spelling of a capture. */
async function open(address: URL, redirectsLeft: number): Promise<IncomingMessage> {
  const headers = { "accept-encoding": Object.keys(DECODERS).join(", ") };
  // Without keep-alive, a body that is shorter than its stated length fails at once.
  const options = { headers, agent: false, signal: AbortSignal.timeout(RESPONSE_MS) };
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    get(address, options, resolve).on("error", reject);
  });
  const { location } = response.headers;
  const next = location === undefined ? null : URL.parse(location, address.href);
  if (isCapture(response) || next?.origin !== address.origin || redirectsLeft === 0) return response;
  response.resume();
  return open(next, redirectsLeft - 1);
}

function isCapture({ headers }: IncomingMessage): boolean {
  return "memento-datetime" in headers;
}
