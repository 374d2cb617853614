/** Requests the recorded response for a URL from an archive. */
import { originalUrl, type Replayed } from "./differences.ts";
import type { IndexEntry } from "./sample.ts";

const RESPONSE_MS = 60_000;
const HEADERS = {
  // Otherwise pywb sends a Brotli body without naming its coding.
  "accept-encoding": "gzip, deflate, br, zstd",
  // A body that is shorter than its stated length then fails at once.
  connection: "close",
};
const MAX_REDIRECTS = 5;

/** @param collection - its URL */
export async function replayed(collection: string, { timestamp, url }: IndexEntry): Promise<Replayed> {
  let address = new URL(`${collection}/${timestamp}id_/${url}`);
  try {
    for (let redirects = 0; ; redirects++) {
      const response = await fetch(address, {
        headers: HEADERS,
        redirect: "manual",
        signal: AbortSignal.timeout(RESPONSE_MS),
      });
      const { status, headers } = response;
      const body = Buffer.from(await response.arrayBuffer());
      const location = headers.get("location");
      const isCapture = headers.has("memento-datetime");
      const next = location === null ? null : URL.parse(location, address.href);
      // The archive's own redirect, to the exact time or spelling of the capture.
      if (!isCapture && next?.origin === address.origin && redirects < MAX_REDIRECTS) {
        address = next;
        continue;
      }
      return {
        isCapture,
        status,
        type: headers.get("content-type")?.toLowerCase().replaceAll(" ", "") ?? "none",
        body,
        target: location === null ? "none" : (URL.parse(originalUrl(location), url)?.href ?? location),
      };
    }
  } catch {
    return { isCapture: false, status: 0, type: "none", body: Buffer.alloc(0), target: "none" };
  }
}
