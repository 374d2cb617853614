/** Removes the content codings of a body that is to be rewritten. */
import { Readable } from "node:stream";
import { gunzipSync } from "node:zlib";
import type { RawCapture } from "../archive/services/raw-capture-service.ts";
import { WarcError } from "../archive/warc/errors.ts";
import { decodeContent } from "../archive/warc/index.ts";
import { fieldOf } from "../model/captures/header-field.ts";

/** Decoding this much blocks the thread for about a millisecond, which costs less than a stream. */
const SHORT = { codedBytes: 64 * 1024, decodedBytes: 512 * 1024 } as const;

type Coded = Pick<RawCapture, "status" | "headers" | "body" | "length">;

/** A damaged tail is dropped, as browsers do. */
export async function* decodedBody(capture: Coded): AsyncGenerator<Uint8Array, void> {
  if (!isShortGzip(capture)) return yield* streamed(capture);
  const chunks: Uint8Array[] = [];
  for await (const chunk of capture.body) chunks.push(chunk);
  const whole = gunzipped(Buffer.concat(chunks));
  yield* whole === undefined ? streamed({ ...capture, body: Readable.from(chunks) }) : [whole];
}

function isShortGzip({ headers, length }: Coded): boolean {
  return length !== undefined && length <= SHORT.codedBytes && fieldOf(headers, "content-encoding") === "gzip";
}

/** @returns `undefined` if the body is damaged, mislabelled or long */
function gunzipped(bytes: Uint8Array): Uint8Array | undefined {
  try {
    return gunzipSync(bytes, { maxOutputLength: SHORT.decodedBytes });
  } catch {
    return undefined;
  }
}

async function* streamed({ status, headers, body, length }: Coded): AsyncGenerator<Uint8Array, void> {
  const http = { startLine: "", status, method: undefined, headers, length: 0 };
  try {
    yield* decodeContent({ http, body, length }, Number.POSITIVE_INFINITY);
  } catch (error) {
    if (!(error instanceof WarcError && error.code === "CODING_DAMAGED")) throw error;
  }
}
