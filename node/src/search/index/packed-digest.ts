/**
 * Packs the payload digest of a capture for the table `sightings`. Its size matters, because it is most of what a repeated
 * crawl adds to the index. Pure.
 */
import { isUsualDigest, parseDigest, toBase32 } from "../../archive/warc/digest.ts";

/** The bytes of a digest, whose length tells the algorithm. Any other value stays a string. */
export type PackedDigest = Uint8Array | string;

const ALGORITHMS: Readonly<Record<number, string>> = {
  16: "md5",
  20: "sha1",
  32: "sha256",
  48: "sha384",
  64: "sha512",
};

export function packDigest(digest: string): PackedDigest {
  const bytes = parseDigest(digest)?.bytes;
  return bytes !== undefined && (isUsualDigest(digest) || unpackDigest(bytes) === digest) ? bytes : digest;
}

/** @param stored - a value of the column `digest` of `sightings`, or that of an unshared document */
export function unpackDigest(stored: unknown): string {
  return stored instanceof Uint8Array ? `${ALGORITHMS[stored.length]}:${toBase32(stored)}` : String(stored);
}
