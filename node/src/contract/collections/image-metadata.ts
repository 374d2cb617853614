/**
 * Removes what an image says about its origin, such as the place, the camera and the author. It keeps only the parts that
 * browsers need, and the orientation of a photo. Nothing is decoded. Pure.
 */
import type { ImageType } from "./raster-image.ts";

/** @param bytes - accepted by `checkImage` as this type */
export function withoutMetadata(type: ImageType, bytes: Buffer): Buffer {
  return Buffer.concat([...{ "image/png": pngParts, "image/jpeg": jpegParts, "image/webp": webpParts }[type](bytes)]);
}

const PNG_CHUNKS = /^(?:IHDR|PLTE|IDAT|IEND|tRNS|gAMA|cHRM|sRGB|iCCP|cICP|sBIT|acTL|fcTL|fdAT)$/;

function* pngParts(bytes: Buffer): Generator<Buffer, void> {
  yield bytes.subarray(0, 8);
  for (let at = 8, type = ""; at + 8 <= bytes.length && type !== "IEND";) {
    const end = at + 12 + bytes.readUInt32BE(at);
    type = bytes.toString("latin1", at + 4, at + 8);
    if (PNG_CHUNKS.test(type)) yield bytes.subarray(at, end);
    at = end;
  }
}

const WEBP_CHUNKS = /^(?:VP8[ LX]|ALPH|ANIM|ANMF|ICCP)$/;
const HAS_EXIF_OR_XMP = 0x0c;

function* webpParts(original: Buffer): Generator<Buffer, void> {
  const bytes = Buffer.from(original);
  const chunks: Buffer[] = [];
  for (let at = 12; at + 8 <= bytes.length;) {
    const [type, size] = [bytes.toString("latin1", at, at + 4), bytes.readUInt32LE(at + 4)];
    const chunk = bytes.subarray(at, at + 8 + size + (size % 2));
    if (type === "VP8X" && chunk.length > 8) chunk.writeUInt8(chunk.readUInt8(8) & ~HAS_EXIF_OR_XMP, 8);
    if (WEBP_CHUNKS.test(type)) chunks.push(chunk);
    at += chunk.length;
  }
  bytes.writeUInt32LE(
    chunks.reduce((size, { length }) => size + length, 4),
    4,
  );
  yield* [bytes.subarray(0, 12), ...chunks];
}

const [START_OF_SCAN, END_OF_IMAGE, COMMENT] = [0xda, 0xd9, 0xfe];
/** The application segments that affect colours. */
const FOR_COLOURS = /^(?:ICC_PROFILE\0|Adobe)/;

/** It stops at the end of the first image, because cameras append further ones, and films. */
function* jpegParts(bytes: Buffer): Generator<Buffer, void> {
  yield bytes.subarray(0, 2);
  for (let at = 2; at + 2 <= bytes.length && bytes[at] === 0xff;) {
    const marker = bytes.readUInt8(at + 1);
    if (marker === END_OF_IMAGE || at + 4 > bytes.length) {
      yield bytes.subarray(at, at + 2);
      return;
    }
    if (marker === 0xff) {
      at += 1;
      continue;
    }
    const segmentEnd = at + 2 + bytes.readUInt16BE(at + 2);
    const segment = bytes.subarray(at, marker === START_OF_SCAN ? endOfScan(bytes, segmentEnd) : segmentEnd);
    yield keptOf(marker, segment);
    at += segment.length;
  }
}

function keptOf(marker: number, segment: Buffer): Buffer {
  const isData = marker === COMMENT || (marker >= 0xe0 && marker <= 0xef);
  return isData && !FOR_COLOURS.test(segment.toString("latin1", 4, 16)) ? orientationOf(segment) : segment;
}

/** Within a scan, 0xFF is followed by zero or by a restart marker. */
function endOfScan(bytes: Buffer, from: number): number {
  for (let at = bytes.indexOf(0xff, from); at !== -1; at = bytes.indexOf(0xff, at + 1)) {
    const next = bytes[at + 1] ?? 0;
    if (next !== 0 && (next < 0xd0 || next > 0xd7)) return at;
  }
  return bytes.length;
}

const ORIENTATION_TAG = 0x112;

/** @returns an Exif segment with only the orientation that this one has, or nothing */
function orientationOf(segment: Buffer): Buffer {
  const tiff = segment.subarray(10);
  if (segment.toString("latin1", 4, 10) !== "Exif\0\0" || tiff.length < 8) return Buffer.alloc(0);
  const read = (at: number, size: number) => {
    if (at + size > tiff.length) return 0;
    return tiff[0] === 0x49 ? tiff.readUIntLE(at, size) : tiff.readUIntBE(at, size);
  };
  const directory = read(4, 4);
  const entries = Array.from({ length: read(directory, 2) }, (_none, index) => directory + 2 + 12 * index);
  const entry = entries.find((at) => read(at, 2) === ORIENTATION_TAG);
  const orientation = entry === undefined ? 1 : read(entry + 8, 2);
  if (orientation < 2 || orientation > 8) return Buffer.alloc(0);
  // The segment's header, "Exif", a TIFF header, and a directory with one short number.
  return Buffer.from(`ffe100224578696600004d4d002a0000000800010112000300000001000${orientation}000000000000`, "hex");
}
