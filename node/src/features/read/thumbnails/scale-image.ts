/** Makes a thumbnail of a screenshot. The input is untrusted; none of its bytes are in the result. Pure. */
import jpeg from "jpeg-js";
import { PNG } from "pngjs";

/** 16:10, as pages show it. Sharp on a card of half this width. */
const THUMBNAIL = { width: 560, height: 350, quality: 72 } as const;
/** A 4K screen has 8.3 million. */
const MAX_PIXELS = 9_000_000;
const MAX_JPEG_MEMORY_MB = 192;
const WHITE = 255;

interface Pixels {
  readonly width: number;
  readonly height: number;
  /** RGBA. */
  readonly data: Uint8Array;
}

/**
 * @param image - PNG or JPEG
 * @returns a JPEG of its top; `undefined` if it cannot be read, or is too large
 */
export function thumbnailOf(image: Uint8Array): Uint8Array | undefined {
  const pixels = decoded(Buffer.from(image.buffer, image.byteOffset, image.byteLength));
  if (pixels === undefined || pixels.width === 0 || pixels.height === 0) return undefined;
  return jpeg.encode(scaled(pixels), THUMBNAIL.quality).data;
}

function decoded(bytes: Buffer): Pixels | undefined {
  try {
    if (bytes[0] !== 0xff) return isBoundedPng(bytes) ? PNG.sync.read(bytes) : undefined;
    const limits = { maxResolutionInMP: MAX_PIXELS / 1e6, maxMemoryUsageInMB: MAX_JPEG_MEMORY_MB };
    return jpeg.decode(bytes, { ...limits, useTArray: true });
  } catch {
    return undefined;
  }
}

/** The decoder believes the last of several headers, and inflates interlaced images without a limit. */
function isBoundedPng(bytes: Buffer): boolean {
  let headers = 0;
  for (let at = 8; at + 8 <= bytes.length; at += 12 + bytes.readUInt32BE(at)) {
    if (bytes.toString("latin1", at + 4, at + 8) === "IHDR") headers += 1;
  }
  if (headers !== 1 || bytes.toString("latin1", 12, 16) !== "IHDR") return false;
  const pixels = bytes.readUInt32BE(16) * bytes.readUInt32BE(20);
  return pixels > 0 && pixels <= MAX_PIXELS && bytes[28] === 0;
}

/** Crops the bottom of a tall image and the right of a wide one. Each pixel is the mean of those that it covers. */
function scaled(source: Pixels): Pixels {
  const { width, height } = THUMBNAIL;
  const scale = Math.min(source.width / width, source.height / height);
  const columns = coverage(width, scale, source.width);
  const data = new Uint8Array(width * height * 4);
  let at = 0;
  for (const row of coverage(height, scale, source.height)) {
    for (const column of columns) {
      data.set(meanOf(source, row, column), at);
      at += 4;
    }
  }
  return { width, height, data };
}

/** The source pixels that one pixel covers along an axis, with shares that add up to 1. */
type Covered = readonly { readonly index: number; readonly share: number }[];

function coverage(length: number, scale: number, sourceLength: number): readonly Covered[] {
  return Array.from({ length }, (_, at) => {
    const [from, to] = [at * scale, (at + 1) * scale];
    return Array.from({ length: Math.ceil(to) - Math.floor(from) }, (_pixel, offset) => {
      const index = Math.floor(from) + offset;
      const share = (Math.min(to, index + 1) - Math.max(from, index)) / scale;
      return { index: Math.min(index, sourceLength - 1), share };
    });
  });
}

/** What is transparent becomes white. */
function meanOf({ width, data }: Pixels, rows: Covered, columns: Covered): readonly number[] {
  let red = WHITE;
  let green = WHITE;
  let blue = WHITE;
  for (const row of rows) {
    for (const column of columns) {
      const at = (row.index * width + column.index) * 4;
      const share = (row.share * column.share * (data[at + 3] ?? 0)) / WHITE;
      red -= share * (WHITE - (data[at] ?? 0));
      green -= share * (WHITE - (data[at + 1] ?? 0));
      blue -= share * (WHITE - (data[at + 2] ?? 0));
    }
  }
  return [Math.round(red), Math.round(green), Math.round(blue)];
}
