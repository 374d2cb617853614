/**
 * Removes the line ends that WAIL and WARCreate record after a body. The browser never received them, and formats that
 * state their own size, such as WOFF and WebAssembly, are invalid with them.
 */
import type { RawCapture } from "../archive/services/raw-capture-service.ts";
import { fieldOf } from "../model/captures/header-field.ts";

const PADDINGS = [Buffer.from("\r\n"), Buffer.from("\r\n\r\n")];

/** Other bytes beyond `Content-Length` are kept: these tools also record changed bodies under the original headers. */
export function withoutPadding(capture: RawCapture): RawCapture {
  const declared = Number(fieldOf(capture.headers, "content-length"));
  const padding = PADDINGS.find(({ length }) => declared + length === capture.length);
  if (padding === undefined) return capture;
  return { ...capture, length: undefined, body: unpadded(capture.body, declared, padding) };
}

async function* unpadded(
  body: RawCapture["body"],
  declared: number,
  padding: Buffer,
): AsyncGenerator<Uint8Array, void> {
  let position = 0;
  let tail = Buffer.alloc(0);
  for await (const chunk of body) {
    const inside = chunk.subarray(0, Math.max(0, declared - position));
    position += chunk.length;
    tail = Buffer.concat([tail, chunk.subarray(inside.length, inside.length + padding.length - tail.length)]);
    if (inside.length > 0) yield inside;
  }
  if (!tail.equals(padding)) yield tail;
}
