/** Accepts PNG, JPEG and WebP images by their content. Only headers are read; nothing is decoded. Pure. */

/** SVG is excluded because it can contain scripts. */
export const IMAGE_TYPES = ["image/png", "image/jpeg", "image/webp"] as const;
export type ImageType = (typeof IMAGE_TYPES)[number];

/** The pixel limit protects the browsers of readers from small files that decode to gigabytes. */
export const IMAGE_LIMITS = { bytes: 1_000_000, sidePixels: 4_096 } as const;

interface Header {
  readonly type: ImageType;
  readonly width: number;
  readonly height: number;
}

export function checkImage(bytes: Buffer): Header | { readonly problem: "type" | "size" } {
  const header = pngHeader(bytes) ?? jpegHeader(bytes) ?? webpHeader(bytes);
  if (header === undefined || header.width === 0 || header.height === 0) return { problem: "type" };
  const isTooLarge =
    bytes.length > IMAGE_LIMITS.bytes || Math.max(header.width, header.height) > IMAGE_LIMITS.sidePixels;
  return isTooLarge ? { problem: "size" } : header;
}

function hasAt(bytes: Buffer, offset: number, text: string): boolean {
  return bytes.toString("latin1", offset, offset + text.length) === text;
}

/** @see https://www.w3.org/TR/png-3/#11IHDR */
function pngHeader(bytes: Buffer): Header | undefined {
  if (bytes.length < 24 || !hasAt(bytes, 0, "\x89PNG\r\n\x1a\n\0\0\0\rIHDR")) return undefined;
  return { type: "image/png", width: bytes.readUInt32BE(16), height: bytes.readUInt32BE(20) };
}

/** Start of frame: baseline, extended and progressive. Browsers show no other kind. */
const JPEG_FRAMES: ReadonlySet<number> = new Set([0xc0, 0xc1, 0xc2]);
/** Segments with a length that may precede the frame: tables, restart interval, application data, comment. */
const isJpegSegment = (marker: number): boolean =>
  [0xc4, 0xdb, 0xdd, 0xfe].includes(marker) || (marker >= 0xe0 && marker <= 0xef);

/** ITU-T T.81, annex B. */
function jpegHeader(bytes: Buffer): Header | undefined {
  if (!hasAt(bytes, 0, "\xff\xd8")) return undefined;
  let at = 2;
  while (at + 9 <= bytes.length && bytes[at] === 0xff) {
    const marker = bytes.readUInt8(at + 1);
    if (JPEG_FRAMES.has(marker)) {
      return { type: "image/jpeg", height: bytes.readUInt16BE(at + 5), width: bytes.readUInt16BE(at + 7) };
    }
    const isPadding = marker === 0xff;
    if (!isPadding && !isJpegSegment(marker)) return undefined;
    at += isPadding ? 1 : 2 + bytes.readUInt16BE(at + 2);
  }
  return undefined;
}

/** RFC 9649: lossy, lossless and extended format. */
function webpHeader(bytes: Buffer): Header | undefined {
  if (bytes.length < 30 || !hasAt(bytes, 0, "RIFF")) return undefined;
  const type = "image/webp";
  if (hasAt(bytes, 8, "WEBPVP8 ")) {
    return { type, width: bytes.readUInt16LE(26) & 0x3fff, height: bytes.readUInt16LE(28) & 0x3fff };
  }
  if (hasAt(bytes, 8, "WEBPVP8L")) {
    const bits = bytes.readUInt32LE(21);
    return { type, width: (bits & 0x3fff) + 1, height: ((bits >>> 14) & 0x3fff) + 1 };
  }
  if (hasAt(bytes, 8, "WEBPVP8X"))
    return { type, width: bytes.readUIntLE(24, 3) + 1, height: bytes.readUIntLE(27, 3) + 1 };
  return undefined;
}
